import { describe, expect, it } from "vitest";
import {
  assessed,
  GENESIS_HASH,
  HEIGHT,
  healthyFacts,
  NOW_MS,
  outdated,
  withMembers,
  withStatus,
} from "../../test/facts-fixture.ts";
import type { NetworkStatus } from "../api/network-status.ts";
import { rfc3339 } from "../api/rfc3339.ts";
import type { Facts, ResponseFacts } from "../plan/facts.ts";
import type { PodFacts } from "../plan/pod-facts.ts";
import { networkStatus, unobservedStatus } from "./network-status.ts";
import { nodeStatus } from "./node-status.ts";
import { networkStatusIsDue } from "./worth-writing.ts";

const statusOf = (facts: Facts) => networkStatus(facts, assessed(facts));
const conditionIn = ({ conditions }: Pick<NetworkStatus, "conditions">, type: string) =>
  conditions?.find((each) => each.type === type);
const lineOf = (status: NetworkStatus) =>
  `${status.doing}: ${conditionIn(status, "Progressing")?.message}`;

/** A healthy network whose status says so. */
const AT_REST = withStatus(healthyFacts(), statusOf(healthyFacts()));

const answering = (facts: Facts, fields: Partial<ResponseFacts>) =>
  withMembers(facts, (each) => ({
    ...each,
    response: each.response && { ...each.response, ...fields },
  }));

const withPod2 = (facts: Facts, fields: Partial<PodFacts>) =>
  withMembers(facts, (each, i) =>
    i === 2 ? { ...each, pod: each.pod && { ...each.pod, ...fields } } : each,
  );

const NO_BLOCK = {
  height: 0,
  commitAgeMs: undefined,
  lastSignedHeight: undefined,
  signedAgeMs: undefined,
};
const UNSTARTED = answering(
  withStatus(AT_REST, { ...AT_REST.network.status, chain: { genesisHash: GENESIS_HASH } }),
  NO_BLOCK,
);

/** This many blocks were decided in the minute since the last status. */
function afterMinute(blocks: number): Facts {
  const observedAt = rfc3339(NOW_MS - 60_000);
  const chain = { genesisHash: GENESIS_HASH, height: HEIGHT - blocks, observedAt };
  return withStatus(AT_REST, { ...AT_REST.network.status, observedAt, chain });
}

const CRASH = { restarts: 3, crash: { cause: "OOMKilled", atMs: NOW_MS - 2_000 } };

describe("DOING and DETAIL", () => {
  it("say Complete if all is well", () => {
    expect(lineOf(statusOf(afterMinute(55)))).toBe("Complete: all members run the current spec");
    expect(statusOf(AT_REST).validators?.summary).toBe("4/4");
  });

  it.each<[string, Facts, string]>([
    ["never began", UNSTARTED, "NotStarted: no block was decided yet"],
    ["is halted", answering(AT_REST, { commitAgeMs: 90_000 }), "NoRecentCommit: no block was"],
    ["crawls", afterMinute(3), "Slow: the chain is slow: 3 blocks in the last 60 s"],
    ["pauses", answering(AT_REST, { commitAgeMs: 25_000 }), "Slow: the chain is slow: no block"],
    ["has a crashing member", withPod2(AT_REST, CRASH), "MemberCrashing: val-2 has crashed with"],
    [
      "has no links",
      answering(UNSTARTED, { aloneMs: 30_000 }),
      "NoPeers: val-0, val-1, val-2, val-3 have no peers: a NetworkPolicy may deny DNS",
    ],
  ])("report no success of a chain that %s, nor does its member", (_, facts, line) => {
    const status = statusOf(facts);
    expect(lineOf(status)).toContain(line);
    expect(lineOf(status)).not.toContain("current spec");
    expect(conditionIn(status, "Progressing")).toMatchObject({
      status: "False",
      reason: "Complete",
    });
    const next = withStatus(facts, status);
    const [, , member] = next.members.map((each) => nodeStatus(next, each, assessed(next)));
    expect(conditionIn(member ?? {}, "Ready")?.message).toMatch(
      status.doing === "Slow"
        ? /^its pod is ready$/
        : /^(the chain (has not started|is halted)|val-2 has (crashed|no peers))/,
    );
  });

  it("judge the pace without a write of their own, and keep the result until it is disproved", () => {
    const facts = afterMinute(3);
    const before = { ...facts.network.status, observedAt: rfc3339(NOW_MS - 40_000) };
    const slow = statusOf(facts);
    expect(networkStatusIsDue(before, slow, NOW_MS)).toBe(false);
    const later = { ...withStatus(facts, slow), nowMs: NOW_MS + 10_000 };
    expect(statusOf(later).doing).toBe("Slow");
    expect(statusOf(answering(later, { height: HEIGHT + 10 })).doing).toBe("Complete");
  });

  it("follow a restart with two writes, and keep the version", () => {
    const down = statusOf(
      withPod2(AT_REST, { running: false, ready: false, readyTurnedAtMs: NOW_MS }),
    );
    expect(down).toMatchObject({
      doing: "MemberDown",
      validators: { summary: "3/4" },
      version: { current: "1.4.0" },
    });
    const starting = withPod2(withStatus(AT_REST, down), { ready: false, readyTurnedAtMs: NOW_MS });
    const back = statusOf(withStatus(AT_REST, down));
    expect([
      networkStatusIsDue(AT_REST.network.status, down, NOW_MS),
      networkStatusIsDue(down, statusOf(starting), NOW_MS),
      networkStatusIsDue(down, back, NOW_MS),
      back.doing,
    ]).toEqual([true, false, true, "Complete"]);
    const other = withPod2(AT_REST, { running: false, image: "registry.example/timed:1.5.0" });
    expect(statusOf(other).version?.current).toBe("");
  });

  it("name a rollout and a scaling that go on together", () => {
    const five = healthyFacts({ spec: { validators: { replicas: 5 } } });
    const facts = withMembers({ ...five, network: AT_REST.network }, (each, i) =>
      i === 0 ? outdated(each) : each,
    );
    expect(lineOf(statusOf(facts))).toBe(
      "RollingOut,Scaling: 1 member to update; 5 validators vote, and the spec asks for 4; val-4 leaves; the next restart waits while validators join or leave",
    );
  });

  it("show why a spec cannot be read", () => {
    const why = { reason: "InvalidSpec", message: "spec.logLevel is wrong" } as const;
    expect(lineOf(unobservedStatus(AT_REST.network, why, NOW_MS))).toBe(
      "InvalidSpec: spec.logLevel is wrong",
    );
  });
});

it.each<[string, Facts]>([
  ["that has only just started", answering(AT_REST, { aloneMs: 5_000 })],
  [
    "that is the only one",
    answering(healthyFacts({ spec: { validators: { replicas: 1 } } }), { aloneMs: 60_000 }),
  ],
])("does not miss the peers of a member %s", (_, facts) => {
  expect(statusOf(facts).doing).toBe("Complete");
});
