// The outcome of the load's payments: final, rejected or lost, and their time to finality. Pure.

import type { ExperimentSpec } from "../plan/experiment.ts";
import { type Check, noneOf } from "./check.ts";
import type { ChainFacts, LoadFacts, Observations, Payment } from "./observations.ts";
import { blockTimes } from "./timeline.ts";

export interface FinalPayment extends Payment {
  readonly finalAtMs: number;
}

export interface PaymentFate {
  readonly final: readonly FinalPayment[];
  /**
   * Valid payments that are in no block at the end, accepted or not. A conflicting pair counts only if neither is
   * final.
   */
  readonly waiting: readonly Payment[];
  /** The waiting payments that a member accepted. */
  readonly lost: readonly Payment[];
  /** The waiting payments that no member accepted. A conflicting pair counts only if neither was accepted. */
  readonly refused: readonly Payment[];
  /** Like `refused`, but no member rejected them: the only reason was a busy network. */
  readonly busy: readonly Payment[];
  /** Conflicting payments whose rival is final, or was the only one of the two that a member accepted. */
  readonly superseded: readonly Payment[];
  /** Invalid payments that are in no block. */
  readonly invalid: readonly Payment[];
  /** Valid payments that may be in a block that could not be read. They do not count as waiting. */
  readonly unknown: readonly Payment[];
}

/** When blocks were seen, and what they hold. */
export interface BlocksSeen extends Pick<Observations, "head" | "endedAtMs" | "unreadBlocks"> {
  readonly chain: Pick<ChainFacts, "contents">;
}

/** A payment that was due after this time is in no unread block. */
function unreadUntilMs({ head, unreadBlocks }: BlocksSeen): number {
  const last = unreadBlocks?.at(-1);
  if (last === undefined) return -Infinity;
  return head.find(({ height }) => height >= last.to)?.atMs ?? Infinity;
}

export function fateOf(seen: BlocksSeen, load: LoadFacts): PaymentFate {
  const times = blockTimes(seen);
  const finalAtMs = new Map<string, number>();
  for (const { height, txids } of seen.chain.contents) {
    // A block that the watcher never saw was committed after its last poll.
    const whenMs = times.get(height) ?? seen.endedAtMs;
    for (const txid of txids) finalAtMs.set(txid, whenMs);
  }
  const final = load.payments.flatMap((payment) => {
    const whenMs = finalAtMs.get(payment.txid);
    return whenMs === undefined ? [] : [{ ...payment, finalAtMs: whenMs }];
  });
  const isSettled = ({ txid, rival }: Payment): boolean =>
    finalAtMs.has(txid) || (rival !== undefined && finalAtMs.has(rival));
  const missing = load.payments.filter(
    (payment) => payment.kind !== "Invalid" && !isSettled(payment),
  );
  const untilMs = unreadUntilMs(seen);
  const unknown = missing.filter(({ dueAtMs }) => dueAtMs <= untilMs);
  const waiting = missing.filter(({ dueAtMs }) => dueAtMs > untilMs);
  const lost = waiting.filter(({ isAccepted }) => isAccepted);
  const taken = new Set(lost.flatMap(({ txid, rival }) => [txid, rival]));
  const untaken = waiting.filter(({ txid }) => !taken.has(txid));
  const refused = untaken.filter((payment) => !isOnlyBusy(payment));
  const open = new Set([...lost, ...untaken, ...unknown]);
  const rest = load.payments.filter((one) => !finalAtMs.has(one.txid) && !open.has(one));
  const [superseded, invalid] = [
    rest.filter(isKind("Conflicting")),
    rest.filter(isKind("Invalid")),
  ];
  const busy = untaken.filter(isOnlyBusy);
  return { final, waiting, lost, busy, refused, superseded, invalid, unknown };
}

const isOnlyBusy = ({ isBusy, refusal }: Payment): boolean =>
  isBusy === true && refusal === undefined;

const isKind = (kind: Payment["kind"]) => (payment: Payment) => payment.kind === kind;

/** At most one of two payments of the same coin becomes final. */
function oneWinner({ payments }: LoadFacts, { final }: PaymentFate): Check {
  const winners = new Set(final.map(({ txid }) => txid));
  const faults = final
    .filter(({ rival }) => rival !== undefined && winners.has(rival))
    .map(({ txid, rival }) => `${txid} and ${rival}`);
  return noneOf("OneWinner", faults, payments.filter(isKind("Conflicting")).length);
}

function invalidRefused({ payments }: LoadFacts, { final }: PaymentFate): Check {
  const sent = payments.filter(isKind("Invalid"));
  const taken = sent.filter(({ isAccepted }) => isAccepted);
  const faults = [...taken, ...final.filter(isKind("Invalid"))].map(({ txid }) => txid);
  return noneOf("InvalidRefused", [...new Set(faults)], sent.length);
}

/** Payment checks that no fault excuses. Each is omitted if the load sends no such payments. */
export function paymentSafety(seen: Observations, spec: ExperimentSpec): readonly Check[] {
  const { load } = seen;
  if (load === undefined || spec.load === undefined) return [];
  const fate = fateOf(seen, load);
  const { conflictingPermille, invalidPermille } = spec.load;
  return [
    ...(conflictingPermille > 0 ? [oneWinner(load, fate)] : []),
    ...(invalidPermille > 0 ? [invalidRefused(load, fate)] : []),
  ];
}

/** Payments that were accepted but are in no block. */
export function lostPayments(seen: Observations, { slo }: ExperimentSpec): readonly Check[] {
  const { load } = seen;
  if (load === undefined) return [];
  const accepted = load.payments.filter(({ isAccepted }) => isAccepted).length;
  const lost = fateOf(seen, load).lost.length;
  const limit = slo.lostTransactions;
  const result = lost > limit ? "Fail" : accepted === 0 ? "NotMeasured" : "Pass";
  const [observed, allowed] = [String(lost), String(limit)];
  return [{ name: "LostTransactions", result, observed, limit: allowed, samples: accepted }];
}

/**
 * Valid payments that no member accepted, despite retries until the end. Busy ones are left out, unless the network
 * accepted nothing, or nothing during the drain: a network that is merely busy keeps accepting some.
 */
export function refusedPayments(seen: Observations): readonly Check[] {
  const { load } = seen;
  if (load === undefined) return [];
  const { refused, busy } = fateOf(seen, load);
  const faults = refused.map(({ txid, refusal = "no answer" }) => `${txid} (${refusal})`);
  const valid = load.payments.filter(({ kind }) => kind !== "Invalid");
  const isStuck = load.acceptedInDrain === 0 || !valid.some(({ isAccepted }) => isAccepted);
  if (!isStuck) return [noneOf("ValidAccepted", faults, valid.length - busy.length)];
  const stuck = busy.map(({ txid }) => `${txid} (RPC_BUSY, and the drain got no payment accepted)`);
  return [noneOf("ValidAccepted", [...faults, ...stuck], valid.length)];
}
