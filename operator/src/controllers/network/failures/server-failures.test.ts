// An API server that fails for one kind and works otherwise. A persistent failure is reported, and a transient one is not.
import { afterEach, beforeEach, expect, it } from "vitest";
import type { Fault, Verb } from "../../../../test/fake-apiserver/faults.ts";
import { OperatorBench } from "../../../../test/operator-bench.ts";
import { backoffMs } from "../../../kube/backoff.ts";
import type { KubeError } from "../../../kube/errors.ts";

let bench: OperatorBench;

beforeEach(async () => {
  bench = await OperatorBench.start();
  bench.applyNetwork();
  await bench.converge();
});
afterEach(() => bench.close());

const BROKEN: Fault = { type: "status", status: 504, reason: "Timeout" };
const WEBHOOK: Fault = { ...BROKEN, status: 500, message: 'failed calling webhook "policy"' };
const times = Number.POSITIVE_INFINITY;

/** A reconcile each ten seconds. Returns what Ready said after each. */
async function reconciles(count: number): Promise<readonly string[]> {
  const said: string[] = [];
  for (let i = 0; i < count; i++) {
    bench.later(10_000);
    await bench.pauses.advance(10_000);
    bench.cluster.turn();
    await Promise.allSettled([bench.reconcile()]);
    said.push(bench.condition("Ready").status);
  }
  return said;
}

const loseService = () => bench.remove("Service", "demo-rpc");
const roll = () => bench.applyNetwork({ spec: { logLevel: "debug" } });
const own = () =>
  bench.applyNetwork({ spec: { template: { storage: { deletionPolicy: "Delete" } } } });

it.each<[string, Verb, RegExp, () => void]>([
  ["the apply of a child", "apply", /services/, loseService],
  ["the read before it", "get", /services/, loseService],
  ["the read of a key", "get", /secrets/, () => undefined],
  ["a dry run", "create", /pods/, roll],
  ["an eviction", "evict", /pods/, roll],
  ["the change of an owner", "patch", /configmaps/, own],
  ["a member's status", "apply", /nodes.*status/, () => bench.remove("Pod", "demo-val-1-0")],
])("%s that keeps failing is reported, until it works", async (_, verb, path, happen) => {
  bench.fake.faults.inject({ verb, path, times }, BROKEN);
  happen();
  expect((await reconciles(12)).join()).toMatch(/^(True,){3,}(False,)+False$/);
  expect(bench.condition("Accepted").message).toContain("504");
  bench.fake.faults.clear();
  await bench.pauses.advance(240_000);
  await bench.converge();
  expect(bench.condition("Ready").status).toBe("True");
});

it.each([BROKEN, WEBHOOK])("one response $status changes no condition", async (fault) => {
  for (const verb of ["create", "evict"] as const) bench.fake.faults.inject({ verb }, fault);
  roll();
  expect(await reconciles(10)).not.toContain("False");
  expect(bench.cluster.evicted).not.toEqual([]);
});

it("an API server that was away as a whole turns no condition when it is back", async () => {
  bench.fake.faults.inject({ times }, BROKEN);
  await reconciles(6);
  bench.fake.faults.clear();
  bench.fake.faults.inject({ path: /secrets/, times }, BROKEN);
  expect(await reconciles(1)).toEqual(["True"]);
});

it("what keeps failing is tried seldom, holds up nothing else, and is still reported by a new operator", async () => {
  bench.fake.faults.inject({ verb: "apply", path: /services/, times }, BROKEN);
  loseService();
  await reconciles(4);
  bench.remove("StatefulSet", "demo-val-1");
  const before = bench.fake.seenBy("apply").length;
  await reconciles(60);
  const sent = bench.fake.seenBy("apply").slice(before);
  expect(sent.filter(({ url }) => url.includes("services")).length).toBeLessThanOrEqual(4);
  expect(bench.names("StatefulSet")).toHaveLength(4);
  bench.restart();
  expect(await reconciles(6)).not.toContain("True");
});

it("a webhook that is away costs fewer than 20 requests and 20 log lines in ten minutes", async () => {
  bench.fake.faults.inject({ verb: "apply", path: /services/, times }, WEBHOOK);
  loseService();
  const before = { requests: bench.fake.seen.length, lines: bench.lines.length };
  let failed = 0;
  for (let passedMs = 0; passedMs < 600_000;) {
    // As the work queue does: a reconcile at rest, or one after the pause of a failure. Each failure is a log line.
    const pauseMs = await bench.reconcile().then(
      () => 10_000,
      ({ retryAfterMs = 0 }: KubeError) =>
        Math.max(retryAfterMs, backoffMs(failed++, { baseMs: 5, maxMs: 60_000 })),
    );
    await bench.pauses.advance(pauseMs);
    passedMs += pauseMs;
  }
  expect(bench.condition("Accepted").message).toContain("failed calling webhook");
  // The status has its heartbeat beside a good object, too.
  const sent = bench.fake.seen.slice(before.requests).filter(({ url }) => !url.includes("/status"));
  expect(sent.length).toBeLessThan(20);
  expect(bench.lines.length - before.lines + failed).toBeLessThan(20);
});

it("a cache that cannot be filled again is reported", async () => {
  const path = /\/services$/;
  bench.fake.faults.inject({ path, times }, { type: "status", status: 403, reason: "Forbidden" });
  for (const watch of bench.fake.watches) watch.reset();
  await expect.poll(() => reconciles(1)).toEqual(["False"]);
  expect(bench.condition("Ready").message).toMatch(/list .*services: 403/);
});

it("an eviction that a budget keeps refusing is sent every half minute", async () => {
  const details = { causes: [{ reason: "DisruptionBudget" }] };
  bench.fake.faults.inject({ verb: "evict", times }, { ...BROKEN, status: 429, details });
  roll();
  await reconciles(10);
  const before = bench.fake.seenBy("evict").length;
  for (let i = 0; i < 10; i++) await bench.reconcile();
  expect(bench.fake.seenBy("evict").length - before).toBeLessThanOrEqual(1);
  bench.fake.faults.clear();
  bench.later(30_000);
  await bench.settle();
});

it("nobody is evicted on a ruling that a slow API server has made old", async () => {
  bench.beforeGet = (name) => bench.elapse(name === "demo-genesis" ? 11_000 : 0);
  roll();
  await reconciles(10);
  expect(bench.cluster.evicted).toEqual([]);
  bench.beforeGet = () => undefined;
  await bench.settle();
  expect(bench.cluster.evicted).toHaveLength(4);
});
