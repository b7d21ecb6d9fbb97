// A schedule on the fake API server. Its runs get their verdicts from the tests.
import { afterEach, beforeEach, expect, it } from "vitest";
import { ExperimentBench } from "../../../test/experiment-bench.ts";
import { OperatorBench } from "../../../test/operator-bench.ts";
import { restoreCopy } from "../../../test/restored-copy.ts";
import { rfc3339 } from "../../api/rfc3339.ts";
import { KINDS } from "../../kube/kinds.ts";
import type { JsonObject } from "../../kube/types.ts";

/** A full hour, in minutes since 1970. */
const HOUR = 29_000_040;
const steps = [{ name: "cut", for: "5s", faults: [{ target: { count: 1 }, partition: {} }] }];

let bench: OperatorBench;
let chaos: ExperimentBench;

beforeEach(async () => {
  bench = await OperatorBench.start();
  chaos = new ExperimentBench(bench);
  chaos.nowMs = (HOUR + 1) * 60_000;
});
afterEach(() => bench.close());

const apply = (schedule: JsonObject = {}, name = "s") =>
  chaos.put("TimeCoinChaos", name, {
    spec: { schedule: { cron: "*/10 * * * *", ...schedule }, steps },
  });

/** Two reconciles at this many minutes after the hour; the minutes of the runs that are there then. */
async function at(minute: number): Promise<readonly number[]> {
  chaos.nowMs = (HOUR + minute) * 60_000;
  await chaos.reconcile("s");
  await chaos.reconcile("s");
  return bench
    .names("TimeCoinChaos")
    .filter((name) => name !== "s")
    .map((name) => Number(name.slice(2)) - HOUR);
}

const finish = (minute: number, verdict: string) =>
  bench.change("TimeCoinChaos", `s-${HOUR + minute}`, (run) => ({ ...run, status: { verdict } }));

it("makes one run for each of its minutes after its creation, and none that is long overdue", async () => {
  apply({ concurrency: "Allow" });
  expect([await at(2), await at(10), await at(11), await at(24), await at(35)]).toEqual([
    [],
    [10],
    [10],
    [10, 20],
    [10, 20],
  ]);
  expect(bench.object("TimeCoinChaos", `s-${HOUR + 10}`)?.spec).toEqual({ steps, seed: HOUR + 11 });
  expect(chaos.statusOf("s")).not.toHaveProperty("network");
});

it("makes no second run if the operator died before it wrote the status, nor for one that was deleted", async () => {
  apply({ concurrency: "Allow" });
  await at(10);
  bench.change("TimeCoinChaos", "s", (schedule) => ({ ...schedule, status: {} }));
  expect(await at(10)).toEqual([10]);
  bench.remove("TimeCoinChaos", `s-${HOUR + 10}`);
  expect(await at(11)).toEqual([]);
});

it("leaves a run out while the last one is not over, and while abort is set", async () => {
  apply();
  expect([await at(10), await at(20)]).toEqual([[10], [10]]);
  finish(10, "Passed");
  expect(await at(21)).toEqual([10]);
  bench.change("TimeCoinChaos", "s", (one) => ({ ...one, spec: { ...one.spec, abort: true } }));
  expect(await at(30)).toEqual([10]);
});

it("reports the last verdict, and keeps the newest runs of each verdict", async () => {
  apply({ historyLimit: 1 });
  const reported: (string | undefined)[] = [];
  for (const [place, verdict] of ["Passed", "Failed", "Passed", "Passed"].entries()) {
    await at(10 * place + 10);
    finish(10 * place + 10, verdict);
    await at(10 * place + 11);
    reported.push(chaos.conditionOf("s", "Passed")?.status);
  }
  expect([reported, await at(42)]).toEqual([
    ["True", "False", "True", "True"],
    [20, 40],
  ]);
});

it("takes no object of another namespace for its run, whichever owner that names", async () => {
  apply();
  await at(10);
  const object = bench.object("TimeCoinChaos", `s-${HOUR + 10}`);
  if (object === undefined) throw new Error("no run");
  const metadata = { ...object.metadata, name: "zzz", namespace: "other", uid: "stranger" };
  const foreign = { ...object, metadata, status: { verdict: "Passed" } };
  bench.fake.table.put({ kind: KINDS.TimeCoinChaos, object: foreign, ownership: new Map() });
  await at(11);
  expect(chaos.conditionOf("s", "Passed")?.reason).toBe("NoVerdict");
});

it("says so if a run cannot be created", async () => {
  apply();
  bench.forbid("create", /timecoinchaos/);
  expect(await at(10)).toEqual([]);
  expect(chaos.conditionOf("s", "Accepted")).toMatchObject({ status: "False", reason: "Refused" });
});

it.each([
  ["s", "@daily", "must be five fields"],
  ["s".repeat(40), "* * * * *", "at most 39 characters"],
])("is refused as %s with %s", async (name, cron, reason) => {
  apply({ cron }, name);
  await chaos.reconcile(name);
  expect(chaos.conditionOf(name, "Accepted")?.message).toContain(reason);
});

it("adopts its runs after a restore, and keeps to its history limit", async () => {
  apply({ historyLimit: 2 });
  for (const minute of [10, 20]) {
    await at(minute);
    finish(minute, "Passed");
  }
  for (const name of bench.names("TimeCoinChaos")) await restoreCopy(bench, "TimeCoinChaos", name);
  const creationTimestamp = rfc3339((HOUR + 21) * 60_000);
  bench.change("TimeCoinChaos", "s", (one) => ({
    ...one,
    metadata: { ...one.metadata, creationTimestamp },
  }));
  for (const minute of [10, 20]) finish(minute, "Passed");
  expect([await at(22), await at(30)]).toEqual([
    [10, 20],
    [10, 20, 30],
  ]);
  finish(30, "Passed");
  expect(await at(31)).toEqual([20, 30]);
});
