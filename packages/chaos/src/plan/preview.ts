// `chaos validate`: checks an experiment against a stand-in network, and returns what a run would do. Targets are drawn
// by name, so a real network with the same members gets the same ones. Pure.

import { faultyPower } from "@timecoin/protocol/crypto/certificate";
import { ok, type Result } from "@timecoin/protocol/types/errors";
import { formatDuration } from "@timecoin/runtime/pure/duration";
import { formatForPeople } from "@timecoin/runtime/pure/print";
import type { Alerts } from "./alerts.ts";
import { aChange, type Change, membersAfter, timesOf } from "./changes.ts";
import { checkPlan, hitsOf } from "./check-plan.ts";
import { faultText, rateText, someOf } from "./describe.ts";
import {
  type ExperimentSpec,
  hitsFullNodes,
  meshFaultsOf,
  plannedMs,
  type Step,
} from "./experiment.ts";
import type { Member } from "./member.ts";
import type { Experiment } from "./parse-experiment.ts";
import { type Prediction, predict } from "./prediction.ts";
import { levelTexts } from "./service-levels.ts";
import { inRegions } from "./targets.ts";
import { hasUpgrade, upgradeImageOf } from "./upgrade.ts";

const MAX_NAMES = 6;
/** Of one step, in the text. */
const MAX_REPETITIONS = 5;

export interface PreviewOptions {
  readonly validators: number;
  /** Overrides the experiment's seed. */
  readonly seed?: number | undefined;
  /** An experiment that no devnet can run is planned for a cluster in either case. */
  readonly place: "Devnet" | "Cluster";
}

interface PlannedStep {
  readonly name: string;
  readonly repetition: number;
  readonly forMs: number;
  readonly change: Change | null;
  /** Only if the step has its own load. */
  readonly ratePerSecond?: number;
  /** SafeMayHalt if that holds for any leader. */
  readonly prediction: Prediction;
  readonly faults: readonly {
    readonly fault: string;
    readonly count: number;
    /** Null if they depend on who is leader. */
    readonly members: readonly string[] | null;
  }[];
}

export interface Preview {
  readonly name: string;
  readonly seed: number;
  readonly place: PreviewOptions["place"];
  readonly validators: number;
  /** Baseline and steps, without the recoveries. */
  readonly plannedMs: number;
  readonly steps: readonly PlannedStep[];
  /** What the file alone cannot show. */
  readonly notes: readonly string[];
  /** With its defaults, and durations in milliseconds. */
  readonly experiment: ExperimentSpec;
}

const clusterFeaturesOf = (spec: ExperimentSpec): readonly string[] => [
  ...(spec.schedule === undefined ? [] : ["a schedule"]),
  ...(timesOf(spec.steps, "Join") > 0 ? ["a Join"] : []),
  ...(meshFaultsOf(spec).length > 0 ? ["Chaos Mesh"] : []),
  ...(hitsFullNodes(spec) ? ["full nodes"] : []),
];

function upgradeNotesOf(spec: ExperimentSpec, place: PreviewOptions["place"]): readonly string[] {
  if (!hasUpgrade(spec)) return [];
  if (place === "Devnet") return ["the run takes the new build from --upgrade-to"];
  const image = upgradeImageOf(spec);
  return image === undefined
    ? ["a cluster refuses an Upgrade without upgrade.image"]
    : [`the network's spec.chaos.images must allow ${image}`];
}

const targetsIn = ({ steps }: ExperimentSpec) =>
  steps.flatMap(({ faults }) => faults.map(({ target }) => target));

/** Those that the file names, and as many more as its steps count on. */
function fullNodesFor(spec: ExperimentSpec): readonly string[] {
  const countOf = ({ faults }: Step): number =>
    faults.reduce(
      (sum, { target }) =>
        sum + (target.role === "FullNode" ? (target.count ?? target.members?.length ?? 1) : 0),
      0,
    );
  const named = targetsIn(spec).flatMap(({ role, members = [] }) =>
    role === "FullNode" ? members : [],
  );
  const names = new Set(named);
  const needed = Math.max(...spec.steps.map(countOf));
  for (let index = 0; names.size < needed; index++) names.add(`full-${index}`);
  return [...names];
}

function standIns(spec: ExperimentSpec, { validators, place }: PreviewOptions) {
  const member = (name: string, power: number): Member => ({
    name,
    publicKey: name,
    nodeId: name,
    power,
  });
  const fullNodes = fullNodesFor(spec);
  const members = inRegions(spec, [
    ...Array.from({ length: validators }, (_, index) =>
      member(place === "Devnet" ? `node-${index + 1}` : `val-${index}`, 1),
    ),
    ...fullNodes.map((name) => member(name, 0)),
  ]);
  const notes =
    fullNodes.length === 0 ? [] : [`assumes the full nodes ${someOf(fullNodes, MAX_NAMES)}`];
  // In a cluster, an experiment without regions uses those of its network.
  const regions = [...new Set(targetsIn(spec).flatMap((target) => target.regions ?? []))];
  const hasRegions = members.some(({ region }) => region !== undefined);
  if (place === "Devnet" || hasRegions || regions.length === 0) return { members, notes };
  const placed = members.map((one, index) =>
    one.power === 0 ? one : { ...one, region: regions[index] },
  );
  return {
    members: placed,
    notes: [...notes, `assumes one validator in each of ${regions.join(", ")}`],
  };
}

/** Draws the targets once for each possible leader. */
function plannedStep(
  step: Step,
  repetition: number,
  spec: ExperimentSpec,
  members: readonly Member[],
): PlannedStep {
  const hasLeader = step.faults.some(({ target }) => target.leader !== undefined);
  const leaders = members
    .filter(({ power, isGuest }) => power > 0 && !isGuest)
    .slice(0, hasLeader ? undefined : 1);
  const draws = leaders
    .map(({ publicKey: leader }) => hitsOf(step, repetition, { spec, members, leader }))
    .flatMap((hits) => (hits.ok ? [hits.value] : []));
  const faults = step.faults.map((fault) => {
    const choices = draws.map(
      (hits) => hits.find((hit) => hit.fault === fault)?.members.map(({ name }) => name) ?? [],
    );
    const [first = []] = choices;
    const isFixed = choices.every((names) => names.join() === first.join());
    return { fault: faultText(fault), count: first.length, members: isFixed ? first : null };
  });
  const mayHalt = draws.some((hits) => predict(hits, members) === "SafeMayHalt");
  const prediction = mayHalt ? "SafeMayHalt" : "SafeAndLive";
  return {
    name: step.name,
    repetition,
    forMs: step.for,
    change: step.change ?? null,
    ...step.load,
    prediction,
    faults,
  };
}

/** Fails as a run would: with CHAOS_EXPERIMENT, CHAOS_TARGET or CHAOS_QUORUM. */
export function previewOf(
  { name, spec: written }: Experiment,
  options: PreviewOptions,
): Result<Preview> {
  const spec = { ...written, seed: options.seed ?? written.seed };
  const features = clusterFeaturesOf(spec);
  const place = features.length > 0 ? "Cluster" : options.place;
  const network = standIns(spec, { ...options, place });
  const checked = checkPlan(spec, network.members);
  if (!checked.ok) return checked;
  const steps: PlannedStep[] = [];
  let { members } = network;
  for (const step of spec.steps) {
    for (let repetition = 1; repetition <= step.repeat; repetition++) {
      steps.push(plannedStep(step, repetition, spec, members));
      members = membersAfter(step.change, members);
    }
  }
  const notes = [
    ...(features.length === 0 ? [] : [`runs only in a cluster, because of ${features.join(", ")}`]),
    ...(spec.schedule === undefined
      ? []
      : ["each scheduled run has a new seed, and so other targets"]),
    ...network.notes,
    ...upgradeNotesOf(spec, place),
    ...(place === "Cluster" ? ["the network's chaos policy is not checked"] : []),
    ...(spec.alerts === undefined
      ? []
      : ["Prometheus and its rules are checked when the run starts"]),
  ];
  const { validators } = options;
  return ok({
    name,
    seed: spec.seed,
    place,
    validators,
    plannedMs: plannedMs(spec),
    steps,
    notes,
    experiment: spec,
  });
}

function stepRows(
  { name, repetition, forMs, change, ratePerSecond, prediction, faults }: PlannedStep,
  repeat: number,
) {
  const more = repetition === MAX_REPETITIONS && repeat > repetition;
  const length =
    change === null
      ? formatDuration(forMs)
      : `${aChange(change)}, at most ${formatDuration(forMs)}`;
  const head = {
    step: repeat === 1 ? name : `${name} ${repetition} of ${repeat}`,
    for: ratePerSecond === undefined ? length : `${length} at ${rateText(ratePerSecond)}`,
    chain: prediction === "SafeAndLive" ? "must go on" : "may halt",
  };
  const shown = faults.length > 0 ? faults : [{ fault: "none", count: 0, members: [] }];
  const rows = shown.map(({ fault, count, members }, position) => ({
    ...(position === 0 ? head : { step: "", for: "", chain: "" }),
    fault,
    members: members === null ? `${count}, depending on the leader` : someOf(members, MAX_NAMES),
  }));
  const rest = {
    step: `(${repeat - repetition} more)`,
    for: "",
    chain: "",
    fault: "",
    members: "",
  };
  return more ? [...rows, rest] : rows;
}

function alertsText({ prometheus, firing, silent, fireWithin, clearWithin }: Alerts): string {
  const clear = clearWithin === undefined ? "" : ` and clear within ${formatDuration(clearWithin)}`;
  return [
    ...(firing.length === 0 ? [] : [`${firing.join(", ")} must fire${clear}`]),
    ...(silent.length === 0 ? [] : [`${silent.join(", ")} must not fire`]),
    `watched at ${prometheus} for up to ${formatDuration(fireWithin)} after the last step`,
  ].join("; ");
}

export function previewLines(preview: Preview): readonly string[] {
  const { name, seed, place, validators, steps, notes, experiment } = preview;
  const { baseline, deadline, load, recovery, alerts, schedule } = experiment;
  const { lostTransactions, scope, ...levels } = experiment.slo;
  const limits = [...levelTexts(levels), `recovery ${formatDuration(recovery.within)}`];
  const ownLimits = experiment.steps.flatMap(({ name: step, slo }) =>
    slo === undefined ? [] : [`limits of ${step}: ${levelTexts(slo).join(", ")}`],
  );
  const settings = {
    network: `${validators} validators ${place === "Devnet" ? "on a devnet" : "in a cluster"}, of which ${faultyPower(validators)} may fail`,
    seed,
    ...(schedule && { schedule: schedule.cron }),
    time: `${formatDuration(preview.plannedMs)} with a baseline of ${formatDuration(baseline)}, plus recoveries; deadline ${formatDuration(deadline)}`,
    load: load === undefined ? "none" : rateText(load.ratePerSecond),
    limits: [...limits, `lostTransactions ${lostTransactions}`].join(", "),
    ...(scope && { scope }),
    ...(alerts && { alerts: alertsText(alerts) }),
  };
  const repeatOf = (step: PlannedStep): number =>
    experiment.steps.find((one) => one.name === step.name)?.repeat ?? 1;
  const rows = steps
    .filter(({ repetition }) => repetition <= MAX_REPETITIONS)
    .flatMap((step) => stepRows(step, repeatOf(step)));
  return [
    `${name}: valid`,
    "",
    ...formatForPeople(settings).split("\n"),
    ...formatForPeople(rows).trimEnd().split("\n"),
    ...(ownLimits.length === 0 ? [] : ["", ...ownLimits]),
    ...(notes.length === 0 ? [] : ["", ...notes.map((note) => `note: ${note}`)]),
  ];
}
