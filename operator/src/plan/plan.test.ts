import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import {
  assessed,
  GENESIS_HASH,
  healthyFacts,
  NOW_MS,
  networkOf,
  outdated,
  withMembers,
} from "../../test/facts-fixture.ts";
import type { NetworkSpec } from "../api/network-spec.ts";
import type { TimeCoinTask } from "../api/task.ts";
import type { Conditions } from "../status/conditions.ts";
import { BLOCKERS, type Blocker } from "./blockers.ts";
import { type Facts, type MemberFacts, withStatusFields } from "./facts.ts";
import { FEATURES } from "./features.ts";
import { plan } from "./plan.ts";

type Change = (facts: Facts) => Facts;

const setSpec =
  (fields: Partial<NetworkSpec>): Change =>
  (facts) => ({
    ...facts,
    network: { ...facts.network, spec: { ...facts.network.spec, ...fields } },
  });

const changeMember =
  (index: number, change: (member: MemberFacts) => MemberFacts): Change =>
  (facts) =>
    withMembers(facts, (member, i) => (i === index ? change(member) : member));

const withoutWorkload = (member: MemberFacts): MemberFacts => ({
  ...member,
  workload: undefined,
  pod: undefined,
  response: undefined,
});

const { spec: OTHER } = networkOf({
  spec: {
    validators: { replicas: 8 },
    disruption: { onDrain: "Replace" },
    upgrade: { atHeight: 2_000 },
    image: { repository: "registry.example/timed", tag: "2" },
    backup: { bucket: { endpoint: "https://s3.example", name: "backups" }, schedule: "0 * * * *" },
  },
});

const STARTED_TASK = {
  name: "repair",
  uid: "task-uid",
  createdAtMs: NOW_MS,
  spec: { networkRef: { name: "demo" }, action: "Restore", member: "val-1" },
  status: { startTime: "2026-11-22T09:59:00Z", step: "Working", plan: { members: ["val-1"] } },
} as unknown as TimeCoinTask;

const WORKER = {
  name: "repair-pod",
  uid: "worker-uid",
  task: "task-uid",
  isOnClaim: true,
  createdAtMs: NOW_MS,
  deleting: false,
  hasPassed: false,
  hasFailed: false,
  message: "",
};

const CHANGES = {
  paused: setSpec({ paused: true }),
  suspended: setSpec({ suspend: true }),
  expired: setSpec({ ttl: "1m" }),
  scaled: setSpec({ validators: OTHER.validators }),
  newImage: setSpec({ image: OTHER.image }),
  atHeight: setSpec({ upgrade: OTHER.upgrade }),
  replacesOnDrain: setSpec({ disruption: OTHER.disruption }),
  backedUp: (facts) => ({
    ...setSpec({ backup: OTHER.backup })(facts),
    bucket: {
      runs: [],
      restorePods: [],
      hasShippingObjects: true,
      shipping: undefined,
      keys: undefined,
    },
  }),
  outdated: changeMember(0, outdated),
  workloadDeleted: changeMember(1, withoutWorkload),
  keyLost: changeMember(2, (member) => ({ ...member, identity: { state: "Missing" } })),
  joining: changeMember(6, (member) => ({ ...member, chainState: "Registered" })),
  silent: (facts) => withMembers(facts, (member) => ({ ...member, response: undefined })),
  refused: (facts) => ({ ...facts, refusal: "exceeded quota" }),
  leftovers: (facts) => ({ ...facts, leftovers: ["Service demo-rpc"] }),
  cordoned: (facts) => ({ ...facts, cordons: [{ member: "val-3", worker: "w", way: "Move" }] }),
  keyTaken: (facts) => {
    const key = { genesisHash: GENESIS_HASH, fingerprint: "02".repeat(20) };
    return {
      ...facts,
      reservations: new Map([["val-1", { key, state: "Taken", isInUse: false }]]),
    };
  },
  taskWorks: (facts) => ({ ...facts, tasks: [STARTED_TASK], workers: [WORKER] }),
  taskPermit: (facts) =>
    withStatusFields(facts, {
      task: {
        name: "repair",
        uid: "task-uid",
        action: "Restore",
        members: ["val-1"],
        held: ["val-1"],
      },
    }),
} satisfies Record<string, Change>;

type ChangeName = keyof typeof CHANGES;

const HEALTHY = healthyFacts({ spec: { validators: { replicas: 7 } } });

const factsAfter = (...names: readonly ChangeName[]): Facts =>
  names.reduce<Facts>((facts, name) => CHANGES[name](facts), HEALTHY);

const someChanges = fc.subarray(Object.keys(CHANGES) as ChangeName[], { maxLength: 5 });

describe("the features", () => {
  it("give the same decision in any order", async () => {
    const order = fc.shuffledSubarray([...FEATURES], { minLength: FEATURES.length });
    const property = fc.property(someChanges, order, (names, features) => {
      const facts = factsAfter(...names);
      expect(plan(facts, features)).toEqual(plan(facts));
    });
    await fc.assert(property, { numRuns: 200 });
  });

  it("cannot overwrite each other", () => {
    const rival = () => ({ actions: { applyWorkloads: [] } });
    expect(() => plan(HEALTHY, [...FEATURES, rival])).toThrow("two features set applyWorkloads");
  });
});

describe("a blocked action", () => {
  it("is left out of the decision, which records what it waits for", () => {
    expect(plan(factsAfter("scaled")).scale).toMatchObject({ kind: "Add" });
    const { scale, waits } = plan(factsAfter("scaled", "paused"));
    expect(scale).toBeUndefined();
    expect(waits).toContainEqual({
      step: "scale",
      blocker: "Paused",
      message: "spec.paused is set",
    });
  });

  it("still runs for the members that the blocker does not name", () => {
    const facts = changeMember(4, withoutWorkload)(factsAfter("workloadDeleted", "taskWorks"));
    const { applyWorkloads, conditions } = assessed(facts);
    expect(applyWorkloads).toEqual(["val-4"]);
    expect(conditions.Progressing.message).toContain(
      "the start of val-1 waits while a pod of a task uses its claim",
    );
  });

  it("may be a backup, like any other action", () => {
    const running = plan(factsAfter("backedUp"));
    expect(running).toMatchObject({
      removeShipping: true,
      backupTasks: { create: expect.any(String) },
    });
    const { removeShipping, backupTasks } = plan(factsAfter("backedUp", "leftovers"));
    expect([removeShipping, backupTasks]).toEqual([undefined, undefined]);
  });

  it("may be the first restart of a rollout, and Progressing says so", () => {
    const { disruptions, conditions } = assessed(factsAfter("outdated", "joining"));
    expect(disruptions).toEqual([]);
    expect(conditions.Progressing.message).toContain(
      "the next restart waits while validators join or leave",
    );
  });

  it("always shows in the condition that the table names, or else in the message of Progressing", async () => {
    const { conditions: atRest } = assessed(HEALTHY);
    const property = fc.property(someChanges, (names) => {
      const { waits, conditions } = assessed(factsAfter(...names));
      const silent = waits.filter(({ blocker, message }) => {
        const { reportedIn }: Blocker = BLOCKERS[blocker];
        if (reportedIn === undefined) return !conditions.Progressing.message.includes(message);
        const type = reportedIn as keyof Conditions;
        return conditions[type].reason === atRest[type].reason;
      });
      expect(silent).toEqual([]);
    });
    await fc.assert(property, { numRuns: 200 });
  });
});
