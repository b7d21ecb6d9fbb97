// A party that joins a running chain, trusts its blocks, and leaves it. The ledger and the certificates are real.

import { fromHex, toHex } from "@timecoin/protocol/codec/hex";
import { blockHashOf } from "@timecoin/protocol/crypto/ids";
import { nodeIdOf } from "@timecoin/protocol/crypto/pure-keys";
import { lightBlockAt } from "@timecoin/sdk/prove/follow-chain";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import {
  approveAs,
  chainOf,
  FOUNDERS,
  jointGenesis,
  networkIn,
  payTo,
  runFor,
  runUntil,
  signWith,
  silenceKeyOf,
  voteAs,
} from "../../../../test/joint-chain.ts";
import { entryOf, importAs, seedsOf } from "../../../../test/key-holder.ts";
import { OperatorBench, OWNED } from "../../../../test/operator-bench.ts";
import type { NetworkSpecInput } from "../../../api/network-spec.ts";
import { parseNode } from "../../../api/node.ts";
import { ROSTER_ANNOTATION } from "../../../desired/labels.ts";
import { NODE_CONTAINER } from "../../../desired/member/pod-part-rules.ts";
import { formatRoster, parseRoster, withoutMember } from "../../../desired/membership/roster.ts";
import { KINDS } from "../../../kube/kinds.ts";
import type { KubeObject } from "../../../kube/types.ts";
import { sha256Of } from "../../../observe/keys/genesis-reader.ts";
import { partyLines } from "../../../plugin/parties.ts";

type Spec = Partial<NetworkSpecInput>;
type Party = Omit<NonNullable<Spec["consortium"]>, "party">;

const MONTH_MS = 30 * 86_400_000;
const IMPORTED: Spec = { validators: { replicas: 1, keys: { source: "Import" } } };
let bench: OperatorBench;
let genesis: string;

beforeEach(async () => {
  bench = await OperatorBench.start();
  for (const number of FOUNDERS) bench.cluster.outsiders.set(entryOf(number).publicKey, true);
});
afterEach(() => bench.close());

function apply(party: Party = {}, more: Spec = {}): void {
  const from = { configMapRef: { name: "given" }, sha256: sha256Of(genesis) };
  const chain = { id: "demo-1", profile: "Testnet", genesis: { from } } as const;
  const consortium = { party: "fifth", ...party };
  bench.applyNetwork({ spec: { chain, consortium, validators: { replicas: 1 }, ...more } });
}

const status = () => networkIn(bench).status;
const refusal = () => bench.condition("ScaleRefused");
const argsOf = (member: string) => JSON.stringify(bench.object("Pod", `demo-${member}-0`)?.spec);
const addressIn = (message: string) => /Pay to (\w+)/.exec(message)?.[1] ?? "";
const silence = (number: number) => bench.cluster.outsiders.set(entryOf(number).publicKey, false);

async function start(text: string, party: Party = {}, more: Spec = {}): Promise<void> {
  genesis = text;
  const metadata = { name: "given", namespace: "chain" };
  const data = { "genesis.json": text };
  await bench.createForeign("ConfigMap", { apiVersion: "v1", kind: "ConfigMap", metadata, data });
  const chain = { id: "demo-1", profile: "Testnet", genesis: { awaited: {} } } as const;
  const awaiting = { chain, consortium: { party: "fifth" }, validators: { replicas: 1 }, ...more };
  bench.applyNetwork({ spec: awaiting });
  await bench.converge();
  apply(party, more);
  await runUntil(bench, () => bench.names("ConfigMap").includes("demo-genesis"));
}

async function join(replicas: number, parameters: object = {}): Promise<void> {
  await start(jointGenesis(parameters), {}, { validators: { replicas } });
  await runUntil(bench, () => refusal().reason === "TreasuryEmpty");
  await payTo(bench, addressIn(refusal().message), 3_000n);
  await runUntil(bench, () => status().doing === "Complete");
  await runUntil(bench, () => chainOf(bench).voters.length === 4 + replicas);
}

/** The network runs the fourth validator of the genesis. */
async function runFounder(parameters: object): Promise<void> {
  bench.cluster.outsiders.delete(entryOf(3).publicKey);
  bench.applyNetwork({ spec: IMPORTED });
  await importAs(bench, "val-0", seedsOf(3));
  await start(jointGenesis(parameters), {}, IMPORTED);
  await runUntil(bench, () => status().doing === "Complete");
}

/** The trusted block after the next proof and the next status write. */
async function nextTrust(): Promise<string | undefined> {
  bench.elapse(10_000);
  await runFor(bench, 2);
  bench.change("TimeCoinNetwork", "demo", (network) => ({
    ...network,
    status: { ...network.status, observedAt: "2000-01-01T00:00:00Z" },
  }));
  await runFor(bench, 1);
  return status().chain?.trustedBlock;
}

async function blockOf(height: number): Promise<string> {
  const { header } = await lightBlockAt(chainOf(bench).client(), height);
  return `${height}:${toHex(blockHashOf(header))}`;
}

describe("the trusted block of a small party", () => {
  it("is the spec's at first, and only an archive syncs from the genesis", async () => {
    const trustedBlock = `7:${"ab".repeat(32)}`;
    const fullNodes = [{ name: "old", replicas: 1, archive: true }];
    bench.cluster.mute.add("demo-val-0-0").add("demo-old-0-0");
    await start(jointGenesis(), { trustedBlock }, { fullNodes });
    await runUntil(bench, () => bench.condition("Progressing").reason === "Scaling");
    expect(argsOf("val-0")).toContain(`"--trust","${trustedBlock}"`);
    expect(argsOf("old-0")).not.toContain("--trust");
    expect(bench.condition("Progressing").message).toContain("sync from the partners");
  });

  it("is proven, is renewed by a new operator, and goes to a later member", async () => {
    await start(jointGenesis());
    signWith(bench, FOUNDERS);
    await runFor(bench, 6);
    const first = (await nextTrust()) ?? "";
    expect(first).toBe(await blockOf(Number.parseInt(first, 10)));
    bench.restart();
    const second = (await nextTrust()) ?? "";
    const height = Number.parseInt(second, 10);
    expect(height).toBeGreaterThan(Number.parseInt(first, 10));
    expect([second, status().chain?.decidedHeight]).toEqual([await blockOf(height), height]);
    apply({ trustedBlock: first }, { fullNodes: [{ name: "rpc", replicas: 1 }] });
    await runUntil(bench, () => bench.names("Pod").includes("demo-rpc-0-0"));
    expect(argsOf("rpc-0")).toContain(`"--trust","${second}"`);
  });

  it("is never one that only its member vouches for", async () => {
    await start(jointGenesis());
    signWith(bench, [0, 1]);
    await runFor(bench, 6);
    expect(await nextTrust()).toBeUndefined();
    signWith(bench, [0, 1, 2]);
    await runFor(bench, 2);
    expect(await nextTrust()).toBeDefined();
  });

  it("is not proven from a block or a genesis whose trust period is over", async () => {
    await start(jointGenesis({}, MONTH_MS));
    signWith(bench, FOUNDERS);
    await runFor(bench, 6);
    apply({ trustedBlock: await blockOf(2) });
    expect(await nextTrust()).toBeUndefined();
  });
});

describe("a party without a quorum", () => {
  const VERSION_3 = { rulesVersion: 3 };

  function loseKey(): void {
    silenceKeyOf(bench, "val-0");
    bench.remove("Secret", "demo-val-0-keys");
    bench.remove("Pod", "demo-val-0-0");
    bench.restart();
    apply({}, { validators: { replicas: 1, members: [{ name: "val-0", keyLost: true }] } });
  }

  async function expectOnly(member: string, voters: number): Promise<void> {
    const isDone = () => bench.names("StatefulSet").join() === `demo-${member}`;
    await runUntil(bench, () => status().doing === "Complete" && isDone());
    expect([bench.condition("Ready").status, chainOf(bench).voters.length]).toEqual([
      "True",
      voters,
    ]);
  }

  it("withdraws its only validator after the loss of that key", async () => {
    await join(1, VERSION_3);
    loseKey();
    await expectOnly("val-1", 5);
  });

  it("replaces its only validator under rules version 2, if the partners vote for a limit of silence", async () => {
    await join(1);
    loseKey();
    await runUntil(bench, () => refusal().reason === "RemovalNeedsVote");
    expect(
      status()
        .nextSteps?.map(({ value }) => value)
        .join(),
    ).toMatch(/"version":3.*100/);
    const change = { version: 2, parameters: { maxSilentBlocks: 100n }, activationHeight: 0 };
    for (const number of FOUNDERS) {
      await approveAs(bench, number, change);
      bench.cluster.turn();
    }
    for (let i = 0; i < 180; i++) bench.cluster.turn();
    await expectOnly("val-1", 5);
  });

  it("asks its partners to vote out a validator that its treasury does not own", async () => {
    await runFounder(VERSION_3);
    loseKey();
    await runUntil(bench, () => refusal().reason === "TreasuryEmpty");
    await payTo(bench, addressIn(refusal().message), 3_000n);
    await runUntil(bench, () => refusal().reason === "RemovalNeedsVote");
    const nodeKey = fromHex(entryOf(3).nodeKey);
    const step = { action: "AskForRemoval", value: nodeIdOf(nodeKey) };
    expect(status().nextSteps).toMatchObject([step]);
    for (const number of [0, 1, 2]) {
      await voteAs(bench, number, { kind: "remove", nodeKey });
      bench.cluster.turn();
    }
    await expectOnly("val-1", 4);
  });

  it("withdraws a validator that its restored roster lacks only if the spec names it", async () => {
    await join(2, VERSION_3);
    const nodeId = parseNode(bench.object("TimeCoinNode", "demo-val-1")).status.nodeID ?? "";
    bench.change("ConfigMap", "demo-genesis", (map) => {
      const annotations = { ...map.metadata.annotations };
      const roster = parseRoster(annotations[ROSTER_ANNOTATION]);
      if (roster) annotations[ROSTER_ANNOTATION] = formatRoster(withoutMember(roster, "val-1"));
      return { ...map, metadata: { ...map.metadata, annotations } };
    });
    silenceKeyOf(bench, "val-1");
    bench.remove("StatefulSet", "demo-val-1");
    bench.remove("Pod", "demo-val-1-0");
    apply();
    await runFor(bench, 10);
    expect(chainOf(bench).voters).toHaveLength(6);
    apply({}, { votes: { remove: [{ nodeId }] } });
    await runUntil(bench, () => chainOf(bench).voters.length === 5);
    await expectOnly("val-0", 5);
  });
});

it("waits for a trusted block, and does not sync without one", async () => {
  bench.cluster.mute.add("demo-val-0-0");
  await start(jointGenesis({}, MONTH_MS));
  await runFor(bench, 4);
  const uid = () => bench.object("Pod", "demo-val-0-0")?.metadata.uid;
  const first = uid();
  const containerStatuses = [{ name: NODE_CONTAINER, state: { terminated: { exitCode: 72 } } }];
  const refuse = async () => {
    bench.change("Pod", "demo-val-0-0", (pod) => ({
      ...pod,
      status: { ...pod.status, conditions: [], containerStatuses },
    }));
    for (let i = 0; i < 3; i++) await bench.reconcile();
  };
  await refuse();
  expect(bench.condition("Progressing").message).toContain("Set spec.consortium.trustedBlock");
  expect(JSON.stringify(bench.object("StatefulSet", "demo-val-0"))).not.toContain("--old-trust");
  expect(uid()).toBe(first);
  const trustedBlock = `7:${"ab".repeat(32)}`;
  apply({ trustedBlock });
  await refuse();
  await runUntil(bench, () => argsOf("val-0")?.includes(trustedBlock));
});

it("generates no key and no treasury for its final spec in an empty cluster", async () => {
  await start(jointGenesis());
  const { metadata, ...keys } = bench.object("Secret", "demo-val-0-keys") as KubeObject;
  for (const kind of [...OWNED, "Pod", "TimeCoinKeyReservation"] as const)
    for (const name of bench.names(kind).filter((each) => each !== "given"))
      if (bench.object(kind, name) !== undefined) bench.remove(kind, name);
  bench.reapplyNetwork({ spec: networkIn(bench).spec as Spec });
  bench.restart();
  await runFor(bench, 3);
  expect(bench.condition("Accepted")).toMatchObject({
    reason: "KeyMissing",
    message: expect.stringContaining("Restore it and the treasury"),
  });
  expect(bench.names("Secret")).toEqual([]);
  const { name = "", namespace = "" } = metadata;
  await bench.createForeign("Secret", { ...keys, metadata: { name, namespace } });
  await runUntil(bench, () => bench.names("ConfigMap").includes("demo-genesis"));
  expect(bench.names("Secret")).toEqual([name]);
});

describe("a party that leaves", () => {
  it("has not left while its key is new only to a member that syncs", async () => {
    await start(jointGenesis());
    await runUntil(bench, () => refusal().reason === "TreasuryEmpty");
    bench.cluster.behind.set("demo-val-0-0", 1);
    await runFor(bench, 3);
    apply({ leaving: true });
    await runFor(bench, 3);
    expect(status().doing).not.toBe("Left");
    expect(bench.condition("Progressing").message).toContain("may still have a vote");
    expect(bench.names("StatefulSet")).toEqual(["demo-val-0"]);
    bench.cluster.behind.clear();
    await runUntil(bench, () => status().doing === "Left");
  });

  it("takes its validators out one at a time, adds none, and can come back", async () => {
    await join(2);
    apply({ leaving: true }, { validators: { replicas: 2 } });
    await runUntil(bench, () => bench.condition("Progressing").message.includes("the turn of"));
    bench.cluster.turnHolder = parseNode(bench.object("TimeCoinNode", "demo-val-0")).status.nodeID;
    const sizes = new Set<number>();
    await runUntil(bench, () => {
      sizes.add(chainOf(bench).voters.length);
      return status().doing === "Left";
    });
    expect([[...sizes], bench.cluster.stalls]).toEqual([[6, 5, 4], []]);
    expect(bench.condition("Progressing")).toMatchObject({
      status: "False",
      message: expect.stringContaining("can be deleted"),
    });
    bench.restart();
    await runFor(bench, 6);
    expect([status().doing, bench.names("StatefulSet")]).toEqual(["Left", ["demo-val-0"]]);
    expect(bench.object("Secret", "demo-treasury")?.metadata.ownerReferences).toBeUndefined();
    apply();
    await runUntil(bench, () => refusal().reason === "TreasuryEmpty");
    expect(bench.names("StatefulSet")).toEqual(["demo-val-2"]);
  });

  it.each([
    { minValidators: 4, silent: [], reason: "BelowMinimum" },
    { minValidators: 3, silent: [2], reason: "QuorumReserve" },
  ])("stays among four: $reason", async ({ minValidators, silent, reason }) => {
    await runFounder({ minValidators });
    for (const number of silent) silence(number);
    apply({ leaving: true }, IMPORTED);
    await runFor(bench, 3);
    bench.elapse(60_000);
    await runUntil(bench, () => refusal().reason === reason);
    expect(chainOf(bench).requests).toEqual([]);
  });
});

it("three of four lower maxSilentBlocks while the fourth is silent", async () => {
  await runFounder({ maxSilentBlocks: 86_400 });
  silence(2);
  apply({}, { ...IMPORTED, rules: { version: 2, parameters: { maxSilentBlocks: 100 } } });
  const waiting = () => status().rules?.waiting ?? "";
  await runUntil(bench, () => waiting().includes("Pay to"));
  await payTo(bench, addressIn(waiting()), 10n);
  await runUntil(bench, () => status().rules?.proposal?.missing === 2);
  const change = { version: 2, activationHeight: 0, parameters: { maxSilentBlocks: 100n } };
  for (const number of [0, 1]) {
    await approveAs(bench, number, change);
    await runFor(bench, 1);
  }
  await runUntil(bench, () => status().rules?.parameters?.maxSilentBlocks === 100);
  expect(status().quorum).toMatchObject({ total: 4, signing: 3 });
});

describe("a vote of the parties", () => {
  const changeTo = (maxSilentBlocks: bigint) => ({
    version: 2,
    activationHeight: 0,
    parameters: { maxSilentBlocks },
  });
  const rules = { version: 2, parameters: { maxSilentBlocks: 100 } };
  const waiting = () => status().rules?.waiting ?? "";
  const paid = () => bench.events.filter(({ reason }) => reason === "RulesApproved").length;

  async function loseVote(): Promise<void> {
    await runFounder({ maxSilentBlocks: 86_400 });
    apply({}, { ...IMPORTED, rules });
    await runUntil(bench, () => waiting().includes("Pay to"));
    await payTo(bench, addressIn(waiting()), 10n);
    await runUntil(bench, () => status().rules?.proposal?.missing === 2);
    for (const number of [0, 1, 2]) {
      await approveAs(bench, number, changeTo(200n));
      await runFor(bench, 1);
    }
    await runFor(bench, 6);
  }

  it("shows in the status of a party at rest without spec.rules", async () => {
    await runFounder({ maxSilentBlocks: 86_400 });
    const partners = ["north", "east", "south"].map((name, number) => ({
      name,
      nodes: [nodeIdOf(fromHex(entryOf(number).nodeKey, 32))],
    }));
    apply({ partners }, IMPORTED);
    await runFor(bench, 4);
    await approveAs(bench, 1, changeTo(100n));
    await runFor(bench, 3);
    expect(status().consortium?.proposals).toMatchObject([
      {
        change: "version 2, maxSilentBlocks 100",
        missing: 2,
        missingFrom: ["fifth", "north", "south"],
      },
    ]);
    expect(partyLines(status()).join("\n")).toContain(
      "2 more approvals, from: fifth, north, south",
    );
    expect(status().doing).toBe("Complete");
  });

  it("costs an outvoted party nothing more until a partner approves its rules", async () => {
    await loseVote();
    bench.cluster.mute.add("demo-val-0-0");
    bench.restart();
    await runFor(bench, 2);
    bench.cluster.mute.clear();
    await runFor(bench, 6);
    expect([paid(), status().doing]).toEqual([1, "RulesRefused"]);
    expect(waiting()).toContain("this party is outvoted");
    await approveAs(bench, 0, changeTo(100n));
    await runUntil(bench, () => status().rules?.proposal?.missing === 1);
  });

  it("opens again if the outvoted party sets its rules again", async () => {
    await loseVote();
    apply({}, IMPORTED);
    await runFor(bench, 2);
    apply({}, { ...IMPORTED, rules });
    await runUntil(bench, () => status().doing === "AwaitingApprovals");
    expect(paid()).toBe(2);
  });
});

it("shows no margin while its only member does not respond", async () => {
  await runFounder({});
  expect(status().quorum?.knownMargin).toBe(1);
  bench.cluster.mute.add("demo-val-0-0");
  bench.elapse(120_000);
  await runUntil(bench, () => bench.condition("Quorate").status === "Unknown");
  expect(status().quorum).toHaveProperty("total", 4);
  expect(status().quorum).not.toHaveProperty("knownMargin");
});

it("closes an open budget when it is paused, and recreates none", async () => {
  const budget = () => bench.object("PodDisruptionBudget", "demo-validators")?.spec;
  bench.cluster.schedule = () => "old";
  await runFounder({});
  const closed = budget();
  const metadata = { name: "old", uid: "old" };
  const object = { apiVersion: "v1", kind: "Node", metadata, spec: { unschedulable: true } };
  bench.fake.table.put({ kind: KINDS.Node, object, ownership: new Map() });
  bench.cluster.turnHolder = parseNode(bench.object("TimeCoinNode", "demo-val-0")).status.nodeID;
  await runUntil(bench, () => budget()?.["minAvailable"] === 0);
  apply({}, { ...IMPORTED, paused: true, restartedAt: "2030-01-01T00:00:00Z" });
  await runFor(bench, 1);
  expect([budget(), closed?.["minAvailable"]]).toEqual([closed, 1]);
  bench.remove("PodDisruptionBudget", "demo-validators");
  await runFor(bench, 2);
  expect(budget()).toBeUndefined();
});
