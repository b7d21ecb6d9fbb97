// Rare losses, written as scripts for the model in test/model. Its judge fails if an existing block is given up.

import { expect, it, vi } from "vitest";
import { FAULTS, FEATURE_EVENTS } from "../../../../test/model/recovery-faults.ts";
import { type Features, NO_OPERATIONS } from "../../../../test/model/recovery-features.ts";
import { runRecovery, type Script } from "../../../../test/model/recovery-histories.ts";
import { MINUTE_MS } from "../../../../test/model/recovery-run.ts";
import { approve, restoreKeys, STEPS } from "../../../../test/model/recovery-steps.ts";
import type { TaskFields } from "../../../../test/task-bench.ts";
import { STATEMENT } from "../../../api/backup-spec.ts";
import { rfc3339 } from "../../../api/rfc3339.ts";

const PLAIN: Features = {
  ...NO_OPERATIONS,
  shipping: "none",
  signers: "none",
  retention: false,
  archive: false,
  bucket: "none",
  restore: false,
  move: false,
  others: "none",
  age: "young",
  keys: "saved",
  rules: "admitByKey",
};

/** The steps with which the user reaches Ready. */
async function stepsAfter(
  features: Partial<Features>,
  faults: NonNullable<Script["faults"]>,
): Promise<string> {
  const lines: string[] = [];
  const script = { features: { ...PLAIN, ...features }, faults };
  const { failure, outcome, steps } = await runRecovery(1, (line) => void lines.push(line), script);
  expect(failure ?? outcome, lines.slice(-40).join("\n")).toBe("Ready");
  return steps.join(", ");
}

it("copies the newest blocks from the PVC of a validator without its key", async () => {
  const steps = await stepsAfter({ bucket: "own" }, async (run) => {
    await run.runFor(MINUTE_MS);
    FEATURE_EVENTS.loseKey(run, "val-3");
    for (const member of ["val-0", "val-1", "val-2"]) FAULTS.loseClaim(run, member);
  });
  expect(steps).toMatch(/SnapshotMember val-3 (\S+), RestoreMember val-0 \1 Backup.*RecoverQuorum/);
});

it("replaces a validator that has the last old blocks and no key", async () => {
  const steps = await stepsAfter({}, async (run) => {
    // The operator guards the old blocks only above height 1,000, which the chain then reaches before the removal.
    await run.world.runNodes(500, () => false);
    for (const { copy, options } of run.world.nodes.running)
      if (options.name !== "demo-val-3-0") copy.baseHeight = 2;
    FEATURE_EVENTS.loseKey(run, "val-3");
  });
  expect(steps).toMatch(/val-4 PeerSnapshot, SnapshotMember val-3 \S+, DeleteClaim val-3/);
});

it("copies the chain of a pruned survivor that offers no snapshot", async () => {
  const steps = await stepsAfter({ retention: true }, async (run) => {
    // The survivor has pruned the block that the status trusts.
    await run.world.runNodes(5, () => false);
    for (const { copy } of run.world.nodes.running) copy.baseHeight = copy.head.height;
    for (const member of ["val-0", "val-1", "val-2"]) FAULTS.loseClaim(run, member);
    run.world.bench.restart();
  });
  expect(steps).toMatch(/SnapshotMember val-3 (\S+), RestoreMember val-0 \1 Backup.*RecoverQuorum/);
});

it("continues from a backup with keys in Vault, but not on a statement from before the loss", async () => {
  const steps = await stepsAfter({ bucket: "own", signers: "vault" }, async (run) => {
    run.world.commit({ restore: { requestedAt: rfc3339(Date.now()), statement: STATEMENT } });
    await run.runFor(2 * MINUTE_MS);
    FAULTS.loseValidatorClaims(run);
  });
  expect(steps).toMatch(/^RestoreBackup, ContinueFromBackup \w+, RecoverQuorum$/);
});

it.each([
  [false, /^RestoreBackup, (ContinueFromBackup \w+, )?RecoverQuorum$/],
  [true, /^RecoverQuorum$/],
])(
  "continues from the shipped blocks after all PVCs are lost (damaged: %s)",
  async (isDamaged, expected) => {
    const steps = await stepsAfter({ bucket: "own", shipping: "intact" }, async (run) => {
      await run.runFor(2 * MINUTE_MS);
      FAULTS.loseValidatorClaims(run);
      if (!isDamaged) return;
      const { shipped } = run.world.kubelet.commands.bucket;
      const [intact, damaged] = shipped.timelines[0]?.objects.slice(-3) ?? [];
      Object.assign(damaged ?? {}, { isDamaged: true });
      run.hasUnnoticedLoss = true;
      run.judge.acceptLosses();
      const untilHeight = intact?.last.height;
      const name = run.createTask({ action: "Restore", source: "Bucket", untilHeight });
      await run.runFor(MINUTE_MS, () => approve(run, name));
      await run.runFor(MINUTE_MS);
      // The first step would fail at the damaged object again.
      await run.runFor(10 * MINUTE_MS, () => run.status.nextSteps?.length === 2);
      expect(run.status.nextSteps?.[1]?.action).toBe("ContinueFromBackup");
      await STEPS.ContinueFromBackup(run, run.status.nextSteps?.[1] ?? {});
    });
    expect(steps).toMatch(expected);
  },
);

it("advises a height after a damaged object has refused the Restore of a chain that had data", async () => {
  const steps = await stepsAfter({ bucket: "own", shipping: "intact" }, async (run) => {
    await run.runFor(2 * MINUTE_MS);
    FAULTS.loseValidatorClaims(run);
    const { shipped } = run.world.kubelet.commands.bucket;
    const [intact, damaged] = shipped.timelines[0]?.objects.slice(-3) ?? [];
    Object.assign(damaged ?? {}, { isDamaged: true });
    run.hasUnnoticedLoss = true;
    run.judge.acceptLosses();
    const refusedTask = async (fields: TaskFields) => {
      const name = run.createTask(fields);
      await run.runFor(MINUTE_MS, () => approve(run, name));
      await run.runFor(
        10 * MINUTE_MS,
        () =>
          run.status.nextSteps?.some(
            ({ action, object }) => action === "PutObjectBack" && object === name,
          ) === true,
      );
      return name;
    };
    const object = await refusedTask({ action: "Restore", source: "Bucket" });
    const until = { action: "RestoreUntilHeight", value: `${intact?.last.height}` };
    expect(run.status.nextSteps?.slice(1, 3)).toMatchObject([
      { action: "PutObjectBack", object },
      until,
    ]);
    const name = run.createTask((await STEPS.RestoreUntilHeight(run, until)) as TaskFields);
    await run.runFor(MINUTE_MS, () => approve(run, name));
    await run.runFor(MINUTE_MS);
    await run.runFor(10 * MINUTE_MS, () => run.status.nextSteps?.length === 2);
    // The members have the intact blocks, so no height is advised again.
    await refusedTask({ action: "Restore", source: "Bucket", member: "val-0" });
    expect(run.status.nextSteps?.map(({ action }) => action)).toEqual([
      "PutObjectBack",
      "ContinueFromBackup",
    ]);
  });
  expect(steps).toMatch(/^ContinueFromBackup \w+, RecoverQuorum$/);
});

it("continues a restore whose deleted task has filled some PVCs", async () => {
  await stepsAfter({ bucket: "own", others: "external" }, async (run) => {
    const { world } = run;
    await FEATURE_EVENTS.loseNamespace(run);
    await STEPS.AddStatement(run, {});
    restoreKeys(run);
    await run.runFor(MINUTE_MS, () => world.kubelet.volumeOf("demo-val-0-data") !== undefined);
    FAULTS.loseVolume(run, "val-0");
    await run.runFor(MINUTE_MS);
    expect(await STEPS.DeleteTask(run, { object: run.status.task?.name })).toBe(true);
  });
});

it("reports a task's pod after six hours, and leaves the pod running", async () => {
  const steps = await stepsAfter({}, async (run) => {
    const { world } = run;
    vi.spyOn(world.kubelet.commands, "run").mockReturnValueOnce({ running: {} });
    const name = run.createTask({ action: "Restore", member: "val-0", source: "Peers" });
    await run.runFor(MINUTE_MS, () => approve(run, name));
    await run.runFor(MINUTE_MS);
    for (const stalled of ["False", "True"]) {
      await world.skip(200 * MINUTE_MS);
      await run.step();
      expect(run.condition("Stalled")?.status).toBe(stalled);
      expect(world.tasks.state(name)).toMatch(/^Running: pod \S+ works/);
    }
  });
  expect(steps).toMatch(/^RestartTaskPod \S+$/);
});
