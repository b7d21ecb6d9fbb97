// What the operator and the runner of an experiment tell each other (docs/adr/0041). The runner reads its assignment
// from a file. The operator posts a RunnerRequest every second, and gets a RunnerAnswer. The two programs may be of
// different versions, so these schemas only grow. Pure.

import * as z from "zod";
import { MAX_VALIDATORS } from "../../types/limits.ts";
import { Change } from "./changes.ts";

export const RUNNER_PORT = 8080;
export const MAX_ANSWER_BYTES = 16 * 1024 * 1024;

/** In the folder that `time-cli chaos job` is given. */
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
  /** The spec of the TimeCoinChaos object, as it is stored. */
  spec: z.unknown(),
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
  /** How often its container has ended, and how it did the last time. */
  ends: z.int(),
  lastEnd: z.string(),
});
export type MemberPod = z.output<typeof MemberPod>;

/** So long the runner waits for Chaos Mesh to begin or end a fault. */
export const MESH_WAIT_MS = 20_000;

/** A fault that Chaos Mesh is to make now (docs/adr/0066). */
const MeshWish = z.object({
  /** Counts these faults through the run. */
  serial: z.int().min(1),
  /** In meshFaultsOf(spec). The operator takes what is done, and for how long, from there. */
  place: z.int().min(0),
  members: z.array(z.string()).max(MAX_VALIDATORS),
});
export type MeshWish = z.output<typeof MeshWish>;

/** What Chaos Mesh says of such a fault. `problem` is its last error, or "". */
const MeshState = z.object({ serial: z.int(), isInjected: z.boolean(), problem: z.string() });
export type MeshState = z.output<typeof MeshState>;

export const RunnerRequest = z.object({
  /** Exit: the operator has stored the result. */
  order: z.enum(["Run", "Abort", "Exit"]),
  /** By member; one without a pod is absent. */
  pods: z.record(z.string(), MemberPod),
  /** The members for which Kubernetes makes no pod now. Any other gets a new one when its pod is gone. */
  withoutReplica: z.array(z.string()).optional(),
  /** All validators that are members now; only for an experiment that lets some join. */
  validators: Assignment.shape.members.optional(),
  /** One for each object of Chaos Mesh that the run has, until it is gone. */
  mesh: z.array(MeshState).optional(),
});
export type RunnerRequest = z.output<typeof RunnerRequest>;

const text = (what: string) => z.string().max(MAX_TEXT).describe(what);
const rows = <Shape extends z.ZodRawShape>(what: string, shape: Shape) =>
  z.array(z.object(shape)).max(MAX_ROWS).describe(what);

const repetition = z.int().describe("Which run of the step, from 1 on");
const place = { step: text("Name of the step"), repetition, kind: text("Kind of the fault") };

export const HeldDown = z
  .array(
    z.object({
      member: z.string().max(32).describe("Name of the member"),
      action: z.enum(["Kill", "PodDelete"]).describe("How its pod is ended"),
    }),
  )
  .max(MAX_VALIDATORS)
  .describe("Members that have no pod until the step is over");
export type HeldDown = z.output<typeof HeldDown>;

export const Changes = z
  .object({
    open: Change.optional().describe("The change that may be made now"),
    rollouts: z.int().min(0).describe("Rollouts that were asked for so far"),
    guests: z.int().min(0).describe("Validators beyond those of the network's spec"),
  })
  .describe("The rollouts, joins and leaves of the experiment");
export type Changes = z.output<typeof Changes>;

export const RunProgress = z.object({
  step: z
    .object({ index: z.int().describe("Its place, from 0 on"), name: text("Its name"), repetition })
    .optional()
    .describe("The step that began last"),
  resolved: rows("Whom the newest faults hit", {
    ...place,
    members: z.array(z.string().max(32)).max(MAX_VALIDATORS).describe("The targets"),
    power: z.int().describe("Their voting power"),
    predicted: z
      .enum(["SafeAndLive", "SafeMayHalt"])
      .describe("Whether blocks must go on during the step"),
  }),
  injection: rows("The proof of the newest faults", {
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
  checks: rows("What the verdict rests on", {
    name: text("Name of the check"),
    result: z.enum(["Pass", "Fail", "NotMeasured"]).describe("Whether it held"),
    observed: text("What was seen"),
    limit: text("What is allowed"),
  }),
});

const RunResult = RunVerdict.extend({
  reasons: z.array(z.string()),
  /** Of all faults, also those that the rows no longer show. */
  injected: z.enum(["AllBit", "DidNotBite", "NotCleared", "NotMeasured"]),
  /** The report: texts by file name. */
  files: z.record(z.string(), z.string()),
});
export type RunResult = z.output<typeof RunResult>;

export const RunnerAnswer = z.object({
  progress: RunProgress,
  down: HeldDown,
  changes: Changes.optional(),
  mesh: z.array(MeshWish).max(MAX_ROWS).optional(),
  result: RunResult.optional(),
  /** Why there will be no result. `isRefusal`: the experiment does not fit the network, and nothing was done. */
  error: z.object({ isRefusal: z.boolean(), message: z.string() }).optional(),
});
export type RunnerAnswer = z.output<typeof RunnerAnswer>;

/** The names of an experiment's faults begin so. Other faults of a node are left alone. */
export const FAULT_PREFIX = "chaos-";

export const isOfExperiment = ({ id }: { readonly id: string }): boolean =>
  id.startsWith(FAULT_PREFIX);
