// The ban list, as RPC, `time-cli` and the admin API see it. The transport implements it
// (adapters/ws-transport/isolation). A ban targets a node id or an address range. All calls return immediately, and the
// list is saved shortly after.

import type { UnixMs } from "./chain.ts";
import type { Result } from "./errors.ts";

export interface Ban {
  /** A node id (40 hex digits), or an address range in canonical form: "10.1.2.0/24". */
  readonly target: string;
  readonly sinceMs: UnixMs;
  readonly untilMs: UnixMs;
  readonly reason: string;
  /** Only an operator's ban also applies to validators and configured peers. */
  readonly by: "node" | "operator";
}

export interface Bans {
  /** The active bans, latest expiry first. At most MAX_BANS. */
  list(): readonly Ban[];
  /**
   * Adds a manual ban and closes the links that it covers. Replaces an existing ban of the same target, which is a node
   * id, an address or a range.
   */
  set(target: string, durationMs: number, reason: string): Result<Ban, BanRefusal>;
  /** Lifts the ban of exactly this target; false if there is none. */
  lift(target: string): Result<boolean, "BAN_TARGET_INVALID">;
  /** Lifts all bans, resets all scores, and returns the number of bans. p2p.refuse still applies. */
  clear(): number;
}

export type BanRefusal = "BAN_TARGET_INVALID" | "BAN_DURATION_INVALID" | "BANS_FULL";

/** Per node, manual bans included. */
export const MAX_BANS = 1_000;
export const MAX_BAN_REASON_CHARS = 200;
/** Ten years, in effect permanent. */
export const MAX_BAN_MS = 10 * 365 * 86_400_000;
