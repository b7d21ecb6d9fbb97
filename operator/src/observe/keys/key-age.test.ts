import { expect, it } from "vitest";
import { networkOf } from "../../../test/facts-fixture.ts";
import type { Condition } from "../../api/condition.ts";
import type { TimeCoinNetwork } from "../../api/network.ts";
import type { TaskPermit } from "../../api/task-permit.ts";
import { type KeyAgeContext, maxKeyAgeMs } from "./key-age.ts";

const TIME = "2026-01-01T00:00:00Z";

const ACCEPTED = { type: "Accepted", status: "True", reason: "Valid" } as const;

function doing(
  reason: string,
  reported: readonly Pick<Condition, "type" | "status" | "reason">[] = [ACCEPTED],
): TimeCoinNetwork {
  const network = networkOf();
  const condition = { type: "Progressing", status: "False", reason } as const;
  const conditions = [condition, ...reported].map((each) => ({
    ...each,
    message: "",
    lastTransitionTime: TIME,
  }));
  return { ...network, status: { observedGeneration: network.generation, conditions } };
}

const calm = doing("Complete");
const fenced = {
  ...calm,
  spec: networkOf({
    spec: { validators: { replicas: 50, members: [{ name: "val-0", state: "Stop" }] } },
  }).spec,
};
const permit = {
  id: "r-1",
  kind: "Rollout",
  member: "val-1",
  podUID: "1",
  since: TIME,
  deadline: TIME,
} as const;
const task = { name: "a", uid: "1" } as TaskPermit;
const experiment = { name: "a", uid: "1", deadline: TIME, members: [], down: [] };

const RUNNING = { running: true, createdAtMs: 0 };
/** The turn of the first of 50 keys was 399 s ago. */
const LATE = {
  network: calm,
  member: { name: "val-0" },
  members: 50,
  place: 0,
  pod: RUNNING,
  nowMs: 4_399_000,
};

it("reads each key of a large network once a round, one after the other", () => {
  const readAtMs = Array.from({ length: 50 }, () => LATE.nowMs);
  const read: number[][] = [];
  for (let nowMs = LATE.nowMs + 8_000; read.length < 100; nowMs += 8_000) {
    const isDue = (place: number) =>
      nowMs - (readAtMs[place] ?? 0) >= maxKeyAgeMs({ ...LATE, place, nowMs });
    const due = [...readAtMs.keys()].filter(isDue);
    for (const place of due) readAtMs[place] = nowMs;
    read.push(due);
  }
  expect(read).toEqual(read.map((_, turn) => [turn % 50]));
});

it.each<[string, Partial<KeyAgeContext>, number]>([
  ["waits for its turn while its network starts", { network: doing("Creating") }, 399_000],
  ["is young in a small network", { members: 8 }, 5_000],
  ["is read within ten minutes in any network", { members: 200, nowMs: 5_999_000 }, 599_000],
  ["is read soon where its pod does not run", { pod: { ...RUNNING, running: false } }, 30_000],
  ["is read soon where it has no pod", { pod: undefined }, 30_000],
  ["waits for its turn where its member is fenced", { network: fenced, pod: undefined }, 399_000],
  ["is read after its pod was made", { pod: { ...RUNNING, createdAtMs: 4_390_000 } }, 9_000],
])("a key %s", (_, change, ageMs) => {
  expect(maxKeyAgeMs({ ...LATE, ...change })).toBe(ageMs);
});

it.each<[string, TimeCoinNetwork]>([
  ["its spec is new", { ...calm, generation: calm.generation + 1 }],
  ["a permit is open", { ...calm, status: { ...calm.status, disruptions: [permit] } }],
  ["an experiment runs", { ...calm, status: { ...calm.status, experiment } }],
  ["a task runs", { ...calm, status: { ...calm.status, task } }],
  ["it rolls out", doing("RollingOut")],
  ["it scales", doing("Scaling")],
  ["it is suspended", { ...calm, spec: { ...calm.spec, suspend: true } }],
  ["it may expire", { ...calm, spec: { ...calm.spec, ttl: "1h" } }],
  ["it is refused", doing("Complete", [{ ...ACCEPTED, status: "False", reason: "KeyMissing" }])],
  [
    "data is at risk",
    doing("Complete", [
      ACCEPTED,
      { type: "DisruptionBlocked", status: "True", reason: "DataAtRisk" },
    ]),
  ],
  ["it has no status", { ...calm, status: {} }],
])("reads them every five seconds if %s", (_, network) => {
  expect(maxKeyAgeMs({ ...LATE, network })).toBe(5_000);
});
