// What runs the members of a network: processes on this machine (devnet/), or pods (cluster/). It does what a node
// cannot do to itself.

import type { Absence } from "../plan/experiment.ts";

/** A fault lasts so much longer than its step where the runner is gone. */
export const TTL_MARGIN_MS = 30_000;

/** A node with a full disk ends at its next write. A node that has not ended by then goes on, and the proof says so. */
export const CRASH_MS = 20_000;

export interface MemberHost {
  /** Members that ended although no fault told them to, and how. */
  readonly crashes: readonly string[];
  /** Resolves once the member takes no part any more. `forMs` is the length of the step. */
  takeAway(name: string, action: Absence, forMs: number): Promise<void>;
  /** Resolves once it is up to the member to come back. Also for one that was not taken away. */
  bringBack(name: string): Promise<void>;
}

/** Where a member listens now. A pod has another address after each start, and none in between. */
export type UrlOf = (name: string, port: "rpc" | "ops" | "admin") => string | undefined;
