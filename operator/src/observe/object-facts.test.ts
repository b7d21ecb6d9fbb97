import { expect, it } from "vitest";
import { waitText } from "../plan/health/failing.ts";
import type { ParsedNodes } from "./object-facts.ts";
import { nodeFactsOf, podFactsOf, runsAnything } from "./object-facts.ts";

const parsed: ParsedNodes = new WeakMap();

it("does not take an injected sidecar for the node", () => {
  const containers = [
    { name: "proxy", image: "proxy:9", state: { running: {} } },
    { name: "timed", image: "timed:1", state: { waiting: { reason: "CrashLoopBackOff" } } },
  ];
  const status = { containerStatuses: containers };
  const pod = { apiVersion: "v1", kind: "Pod", metadata: {}, spec: { containers }, status };
  expect(podFactsOf(pod)).toMatchObject({ running: false, image: "timed:1" });
  expect(runsAnything(pod)).toBe(true);
});

const RUNS = { state: { running: {} }, ready: true };
const UNREADY = { ...RUNS, ready: false };
const waits = (reason: string) => ({ state: { waiting: { reason } }, ready: false });
const DONE = { state: { terminated: { exitCode: 0, reason: "Completed" } }, ready: true };

it.each([
  [DONE, RUNS, RUNS, ""],
  [DONE, RUNS, waits("CrashLoopBackOff"), "container agent: CrashLoopBackOff"],
  [DONE, RUNS, UNREADY, "container agent is not ready"],
  [DONE, UNREADY, UNREADY, ""],
  [DONE, waits("CrashLoopBackOff"), UNREADY, "CrashLoopBackOff"],
  [UNREADY, waits("PodInitializing"), waits("PodInitializing"), "container init: PodInitializing"],
])("names the container that holds up a pod: %j, %j, %j", (init, node, sidecar, text) => {
  const status = {
    initContainerStatuses: [{ name: "init", ...init }],
    containerStatuses: [
      { name: "agent", ...sidecar },
      { name: "timed", ...node },
    ],
  };
  expect(waitText(podFactsOf({ apiVersion: "v1", kind: "Pod", metadata: {}, status }))).toBe(text);
});

it.each([
  [{ status: "False" }, "True", true],
  [{ status: "False", reason: "ReadinessGatesNotReady" }, "True", undefined],
  [{ status: "False" }, "False", undefined],
  [{ status: "True" }, "True", undefined],
])("recognizes a worker that is down: Ready %j, ContainersReady %s", (ready, containers, is) => {
  const conditions = [
    { type: "Ready", ...ready },
    { type: "ContainersReady", status: containers },
  ];
  const pod = { apiVersion: "v1", kind: "Pod", metadata: {}, status: { conditions } };
  expect(podFactsOf(pod).isWorkerDown).toBe(is);
});

const ended = (exitCode: number) => ({ terminated: { exitCode } });

it.each([
  [{ running: {} }, ended(72), 0],
  [ended(72), ended(72), 0],
  [ended(1), ended(72), 2],
  [{ running: {} }, ended(70), 2],
])(
  "does not count an exit for lack of trust as a crash: %j after %j",
  (state, lastState, restarts) => {
    const status = { containerStatuses: [{ name: "timed", state, lastState, restartCount: 2 }] };
    const pod = { apiVersion: "v1", kind: "Pod", metadata: {}, status };
    expect(podFactsOf(pod).restarts).toBe(restarts);
  },
);

it("parses each version of a TimeCoinNode once", () => {
  const node = { apiVersion: "timecoin.dev/v1alpha1", kind: "TimeCoinNode", metadata: {} };
  expect(nodeFactsOf(node, parsed)).toBe(nodeFactsOf(node, parsed));
  const deleted = { ...node, metadata: { deletionTimestamp: "2026-01-01T00:00:00Z" } };
  expect([node, deleted].map((each) => nodeFactsOf(each, parsed)?.deleting)).toEqual([false, true]);
});
