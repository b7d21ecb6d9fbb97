/** Proposes the next approval of spec.rules, and reports the chain's rules and images that are too old for them. */

import type { ConditionState } from "../../api/condition.ts";
import type { RulesStatus } from "../../api/rules-spec.ts";
import type { GenesisFacts } from "../../desired/context.ts";
import { imageOf } from "../../desired/upgrade/member-image.ts";
import type { Proposal } from "../decision.ts";
import type { Facts } from "../facts.ts";
import { awaitsRemoval } from "../membership/keyless-removal.ts";
import type { Situation } from "../situation.ts";
import { hasNeverStarted } from "../validation/spec-checks.ts";
import { membershipRisk } from "../votes/membership-risk.ts";
import { newestOf, observedRules, whyTooOld } from "./chain-rules.ts";
import { rulesHistory } from "./history.ts";
import { describeOutdatedRules } from "./outdated.ts";
import { planVote, wantedRules } from "./vote.ts";

/** A vote has one step for each block. */
export const VOTING_MS = 1_000;

export function proposeRules(situation: Situation): Proposal {
  const { facts, firstRules, accepted } = situation;
  const { genesis, network } = facts;
  if (genesis.state === "Present") return proposeApproval(situation, genesis.genesis);
  const status = hasNeverStarted(facts) ? undefined : network.status.rules;
  return {
    state: { rules: { status, firstVersion: firstRules?.version } },
    findings: {
      vote: accepted.status === "True" ? firstRules?.progress : undefined,
      membershipRisk: membershipRisk(facts, status),
      rulesOutdated: describeOutdatedRules(facts, status),
    },
  };
}

function proposeApproval(situation: Situation, genesis: GenesisFacts): Proposal {
  const { facts } = situation;
  const wanted = wantedRules(facts);
  const vote =
    wanted === undefined
      ? {}
      : planVote(facts, wanted, situation.whyBlocked("approveRules")?.message);
  const observed = observedRules(facts, genesis);
  const { progress = wanted && describeLag(facts, observed), approver, ...ofVote } = vote;
  const status = { ...observed, ...ofVote, ...rulesHistory(facts, genesis, ofVote.reached) };
  return {
    actions: { approveRules: approver },
    state: { rules: { status } },
    findings: {
      vote: progress,
      // The replacement of a lost key may wait for this vote.
      rulesNote: progress && awaitsRemoval(facts) ? progress.message : undefined,
      // An upgrade in progress reports its own image.
      imageTooOld: situation.upgradeProgress === undefined ? findImageTooOld(facts) : undefined,
      membershipRisk: membershipRisk(facts, status),
      rulesOutdated: describeOutdatedRules(facts, status),
    },
    requeueAfterMs: approver === undefined ? undefined : VOTING_MS,
  };
}

/** The vote is read from one member. It is not reported as complete before the status shows its result. */
function describeLag({ chain }: Facts, { since }: RulesStatus): ConditionState | undefined {
  const height = chain?.rules?.active.since ?? 0;
  const message = `the members are reaching the rules of height ${height}`;
  return height > since ? { status: "True", reason: "AwaitingActivation", message } : undefined;
}

/** The first member that should have an image which cannot run the chain. */
function findImageTooOld(facts: Facts): ConditionState | undefined {
  const { network } = facts;
  for (const { member } of facts.members) {
    const image = imageOf(network, member.name);
    const why = whyTooOld(network.status, newestOf(network.status, image));
    if (why === undefined) continue;
    const held = network.heldImages?.[member.name];
    const kept = held === undefined ? "" : `, so ${member.name} keeps ${held}`;
    const message = `${image} cannot run this chain: ${why}${kept}. Name a newer image`;
    return { status: "False", reason: "ImageTooOld", message };
  }
  return undefined;
}
