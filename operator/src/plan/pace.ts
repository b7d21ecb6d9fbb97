/** Reports the change in progress, and sets the usual time until the next reconcile. Any feature may shorten it. */

import type { Proposal } from "./decision.ts";
import type { Situation } from "./situation.ts";
import { hasNeverStarted } from "./validation/spec-checks.ts";

/** A change of any object triggers a reconcile at once. */
const REST_MS = 10_000;
export const BUSY_MS = 1_000;
/** A reconcile costs time for each member, so a large busy network is requeued less often. */
const BUSY_MS_PER_MEMBER = 50;
/** For a refused spec. It only serves to notice a raised quota: a corrected spec triggers a reconcile. */
const REFUSED_MS = 30_000;

export const reportProgress = (situation: Situation): Proposal => ({
  findings: { change: situation.reportedChange },
  requeueAfterMs: chooseIntervalMs(situation),
});

function chooseIntervalMs(situation: Situation): number {
  const { facts, change, reportedQuorate } = situation;
  if (situation.isDormant) return REST_MS;
  if (situation.isNewSpecRefused) return REFUSED_MS;
  const isBusy = change.status === "True" || reportedQuorate.status !== "True";
  if (!isBusy || awaitsUser(situation)) return REST_MS;
  return Math.max(BUSY_MS, BUSY_MS_PER_MEMBER * facts.members.length);
}

/** Missing keys count too: Secrets are not watched, so each reconcile costs a request for every missing key. */
const awaitsUser = ({ facts, accepted, change, awaitsEarlierChain }: Situation): boolean =>
  awaitsEarlierChain ||
  change.reason === "AwaitingGenesis" ||
  accepted.reason === "KeysNotSaved" ||
  (accepted.reason === "KeyMissing" && hasNeverStarted(facts));
