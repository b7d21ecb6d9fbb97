import { describe, expect, it } from "vitest";
import {
  assessed,
  healthyFacts,
  NOW_MS,
  withMembers,
  withStatus,
} from "../../test/facts-fixture.ts";
import type { Facts, MemberFacts } from "../plan/facts.ts";
import type { PodFacts } from "../plan/pod-facts.ts";
import { networkStatus } from "./network-status.ts";
import { nodeStatus } from "./node-status.ts";
import {
  firstStatusWaits,
  networkStatusIsDue,
  nodeStatusIsDue,
  writtenNow,
} from "./worth-writing.ts";

const statusOf = (facts: Facts) => networkStatus(facts, assessed(facts));

/** The same network `laterMs` later and some blocks higher, with the status that was written before. */
function later(facts: Facts, laterMs: number): Facts {
  const higher = withMembers(facts, (member) => ({
    ...member,
    response: member.response && {
      ...member.response,
      height: member.response.height + 1,
      lastSignedHeight: member.response.height + 1,
    },
  }));
  return withStatus({ ...higher, nowMs: NOW_MS + laterMs }, statusOf(facts));
}

describe("the network's status", () => {
  it("is written at rest for the height alone, and as a heartbeat, once a minute", () => {
    const settled = withStatus(healthyFacts(), statusOf(healthyFacts()));
    for (const [laterMs, due] of [
      [1_000, false],
      [59_000, false],
      [60_000, true],
    ] as const) {
      const next = later(settled, laterMs);
      const { status } = next.network;
      expect(networkStatusIsDue(status, statusOf(next), next.nowMs)).toBe(due);
    }
  });

  it("is written at once when a condition turns, and the turn is timed", () => {
    const settled = withStatus(healthyFacts(), statusOf(healthyFacts()));
    const silent = withMembers(later(settled, 5_000), (member) => ({
      ...member,
      response: undefined,
    }));
    const next = statusOf(silent);
    expect(networkStatusIsDue(silent.network.status, next, silent.nowMs)).toBe(true);
    const quorate = next.conditions?.find(({ type }) => type === "Quorate");
    expect(quorate).toMatchObject({
      status: "Unknown",
      lastTransitionTime: "2026-11-22T10:00:05Z",
    });
    const accepted = next.conditions?.find(({ type }) => type === "Accepted");
    expect(accepted?.lastTransitionTime).toBe("2026-11-22T10:00:00Z");
    expect(next.chain?.height).toBe(settled.network.status.chain?.height);
  });

  it("counts a member as updated only if its pod is ready and signs", () => {
    const facts = withMembers(healthyFacts(), (each) => {
      const { member, pod, response } = each;
      if (member.name === "val-0") return { ...each, pod: pod && { ...pod, ready: false } };
      const silent = response && {
        ...response,
        lastSignedHeight: undefined,
        signedAgeMs: undefined,
      };
      return member.name === "val-1" ? { ...each, response: silent } : each;
    });
    const { validators, groups } = statusOf(facts);
    expect([validators, groups?.[0]?.updated]).toEqual([
      { active: 4, ready: 3, updated: 2, summary: "3/4" },
      2,
    ]);
  });

  it("counts what it sees", () => {
    const status = statusOf(healthyFacts({ spec: { fullNodes: [{ name: "rpc", replicas: 2 }] } }));
    expect(status.quorum).toEqual({
      knownMargin: 1,
      total: 4,
      needed: 3,
      signing: 4,
      margin: 1,
      reserve: 0,
      allowedDisruptions: 1,
    });
    expect(status.groups).toEqual([
      { name: "val", role: "Validator", desired: 4, ready: 4, updated: 4 },
      { name: "rpc", role: "FullNode", desired: 2, ready: 2, updated: 2 },
    ]);
    expect(status.version).toEqual({ current: "1.4.0", target: "1.4.0" });
  });
});

describe("a node's status", () => {
  it("says that its sign state is lost, in words that do not change with the height", () => {
    const facts = withMembers(healthyFacts(), (member) => ({
      ...member,
      response: member.response && { ...member.response, lastSignedHeight: 0, isStateLost: true },
    }));
    const [first] = facts.members;
    if (first === undefined) throw new Error("no member");
    const status = nodeStatus(facts, first, assessed(facts));
    const signing = status.conditions?.find(({ type }) => type === "Signing");
    expect(signing).toMatchObject({ status: "False", reason: "StateLost" });
    expect(signing?.message).not.toMatch(/\d/);
  });

  it("says that it has halted, which is no pod that will be ready soon", () => {
    const facts = withMembers(healthyFacts(), (member) => ({
      ...member,
      pod: member.pod && { ...member.pod, ready: false, running: false, halted: true },
    }));
    const [first] = facts.members;
    if (first === undefined) throw new Error("no member");
    const [ready] = nodeStatus(facts, first, assessed(facts)).conditions ?? [];
    expect(ready).toMatchObject({ status: "False", reason: "Halted" });
    expect(ready?.message).toContain("timed halt show");
  });

  it("is Ready through a short pause of its pod, and not through a long one", () => {
    const facts = healthyFacts();
    const [first] = facts.members;
    if (first === undefined) throw new Error("no member");
    const decision = assessed(facts);
    const status = nodeStatus(facts, first, decision);
    const readyAfter = (pauseMs: number) => {
      const pod = first.pod && { ...first.pod, ready: false, readyTurnedAtMs: NOW_MS - pauseMs };
      const paused = { ...first, pod, node: { generation: 1, status } };
      return nodeStatus(facts, paused, decision).conditions?.[0]?.status;
    };
    expect([readyAfter(5_000), readyAfter(90_000)]).toEqual(["True", "False"]);
  });

  it("is written on transitions only", () => {
    const facts = healthyFacts();
    const decision = assessed(facts);
    const [first] = facts.members;
    if (first === undefined) throw new Error("no member");
    const written = nodeStatus(facts, first, decision);
    const again = { ...first, node: { generation: 1, status: written } };
    const nextFacts = later(facts, 300_000);
    expect(nodeStatusIsDue(written, nodeStatus(nextFacts, again, decision))).toBe(false);
    const { pod } = again;
    const stopping = { ...again, pod: pod && { ...pod, ready: false, deleting: true } };
    const next = nodeStatus(nextFacts, stopping, decision);
    expect(nodeStatusIsDue(written, next)).toBe(true);
    expect(next.conditions?.[0]).toMatchObject({ status: "False", reason: "Stopping" });
  });
});

describe("the first status of a member that starts", () => {
  const healthy = healthyFacts();
  const [first] = healthy.members;
  if (first?.pod === undefined) throw new Error("no pod");
  const pod = { ...first.pod, ready: false, running: false, waiting: "ContainerCreating" };
  const starting = { ...first, pod, response: undefined };
  const withPod = (fields: Partial<PodFacts>) => ({ pod: { ...pod, ...fields } });
  const creating = withMembers(healthy, (each) => ({ ...each, pod }));

  function waits(fields: Partial<MemberFacts>, laterMs = 0, others = creating): boolean {
    const subject = { ...starting, ...fields };
    const members = [subject, ...others.members.slice(1)];
    const facts = withStatus({ ...others, members, nowMs: NOW_MS + laterMs }, statusOf(others));
    return firstStatusWaits(facts, subject, assessed(facts));
  }

  it("waits for a while, and only until the network is Ready", () => {
    expect([waits({}, 15_000), waits({}, 16_000), waits({}, 0, healthy)]).toEqual([
      true,
      false,
      false,
    ]);
  });

  const status = nodeStatus(healthy, first, assessed(healthy));
  it.each<[string, Partial<MemberFacts>]>([
    ["works", first],
    ["has a status already", { node: { generation: 1, status } }],
    ["gets no pod", { pod: undefined }],
    ["gets no image", withPod({ waiting: "ImagePullBackOff" })],
    ["has crashed", withPod({ running: true, waiting: "", restarts: 1 })],
    ["is being stopped", withPod({ deleting: true })],
    ["has lost its key", { identity: { state: "Missing" } }],
    [
      "has lost its sign state",
      { response: first.response && { ...first.response, isStateLost: true } },
    ],
  ])("does not wait if the member %s", (_, fields) => {
    expect(waits(fields)).toBe(false);
  });
});

describe("the statuses of members in one reconcile", () => {
  const due = Array.from({ length: 10 }, (_, place) => place);
  const ready = assessed(healthyFacts());
  const starting = assessed(
    withMembers(healthyFacts(), (member) => ({ ...member, pod: undefined })),
  );

  it("are all that are due, before a network says Ready", () => {
    expect(writtenNow(due, ready, NOW_MS)).toEqual(due);
  });

  it("are four otherwise, and nobody is always left out", () => {
    const reconciles = [0, 4, 8].map((laterMs) => writtenNow(due, starting, NOW_MS + laterMs));
    expect(reconciles.map(({ length }) => length)).toEqual([4, 4, 4]);
    expect(new Set(reconciles.flat())).toEqual(new Set(due));
    expect(writtenNow([], starting, NOW_MS)).toEqual([]);
  });
});
