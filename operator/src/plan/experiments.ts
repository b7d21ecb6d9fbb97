/**
 * The arbiter's part for experiments: which one holds the network's permit (docs/adr/0041). There is at most one, and
 * it is given only to a network at rest. Like a rollout's permit it is written to the status before any act.
 * Called by plan.ts.
 */
import { type ExperimentSpec, ejectsTargets } from "@timecoin/node/chaos-experiment";
import type { TimeCoinChaos } from "../api/chaos.ts";
import type { Verdict } from "../api/condition.ts";
import { isFenced } from "../api/lifecycle-spec.ts";
import type { TimeCoinNetwork } from "../api/network.ts";
import type { ExperimentPermit } from "../api/network-chaos.ts";
import { rfc3339 } from "../api/rfc3339.ts";
import type { ValidatorBudgetInput } from "../desired/budgets.ts";
import { hasFaultInjection } from "../desired/chaos-secret.ts";
import { intentHash } from "../desired/intent-hash.ts";
import { riskVerdict } from "./at-risk.ts";
import { type Facts, FRESH_MS, isVoter } from "./facts.ts";
import { signingMembers } from "./health.ts";

/** For the runner to start, and to read the chain at the end. */
const OVERHEAD_MS = 300_000;
/** A member that answers nothing for a minute is ended by its liveness probe. */
const MAX_PAUSE_MS = 45_000;

/** After the last step the members come back, their links are measured, and the load drains. */
export const permitMsOf = ({ deadline, recovery }: ExperimentSpec): number =>
  deadline + 3 * recovery.within + OVERHEAD_MS;

const refused = (reason: Verdict["reason"], message: string): Verdict => ({
  status: "False",
  reason,
  message,
});

/** Why this experiment may not run on this network; undefined where it may. */
export function experimentRefusal(
  network: TimeCoinNetwork,
  { steps, allowQuorumLoss }: ExperimentSpec,
): Verdict | undefined {
  const { name, spec } = network;
  if (!hasFaultInjection(network)) {
    return refused(
      "NoFaultInjection",
      `the genesis of network ${name} allows no faults. Make a network with spec.chain.genesis.create.faultInjection: true`,
    );
  }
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
      return forbids("a lie that can eject a validator for good", "AllowQuorumLoss");
  }
  const long = steps.find(
    (step) =>
      step.for > MAX_PAUSE_MS && step.faults.some(({ process }) => process?.action === "Pause"),
  );
  if (long === undefined) return undefined;
  return refused(
    "InvalidExperiment",
    `step ${long.name} pauses a pod for more than ${MAX_PAUSE_MS / 1_000} s, and its liveness probe would end it. Shorten the step`,
  );
}

export interface ExperimentDecision {
  readonly permit: ExperimentPermit | undefined;
  /** One waits for nothing but answers that show every validator signing. */
  readonly needsFreshAnswers: boolean;
}

const NONE: ExperimentDecision = { permit: undefined, needsFreshAnswers: false };

/** @param isAtRest blocks are decided, and no member is made, replaced, added or removed. */
export function planExperiment(
  facts: Facts,
  accepted: Verdict,
  isAtRest: boolean,
): ExperimentDecision {
  const { network, nowMs, chain } = facts;
  if (accepted.status !== "True" || riskVerdict(facts) !== undefined) return NONE;
  const { paused, suspend } = network.spec;
  if (paused || suspend || facts.members.some(({ member }) => isFenced(network.spec, member)))
    return NONE;
  const open = facts.experiments.filter(
    ({ spec }) => spec !== undefined && experimentRefusal(network, spec) === undefined,
  );
  const held = network.status.experiment;
  if (held !== undefined) return { ...NONE, permit: kept(held, open, facts) };
  const [next] = open
    .filter(({ status }) => status.startTime === undefined)
    .toSorted((a, b) => a.createdAtMs - b.createdAtMs || a.name.localeCompare(b.name));
  // The runner can neither hit nor judge validators that are no members.
  if (next?.spec === undefined || !isAtRest || chain?.others !== 0) return NONE;
  const voters = facts.members.filter(isVoter);
  const signing = signingMembers(facts, FRESH_MS);
  if (!voters.every(({ member, pod }) => pod?.ready === true && signing.has(member.name)))
    return { ...NONE, needsFreshAnswers: true };
  const deadline = rfc3339(nowMs + permitMsOf(next.spec));
  const members = voters.map(({ member }) => member.name);
  const { name, uid } = next;
  return { ...NONE, permit: { name, uid, deadline, members, down: [], ...latencyOf(network) } };
}

const latencyOf = ({ spec }: TimeCoinNetwork): Pick<ExperimentPermit, "latency"> =>
  spec.latency === undefined ? {} : { latency: intentHash(spec.latency) };

/** The open permit with the members that its runner wants down now; undefined where it has ended. */
function kept(
  permit: ExperimentPermit,
  open: readonly TimeCoinChaos[],
  { nowMs, members, network }: Facts,
) {
  const holder = open.find(({ uid }) => uid === permit.uid);
  if (holder === undefined || nowMs > Date.parse(permit.deadline)) return undefined;
  // The verdict would blame the network for delays that it knows nothing of.
  if (latencyOf(network).latency !== permit.latency) return undefined;
  const down = (holder.status.down ?? []).filter(({ member }) => permit.members.includes(member));
  // After a change of the spec, killing members would be a rollout without its safeguards.
  const wouldUpdate = members.some(
    ({ member, pod, wanted }) =>
      down.some((each) => each.member === member.name) &&
      pod !== undefined &&
      pod.templateHash !== wanted?.templateHash,
  );
  return wouldUpdate ? undefined : { ...permit, down };
}

/** What a rollout or a scale step says while a permit is open; undefined where none is. */
export function experimentInTheWay({ network }: Facts): string | undefined {
  const name = network.status.experiment?.name;
  return name === undefined ? undefined : `it waits for the verdict of experiment ${name}`;
}

/** The members that must have no pod now, by the permit as it is written. */
export const heldDown = ({ status }: Pick<TimeCoinNetwork, "status">): readonly string[] =>
  status.experiment?.down.map(({ member }) => member) ?? [];

/** An experiment has the whole disruption budget. The members that it holds down may be evicted, and no others. */
export function budgetUnder(
  permit: ExperimentPermit | undefined,
  budget: ValidatorBudgetInput,
): ValidatorBudgetInput {
  if (permit === undefined) return budget;
  const withoutVote = [...budget.withoutVote, ...permit.down.map(({ member }) => member)];
  return { ...budget, needed: budget.active, withoutVote };
}
