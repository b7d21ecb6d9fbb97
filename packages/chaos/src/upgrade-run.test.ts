import { expect, it } from "vitest";
import { ChaosTwin } from "../test/chaos-twin.ts";
import type { Builds, RunningChange } from "./chaos-network.ts";
import { ProgressTracker } from "./cluster/run-progress.ts";
import { runExperiment } from "./experiment-run.ts";
import { type ExperimentInput, ExperimentSpec } from "./plan/experiment.ts";
import type { Member } from "./plan/member.ts";
import type { UpgradeFailure } from "./plan/upgrade.ts";
import { judge } from "./verdict/judge.ts";

interface NewBuild {
  /** node-1 exits this long after it has started. */
  readonly crashesAfterMs?: number;
  /** node-1 stops signing this long after it has started. */
  readonly isMuteAfterMs?: number;
  /** The host reports it once this many members have the build. The last of them is down. */
  readonly failure?: UpgradeFailure & { readonly after: number };
  /** The host goes no further than this many members. */
  readonly stopsAt?: number;
  /** This member comes back with the old build. */
  readonly keptBy?: string;
  readonly imageID?: string;
}

/** Gives one member after another the new build. */
class UpgradingTwin extends ChaosTwin {
  readonly #build: NewBuild;
  readonly #startedAtMs = new Map<string, number>();

  constructor(build: NewBuild) {
    super(4);
    this.#build = build;
  }

  #hasRunFor(ms = Number.POSITIVE_INFINITY): boolean {
    return this.clock.nowMs() - (this.#startedAtMs.get("node-1") ?? Number.NaN) >= ms;
  }

  #isDown({ name }: Member): boolean {
    const hasCrashed = name === "node-1" && this.crashes().length > 0;
    return (
      hasCrashed || (name === `node-${this.#build.failure?.after}` && this.#startedAtMs.has(name))
    );
  }

  override async status(member: Member) {
    const status = await super.status(member);
    if (status === undefined || this.#isDown(member)) return undefined;
    const isMute = this.#hasRunFor(this.#build.isMuteAfterMs);
    return { ...status, signers: status.signers.slice(Number(isMute)) };
  }

  override crashes(): readonly string[] {
    return this.#hasRunFor(this.#build.crashesAfterMs) ? ["node-1 ended with exit code 70"] : [];
  }

  override beginChange(): Promise<RunningChange> {
    const { failure, stopsAt = failure?.after ?? 4 } = this.#build;
    const advance = (isSettled: boolean) => {
      const next = `node-${this.#startedAtMs.size + 1}`;
      if (isSettled && this.#startedAtMs.size < stopsAt)
        this.#startedAtMs.set(next, this.clock.nowMs());
      const started = [...this.#startedAtMs.keys()];
      const made = started.length;
      const state = { started, hasBegun: made > 0, isDone: made === 4, detail: "it waits" };
      const rollout = { ...state, failure: made === failure?.after ? failure : undefined };
      return Promise.resolve({ made, wanted: 4, rollout });
    };
    return Promise.resolve({ advance, end: () => undefined });
  }

  builds(): Promise<Builds> {
    const members = this.members.map(({ name: member }) => {
      const isTarget = this.#startedAtMs.has(member) && member !== this.#build.keptBy;
      return { member, isTarget, version: isTarget ? "2" : "1", imageID: this.#build.imageID };
    });
    return Promise.resolve({ target: "timed:2", members });
  }
}

type StepInput = ExperimentInput["steps"][number];

const PLAIN: StepInput = {
  name: "later",
  for: "20s",
  faults: [{ target: { all: true }, stress: { cpuPercent: 10 } }],
};
const UPGRADE: StepInput = { ...PLAIN, name: "up", change: "Upgrade", for: "10m" };

async function run(build: NewBuild, stopAtMs?: number) {
  const spec = ExperimentSpec.parse({ baseline: "10s", steps: [UPGRADE, PLAIN] });
  const network = new UpgradingTwin(build);
  const { clock } = network;
  const [stopper, listener] = [new AbortController(), new ProgressTracker()];
  const stop = stopper.signal;
  if (stopAtMs !== undefined) void clock.sleep(stopAtMs, stop).then(() => stopper.abort());
  const seen = await runExperiment({ spec, network, clock, stop, listener, say: () => undefined });
  const verdict = judge(spec, seen);
  const check = verdict.checks.find(({ name }) => name === "Upgraded");
  return { ...verdict, check, seen, stages: seen.steps[0]?.stages ?? [], listener };
}

it("observes the old and the new build under the faults, and proves what the members run", async () => {
  const { outcome, check, stages, seen } = await run({});
  expect([outcome, seen.steps.length]).toEqual(["Passed", 2]);
  expect(check).toMatchObject({
    observed: "4 of 4 members run timed:2",
    note: "they reported version 1 before, and 2 after",
  });
  const [old, mixed, last] = stages;
  expect(stages.map(({ name }) => name)).toEqual(["old", "mixed", "new"]);
  expect([mixed?.startedAtMs, last?.startedAtMs]).toEqual([old?.endedAtMs, mixed?.endedAtMs]);
  expect(old?.startedAtMs).toBe(seen.steps[0]?.startedAtMs);
  for (const { startedAtMs = 0, endedAtMs = 0 } of [{ ...old }, { ...last }])
    expect(endedAtMs - startedAtMs).toBeGreaterThanOrEqual(30_000);
});

it("says so if the new image is the old one under another name", async () => {
  const { check } = await run({ imageID: "sha256:1" });
  expect(check).toMatchObject({ result: "Pass", note: "that is the build which they ran before" });
});

it("does not pass if a member still runs the old build", async () => {
  const { outcome, reasons } = await run({ keptBy: "node-3" });
  expect(outcome).toBe("Inconclusive");
  expect(reasons[0]).toContain("3 of 4 members run timed:2, but not node-3");
});

const failure = (blame: UpgradeFailure["blame"], after: number, cause: string): NewBuild => ({
  failure: { blame, after, cause },
});

it.each<[NewBuild, string, string, number]>([
  [{ crashesAfterMs: 0 }, "Failed", "mixed of up: node-1 ended with exit code 70", 50],
  [{ crashesAfterMs: 35_000 }, "Failed", "new of up: node-1 ended with exit code 70", 85],
  [{ isMuteAfterMs: 0 }, "Failed", "mixed of up: node-1 has not signed for 1m with", 115],
  [{ isMuteAfterMs: 6_000 }, "Failed", "mixed of up: node-1 has not signed for 1m with", 120],
  [failure("Build", 0, "the check failed"), "Failed", "old of up: the check failed", 50],
  [failure("Time", 2, "node-2 is starting"), "Inconclusive", "mixed of up: node-2 is starting", 60],
  [failure("Cluster", 0, "no such image"), "Inconclusive", "old of up: no such image", 50],
  [failure("Cluster", 2, "node-2 cannot pull"), "Inconclusive", "mixed of up: node-2 cannot", 60],
  [
    { stopsAt: 2 },
    "Inconclusive",
    "mixed of up: the step ran out of time at 2 of 4 members (it waits)",
    600,
  ],
])("ends with %j as %s, in stage %s, within %i s", async (build, verdict, reason, seconds) => {
  const { outcome, reasons, seen, listener } = await run(build);
  expect([outcome, seen.steps.length]).toEqual([verdict, 1]);
  expect(reasons.join("\n")).toContain(`Upgraded: stage ${reason}`);
  expect(reasons.join("\n")).not.toContain("did not begin");
  expect(listener.progress.step?.stage).toBe(reason.split(" ")[0]);
  expect(seen.endedAtMs).toBeLessThan(seconds * 1_000);
});

it("starts no upgrade after the run was stopped", async () => {
  const { outcome, stages, seen } = await run({}, 20_000);
  expect([outcome, stages.length, seen.steps[0]?.change?.made]).toEqual(["Inconclusive", 1, 0]);
});

it.each<[readonly object[], string]>([
  [[{ ...PLAIN, upgrade: {} }], "needs change: Upgrade"],
  [[{ ...UPGRADE, for: "2m", repeat: 2 }], "one Upgrade, which runs once"],
  [[{ ...UPGRADE, for: "1m" }], "leave the upgrade no time"],
  [[{ ...UPGRADE, upgrade: { image: "registry.example:5000/timed" } }], "an image with its tag"],
  [[{ ...UPGRADE, upgrade: { program: "./timed.js" } }], "program"],
])("refuses the steps %j", (steps, reason) => {
  expect(ExperimentSpec.safeParse({ steps }).error?.message).toContain(reason);
});
