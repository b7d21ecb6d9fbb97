/**
 * Handles validators on cordoned workers (docs/design/rollouts.md#drains), without stopping any itself. With
 * `onDrain: Replace`, a validator whose volume can move counts as outdated, so the rollout moves it. One whose volume
 * cannot move is marked to leave, so scaling first adds a replacement. With `Wait`, this only explains why a drain
 * waits.
 */

import type { ConditionState } from "../../api/condition.ts";
import type { ValidatorBudgetInput } from "../../desired/drain/budgets.ts";
import { minAvailableOf, outsideBudget } from "../../desired/drain/budgets.ts";
import type { Findings } from "../decision.ts";
import { type Cordon, type Facts, isValidator, isVoter, type MemberFacts } from "../facts.ts";
import type { Health } from "../health/health.ts";

const GUIDE = "docs/guides/kubernetes/drain.md";

export const replacesOnDrain = ({ network }: Facts): boolean =>
  network.spec.disruption.onDrain === "Replace";

function namesWith(facts: Facts, way: Cordon["way"]): readonly string[] {
  if (!replacesOnDrain(facts)) return [];
  return (facts.cordons ?? []).filter((each) => each.way === way).map(({ member }) => member);
}

/** The validators that leave the chain, because their volumes cannot leave a cordoned worker. */
export const replacedForDrain = (facts: Facts): readonly string[] => namesWith(facts, "Replace");

export const lacksNode = ({ pod }: MemberFacts) => pod?.waiting === "Unschedulable";

/** It is outdated but keeps its pod, because a new pod would be unschedulable. */
export const isKeptForDrain = (facts: Facts, { member, pod, wanted }: MemberFacts): boolean =>
  pod?.ready === true &&
  pod.templateHash !== wanted?.templateHash &&
  replacedForDrain(facts).includes(member.name);

/** While cordons are unknown, a surplus validator may be the replacement of another. */
export const mayHideReplacement = (facts: Facts): boolean =>
  replacesOnDrain(facts) && facts.cordonFault !== undefined;

/**
 * The validators whose pods move to another worker. None during an experiment, which would mistake the move for a spec
 * change.
 */
export const movedForDrain = (facts: Facts): readonly string[] =>
  facts.network.status.experiment === undefined ? namesWith(facts, "Move") : [];

/** Marks the pods that must move as outdated. */
export function markMovesDue(all: Facts): Facts {
  const facts = markSignerMovesDue(all);
  const due = movedForDrain(facts);
  if (due.length === 0) return facts;
  const members = facts.members.map((each) =>
    each.pod !== undefined && due.includes(each.member.name)
      ? { ...each, pod: { ...each.pod, templateHash: "" } }
      : each,
  );
  return { ...facts, members };
}

/** A signer can always move, because it may leave its volume behind. */
function markSignerMovesDue(facts: Facts): Facts {
  if (!replacesOnDrain(facts) || facts.network.status.experiment !== undefined) return facts;
  const members = facts.members.map((each) => {
    const { signer, member } = each;
    if (
      signer?.pod === undefined ||
      signer.isCordoned !== true ||
      replacedForDrain(facts).includes(member.name)
    )
      return each;
    return { ...each, signer: { ...signer, pod: { ...signer.pod, templateHash: "" } } };
  });
  return { ...facts, members };
}

/** The validators of which a drain wants to evict the node or the signer. */
export const drainedValidators = ({
  cordons = [],
  members,
}: Facts): readonly Pick<Cordon, "member" | "worker">[] => [
  ...cordons,
  ...members
    .filter(({ signer }) => signer?.isCordoned)
    .map(({ member, signer }) => ({ member: member.name, worker: signer?.pod?.nodeName ?? "" })),
];

interface DrainInput {
  readonly health: Health;
  readonly budget: ValidatorBudgetInput;
  readonly scaleWait: ConditionState;
}

/** Why a drain waits, and what happens to the validators on cordoned workers. */
export function reportDrain(facts: Facts, input: DrainInput): Findings["drain"] {
  const { cordons = [], cordonFault } = facts;
  if (drainedValidators(facts).length === 0 && cordonFault === undefined) return undefined;
  const why = replacesOnDrain(facts) ? whyNotReplaced(facts, input) : whyNotEvicted(facts, input);
  const wait: ConditionState | undefined =
    why === undefined
      ? undefined
      : { status: "True", reason: "DrainWaits", message: `${why}: ${GUIDE}` };
  const notes = [
    ...(cordonFault === undefined ? [] : [unseenText(cordonFault)]),
    ...(replacesOnDrain(facts) ? cordons.slice(0, MAX_NAMED).map(wayText) : []),
  ];
  return { wait, notes };
}

const MAX_NAMED = 5;

const WAYS: Readonly<Record<Cordon["way"], string>> = {
  Move: "moves to another one",
  Replace: "is replaced, because its volume cannot move",
  Stay: "stays",
  Stuck: "cannot start, because its volume is there",
};

const wayText = ({ member, worker, way, isDeleted }: Cordon) =>
  `worker ${worker} is ${isDeleted ? "deleted" : "cordoned"}, and ${member} ${WAYS[way]}`;

const unseenText = (fault: string) => `cordons are unknown, because ${fault}`;

/** Other reasons are reported by the rollout and by scaling. */
function whyNotReplaced(facts: Facts, input: DrainInput): string | undefined {
  const { cordons = [], cordonFault, members } = facts;
  if (cordonFault !== undefined)
    return `${unseenText(cordonFault)}. Grant the operator the permissions of its chart, or set spec.disruption.onDrain to Wait`;
  const stays = cordons.find(({ way }) => way === "Stay");
  if (stays !== undefined)
    return `${stays.member} tolerates the cordon of worker ${stays.worker}, so its next pod could come back there. Remove that toleration`;
  const stuck = cordons.find(({ way }) => way === "Stuck");
  if (stuck !== undefined)
    return `${wayText(stuck)}. Use a StorageClass with volumeBindingMode WaitForFirstConsumer. To try another newcomer, give ${stuck.member} state Leave in spec.validators.members`;
  const missing = describeMissingVote(facts, input);
  if (missing !== undefined) return missing;
  const kept = members.find((each) => isKeptForDrain(facts, each));
  return (
    kept &&
    `${kept.member.name} does not run the current spec, and keeps its pod until another validator has replaced it. Progressing says how far that is`
  );
}

/** If too few validators sign for a replacement: which one does not, and how to restore its vote. */
function describeMissingVote(facts: Facts, { scaleWait, health }: DrainInput): string | undefined {
  if (scaleWait.reason !== "QuorumReserve") return undefined;
  const replaced = (facts.cordons ?? []).filter(({ way }) => way === "Replace");
  const among = (some: readonly MemberFacts[]) =>
    replaced.find(({ member }) => some.some((each) => each.member.name === member));
  const voters = facts.members.filter(isVoter);
  const stranded = among(voters.filter(lacksNode));
  if (stranded !== undefined) {
    const next = stranded.isDeleted
      ? "Restore it on a new claim"
      : "Uncordon its worker until it signs again";
    return `${stranded.member} has lost its pod, and without its vote no other validator can join. ${next}`;
  }
  const silent = voters.filter(({ member }) => !health.signing.has(member.name));
  const cordoned = among(silent);
  const name = cordoned?.member ?? silent[0]?.member.name;
  const waiting = cordoned ?? replaced[0];
  if (name === undefined || waiting === undefined) return undefined;
  const next =
    cordoned === undefined
      ? `Fix ${name}`
      : cordoned.isDeleted
        ? `Restore ${name} on a new claim`
        : `Uncordon worker ${cordoned.worker}, so that ${name} can get a new pod. Fix it, and drain again when it signs`;
  return `${name} signs nothing, and without its vote ${waiting.member} cannot be replaced. ${next}`;
}

function whyNotEvicted(facts: Facts, { budget }: DrainInput): string | undefined {
  const { signers, ...ofNodes } = budget;
  const outside = outsideBudget(ofNodes);
  const isUp = ({ member, pod }: MemberFacts) =>
    pod?.ready === true && signers?.down.includes(member.name) !== true;
  const inside = facts.members.filter(
    (each) => isValidator(each) && !outside.includes(each.member.name),
  );
  const ready = inside.filter(isUp).map(({ member }) => member.name);
  const kept = drainedValidators(facts).find(({ member }) => ready.includes(member));
  if (kept === undefined || ready.length > minAvailableOf(budget)) return undefined;
  const waits = `worker ${kept.worker} is cordoned, and no drain may evict ${kept.member}`;
  const stranded = inside.find(lacksNode);
  if (stranded !== undefined)
    return `${waits} while ${stranded.member.name} finds no node (${stranded.pod?.noNode}). Uncordon the worker, or make ${stranded.member.name} schedulable elsewhere`;
  const away = inside.find((each) => !isUp(each));
  return away === undefined
    ? `${waits}, because the chain cannot spare it now`
    : `${waits} until ${away.member.name} is back`;
}
