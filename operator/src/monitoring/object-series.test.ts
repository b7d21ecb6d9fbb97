import { expect, it } from "vitest";
import type { KubeObject } from "../kube/types.ts";
import { OperatorMetrics } from "../metrics.ts";
import { objectSeries, type StoredObjects } from "./object-series.ts";

const TIME = "2026-01-01T00:00:00Z";
const SECONDS = Date.parse(TIME) / 1_000;
const PAIR = 'namespace="chain",timecoin_dev_network="demo"';

const stored = (name: string, spec: object, status: object = {}) =>
  ({
    metadata: {
      name,
      namespace: "chain",
      uid: name,
      resourceVersion: "1",
      generation: 1,
      creationTimestamp: TIME,
    },
    spec,
    status,
  }) as unknown as KubeObject;
const conditions = (...all: (readonly [string, string, string])[]) => ({
  conditions: all.map(([type, status, reason]) => ({
    type,
    status,
    reason,
    message: "",
    lastTransitionTime: TIME,
  })),
});
const network = (status: object = {}, spec: object = {}) =>
  stored(
    "demo",
    {
      image: { repository: "timed", tag: "1" },
      chain: { id: "demo", profile: "Testnet" },
      validators: { replicas: 4 },
      ...spec,
    },
    status,
  );
const networkRef = { name: "demo" };
const member = (status: object) =>
  stored("demo-val-0", { networkRef, member: "val-0", role: "Validator" }, status);
const task = (status: object) =>
  stored("turn", { networkRef, action: "RotateKey", member: "val-1" }, status);
const experiment = (status: object) => {
  const faults = [{ target: { count: 1 }, process: { action: "Kill" } }];
  return stored("crash", { networkRef, steps: [{ name: "one", for: "5s", faults }] }, status);
};

let objects: Partial<StoredObjects> = {};
let isLeader = true;
const metrics = new OperatorMetrics({
  watchAges: () => new Map(),
  isLeader: () => isLeader,
  networksServedElsewhere: () => 0,
  eventsDropped: () => 0,
  objectSeries: () =>
    objectSeries({ networks: [], members: [], experiments: [], tasks: [], ...objects }, "default"),
});

/** The series of networks, without the prefix and the labels of the network. */
async function scrape(now: Partial<StoredObjects>, leads = true) {
  [objects, isLeader] = [now, leads];
  const lines = (await metrics.text()).split("\n").filter((line) => line.includes(PAIR));
  return lines.map((line) =>
    line.replace("timecoin_operator_", "").replace(new RegExp(`${PAIR},?`), ""),
  );
}

const ALL = {
  networks: [
    network(
      {
        ...conditions(["Ready", "False", "Suspended"]),
        backup: {
          bucket: "",
          last: {
            id: "1",
            height: 9,
            hash: "",
            blockTime: TIME,
            firstHeight: 1,
            sizeBytes: 800,
            verifiedAt: TIME,
          },
        },
        quorum: { total: 7, needed: 5, signing: 0, margin: -5, reserve: 1, allowedDisruptions: 0 },
        experiment: { name: "crash", uid: "crash", deadline: TIME, members: [], down: [] },
      },
      { suspend: true },
    ),
  ],
  members: [member(conditions(["Ready", "False", "Fenced"]))],
  experiments: [experiment({ verdict: "Failed", completionTime: TIME })],
  tasks: [task({ completionTime: TIME, ...conditions(["Succeeded", "True", "Done"]) })],
};

it("exports conditions, reserve, suspension, the running experiment and results", async () => {
  expect(await scrape(ALL)).toEqual(
    expect.arrayContaining([
      'network_info{profile="Testnet",version=""} 1',
      'network_condition{type="Ready",status="False",reason="Suspended"} 1',
      `network_observed_timestamp_seconds{} ${SECONDS}`,
      "network_suspended{} 1",
      "network_paused{} 0",
      `backup_verified_timestamp_seconds{} ${SECONDS}`,
      "backup_height{} 9",
      "backup_size_bytes{} 800",
      "network_validators{} 7",
      "network_quorum_reserve{} 1",
      'member_condition{timecoin_dev_member="val-0",type="Ready",status="False",reason="Fenced"} 1',
      'member_planned_stop{timecoin_dev_member="val-0",cause="Fence"} 1',
      'experiment_running{experiment="crash"} 1',
      'experiment_muted_alert{alert="TimeCoinMemberDown"} 1',
      `experiment_completion_timestamp_seconds{experiment="crash",verdict="Failed"} ${SECONDS}`,
      `task_completion_timestamp_seconds{task="turn",action="RotateKey",result="Done"} ${SECONDS}`,
    ]),
  );
});

it("ends a series with its reason, with its object, and with the leadership", async () => {
  await scrape(ALL);
  const ready = await scrape({ networks: [network(conditions(["Ready", "True", "Ready"]))] });
  expect(ready.filter((line) => line.includes("condition"))).toEqual([
    'network_condition{type="Ready",status="True",reason="Ready"} 1',
  ]);
  expect(await scrape({})).toEqual([]);
  expect(await scrape(ALL, false)).toEqual([]);
});

it("leaves out all that belongs to the network of another operator", async () => {
  expect(await scrape({ ...ALL, networks: [network({}, { operatorClass: "other" })] })).toEqual([]);
});

it("still exports the conditions of a network whose spec it cannot read", async () => {
  const broken = network(conditions(["Accepted", "False", "InvalidSpec"]), { chain: 7 });
  expect(await scrape({ networks: [broken] })).toContain(
    'network_condition{type="Accepted",status="False",reason="InvalidSpec"} 1',
  );
});

it("exports the parties of a consortium, and its own party before the validators are known", async () => {
  const spec = { consortium: { party: "north" } };
  const parties = [
    { name: "north", kind: "Own", validators: 1, signing: 1 },
    { name: 'a"} 1\nb', kind: "Unlisted", validators: 3, signing: 2 },
  ];
  const consortium = { parties, turn: { party: "north", endsAt: TIME, ownAt: TIME } };
  const ofParties = async (one: KubeObject) =>
    (await scrape({ networks: [one] })).filter((line) => /party|turn/.test(line));
  expect(await ofParties(network({ consortium }, spec))).toEqual([
    'network_party_info{party="north"} 1',
    `network_own_turn_timestamp_seconds{} ${SECONDS}`,
    'party_validators{party="north",kind="Own"} 1',
    String.raw`party_validators{party="a\"} 1\nb",kind="Unlisted"} 3`,
    'party_signing{party="north",kind="Own"} 1',
    String.raw`party_signing{party="a\"} 1\nb",kind="Unlisted"} 2`,
  ]);
  expect(await ofParties(network({}, spec))).toEqual(['network_party_info{party="north"} 1']);
  expect(await ofParties(network({ consortium }))).toEqual([]);
});

it("counts a stop as planned until its rollout is blocked or its task has failed", async () => {
  const stops = async (now: Partial<StoredObjects>) =>
    (await scrape(now)).filter((line) => line.startsWith("member_planned_stop"));
  const disruptions = [
    { id: "a", kind: "Rollout", member: "val-2", podUID: "b", since: TIME, deadline: TIME },
  ];
  expect(await stops({ networks: [network({ disruptions })] })).toEqual([
    'member_planned_stop{timecoin_dev_member="val-2",cause="Rollout"} 1',
  ]);
  const blocked = conditions(["DisruptionBlocked", "True", "MemberNotStarting"]);
  expect(await stops({ networks: [network({ disruptions, ...blocked })] })).toEqual([]);
  const permit = { name: "turn", uid: "turn", action: "RotateKey", members: ["val-1"], held: [] };
  const networks = [network({ task: permit })];
  expect(
    await stops({ networks, tasks: [task(conditions(["Complete", "False", "Running"]))] }),
  ).toEqual(['member_planned_stop{timecoin_dev_member="val-1",cause="Task"} 1']);
  expect(
    await stops({ networks, tasks: [task(conditions(["Complete", "False", "Failed"]))] }),
  ).toEqual([]);
});
