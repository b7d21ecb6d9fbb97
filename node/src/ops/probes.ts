// The probes, as pure functions of /status. Readiness never requires a quorum: a healthy node must
// stay in its Service while others are down, or the network could never form again. Whether a stop
// is safe depends on the voting power that signed recently.

import { cutOffMsOf, holderOfWindow, msUntil } from "@timecoin/protocol/turns";
import type { NodeStatus } from "@timecoin/sdk/node/status-schema";

/** A probe's result, with a human-readable reason. */
export interface Verdict {
  readonly ok: boolean;
  readonly reason: string;
}

const yes = (reason: string): Verdict => ({ ok: true, reason });
const no = (reason: string): Verdict => ({ ok: false, reason });

/** Below this total power, no reserve is possible while one member is stopped. */
const RESERVE_FROM = 7;

/** Power that must be able to fail while this node is down. */
export const reserveOf = (totalPower: number): number => (totalPower < RESERVE_FROM ? 0 : 1);

/** Whether the node has all blocks that its peers have. */
export function caughtUp({ sync, height }: NodeStatus): Verdict {
  if (sync.joining !== null) return no(`joining by snapshot: ${sync.joining}`);
  if (sync.state === "caughtUp") return yes(`at height ${height}`);
  if (sync.state === "starting") return no("has not compared its height with its peers yet");
  return no(`at height ${height} of ${sync.targetHeight}`);
}

/**
 * Serving and caught up. A validator that is not signing is still ready; the reason mentions it.
 * One without blocks and without a sign state is not: if all have empty volumes, none knows that it
 * is behind, and clients would get the balances of the genesis.
 */
export function ready(isStarted: boolean, status: NodeStatus): Verdict {
  if (!isStarted) return no("is still starting");
  if (status.draining) return no("is draining or stopping");
  const { ok, reason } = caughtUp(status);
  const { notSigning, signState } = status.self;
  if (ok && status.height === 0 && signState === "lost")
    return no("has no block and no sign state: it waits for its first start, or for a restore");
  return { ok, reason: notSigning === null ? reason : `${reason}; signs nothing: ${notSigning}` };
}

/**
 * Maximum age of the last commit for its signers to count as present: two empty blocks plus 3 s.
 * The operator's CommitsFresh condition uses the same bound.
 */
export const freshWithinMs = ({ emptyBlockIntervalMs }: NodeStatus): number =>
  2 * emptyBlockIntervalMs + 3_000;

/** Whether the others keep a quorum, and the reserve, without this node. */
export function safeToStop(status: NodeStatus, nowMs: number): Verdict {
  const { self, validators, lastCommitAtMs } = status;
  if (!self.validator) return yes("has no vote");
  if (lastCommitAtMs === null) return no("saw no commit since it started: cannot tell who signs");
  // A commit time in the future predates a clock step backwards, so it does not show who signs now.
  const ageMs = Math.abs(nowMs - lastCommitAtMs);
  if (ageMs > freshWithinMs(status)) {
    return no(`the last commit is ${Math.round(ageMs / 1000)} s old: cannot tell who signs`);
  }
  const isSigner = self.publicKey !== null && validators.signedRecently.includes(self.publicKey);
  const others = validators.signedRecentlyPower - (isSigner ? self.power : 0);
  const needed = validators.quorum + reserveOf(validators.total);
  const sum =
    `without it the signers have a voting power of ${others} out of ${validators.total}, and need ${needed} ` +
    `(quorum ${validators.quorum}, reserve ${reserveOf(validators.total)})`;
  return others >= needed ? yes(sum) : no(sum);
}

/**
 * Like `safeToStop`, on a chain whose other validators are stopped by other parties (docs/design/parties.md#turns).
 * `startMs`: when the process started.
 */
export function safeToStopInTurn(status: NodeStatus, nowMs: number, startMs: number): Verdict {
  const { self, validators, turn, lastCommitAtMs } = status;
  const alone = safeToStop(status, nowMs);
  if (!self.validator) return alone;
  if (nowMs - (lastCommitAtMs ?? startMs) > cutOffMsOf(status.emptyBlockIntervalMs))
    return yes("has committed no block for two turns, so it needs no turn");
  if (turn === undefined || !(alone.ok || turn.isSilent)) return alone;
  if (!turn.isSilent && holderOfWindow(turn) !== self.nodeId) {
    const waitMs = msUntil(turn, turn.own ?? turn.number + 1);
    return no(`its turn begins in about ${Math.ceil(waitMs / 1000)} s`);
  }
  const steady = validators.count - new Set([...turn.unsteady, self.nodeId]).size;
  const needed = validators.quorum + (turn.isSilent ? 0 : reserveOf(validators.total));
  return steady >= needed
    ? yes(turn.isSilent ? "does not sign, so it needs no turn" : `it is its turn: ${alone.reason}`)
    : no(`${steady} others have signed for ${Math.round(turn.windowMs / 1000)} s, not ${needed}`);
}
