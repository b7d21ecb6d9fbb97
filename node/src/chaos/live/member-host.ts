// What runs the members of a network: processes on this machine (devnet/), or pods (cluster/). It does what a node
// cannot do to itself.

import type { ProcessAction } from "../plan/fault-shapes.ts";

/** A fault lasts so much longer than its step where the runner is gone. */
export const TTL_MARGIN_MS = 30_000;

export interface MemberHost {
  /** Members that ended although no fault told them to, and how. */
  readonly crashes: readonly string[];
  /** Resolves once the member takes no part any more. `forMs` is the length of the step. */
  takeAway(name: string, action: ProcessAction, forMs: number): Promise<void>;
  /** Resolves once it is up to the member to come back. Also for one that was not taken away. */
  bringBack(name: string): Promise<void>;
}

/** Where a member listens now. A pod has another address after each start, and none in between. */
export type UrlOf = (name: string, port: "rpc" | "ops" | "admin") => string | undefined;
