// The protocol between the operator and an experiment's runner (docs/design/experiments.md#in-a-cluster). The runner
// reads its assignment from a file, and the operator posts a request every second. The two may be of different
// versions, so these schemas only grow. Pure.

import { MAX_VALIDATORS } from "@timecoin/protocol/types/limits";
import * as z from "zod";
import { Change } from "./changes.ts";
import { Setup } from "./tested.ts";
import { StageName, UpgradeFailure } from "./upgrade.ts";

export const RUNNER_PORT = 8080;
/** A GET of this path on that port returns the timeline so far, as JSON. */
export const TIMELINE_PATH = "/timeline";
export const MAX_ANSWER_BYTES = 16 * 1024 * 1024;

/** In the directory passed to `time-cli chaos job`. */
export const RUNNER_FILES = {
  assignment: "assignment.json",
  genesis: "genesis.json",
  token: "admin-token",
  loadKey: "load.json",
} as const;

/** A status shows the newest rows of a list; the report has all of them. */
export const MAX_ROWS = 64;
export const MAX_TEXT = 1_024;

export const Assignment = z.object({
  name: z.string(),
  namespace: z.string(),
  /** Name of the TimeCoinNetwork. An operator that omits it also knows no alerts. */
  network: z.string().optional(),
  /** The spec of the TimeCoinChaos object, as it is stored. */
  spec: z.unknown(),
  setup: Setup.optional(),
  members: z.array(
    z.object({
      name: z.string(),
      /** "" for a full node. Those come after the validators. */
      publicKey: z.string(),
      nodeId: z.string(),
      region: z.string().optional(),
    }),
  ),
});
export type Assignment = z.output<typeof Assignment>;

const MemberPod = z.object({
  uid: z.string(),
  address: z.string().optional(),
  /** How often its container has exited, and the last exit. */
  ends: z.int(),
  lastEnd: z.string(),
  /** The image of its node's container, and what the kubelet has resolved it to. */
  image: z.string().optional(),
  imageID: z.string().optional(),
});
export type MemberPod = z.output<typeof MemberPod>;

/** How long the runner waits for Chaos Mesh to inject or clear a fault. */
export const MESH_WAIT_MS = 20_000;

/** A fault that Chaos Mesh should have active now (docs/design/experiments.md#chaos-mesh). */
const MeshWish = z.object({
  /** Sequence number within the run. */
  serial: z.int().min(1),
  /** Index into meshFaultsOf(spec), from which the operator takes the fault and its duration. */
  place: z.int().min(0),
  members: z.array(z.string()).max(MAX_VALIDATORS),
});
export type MeshWish = z.output<typeof MeshWish>;

/** The state that Chaos Mesh reports for a fault. `problem` is its last error, or "". */
const MeshState = z.object({ serial: z.int(), isInjected: z.boolean(), problem: z.string() });
export type MeshState = z.output<typeof MeshState>;

/** How far the operator has come with the image of an Upgrade. */
const UpgradeState = z.object({
  /** A member has been given the image. */
  hasBegun: z.boolean(),
  /** All members have it, also those that the runner does not observe. */
  isDone: z.boolean(),
  /** What the operator waits for. */
  detail: z.string().optional(),
  failure: UpgradeFailure.optional(),
});
export type UpgradeState = z.output<typeof UpgradeState>;

export const RunnerRequest = z.object({
  /** Exit: the operator has stored the result. */
  order: z.enum(["Run", "Abort", "Exit"]),
  /** By member; one without a pod is absent. */
  pods: z.record(z.string(), MemberPod),
  /** The members whose replica is removed. Any other member gets a new pod when its pod is gone. */
  withoutReplica: z.array(z.string()).optional(),
  /** The current validators; only for an experiment with a Join. */
  validators: Assignment.shape.members.optional(),
  /** One entry for each Chaos Mesh object of the run, until it is deleted. */
  mesh: z.array(MeshState).optional(),
  /** Absent until the network has taken up the runner's request for an Upgrade. */
  upgrade: UpgradeState.optional(),
});
export type RunnerRequest = z.output<typeof RunnerRequest>;

const text = (what: string) => z.string().max(MAX_TEXT).describe(what);
const rows = <Shape extends z.ZodRawShape>(what: string, shape: Shape) =>
  z.array(z.object(shape)).max(MAX_ROWS).describe(what);

const repetition = z.int().describe("Repetition of the step, starting at 1");
const place = { step: text("Name of the step"), repetition, kind: text("Kind of the fault") };

export const HeldDown = z
  .array(
    z.object({
      member: z.string().max(32).describe("Name of the member"),
      action: z.enum(["Kill", "PodDelete"]).describe("How its pod is stopped"),
    }),
  )
  .max(MAX_VALIDATORS)
  .describe("Members that have no pod until the step is over");
export type HeldDown = z.output<typeof HeldDown>;

export const Changes = z
  .object({
    open: Change.optional().describe("The change that may be made now"),
    rollouts: z.int().min(0).describe("Rollouts requested so far"),
    guests: z.int().min(0).describe("Validators beyond those of the network's spec"),
  })
  .describe("The rollouts, upgrades, joins and leaves of the experiment");
export type Changes = z.output<typeof Changes>;

export const RunProgress = z.object({
  step: z
    .object({
      index: z.int().describe("Its index, starting at 0"),
      name: text("Its name"),
      repetition,
      stage: StageName.optional().describe("The stage that its Upgrade has reached"),
    })
    .optional()
    .describe("The step that began last"),
  resolved: rows("Targets of the most recent faults", {
    ...place,
    members: z.array(z.string().max(32)).max(MAX_VALIDATORS).describe("The targets"),
    power: z.int().describe("Their voting power"),
    predicted: z
      .enum(["SafeAndLive", "SafeMayHalt"])
      .describe("Whether the chain must make progress during the step"),
  }),
  injection: rows("Measured effects of the most recent faults", {
    ...place,
    metric: text("What was measured"),
    before: text("Before the fault"),
    during: text("At the end of the fault"),
    after: text("After the fault"),
    bit: z.boolean().describe("The fault had its effect"),
    cleared: z.boolean().describe("The fault is gone"),
  }),
});
export type RunProgress = z.output<typeof RunProgress>;

export const RunVerdict = z.object({
  verdict: z.enum(["Passed", "Failed", "Inconclusive"]).describe("Absent until the run is over"),
  checks: rows("The checks behind the verdict", {
    name: text("Name of the check"),
    result: z.enum(["Pass", "Fail", "NotMeasured"]).describe("Result of the check"),
    observed: text("Observed value"),
    limit: text("Allowed value"),
    baseline: text("For a check of a step, the same figure in the baseline").optional(),
    note: text("What the observed value leaves out, or what else explains it").optional(),
  }),
});

const RunResult = RunVerdict.extend({
  reasons: z.array(z.string()),
  /** Covers all faults, including those dropped from the rows. */
  injected: z.enum(["AllBit", "DidNotBite", "NotCleared", "NotMeasured"]),
  /** The report's files, by name. */
  files: z.record(z.string(), z.string()),
});
export type RunResult = z.output<typeof RunResult>;

export const RunnerAnswer = z.object({
  progress: RunProgress,
  down: HeldDown,
  changes: Changes.optional(),
  mesh: z.array(MeshWish).max(MAX_ROWS).optional(),
  result: RunResult.optional(),
  /** Why there will be no result. `isRefusal`: the experiment does not fit the network, and nothing was injected. */
  error: z.object({ isRefusal: z.boolean(), message: z.string() }).optional(),
});
export type RunnerAnswer = z.output<typeof RunnerAnswer>;

/** Prefix of the ids of an experiment's faults. A node's other faults are left alone. */
export const FAULT_PREFIX = "chaos-";

/** Prefix of the ids of the faults by which the operator applies a network's `spec.latency`. */
export const LATENCY_PREFIX = "latency-";

export const isOfExperiment = ({ id }: { readonly id: string }): boolean =>
  id.startsWith(FAULT_PREFIX);
