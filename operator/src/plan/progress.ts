/** Which change of the members is in progress. Experiments and tasks wait until there is none. */

import type { ConditionState } from "../api/condition.ts";
import { isFenced } from "../api/lifecycle-spec.ts";
import type { Disruption } from "../api/network-status.ts";
import { counted, shareOf } from "../api/wording.ts";
import type { UpgradeDecision } from "./decision.ts";
import { type Facts, isFirstClaim, isStopped, isVoter, type MemberFacts } from "./facts.ts";
import { isStuck, whatFails } from "./health/failing.ts";
import { healthOf } from "./health/health.ts";
import { canEverStopOne } from "./health/quorum.ts";
import { isAtRisk } from "./keys/at-risk.ts";
import { genesisDecision } from "./keys/custody.ts";
import { awaitsFirstStart } from "./keys/first-start.ts";
import { awaitingGenesis } from "./keys/founding.ts";
import { lacksKey } from "./keys/lost-keys.ts";
import { staleDeclarations } from "./membership/keyless-removal.ts";
import type { ScalingDecision } from "./membership/scaling.ts";
import { membersToUpdate, outdatedMembers, type RolloutDecision } from "./permits/rollout.ts";
import { awaitingSigners, lacksSigner } from "./signers/signer-state.ts";

/** In order of precedence: an awaited genesis, an upgrade, a rollout, the first start of members, scaling. */
export function changeInProgress(facts: Facts, steps: Steps): ConditionState {
  if (genesisDecision(facts).kind === "Await") return awaitingGenesis(facts.network);
  const { rollout, upgrade, scaling } = steps;
  const ofMembers = membersProgress(facts, rollout.disruptions, scaling);
  return withScaling(withUpgrade(ofMembers, upgrade, rollout), scaling);
}

interface Steps {
  readonly rollout: RolloutDecision;
  readonly upgrade: UpgradeDecision;
  readonly scaling: ScalingDecision;
}

/** While an upgrade is held or rolled back, other changes continue and are reported instead. */
function withUpgrade(
  other: ConditionState,
  { progress }: UpgradeDecision,
  { blocked }: RolloutDecision,
): ConditionState {
  if (progress === undefined) return other;
  // The chain approaches the stop height while a restart waits, so report both.
  if (progress.reason === "AwaitingHeight" && blocked.status === "True")
    return { ...progress, message: `${progress.message}; ${blocked.message}` };
  const givesWay = progress.reason === "Held" || progress.reason === "RolledBack";
  return givesWay && other.status === "True" ? other : progress;
}

/** Validators may join or leave during another change. */
const withScaling = (other: ConditionState, { progress }: ScalingDecision): ConditionState =>
  progress === undefined || other.status !== "True" || other.reason === "Scaling"
    ? other
    : { ...other, message: `${other.message}; ${progress}` };

function membersProgress(
  facts: Facts,
  disruptions: readonly Disruption[],
  { progress }: ScalingDecision,
): ConditionState {
  const before = facts.network.status.conditions?.find(({ type }) => type === "Progressing");
  const isNew = before === undefined || ["Creating", "NotApplicable"].includes(before.reason);
  // Once all members have been ready, a later failure is a matter of health, not of creation.
  const missing = facts.members.filter(
    (each) =>
      (isVoter(each) || each.member.role === "FullNode") &&
      !lacksKey(facts, each) &&
      (each.workload === undefined ||
        (isNew && !hasStarted(facts, each) && !isStopped(facts, each))),
  );
  const outdated = membersToUpdate(facts).length;
  if (disruptions.length > 0 || (outdated > 0 && canRoll(facts))) {
    const [permit] = disruptions;
    const count = outdated === 0 ? [] : [`${counted(outdated, "member")} to update`];
    const turn = permit === undefined ? [] : [`the rollout waits for ${permit.member}`];
    return { status: "True", reason: "RollingOut", message: [...count, ...turn].join("; ") };
  }
  if (missing.length > 0) {
    const count = `${shareOf(missing.length, facts.members.length, "member", ["is", "are"])} not ready yet`;
    const stuck = missing.find(isStuck);
    const message = stuck === undefined ? count : `${count}; ${whatFails(facts, stuck)}`;
    return { status: "True", reason: "Creating", message };
  }
  const moving = awaitingSigners(facts).filter((each) => !lacksKey(facts, each)).length;
  if (moving > 0) {
    const message = counted(
      moving,
      "validator waits for its signer",
      "validators wait for their signers",
    );
    return { status: "True", reason: "RollingOut", message };
  }
  if (progress !== undefined) return { status: "True", reason: "Scaling", message: progress };
  return { status: "False", reason: "Complete", message: completeText(facts) };
}

/** A validator on its first claim is ready before it is granted its first start. */
function hasStarted(facts: Facts, subject: MemberFacts): boolean {
  const { member, claim, pod, response } = subject;
  if (pod?.ready !== true || awaitsFirstStart(facts, subject) || lacksSigner(subject)) return false;
  return response !== undefined || !isFirstClaim(facts.genesis, member, claim);
}

const canRoll = (facts: Facts) => canEverStopOne(healthOf(facts).total);

function completeText(facts: Facts): string {
  const {
    network: { spec },
    members,
  } = facts;
  const fences = spec.validators.members
    .filter((each) => isFenced(spec, each))
    .map(({ name }) => {
      const subject = members.find(({ member }) => member.name === name);
      if (subject === undefined) return `${name} is not a member, so its fence does nothing`;
      return `${name} ${subject.pod?.running === true ? "waits for its fence" : "is fenced"}`;
    });
  return [outdatedText(facts), ...fences, ...staleDeclarations(facts)].join("; ");
}

export const ALL_CURRENT = "all members run the current spec";

/**
 * If no validator can be spared, the user replaces the pods. Never advise deleting a pod that has the last copy of
 * data.
 */
export function outdatedText(facts: Facts): string {
  const outdated = outdatedMembers(facts);
  if (outdated.length === 0) return ALL_CURRENT;
  return outdated.some((member) => isAtRisk(facts, member))
    ? `${counted(outdated.length, "member does", "members do")} not run the current spec; save the data that DisruptionBlocked names first`
    : counted(
        outdated.length,
        "member waits until you delete its pod",
        "members wait until you delete their pods",
      );
}
