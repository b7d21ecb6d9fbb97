import { expect, it } from "vitest";
import { stagesOf } from "./cluster-stages.ts";

const named = { namespace: "timecoin", name: "demo-val-0-0" };
const event = (type: string, reason: string, count = 1) =>
  ({ kind: "Event", involvedObject: named, type, reason, count }) as const;
const pod = (uid: string, revision: string, ready: string) =>
  ({
    kind: "Pod",
    metadata: { ...named, uid, labels: { "controller-revision-hash": revision } },
    status: { conditions: [{ type: "Ready", status: ready }] },
  }) as const;

const seen = [pod("1", "old", "False"), event("Normal", "Created")].flatMap(stagesOf);

it.each([
  ["a container has started", true, event("Normal", "Started")],
  ["a pod has become ready", true, pod("1", "old", "True")],
  ["a rollout has replaced a pod", true, pod("2", "new", "False")],
  ["a container is created again", false, event("Normal", "Created", 2)],
  ["the same pod is created again", false, pod("2", "old", "False")],
  ["a pod cannot be scheduled", false, event("Warning", "FailedScheduling")],
])("%s: progress is %s", (_, isProgress, object) => {
  expect(stagesOf(object).some((stage) => !seen.includes(stage))).toBe(isProgress);
});
