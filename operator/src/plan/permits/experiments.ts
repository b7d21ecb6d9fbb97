/**
 * Decides which experiment holds the network's permit (docs/design/experiments.md#in-a-cluster). At most one does, and
 * only a network at rest grants it.
 */

import { alertWaitMsOf } from "@timecoin/chaos/plan/alerts";
import { restartsMembers, timesOf } from "@timecoin/chaos/plan/changes";
import {
  type ExperimentSpec,
  ejectsTargets,
  harmsData,
  hitsFullNodes,
} from "@timecoin/chaos/plan/experiment";
import { upgradeImageOf } from "@timecoin/chaos/plan/upgrade";
import type { TimeCoinChaos } from "../../api/chaos.ts";
import type { ConditionState } from "../../api/condition.ts";
import { isFenced } from "../../api/lifecycle-spec.ts";
import type { TimeCoinNetwork } from "../../api/network.ts";
import { type ExperimentPermit, MAX_MEMBERS } from "../../api/network-chaos.ts";
import type { Disruption } from "../../api/network-status.ts";
import { rfc3339 } from "../../api/rfc3339.ts";
import type { ValidatorBudgetInput } from "../../desired/drain/budgets.ts";
import { intentHash } from "../../desired/intent-hash.ts";
import { hasFaultInjection } from "../../desired/keys/chaos-secret.ts";
import { isLeaving } from "../consortium/membership.ts";
import { replacedForDrain } from "../drain/drain.ts";
import { type Facts, FRESH_MS, isValidator, isVoter } from "../facts.ts";
import { signingMembers } from "../health/health.ts";
import { groupRegionsOf } from "../membership/regions.ts";
import { upgradeRefusal } from "../upgrade/tested-image.ts";

/** For the runner to start, and to read the chain at the end. */
const OVERHEAD_MS = 300_000;
/** A node pauses itself for at most a minute, which must cover the step and its measurement. */
const MAX_PAUSE_MS = 45_000;

/** After the last step the members come back, their links are measured, alerts are awaited, and the load drains. */
export const permitMsOf = ({ deadline, recovery, alerts }: ExperimentSpec): number =>
  deadline + 3 * recovery.within + alertWaitMsOf(alerts) + OVERHEAD_MS;

const refused = (reason: ConditionState["reason"], message: string): ConditionState => ({
  status: "False",
  reason,
  message,
});

/** Why this experiment may not run on this network; undefined if it may. */
export function experimentRefusal(
  network: TimeCoinNetwork,
  { steps, allowQuorumLoss }: ExperimentSpec,
): ConditionState | undefined {
  const { name, spec } = network;
  if (spec.consortium !== undefined) {
    return refused(
      "SharedChain",
      `network ${name} is a party of a consortium, and an experiment can neither wait for turns nor observe the partners' validators. Run it on a network of your own. To test the loss of a member here, fence it, which waits for the party's turn: kubectl timecoin fence ${name} MEMBER`,
    );
  }
  if (!hasFaultInjection(network)) {
    return refused(
      "NoFaultInjection",
      `the genesis of network ${name} allows no faults. Create a network with spec.chain.genesis.create.faultInjection: true`,
    );
  }
  const isByzantine = steps.some(({ faults }) =>
    faults.some(({ byzantine }) => byzantine !== undefined),
  );
  if (isByzantine && spec.validators.signer !== undefined)
    return refused(
      "InvalidExperiment",
      `a Byzantine fault needs the validator's key in its node, and network ${name} has spec.validators.signer. Remove that fault, or use a network without signers`,
    );
  const { policy } = spec.chaos;
  const forbids = (what: string, needed: typeof policy) =>
    refused(
      "PolicyForbids",
      `network ${name} has spec.chaos.policy ${policy}, and ${what} needs ${needed}. Ask its owner to set that`,
    );
  if (policy === "Forbidden") return forbids("an experiment", "WithinBudget");
  if (policy === "WithinBudget") {
    if (allowQuorumLoss) return forbids("allowQuorumLoss", "AllowQuorumLoss");
    if (steps.some(({ faults }) => faults.some(ejectsTargets)))
      return forbids("a Byzantine fault that can eject a validator permanently", "AllowQuorumLoss");
    if (steps.some(({ faults }) => faults.some(harmsData)))
      return forbids("a disk that is wiped or damaged", "AllowQuorumLoss");
    if (timesOf(steps, "Join") > 0)
      return forbids("a Join, which locks a bond of the treasury,", "AllowQuorumLoss");
  }
  return upgradeRefusal(network, { steps }) ?? sizeRefusal(network, steps);
}

function sizeRefusal(
  network: TimeCoinNetwork,
  steps: ExperimentSpec["steps"],
): ConditionState | undefined {
  const { spec } = network;
  const scaleOf = (group: string) =>
    network.status.groups?.find((each) => each.name === group)?.desired ?? 1;
  const fullNodes = spec.fullNodes.reduce(
    (sum, group) => sum + (group.replicas ?? scaleOf(group.name)),
    0,
  );
  if (hitsFullNodes({ steps }) && spec.validators.replicas + fullNodes > MAX_MEMBERS)
    return refused(
      "InvalidExperiment",
      `full nodes can be hit in a network of at most ${MAX_MEMBERS} members`,
    );
  const tooLong = whyPauseTooLong({ steps });
  return tooLong === undefined ? undefined : refused("InvalidExperiment", tooLong);
}

/** Why no network in a cluster can run these pauses; undefined if one can. */
export function whyPauseTooLong({ steps }: Pick<ExperimentSpec, "steps">): string | undefined {
  const long = steps.find(
    (step) =>
      step.for > MAX_PAUSE_MS && step.faults.some(({ process }) => process?.action === "Pause"),
  );
  if (long === undefined) return undefined;
  return `step ${long.name} pauses a pod for more than ${MAX_PAUSE_MS / 1_000} s. Shorten the step`;
}

export interface ExperimentDecision {
  readonly permit: ExperimentPermit | undefined;
  /** An experiment is waiting only for fresh responses that show every validator signing. */
  readonly needsFreshResponses: boolean;
}

export const NO_EXPERIMENT: ExperimentDecision = { permit: undefined, needsFreshResponses: false };

/** @param isAtRest blocks are decided, and no member is being created, replaced, added or removed. */
export function planExperiment(facts: Facts, isAtRest: boolean): ExperimentDecision {
  const { network, nowMs, chain } = facts;
  if (facts.members.some(({ member }) => isFenced(network.spec, member))) return NO_EXPERIMENT;
  const open = facts.experiments.filter(
    ({ spec }) => spec !== undefined && experimentRefusal(network, spec) === undefined,
  );
  const held = network.status.experiment;
  if (held !== undefined) return { ...NO_EXPERIMENT, permit: kept(held, open, facts) };
  const [next] = open
    .filter(({ status }) => status.startTime === undefined)
    .toSorted((a, b) => a.createdAtMs - b.createdAtMs || a.name.localeCompare(b.name));
  // The runner cannot inject faults into external validators, or observe them.
  if (next?.spec === undefined || !isAtRest || chain?.others !== 0) return NO_EXPERIMENT;
  const voters = facts.members.filter(isVoter);
  // The runner would mistake a non-voting validator for the guest that the experiment adds.
  const isExact = voters.length === facts.members.filter(isValidator).length;
  if (timesOf(next.spec.steps, "Join") > 0 && !isExact) return NO_EXPERIMENT;
  const signing = signingMembers(facts, FRESH_MS);
  if (!voters.every(({ member, pod }) => pod?.ready === true && signing.has(member.name)))
    return { ...NO_EXPERIMENT, needsFreshResponses: true };
  const fullNodes = hitsFullNodes(next.spec)
    ? facts.members.filter((one) => !isValidator(one))
    : [];
  if (fullNodes.some(({ pod }) => pod?.ready !== true)) return NO_EXPERIMENT;
  const deadline = rfc3339(nowMs + permitMsOf(next.spec));
  const members = [...voters, ...fullNodes].map(({ member }) => member.name);
  const { name, uid } = next;
  const permit = { name, uid, deadline, members, down: [], ...latencyOf(network) };
  const hasChanges = next.spec.steps.some(({ change }) => change !== undefined);
  return {
    ...NO_EXPERIMENT,
    permit: hasChanges ? { ...permit, generation: network.generation } : permit,
  };
}

function latencyOf({ spec }: TimeCoinNetwork): Pick<ExperimentPermit, "latency"> {
  if (spec.latency === undefined) return {};
  if (groupRegionsOf(spec).length === 0) return { latency: intentHash(spec.latency) };
  const slots = spec.validators.groups?.map(({ name, region = "" }) => [name, region]);
  return { latency: intentHash([spec.latency, slots]) };
}

/** The open permit with the members that its runner wants down now; undefined if it has ended. */
function kept(
  permit: ExperimentPermit,
  open: readonly TimeCoinChaos[],
  { nowMs, members, network }: Facts,
) {
  const holder = open.find(({ uid }) => uid === permit.uid);
  if (holder === undefined || nowMs > Date.parse(permit.deadline)) return undefined;
  // The experiment's verdict would blame the network for a latency that the runner does not know about.
  if (latencyOf(network).latency !== permit.latency) return undefined;
  // The owner's spec change would be applied as part of the experiment's rollout or join.
  if ((permit.generation ?? network.generation) !== network.generation) return undefined;
  const guests = (permit.changes?.guests ?? 0) > 0 ? members.filter(isVoter) : [];
  const mayHit = [...permit.members, ...guests.map(({ member }) => member.name)];
  const down = (holder.status.down ?? []).filter(({ member }) => mayHit.includes(member));
  // After a change of the spec, killing members would be a rollout without its safeguards.
  const wouldUpdate = members.some(
    ({ member, pod, wanted }) =>
      down.some((each) => each.member === member.name) &&
      pod !== undefined &&
      pod.templateHash !== wanted?.templateHash,
  );
  return wouldUpdate ? undefined : { ...permit, down, ...changesOf(holder, permit) };
}

/** What the runner asks for, as far as the spec of its experiment has such steps. */
function changesOf(
  { spec, status: { changes } }: TimeCoinChaos,
  { upgrade }: ExperimentPermit,
): Pick<ExperimentPermit, "changes" | "upgrade"> {
  if (spec === undefined || changes === undefined) return {};
  const { open, rollouts, guests } = changes;
  const image = open === "Upgrade" ? upgradeImageOf(spec) : undefined;
  return {
    ...(image !== undefined && { upgrade: { ...upgrade, image } }),
    changes: {
      ...(open !== undefined && timesOf(spec.steps, open) > 0 ? { open } : {}),
      rollouts: Math.min(rollouts, timesOf(spec.steps, "Rollout")),
      guests: Math.min(guests, timesOf(spec.steps, "Join")),
    },
  };
}

const wantedGuests = ({ network }: Facts): number =>
  network.status.experiment?.changes?.guests ?? 0;

/** The names of the guests (validators that experiments have added), oldest first. */
export const guestsOf = ({ genesis }: Facts): readonly string[] =>
  genesis.state === "Present"
    ? genesis.genesis.roster.validators.filter(({ isGuest }) => isGuest).map(({ name }) => name)
    : [];

/** The next validator that is added is one that an experiment has asked for. */
export const lacksGuest = (facts: Facts): boolean => guestsOf(facts).length < wantedGuests(facts);

/**
 * The validators that the chain should have: those of the spec plus the requested guests. Other guests leave, and so do
 * validators that a drain replaces.
 */
export function wantedValidators(facts: Facts): TimeCoinNetwork["spec"]["validators"] {
  const { validators } = facts.network.spec;
  if (isLeaving(facts.network.spec)) return { ...validators, replicas: 0 };
  const names = [...guestsOf(facts).slice(wantedGuests(facts)), ...replacedForDrain(facts)];
  const leaving = names.map((name) => ({ name, state: "Leave" as const }));
  const replicas = validators.replicas + wantedGuests(facts);
  return { ...validators, replicas, members: [...validators.members, ...leaving] };
}

/** The reserve that a stop or a change of the set must leave. An experiment may use it up. */
export const wantedReserve = ({ network: { spec, status } }: Facts) =>
  status.experiment === undefined ? spec.disruption.reserve : 0;

/** The members that must have no pod now, according to the permit in the status. */
export const heldDown = ({ status }: Pick<TimeCoinNetwork, "status">): readonly string[] =>
  status.experiment?.down.map(({ member }) => member) ?? [];

/** An experiment takes the whole disruption budget: only the members that it holds down or restarts may be evicted. */
export function budgetUnder(
  permit: ExperimentPermit | undefined,
  budget: ValidatorBudgetInput,
  disruptions: readonly Disruption[],
): ValidatorBudgetInput {
  if (permit === undefined) return budget;
  const going = [...permit.down, ...(restartsMembers(permit.changes?.open) ? disruptions : [])];
  const withoutVote = [...budget.withoutVote, ...going.map(({ member }) => member)];
  return { ...budget, needed: budget.active, withoutVote };
}
