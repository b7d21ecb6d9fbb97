import { expect, it } from "vitest";
import { type AbsenceContext, explainAbsence } from "./absence.ts";

const NOW_MS = Date.parse("2030-01-01T12:00:00Z");
const timeAt = (seconds: number): string => new Date(NOW_MS + 1_000 * seconds).toISOString();

const permit = (seconds: number) => ({
  disruptions: [{ member: "val-0", deadline: timeAt(seconds) }],
});
const podOf = (ageSeconds: number, ready = "False", restartCount = 0) => ({
  metadata: { creationTimestamp: timeAt(-ageSeconds) },
  status: { conditions: [{ type: "Ready", status: ready }], containerStatuses: [{ restartCount }] },
});

it.each([
  ["holds the permit", "Restarting", "NoPod", permit(60), undefined],
  ["holds it, and is still reported ready", "Restarting", "Ready", permit(60), podOf(900)],
  ["has passed the permit's deadline", undefined, "NoPod", permit(-1), undefined],
  ["crashes under its permit", undefined, "Crashing", permit(60), podOf(5)],
  ["has no status or pod yet", "Starting", undefined, {}, undefined],
  ["has no pod in a network that resumes", "Starting", "NoPod", { doing: "Resuming" }, undefined],
  ["has a new pod", "Starting", "NotReady", {}, podOf(5)],
  ["has a new pod that has restarted", undefined, "NotReady", {}, podOf(5, "False", 1)],
  ["has a new pod that is ready", undefined, "Ready", {}, podOf(5, "True")],
  ["has an old pod", undefined, "NotReady", {}, podOf(900)],
  ["has lost its pod", undefined, "NoPod", { doing: "Complete" }, undefined],
  ["is fenced", "Fenced", "Fenced", {}, undefined],
])("explains a member that %s: %s", (...row) => {
  const [, plan, reason, status, pod] = row;
  const conditions = reason && [
    { type: "Ready", status: reason === "Ready" ? "True" : "False", reason, message: "why" },
  ];
  const context = { status, member: { name: "val-0", conditions }, pod, nowMs: NOW_MS };
  expect(explainAbsence(context as AbsenceContext)?.plan).toBe(plan);
});
