/** Adds the chain's rules to a decision: a new genesis, a migration, the vote on spec.rules, and images that are too old. */

import type { ConditionState } from "../../api/condition.ts";
import type { RulesStatus } from "../../api/rules-spec.ts";
import type { GenesisFacts } from "../../desired/context.ts";
import { imageOf } from "../../desired/upgrade/member-image.ts";
import type { Decision } from "../decision.ts";
import type { Facts } from "../facts.ts";
import { awaitsRemoval } from "../membership/keyless-removal.ts";
import { outdatedMembers } from "../permits/rollout.ts";
import { outdatedText } from "../progress.ts";
import { hasNeverStarted } from "../validation/spec-checks.ts";
import { newestOf, observedRules, whyTooOld } from "./chain-rules.ts";
import { firstRulesOf } from "./first-rules.ts";
import { rulesHistory } from "./history.ts";
import { withMigration } from "./migration.ts";
import { planVote, wantedRules } from "./vote.ts";

/** A vote has one step for each block. */
export const VOTING_MS = 1_000;

export function withRules(facts: Facts, decision: Decision): Decision {
  const { genesis, network } = facts;
  if (hasNeverStarted(facts)) return decision.isHeld ? decision : withFirstRules(facts, decision);
  if (genesis.state !== "Present") return { ...decision, rules: { status: network.status.rules } };
  return withVote(facts, genesis.genesis, withMigration(facts, decision));
}

function withVote(facts: Facts, genesis: GenesisFacts, decision: Decision): Decision {
  const rules = wantedRules(facts);
  const vote = rules === undefined ? {} : planVote(facts, rules, obstacleIn(facts, decision));
  const observed = observedRules(facts, genesis);
  const { progress = rules && lagOf(facts, observed), approver, ...status } = vote;
  // Progressing reports the replacement of a lost key, which may wait for this vote.
  const { change: own } = decision.findings;
  const isAwaited = progress !== undefined && own.reason === "Scaling" && awaitsRemoval(facts);
  const change = isAwaited ? { ...own, message: `${own.message}; ${progress.message}` } : own;
  return {
    ...decision,
    rules: {
      status: { ...observed, ...status, ...rulesHistory(facts, genesis, status.reached) },
      approver,
    },
    findings: {
      ...decision.findings,
      change,
      vote: progress,
      imageTooOld: imageTooOld(facts, decision),
    },
    ...(approver === undefined ? {} : { requeueAfterMs: VOTING_MS }),
  };
}

/** The vote is read from one member. It is not reported as complete before the status shows its result. */
function lagOf({ chain }: Facts, { since }: RulesStatus): ConditionState | undefined {
  const height = chain?.rules?.active.since ?? 0;
  const message = `the members are reaching the rules of height ${height}`;
  return height > since ? { status: "True", reason: "AwaitingActivation", message } : undefined;
}

function withFirstRules(facts: Facts, decision: Decision): Decision {
  const { version, checks, progress } = firstRulesOf(facts);
  const { findings } = decision;
  const isAccepted = findings.accepted.status === "True";
  return {
    ...decision,
    rules: { status: undefined, firstVersion: version },
    upgrade: { ...decision.upgrade, checks: isAccepted ? checks : [] },
    findings: isAccepted && progress ? { ...findings, change: progress, vote: progress } : findings,
  };
}

/** Scaling is none: it may itself wait for a lower `minValidators`, or for another admission key. */
function obstacleIn(facts: Facts, { findings, experiment }: Decision): string | undefined {
  const { accepted, quorate, change, upgrade, pause, suspension, resuming, task } = findings;
  const obstacle =
    pause?.progress ??
    suspension?.state ??
    findings.lostUpgrade ??
    task?.progress ??
    resuming ??
    findings.specFault ??
    [accepted, quorate].find(({ status, reason }) => status !== "True" && reason !== "KeyMissing");
  if (obstacle !== undefined) return obstacle.message;
  if (experiment !== undefined) return `experiment ${experiment.name} is running`;
  // A rollout may be waiting for the replacement of a lost key, which waits for this vote.
  if (awaitsRemoval(facts)) return undefined;
  const update = change.reason === "Complete" || change.reason === "Scaling" ? upgrade : change;
  if (update !== undefined) return update.message;
  return outdatedMembers(facts).length > 0 ? outdatedText(facts) : undefined;
}

/** The first member that should have an image which cannot run the chain. An upgrade in progress reports itself. */
function imageTooOld(facts: Facts, { findings }: Decision): ConditionState | undefined {
  if (findings.upgrade !== undefined) return undefined;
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
