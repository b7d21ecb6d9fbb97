// What runs the members of a network: processes on this machine (devnet/), or pods (cluster/). It does what a node
// cannot do to itself.

import type { Change } from "../plan/changes.ts";
import type { Absence } from "../plan/experiment.ts";
import type { Member } from "../plan/member.ts";
import type { Hit } from "../plan/prediction.ts";

/** A fault lasts so much longer than its step where the runner is gone. */
export const TTL_MARGIN_MS = 30_000;

/** A node with a full disk ends at its next write. A node that has not ended by then goes on, and the proof says so. */
export const CRASH_MS = 20_000;

/** A rollout, join or leave as the host makes it. */
export interface HostedChange {
  /** The members whose process is a new one since it began. */
  restarted(): readonly string[];
  /** All members sign, so the next one may restart. Absent where the host finds that out by itself. */
  goOn?(): Promise<void>;
  end(): void;
}

export interface MemberHost {
  /** The validators that the experiment has let join, until they are removed. Each is always the same object. */
  readonly guests: readonly Member[];
  /** Members that ended although no fault told them to, and how. */
  readonly crashes: readonly string[];
  /** Resolves once the member takes no part any more. `forMs` is the length of the step. */
  takeAway(name: string, action: Absence, forMs: number): Promise<void>;
  /** Resolves once it is up to the member to come back. Also for one that was not taken away. */
  bringBack(name: string): Promise<void>;
  /** The members that were taken away stay away meanwhile. */
  beginChange(change: Change): Promise<HostedChange>;
}

/** Makes the faults that say `via`. Each call resolves once its maker says that it is done. */
export interface OutsideFaults {
  begin(hit: Hit): Promise<void>;
  /** Also for one that did not begin. */
  end(hit: Hit): Promise<void>;
}

/** Where a member listens now. A pod has another address after each start, and none in between. */
export type UrlOf = (name: string, port: "rpc" | "ops" | "admin") => string | undefined;
