// Repairs end although keys and claims are missing, and a wait that does not end is reported as Failed.

import { afterEach, beforeEach, expect, it } from "vitest";
import { BackupBench, HOURLY } from "../../../test/backup-bench.ts";
import type { TaskFields } from "../../../test/task-bench.ts";

const RESTORE: TaskFields = { action: "Restore", member: "val-2", source: "Peers" };
const MEMBERS = ["val-0", "val-1", "val-2", "val-3"];
const MINUTE_MS = 60_000;

let world: BackupBench;

beforeEach(async () => {
  world = await BackupBench.start();
  world.bench.applyNetwork();
  await world.bench.converge();
});
afterEach(() => world.close());

function setPending(member: string): void {
  const state = { waiting: { reason: "ContainerCreating" } };
  const status = { containerStatuses: [{ name: "timed", state }] };
  world.bench.change("Pod", `demo-${member}-0`, (pod) => ({ ...pod, status }));
}

async function lose({
  keys,
  claims,
}: Readonly<Record<"keys" | "claims", readonly string[]>>): Promise<void> {
  const { bench, tasks } = world;
  for (const member of keys) bench.remove("Secret", `demo-${member}-keys`);
  for (const member of claims) bench.remove("PersistentVolumeClaim", `demo-${member}-data`);
  for (const member of [...keys, ...claims]) {
    bench.cluster.lostStates.add(`demo-${member}-0`);
    setPending(member);
  }
  bench.restart();
  await tasks.turns(3);
}

function replaceTask(fields: TaskFields): void {
  if (world.bench.object("TimeCoinTask", "a") !== undefined)
    world.bench.remove("TimeCoinTask", "a");
  world.tasks.apply(fields);
}

async function approve(fields: TaskFields): Promise<void> {
  replaceTask(fields);
  await world.tasks.reach("AwaitingApproval");
  world.tasks.approve();
}

/** The claim of the validator without a key has `ahead` more blocks than the others. */
async function recoverQuorum(ahead: number): Promise<void> {
  await approve({ action: "RecoverQuorum" });
  const { signedUpTo = 0, members, reads } = world.tasks.status().plan ?? {};
  expect([members, reads]).toEqual([["val-0", "val-1"], ["val-3"]]);
  const report = {
    height: signedUpTo + ahead,
    blockHash: "a".repeat(64),
    isProven: true,
    owners: 1,
  };
  await world.tasks.stopWorker({ terminated: { exitCode: 0, message: JSON.stringify(report) } });
}

it("continues a chain that has lost two claims and another key, and gives up no stored block", async () => {
  const { bench, tasks } = world;
  const secret = bench.object("Secret", "demo-val-3-keys");
  if (secret === undefined) throw new Error("val-3 has no key");
  bench.change("Pod", "demo-val-2-0", (pod) => ({
    ...pod,
    status: { ...pod.status, conditions: [] },
  }));
  await lose({ keys: ["val-3"], claims: ["val-0", "val-1"] });
  for (const member of ["val-0", "val-1"]) {
    await approve({ ...RESTORE, member });
    await tasks.finish();
  }
  await recoverQuorum(1);
  await tasks.reach("Refused");
  expect(tasks.state()).toContain("Run a Snapshot task for val-3");
  expect(world.overrides()).toEqual([]);
  replaceTask({ action: "Snapshot", member: "val-3", backup: { claimName: "saved" } });
  await tasks.finish();
  expect(tasks.state()).toContain("But val-3 lacks its key");

  await recoverQuorum(0);
  await tasks.finish();
  expect(bench.condition("Quorate").status).toBe("True");

  const { name = "", namespace = "" } = secret.metadata;
  await bench.createForeign("Secret", { ...secret, metadata: { name, namespace } });
  bench.restart();
  await tasks.until(() => bench.object("Pod", "demo-val-3-0") !== undefined);
});

it("leads out of the halt if a recovered validator is locked on a lost block", async () => {
  const { bench, tasks } = world;
  const hash = "ab".repeat(32);
  await lose({ keys: [], claims: ["val-0", "val-1"] });
  for (const member of ["val-0", "val-1"]) {
    await approve({ ...RESTORE, member });
    await tasks.finish();
  }
  await approve({ action: "RecoverQuorum" });
  await tasks.until(() => world.overrides().length > 0);
  bench.cluster.lockedBlocks.set("demo-val-0-0", hash);
  await tasks.until(() => tasks.state().includes(`val-0 votes only for block ${hash}`));
  const { height = 0 } = bench.cluster.chainOf("demo")?.head ?? {};
  for (const member of MEMBERS) bench.cluster.behind.set(`demo-${member}-0`, height);
  await tasks.turns(2);
  for (let i = 0; i < 13; i++) {
    bench.elapse(5_000);
    await tasks.turns(1);
  }
  expect(world.status().nextSteps).toMatchObject([
    { action: "RestoreVolumes" },
    { action: "AbandonBlock", value: hash },
  ]);

  const spec = { template: { settings: { consensus: { abandonBlock: hash } } } };
  bench.applyNetwork({ spec: { ...spec, suspend: true } });
  await world.reach("Suspended", "Ready");
  bench.applyNetwork({ spec });
  for (const waits of [bench.cluster.behind, bench.cluster.lostStates]) waits.clear();
  await world.reach("Ready", "Ready");
  expect(tasks.state()).toMatch(/^Done/);
});

it("fills every claim from the bucket without any key, so that a successor can read them", async () => {
  const { bench, tasks } = world;
  await world.createSecret();
  bench.applyNetwork({ spec: { backup: HOURLY } });
  await world.reach("Verified");
  await lose({ keys: MEMBERS, claims: MEMBERS });
  expect(world.nextActions()).toEqual(["RestoreKeys", "RestoreBackup"]);
  await approve({ action: "Restore", source: "Bucket" });
  await world.until(() => tasks.state().startsWith("Done") && tasks.permit() === undefined);
  expect(world.nextActions()).toEqual(["RestoreKeys", "StartSuccessor"]);
  expect(tasks.commands().filter((each) => each.includes("--public-key="))).toHaveLength(4);
  await approve({ action: "RecoverQuorum", successor: { name: "next", chainId: "next-1" } });
  expect(tasks.status().plan?.successor?.reads).toEqual(MEMBERS);
});

it("fills a claim again that is deleted during the work, and is refused if that happens afterwards", async () => {
  const { bench, tasks } = world;
  await approve(RESTORE);
  await tasks.stopWorker({ terminated: { exitCode: 0 } });
  bench.remove("PersistentVolumeClaim", "demo-val-2-data");
  await tasks.until(() => tasks.status().step === "Starting");
  expect(tasks.commands()).toHaveLength(2);
  bench.remove("PersistentVolumeClaim", "demo-val-2-data");
  await tasks.reach("Refused");
  expect(tasks.state()).toContain("val-2 has lost its claim");
});

it("copies the chain of a remaining member while the network is suspended", async () => {
  await lose({ keys: [], claims: ["val-0", "val-1"] });
  world.bench.applyNetwork({ spec: { suspend: true } });
  const backup = { claimName: "saved" };
  replaceTask({ action: "Snapshot", member: "val-2", backup });
  await world.tasks.finish();
  await approve({ ...RESTORE, member: "val-0", source: "Backup", backup });
  await world.tasks.finish();
  expect(world.tasks.commands().at(-1)).toMatch(/^chain restore /);
});

it("fails while its pod or its member does not start, and then continues", async () => {
  const { bench, tasks } = world;
  const stateAfter = async (minutes: number): Promise<string> => {
    await tasks.turns(4);
    world.skip(minutes * MINUTE_MS);
    await tasks.turns(1);
    return tasks.state();
  };
  await approve(RESTORE);
  await tasks.stopWorker({});
  expect(await stateAfter(6)).toMatch(/^Failed: pod .* did not start: it is pending/);
  await tasks.stopWorker({ running: {} });
  expect(await stateAfter(60)).toMatch(/^Running: pod .* works/);
  bench.cluster.schedule = () => "";
  await tasks.stopWorker({ terminated: { exitCode: 0 } });
  expect(await stateAfter(9)).toMatch(/^Running: val-2 does not take part/);
  expect(await stateAfter(2)).toMatch(/^Failed: no progress for 10 minutes: .*no node fits/);
  bench.cluster.schedule = undefined;
  bench.remove("Pod", "demo-val-2-0");
  await tasks.finish();
});

it("ends and returns the permit if it cannot stop its member", async () => {
  const { bench, tasks } = world;
  tasks.apply({ action: "RotateKey", member: "val-2" });
  await tasks.until(() => bench.object("Secret", "demo-val-2-keys-2") !== undefined);
  bench.cluster.lostStates.add("demo-val-0-0");
  await tasks.turns(6);
  expect(tasks.state()).toMatch(/^Running: val-2 may not stop yet/);
  world.skip(11 * MINUTE_MS);
  await tasks.turns(3);
  expect(tasks.state()).toMatch(/^Refused: .*val-2 may not stop yet.*Create a new task/);
  expect([world.status().task, bench.cluster.evicted]).toEqual([undefined, []]);
  bench.cluster.lostStates.clear();
  replaceTask({ action: "RotateKey", member: "val-2" });
  await tasks.finish();
});

it("has a next step on a Ready network once it has failed", async () => {
  const { bench, tasks } = world;
  await approve(RESTORE);
  await tasks.stopWorker({ terminated: { exitCode: 1 } });
  await tasks.reach("Failed");
  await tasks.turns(2);
  expect(world.status().nextSteps).toBeUndefined();
  for (let i = 0; i < 13; i++) {
    bench.elapse(5_000);
    await tasks.turns(1);
  }
  expect(bench.condition("Ready").status).toBe("True");
  expect(world.status().nextSteps).toMatchObject([{ action: "DeleteTask" }]);
});

it("neither plans nor advises the Restore of a sound member while others lack their claims", async () => {
  const { bench, tasks } = world;
  await lose({ keys: [], claims: ["val-0", "val-1"] });
  await approve({ ...RESTORE, member: "val-0" });
  await tasks.finish();
  replaceTask({ ...RESTORE, newClaim: true });
  await tasks.reach("Unsafe");
  expect(tasks.state()).toContain("the chain is halted");
  replaceTask(RESTORE);
  await tasks.reach("AwaitingApproval");
  bench.later(6_000);
  await tasks.turns(3);
  expect(world.status().nextSteps?.at(-1)).toMatchObject({
    action: "RestoreMember",
    member: "val-1",
  });
});
