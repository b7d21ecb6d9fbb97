import type { RunResult } from "@timecoin/chaos/plan/runner-protocol";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { ExperimentBench, RUNNING } from "../../../test/experiment-bench.ts";
import { OperatorBench } from "../../../test/operator-bench.ts";
import { restoreCopy, restoreWithVelero } from "../../../test/restored-copy.ts";
import { TaskBench } from "../../../test/task-bench.ts";
import { RECORD_ANNOTATION } from "../../desired/labels.ts";
import type { KubeObject, ObjectMeta } from "../../kube/types.ts";
import { withoutHistory } from "../../observe/task/run-record.ts";

let bench: OperatorBench;

beforeEach(async () => {
  bench = await OperatorBench.start();
  const genesis = { create: { faultInjection: true } };
  bench.applyNetwork({ spec: { chain: { id: "demo-1", profile: "Testnet", genesis } } });
  await bench.converge();
});
afterEach(() => bench.close());

const withMetadata = (metadata: ObjectMeta) => (copy: KubeObject) => ({
  ...copy,
  metadata: { ...copy.metadata, ...metadata },
});

describe("a restored experiment", () => {
  const steps = [{ name: "cut", for: "5s", faults: [{ target: { count: 1 }, partition: {} }] }];
  const result: RunResult = {
    verdict: "Passed",
    reasons: [],
    checks: [],
    injected: "AllBit",
    files: { "junit.xml": "<testsuite/>" },
  };
  let chaos: ExperimentBench;

  beforeEach(async () => {
    chaos = new ExperimentBench(bench);
    await chaos.start("a", { steps });
  });

  async function finish(): Promise<void> {
    chaos.answer = { ...RUNNING, result };
    await chaos.steps("a", 3);
  }

  /** The verdict of the copy, why it has ended, and the number of runners that all runs have had. */
  async function restore(edit?: (copy: KubeObject) => KubeObject, name = "a") {
    await restoreCopy(bench, "TimeCoinChaos", "a", edit);
    return await outcomeOf(name);
  }

  async function outcomeOf(name: string) {
    await chaos.steps(name, 5);
    const { reason } = chaos.conditionOf(name, "Complete") ?? {};
    return [chaos.statusOf(name).verdict, reason, bench.names("Job").length];
  }

  it("has its status and its report back, after each restore", async () => {
    await finish();
    const status = chaos.statusOf("a");
    for (let i = 0; i < 2; i++) {
      await restoreCopy(bench, "ConfigMap", "a-report");
      expect(await restore()).toEqual(["Passed", "Finished", 1]);
      expect(chaos.statusOf("a")).toEqual(status);
      const { uid } = bench.object("TimeCoinChaos", "a")?.metadata ?? {};
      expect(bench.object("ConfigMap", "a-report")?.metadata.ownerReferences).toMatchObject([
        { uid },
      ]);
    }
  });

  it("has them back if it had ended under an operator that kept no records", async () => {
    await finish();
    bench.change("TimeCoinChaos", "a", withMetadata({ annotations: {} }));
    await chaos.reconcile("a");
    expect(await restore()).toEqual(["Passed", "Finished", 1]);
  });

  it("does not run after Velero has restored the field manager of a replay", async () => {
    await finish();
    const fieldsV1 = { "f:spec": { "f:steps": {} } };
    const replay = { manager: "kubectl-replace", operation: "Update", fieldsV1 };
    const others = bench.object("TimeCoinChaos", "a")?.metadata.managedFields ?? [];
    bench.change("TimeCoinChaos", "a", withMetadata({ managedFields: [replay, ...others] }));
    await restoreWithVelero(bench, "TimeCoinChaos", "a");
    expect(await outcomeOf("a")).toEqual(["Passed", "Finished", 1]);
  });

  it("is Inconclusive if the backup was made while it ran", async () => {
    expect(await restore()).toEqual(["Inconclusive", "Restored", 1]);
  });

  it.each([
    ["another spec", (copy: KubeObject) => ({ ...copy, spec: { steps, seed: 7 } })],
    ["a damaged record", withMetadata({ annotations: { [RECORD_ANNOTATION]: "{" } })],
    [
      "only Velero's label",
      withMetadata({ annotations: {}, labels: { "velero.io/restore-name": "r" } }),
    ],
  ])("neither runs nor passes with %s", async (_, edit) => {
    await finish();
    expect(await restore(edit)).toEqual(["Inconclusive", "Restored", 1]);
  });

  it.each([
    ["under another name", withMetadata({ name: "b" }), "b"],
    [
      "by the plugin",
      (copy: KubeObject) => ({ ...copy, metadata: withoutHistory(copy.metadata) }),
      "a",
    ],
  ])("is a new run if it is created %s", async (_, edit, name) => {
    await finish();
    expect(await restore(edit, name)).toEqual([undefined, "Starting", 2]);
  });
});

describe("a restored task", () => {
  let tasks: TaskBench;

  beforeEach(() => {
    tasks = new TaskBench(bench);
    tasks.apply({ action: "RotateKey", member: "val-1" });
  });

  const keys = () => bench.names("Secret").filter((name) => name.includes("val-1"));

  it("has its result back, and rotates no key again", async () => {
    await tasks.finish();
    await tasks.turns(1);
    const status = tasks.status();
    await restoreCopy(bench, "TimeCoinTask", "a");
    await bench.reconcile();
    expect(tasks.permit()).toBeUndefined();
    await tasks.turns(4);
    expect(tasks.status()).toEqual(status);
    expect(keys()).toEqual(["demo-val-1-keys", "demo-val-1-keys-2"]);
  });

  it("is refused if it had not ended at the time of the backup", async () => {
    await tasks.reach("Running");
    await restoreCopy(bench, "TimeCoinTask", "a");
    await tasks.turns(4);
    expect(tasks.state()).toMatch(/^Refused: it was restored from a copy/);
    expect(keys()).toEqual(["demo-val-1-keys"]);
  });

  it("runs without a record if the API server refuses one, with a warning", async () => {
    bench.forbid("patch", /timecointasks\/a$/);
    await tasks.finish();
    expect(bench.events.map(({ reason }) => reason)).toContain("NotRecorded");
  });
});
