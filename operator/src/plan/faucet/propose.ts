/**
 * The faucet of spec.faucet: its key, its objects and its refill. Whatever fails shows in status.faucet, and in no
 * condition of the network.
 */

import type { FaucetSpec, FaucetStatus } from "../../api/faucet-spec.ts";
import { rfc3339 } from "../../api/rfc3339.ts";
import { faucetUrlOf } from "../../desired/faucet/faucet.ts";
import type { Actions, RefillStep } from "../actions.ts";
import type { Proposal } from "../decision.ts";
import type { Facts } from "../facts.ts";
import type { Situation } from "../situation.ts";
import type { FaucetFunds, FaucetReading, RefillRecord } from "./facts.ts";
import type { FaucetState, RefillTerms } from "./faucet.ts";
import {
  notReady,
  podState,
  REFILLING,
  refillTermsOf,
  reportFunds,
  updateFaucetStatus,
  whyFaucetCannotRun,
} from "./faucet.ts";

/** Between two readings, unless an object changes. */
const CHECK_MS = 10_000;
const REFILLING_MS = 1_000;

export const faucetCheckMs = (status: FaucetStatus | undefined): number =>
  status?.reason === "Refilling" ? REFILLING_MS : CHECK_MS;

export function proposeFaucet(situation: Situation): Proposal {
  const { network, faucet: found } = situation.facts;
  const { faucet: spec } = network.spec;
  if (found === undefined) return {};
  if (spec === undefined) {
    if (!found.hasObjects) return {};
    const stays = situation.whyBlocked("removeFaucet") !== undefined;
    const faucet = stays ? network.status.faucet : undefined;
    return { actions: { removeFaucet: true }, state: { faucet } };
  }
  if (found.reading === undefined) return report(found.last);
  const { status, ...actions } = judgeReading(situation, spec, found.reading);
  return { ...report(updateFaucetStatus(found.last ?? network.status.faucet, status)), actions };
}

const report = (faucet: FaucetStatus | undefined): Proposal => ({
  state: { faucet },
  requeueAfterMs: faucetCheckMs(faucet),
});

interface Verdict extends Pick<Actions, "keepFaucet" | "refillFaucet"> {
  readonly status: FaucetStatus;
}

function judgeReading(situation: Situation, spec: FaucetSpec, reading: FaucetReading): Verdict {
  const { facts } = situation;
  const { account, funds, failure } = reading;
  const unable = whyFaucetCannotRun(facts, spec);
  if (unable !== undefined) return { status: unable };
  if (failure !== undefined) return { status: failure, keepFaucet: account !== undefined };
  const wait = situation.whyBlocked("keepFaucet");
  if (account === undefined && wait !== undefined)
    return { status: notReady("Starting", `nothing is created while ${wait.message}`) };
  const place = account && { url: faucetUrlOf(facts.network), address: account.address };
  const waiting = whyNotRunning(facts, reading, wait === undefined);
  if (waiting !== undefined || account === undefined || funds === undefined) {
    const state = waiting ?? notReady("WaitingForChain", "the network is not Quorate");
    return { status: { ...state, ...place }, keepFaucet: true };
  }
  const { step, obstacle } = planRefill(situation, refillTermsOf(spec), account.refill, funds);
  const status = { ...reportFunds(spec, funds.balance, obstacle, account.refill), ...place };
  return { status, keepFaucet: true, refillFaucet: step };
}

/** @param isReplaced a pod of an earlier spec is about to be replaced, so it does not count. */
function whyNotRunning(
  { network }: Facts,
  { pods, podRefusal, templateHash }: FaucetReading,
  isReplaced: boolean,
): FaucetState | undefined {
  if (network.spec.suspend) return notReady("Suspended", "spec.suspend is set");
  const [pod] = pods
    .filter((each) => !each.deleting && (!isReplaced || each.templateHash === templateHash))
    // An evicted pod stays beside its successor.
    .toSorted((a, b) => b.createdAtMs - a.createdAtMs);
  return podState(pod, podRefusal);
}

interface RefillPlan {
  readonly step?: RefillStep | undefined;
  /** Why the faucet has less than it should. */
  readonly obstacle?: FaucetState | undefined;
}

/** At most one payment in a period. An open one is sent again only during its period. */
function planRefill(
  situation: Situation,
  { amount, periodMs }: RefillTerms,
  last: RefillRecord | undefined,
  { balance, payment }: FaucetFunds,
): RefillPlan {
  const isOpen = last?.hex !== undefined;
  if (!isOpen && balance >= amount) return {};
  const wait = situation.whyBlocked("refillFaucet");
  if (wait !== undefined)
    return { obstacle: notReady("Refilling", `no refill while ${wait.message}`) };
  const nextMs = last === undefined ? 0 : last.atMs + periodMs;
  const isInPeriod = situation.facts.nowMs < nextMs;
  const obstacle = isInPeriod
    ? notReady("RefillLimit", `the next refill is at ${rfc3339(nextMs)}`)
    : REFILLING;
  if (!isOpen) return { step: isInPeriod ? undefined : "Pay", obstacle };
  if (payment === "pending") return { obstacle: REFILLING };
  if (payment === undefined && isInPeriod) return { step: "Resend", obstacle: REFILLING };
  return { step: "Close", obstacle: balance >= amount ? undefined : obstacle };
}
