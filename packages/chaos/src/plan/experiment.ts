// The schema of an experiment. It is also the spec of a TimeCoinChaos object, so one file works on a devnet and in a
// cluster. Unknown fields are rejected, and durations parse to milliseconds. The CRD is generated from it, so every
// field has a bound and a description. Pure.

import { MAX_VALIDATORS } from "@timecoin/protocol/types/limits";
import * as z from "zod";
import { Alerts } from "./alerts.ts";
import { Change, MAX_JOINS, timesOf } from "./changes.ts";
import { duration } from "./duration.ts";
import { exactlyOne } from "./exactly-one.ts";
import { FaultShapes, type ProcessAction } from "./fault-shapes.ts";
import { MAX_REGIONS, mapFault, RegionName, Regions } from "./regions.ts";
import { Schedule } from "./schedule.ts";
import { ServiceLevels, StepLevels, unreachableLevels } from "./service-levels.ts";
import { Upgrade, whyNoUpgrade } from "./upgrade.ts";

const MAX_STEPS = 32;
const MAX_FAULTS = 16;
const MAX_REPEAT = 1_000;
/** A node limits a fault's time to live to one hour, which must cover the step and a margin. */
const MAX_STEP_MS = 50 * 60_000;
/**
 * A disk is wiped or damaged at the restart after the step, whatever has happened since the other copies of the chain
 * were checked. So the step must be short.
 */
const MAX_HARM_MS = 10_000;
/** Coins are created before the load starts, and this many fit into a few blocks. */
const MAX_RATE_PER_SECOND = 2_000;
export const MAX_ACCOUNTS = 1_000;

const SELECTORS = ["members", "count", "powerPercent", "size", "leader", "all"] as const;

const Target = exactlyOne(
  SELECTORS,
  z.strictObject({
    role: z
      .enum(["Validator", "FullNode"])
      .default("Validator")
      .describe(
        "Role of the members to choose from. Full nodes can be selected by members, count or all",
      ),
    regions: z
      .array(RegionName)
      .max(MAX_REGIONS)
      .optional()
      .describe("Restricts the choice to members in these regions"),
    members: z
      .array(z.string().max(32))
      .min(1)
      .max(MAX_VALIDATORS)
      .optional()
      .describe("Names of the members"),
    count: z
      .int()
      .min(1)
      .max(MAX_VALIDATORS)
      .optional()
      .describe("Number of members, chosen by the seed"),
    powerPercent: z
      .int()
      .min(1)
      .max(100)
      .optional()
      .describe("Members with at most this share of the voting power, chosen by the seed"),
    size: z
      .enum(["MaxTolerated", "MinBreaking"])
      .optional()
      .describe(
        "The most voting power that may fail (f), or the least that halts the chain, chosen by the seed",
      ),
    leader: z.literal("Current").optional().describe("The leader when the fault starts"),
    all: z.literal(true).optional().describe("Every member of that role"),
  }),
).describe("The members that the fault is applied to");
export type Target = z.output<typeof Target>;

const FAULT_KINDS = Object.keys(FaultShapes) as readonly (keyof typeof FaultShapes)[];
export type FaultKind = keyof typeof FaultShapes;

/** The targets sign conflicting messages, and are ejected for it. */
export const signsTwice = ({ byzantine }: Fault): boolean =>
  byzantine?.behaviour === "Equivocate" || byzantine?.behaviour === "DoubleVote";

/** The targets may be ejected: their own certificates show how they really voted. */
export const ejectsTargets = (fault: Fault): boolean =>
  signsTwice(fault) ||
  fault.byzantine?.behaviour === "Nil" ||
  fault.byzantine?.behaviour === "InvalidProposal";

/** The targets are killed, and restart with their data wiped or damaged. */
export const harmsData = ({ disk }: Fault): boolean =>
  disk?.action === "Wipe" || disk?.action === "Damage";

/** Full nodes are observed and judged only in such an experiment. */
export const hitsFullNodes = ({ steps }: { readonly steps: readonly Step[] }): boolean =>
  steps.some(({ faults }) => faults.some(({ target }) => target.role === "FullNode"));

/** Crash: the node exits by itself because of a fault inside it. */
export type Absence = ProcessAction | "Crash";

/** Why the targets are down during the step; undefined if they keep running. */
export function absenceOf(fault: Fault): Absence | undefined {
  if (harmsData(fault)) return "Kill";
  return fault.disk?.action === "Full" ? "Crash" : fault.process?.action;
}

const via = z
  .literal("ChaosMesh")
  .optional()
  .describe(
    "Cluster only: Chaos Mesh injects the fault in the kernel instead of the nodes. Supports a partition from the Rest in Both directions, or an Egress delay (experimental)",
  );

const Fault = exactlyOne(FAULT_KINDS, z.strictObject({ target: Target, ...FaultShapes, via }));
export type Fault = z.output<typeof Fault>;

export function kindOf(fault: Fault): FaultKind {
  const kind = FAULT_KINDS.find((one) => fault[one] !== undefined);
  if (kind === undefined) throw new RangeError("a fault without a kind");
  return kind;
}

const ratePerSecond = z
  .int()
  .min(1)
  .max(MAX_RATE_PER_SECOND)
  .describe("Payments per second, regardless of how the network responds");

const Step = z.strictObject({
  name: z
    .string()
    .max(63)
    .regex(/^[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?$/, "must be lowercase letters, digits and dashes")
    .describe("Name of the step"),
  for: duration("How long its faults and its load last"),
  repeat: z
    .int()
    .min(1)
    .max(MAX_REPEAT)
    .default(1)
    .describe("Number of runs of the step; the targets are chosen again each time"),
  change: Change.optional().describe(
    "A change made while the faults are active. The step ends when the change completes, which must be within `for`. Rollout: all members restart in turn. Join: adds a validator. Leave: removes the one that joined last. Upgrade: all members get another build in turn",
  ),
  upgrade: Upgrade.optional(),
  faults: z
    .array(Fault)
    .max(MAX_FAULTS)
    .default([])
    .describe("Faults that are active at the same time. A step may have none"),
  load: z
    .strictObject({ ratePerSecond })
    .optional()
    .describe("The rate during this step, in place of that of the experiment's load"),
  slo: StepLevels.optional().describe("Limits of this step, in place of those of the experiment"),
});
export type Step = z.output<typeof Step>;

/**
 * The faults injected by Chaos Mesh, with the length of their steps. Runner and operator identify one by its index
 * here.
 */
export const meshFaultsOf = ({ steps }: { readonly steps: readonly Step[] }) =>
  steps.flatMap((step) =>
    step.faults.filter((one) => one.via !== undefined).map((fault) => ({ fault, forMs: step.for })),
  );

/** Only faults that Chaos Mesh injects as the nodes would, and that can be measured without the nodes' counters. */
function fitsMesh({ partition, network }: Fault): boolean {
  if (partition !== undefined) return partition.from === "Rest" && partition.direction === "Both";
  if (network === undefined) return false;
  const { delay, jitter: _jitter, direction, ...rest } = network;
  return delay !== undefined && direction === "Egress" && Object.keys(rest).length === 0;
}

/** Chaos Mesh acts on the pods that exist when the fault starts, so no pod may be added or removed. */
function whyNotByMesh(step: Step, steps: readonly Step[]): string | undefined {
  const faults = meshFaultsOf({ steps: [step] });
  if (faults.length === 0) return undefined;
  if (!faults.every(({ fault }) => fitsMesh(fault)))
    return "Chaos Mesh makes only a partition from the Rest in Both directions, or a delay and its jitter with direction Egress. Remove via from other faults";
  if (step.change !== undefined || step.faults.some((fault) => absenceOf(fault) !== undefined))
    return "a fault via ChaosMesh cannot be combined with a change, or with a fault that stops a member. Give it its own step";
  const isOnLinks = ({ network, latency, partition }: Fault): boolean =>
    (network ?? latency ?? partition) !== undefined;
  if (step.faults.some((fault) => fault.via === undefined && isOnLinks(fault)))
    return "a fault via ChaosMesh cannot be measured apart from a network, latency or partition fault of the nodes in the same step. Give it its own step";
  return timesOf(steps, "Join") > 0
    ? "a fault via ChaosMesh cannot be in an experiment with a Join"
    : undefined;
}

const permille = (what: string, most: number) => z.int().min(0).max(most).default(0).describe(what);

export const Load = z.strictObject({
  ratePerSecond,
  accounts: z
    .int()
    .min(2)
    .max(MAX_ACCOUNTS)
    .default(20)
    .describe("Number of accounts that pay each other"),
  conflictingPermille: permille(
    "Payments per thousand that are sent with a second payment of the same coin",
    1_000,
  ),
  invalidPermille: permille("Payments per thousand with an invalid signature", 500),
  burst: z
    .strictObject({
      every: duration("Interval between bursts"),
      payments: z.int().min(1).max(MAX_RATE_PER_SECOND).describe("Payments per burst"),
    })
    .optional()
    .describe("Bursts of payments on top of the constant rate"),
});
export type Load = z.output<typeof Load>;

/** The minimum length of a run, excluding funding, recovery and checks. */
export const plannedMs = (spec: { baseline: number; steps: readonly Step[] }): number =>
  spec.baseline + spec.steps.reduce((sum, step) => sum + step.for * step.repeat, 0);

export const ExperimentSpec = z
  .strictObject({
    networkRef: z
      .strictObject({ name: z.string().max(24).describe("Name of the TimeCoinNetwork") })
      .optional()
      .describe(
        "Cluster only: the network, in the same namespace. Defaults to the only network there",
      ),
    abort: z
      .boolean()
      .default(false)
      .describe(
        "Cluster only: clears the faults and ends the run. A schedule creates no runs while it is set",
      ),
    schedule: Schedule.optional().describe(
      "Cluster only: this object does not run itself, but creates a run at these times",
    ),
    seed: z.int().min(0).default(1).describe("Seed for the choice of targets"),
    allowQuorumLoss: z
      .boolean()
      .default(false)
      .describe("Allows faults that affect more voting power than the network tolerates"),
    baseline: duration("Observation time before the first fault").prefault("10s"),
    deadline: duration(
      "No step starts that would end after this time. In a cluster, also the longest wait for the permit",
    ).prefault("15m"),
    load: Load.optional().describe("Payments during the whole run"),
    regions: Regions.optional(),
    steps: z.array(Step).min(1).max(MAX_STEPS).describe("Steps, run in order"),
    recovery: z
      .strictObject({
        within: duration("Time for all members to recover and for the chain to resume"),
      })
      .prefault({ within: "60s" })
      .describe("Recovery required after each step"),
    slo: ServiceLevels.prefault({}).describe(
      "Service level objectives; the run is Failed if one is missed",
    ),
    alerts: Alerts.optional().describe(
      "Prometheus alerts that the faults must and must not cause; the run is Failed otherwise",
    ),
  })
  .superRefine((spec, context) => {
    const refuse = (path: string, message: string): void =>
      context.addIssue({ code: "custom", path: path.split("."), message });
    const ejecting = spec.steps.findIndex(({ faults }) => faults.some(ejectsTargets));
    const isLast = ejecting === spec.steps.length - 1 && spec.steps[ejecting]?.repeat === 1;
    if (ejecting >= 0 && !isLast)
      refuse(`steps.${ejecting}`, "can eject validators, so it must be the last one, and run once");
    if (spec.steps.some((step) => step.for > MAX_STEP_MS))
      refuse("steps", "one is longer than 50 minutes");
    for (const [path, reason] of unreachableLevels(spec)) refuse(path, reason);
    for (const [position, { faults }] of spec.steps.entries()) {
      for (const [index, { target, latency, byzantine }] of faults.entries()) {
        const { role, powerPercent, size, leader, regions } = target;
        if (
          role === "FullNode" &&
          (powerPercent ?? size ?? leader ?? regions ?? latency ?? byzantine) !== undefined
        )
          refuse(
            `steps.${position}.faults.${index}`,
            "needs validators: a full node has no vote and no region",
          );
        const fault = latency && mapFault(latency, spec.regions);
        if (fault !== undefined) refuse(`steps.${position}.faults.${index}.latency`, fault);
      }
    }
    if ((spec.load?.burst?.every ?? 1_000) < 1_000)
      refuse("load.burst.every", "must be at least 1s");
    if (timesOf(spec.steps, "Join") > MAX_JOINS)
      refuse("steps", `let more than ${MAX_JOINS} validators join`);
    if (spec.schedule !== undefined && timesOf(spec.steps, "Join") > 0)
      refuse("schedule", "cannot repeat a Join: each one locks a bond of the treasury");
    for (const [position, step] of spec.steps.entries()) {
      if (step.load !== undefined && spec.load === undefined)
        refuse(
          `steps.${position}.load`,
          "needs the experiment's load, which sets the rate before and between the steps",
        );
      if (step.faults.some(harmsData) && step.for > MAX_HARM_MS)
        refuse(
          `steps.${position}.for`,
          `a Wipe or Damage may last ${MAX_HARM_MS / 1_000} s at most`,
        );
      const why = whyNotByMesh(step, spec.steps) ?? whyNoUpgrade(step, spec.steps);
      if (why !== undefined) refuse(`steps.${position}`, why);
      const soFar = spec.steps.slice(0, position + 1);
      if (timesOf(soFar, "Leave") > timesOf(soFar, "Join"))
        refuse(
          `steps.${position}.change`,
          "only a validator that an earlier step let join can leave",
        );
    }
    if (new Set(spec.steps.map(({ name }) => name)).size < spec.steps.length)
      refuse("steps", "two have the same name");
    if (plannedMs(spec) >= spec.deadline)
      refuse("deadline", `is too short: baseline and steps take ${plannedMs(spec) / 1_000} s`);
  });
export type ExperimentSpec = z.output<typeof ExperimentSpec>;

/**
 * An experiment before parsing: the type of scenarios written in TypeScript. A step always has its list of faults here,
 * because scenarios take the type of a fault from it.
 */
export type ExperimentInput = Omit<z.input<typeof ExperimentSpec>, "steps"> & {
  steps: (Omit<z.input<typeof Step>, "faults"> & { faults: z.input<typeof Fault>[] })[];
};
