// What a network of fifty costs the API server, by verb and kind (docs/design/operator.md#cost). Its members start one
// after the other, and each loses its readiness once. Time is the test's own.
import { afterAll, beforeAll, expect, it, vi } from "vitest";
import { OperatorBench } from "../../../test/operator-bench.ts";
import { rfc3339 } from "../../api/rfc3339.ts";
import type { JsonObject } from "../../kube/types.ts";

const MEMBERS = 50;
/** The client's burst. Beyond it the members would wait for the operator, and not for the machine. */
const BURST = 1_200;

let bench: OperatorBench;
beforeAll(async () => {
  vi.useFakeTimers({ toFake: ["Date"], now: Date.parse("2026-12-01T00:00:01Z") });
  bench = await OperatorBench.start();
});
afterAll(async () => {
  vi.useRealTimers();
  await bench.close();
});

function elapse(seconds: number): void {
  vi.setSystemTime(Date.now() + 1_000 * seconds);
  bench.elapse(1_000 * seconds);
  bench.cluster.turn();
}

/** How often each request was sent since the last call, without watches. */
function takeRequests(): Record<string, number> {
  const counts: Record<string, number> = {};
  for (const { verb, url } of bench.fake.seen.splice(0)) {
    const [, kind, part = ""] =
      /v1\w*\/(?:namespaces\/\w+\/)?(\w+)[^/]*(?:\/[^/]*(\/status))?/.exec(url) ?? [];
    const name = url.includes("dryRun") ? "dry run" : `${verb} ${kind}${part}`;
    if (verb !== "watch") counts[name] = (counts[name] ?? 0) + 1;
  }
  return counts;
}

/** The status of a pod this many seconds after its kubelet has begun with it. */
function podStatusAfter(seconds: number, index: number): JsonObject {
  if (seconds < 4)
    return { containerStatuses: [{ state: { waiting: { reason: "ContainerCreating" } } }] };
  const isReady = seconds >= 12 && (seconds < 16 || seconds >= 20);
  const ready = { status: isReady ? "True" : "False", lastTransitionTime: rfc3339(Date.now()) };
  return {
    podIP: `10.1.0.${index}`,
    conditions: [{ type: "Ready", ...ready }],
    containerStatuses: [{ state: { running: {} } }],
  };
}

it("writes nine times for each member, and a few times for the network", async () => {
  bench.applyNetwork({ spec: { validators: { replicas: MEMBERS } } });
  for (let i = 0; i < 20 && bench.names("StatefulSet").length < MEMBERS; i++) {
    if (bench.names("ConfigMap").length === 0) bench.cluster.turn();
    await bench.reconcile();
  }
  for (let seconds = 0; seconds < MEMBERS + 30; seconds += 4) {
    elapse(4);
    for (const [i, name] of bench.names("Pod").entries())
      bench.change("Pod", name, (pod) => ({ ...pod, status: podStatusAfter(seconds - i, i) }));
    await bench.reconcile();
  }
  expect(bench.condition("Ready").status).toBe("True");
  expect(bench.fake.seen.length).toBeLessThan(BURST);
  const writes = Object.entries(takeRequests()).filter(([name]) => !/^(get|list) /.test(name));
  expect({
    ...Object.fromEntries(writes),
    events: bench.events.map(({ reason }) => reason),
  }).toEqual({
    "create secrets": MEMBERS + 1,
    "create timecoinkeyreservations": MEMBERS,
    // The first start is recorded on each claim. Then claim and key are marked with their chain.
    "patch persistentvolumeclaims": MEMBERS,
    "patch secrets": MEMBERS,
    "apply persistentvolumeclaims": 2 * MEMBERS,
    "apply statefulsets": MEMBERS,
    "apply timecoinnodes": MEMBERS,
    "apply timecoinnodes/status": MEMBERS,
    "dry run": 11,
    // The check of the image.
    "create pods": 1,
    "evict pods": 1,
    "create configmaps": 1,
    "apply serviceaccounts": 1,
    "apply services": 2,
    "apply networkpolicies": 1,
    "apply poddisruptionbudgets": 3,
    "apply timecoinnetworks/status": 8,
    events: ["GenesisCreated", "CommitsFresh"],
  });
});

async function rest(seconds: number): Promise<void> {
  for (let i = 0; i < seconds; i += 20) {
    elapse(20);
    await bench.reconcile();
  }
}

it("reads each key once in 400 s at rest, and so finds one that is lost", async () => {
  await rest(20);
  takeRequests();
  await rest(400);
  expect(takeRequests()).toEqual({ "get secrets": MEMBERS, "apply timecoinnetworks/status": 7 });
  bench.remove("Secret", "demo-val-17-keys");
  await rest(400);
  expect(bench.condition("Accepted").reason).toBe("KeyMissing");
});

it("names each further key that is lost within seconds", async () => {
  // It comes after val-17, so the message of Accepted stays.
  bench.remove("Secret", "demo-val-40-keys");
  elapse(6);
  await bench.reconcile();
  expect(bench.condition("DisruptionBlocked").message).toContain("demo-val-17-0, demo-val-40-0");
});
