// Claims in phase Lost: the status names a next step, and that step works.

import { afterEach, beforeEach, expect, it } from "vitest";
import { OperatorBench } from "../../../test/operator-bench.ts";
import { TaskBench } from "../../../test/task-bench.ts";

const MEMBERS = ["val-0", "val-1", "val-2", "val-3"];
const LOST = "PersistentVolumeClaim demo-val-2-data has lost its volume";

let bench: OperatorBench;
let tasks: TaskBench;

beforeEach(async () => {
  bench = await OperatorBench.start();
  tasks = new TaskBench(bench);
  bench.applyNetwork();
  await bench.converge();
  bench.cluster.schedule = (pod) => (phaseOf(pod.replace(/-0$/, "-data")) === "Lost" ? "" : pod);
});
afterEach(() => bench.close());

const phaseOf = (claim: string) => bench.object("PersistentVolumeClaim", claim)?.status?.["phase"];

function setPhase(member: string, phase: string): void {
  const name = `demo-${member}-data`;
  bench.change("PersistentVolumeClaim", name, (claim) => ({ ...claim, status: { phase } }));
}

/** Their new pods cannot be scheduled. */
async function loseVolumes(...members: readonly string[]): Promise<void> {
  for (const member of members) {
    setPhase(member, "Lost");
    bench.remove("Pod", `demo-${member}-0`);
  }
  bench.restart();
  await tasks.turns(3);
}

it("protects a pod that still runs, until the volume is back", async () => {
  setPhase("val-2", "Lost");
  await tasks.turns(2);
  expect(bench.condition("DisruptionBlocked")).toMatchObject({
    reason: "DataAtRisk",
    message: expect.stringContaining(LOST),
  });
  setPhase("val-2", "Bound");
  await bench.converge();
  expect(JSON.stringify(bench.object("TimeCoinNetwork", "demo")?.status)).not.toContain(LOST);
});

it("advises a task with a new claim, and starts none that would mount the lost one", async () => {
  await loseVolumes("val-2");
  const advice = "kubectl timecoin restore demo --member val-2 --source Peers --new-claim";
  for (const type of ["Ready", "Progressing"] as const)
    expect(bench.condition(type).message).toContain(advice);
  const restore = { action: "Restore", member: "val-2", source: "Peers" } as const;
  tasks.apply(restore);
  await tasks.reach("Unsafe");
  expect(tasks.state()).toContain(advice);
  bench.remove("TimeCoinTask", "a");
  tasks.apply({ ...restore, newClaim: true });
  await tasks.finish();
  await bench.converge();
  expect(bench.condition("Ready").status).toBe("True");
  expect(bench.condition("Ready").message).not.toContain(LOST);
});

it("leads from the loss of all volumes to the restore of a backup", async () => {
  await loseVolumes(...MEMBERS);
  expect(bench.condition("Ready").message).toContain("delete that PVC and the pod of val-0");
  tasks.apply({ action: "RecoverQuorum", successor: { name: "next", chainId: "next-1" } });
  await tasks.reach("Unsafe");
  expect(tasks.state()).toMatch(/has lost its volume.* val-0 in successor.skipMembers/);
  bench.remove("TimeCoinTask", "a");
  for (const member of MEMBERS) {
    bench.remove("PersistentVolumeClaim", `demo-${member}-data`);
    bench.remove("Pod", `demo-${member}-0`);
  }
  await tasks.turns(2);
  expect(bench.condition("Accepted")).toMatchObject({
    reason: "StateLost",
    message: expect.stringContaining("restore all members from a backup"),
  });
});

it("advises no restore of all members while one PVC without a volume is left", async () => {
  await loseVolumes(...MEMBERS);
  for (const member of ["val-0", "val-1", "val-3"]) {
    bench.remove("PersistentVolumeClaim", `demo-${member}-data`);
    bench.remove("Pod", `demo-${member}-0`);
  }
  await tasks.turns(2);
  const { message } = bench.condition("Accepted");
  expect(message).toContain("delete that PVC and the pod of val-2");
  expect(message).not.toContain("restore all members");
});
