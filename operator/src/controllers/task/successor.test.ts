// A task that ends a chain, with both controllers on the fake API server. The test plays the pods that read the claims.

import { globSync, readFileSync } from "node:fs";
import type { GenesisFile } from "@timecoin/protocol/genesis";
import type { LastState } from "@timecoin/protocol/genesis/last-state";
import { ADMISSION_BY_VOTE } from "@timecoin/protocol/types/member-votes";
import { NEWEST_RULES } from "@timecoin/protocol/types/rules";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { parse } from "yaml";
import { argsOf } from "../../../test/fake-bucket.ts";
import { VAULT } from "../../../test/fake-signers.ts";
import { ACTIVE_PARAMETERS, FakeStatePods, stateAfter } from "../../../test/fake-state-pods.ts";
import { OperatorBench } from "../../../test/operator-bench.ts";
import { saveFirstKeys } from "../../../test/saved-keys.ts";
import { TaskBench } from "../../../test/task-bench.ts";
import { BEGIN_AGAIN_ANNOTATION } from "../../api/network.ts";
import type { NetworkSpecInput } from "../../api/network-spec.ts";
import type { SuccessorSpec } from "../../api/task.ts";
import { LAST_BLOCK_ANNOTATION, SUCCESSOR_ANNOTATION, TASK_LABEL } from "../../desired/labels.ts";
import { KINDS } from "../../kube/kinds.ts";
import type { JsonObject, KubeObject } from "../../kube/types.ts";
import { sha256Of } from "../../observe/keys/genesis-reader.ts";

interface Claim {
  /** Its last block, relative to that of the halted chain. */
  readonly ahead?: number;
  readonly isFork?: true;
  readonly isProven?: false;
  readonly isDamaged?: true;
  /** The image lacks `timed state`. */
  readonly isOld?: true;
}

const MEMBERS = ["val-0", "val-1", "val-2", "val-3"];
const NO_BLOCK = /hold no block.*#restore-all-members.*#begin-again/;
const { minFee, dust, slotReward, minValidators, maxSilentBlocks } = ACTIVE_PARAMETERS;
const PARAMETERS = { minFee, dust, slotReward, minValidators, maxSilentBlocks };

let bench: OperatorBench;
let tasks: TaskBench;
let claims: Record<string, Claim>;
let statePods: FakeStatePods;
let top: number;

const hashAt = (height: number, isFork = false): string =>
  String(height).padStart(64, isFork ? "f" : "a");

const memberOf = ({ spec }: KubeObject): string =>
  /demo-(val-\d)-data/.exec(JSON.stringify(spec))?.[1] ?? "";

function lastBlockOn(pod: KubeObject) {
  const { ahead = 0, isFork } = claims[memberOf(pod)] ?? {};
  const genesisHash = bench.cluster.chainOf("demo")?.genesisHash ?? "";
  return { genesisHash, height: top + ahead, blockHash: hashAt(top + ahead, isFork) };
}

/** Ends a new pod of the task as `timed chain last-state` or `timed state create` would on that member's claim. */
function read(pod: KubeObject): void {
  const { name = "" } = pod.metadata;
  const { isProven = true, isDamaged, isOld } = claims[memberOf(pod)] ?? {};
  const block = lastBlockOn(pod);
  let terminated: JsonObject = {
    exitCode: 0,
    message: JSON.stringify({ ...block, isProven, owners: 4_097 }),
  };
  if (argsOf(pod)[0] === "state") {
    const { summary, report } = stateAfter(block, statePods.owners, statePods.parameters);
    const ancestors = [1, 2, 3].map((back) => hashAt(block.height - back));
    bench.fake.logs.set(name, {
      ...summary,
      admissionKey: statePods.admissionKey ?? null,
      ancestors,
    });
    terminated = isOld
      ? { exitCode: 2, reason: "Error", message: "error: unknown option '--json'" }
      : { exitCode: 0, message: JSON.stringify(report) };
  }
  if (isDamaged) terminated = { exitCode: 1, reason: "Error", message: "STORE_CORRUPT" };
  const status = { containerStatuses: [{ name: "timed", state: { terminated } }] };
  bench.change("Pod", name, (object) => ({ ...object, status }));
}

beforeEach(async () => {
  bench = await OperatorBench.start();
  tasks = new TaskBench(bench);
  statePods = new FakeStatePods(bench, (_, pod) => lastBlockOn(pod));
  claims = {};
  bench.fake.table.subscribe(({ kind, after, deleted }) => {
    const isNew = kind.kind === "Pod" && !deleted && !after.status?.["containerStatuses"];
    if (isNew && after.metadata.labels?.[TASK_LABEL] !== undefined)
      queueMicrotask(() => read(after));
  });
  bench.applyNetwork();
  await bench.converge();
  // Some claims end two blocks earlier.
  for (let i = 0; i < 2; i++) bench.cluster.turn();
});
afterEach(() => bench.close());

/** The pods of these members wait for their Secrets, as after a restart. */
async function loseKeys(...members: readonly string[]): Promise<void> {
  for (const member of members) {
    bench.remove("Secret", `demo-${member}-keys`);
    // With this the other nodes of the fake cluster report a halt.
    bench.cluster.lostStates.add(`demo-${member}-0`);
    const waiting = { reason: "ContainerCreating" };
    const status = { containerStatuses: [{ name: "timed", state: { waiting } }] };
    bench.change("Pod", `demo-${member}-0`, (pod) => ({ ...pod, status }));
  }
  bench.restart();
  await tasks.turns(3);
  top = bench.cluster.chainOf("demo")?.head.height ?? 0;
}

function ask(fields: Partial<SuccessorSpec> = {}): void {
  tasks.apply({
    action: "RecoverQuorum",
    successor: { name: "next", chainId: "next-1", ...fields },
  });
}

async function runUntil(reason: string, fields: Partial<SuccessorSpec> = {}): Promise<void> {
  ask(fields);
  await tasks.reach("AwaitingApproval");
  tasks.approve();
  await tasks.reach(reason);
}

const memberPods = () => bench.names("Pod").filter((name) => name.startsWith("demo-"));
const record = () => bench.object("ConfigMap", "demo-last-state");
const risks = () => tasks.status().plan?.risks.join(" ");
const everyClaim = (claim: Claim) => Object.fromEntries(MEMBERS.map((name) => [name, claim]));

function successorSpec(): Partial<NetworkSpecInput> {
  return (parse(record()?.data?.["successor.yaml"] ?? "") as { spec: NetworkSpecInput }).spec;
}

async function startSuccessor(spec = successorSpec()): Promise<GenesisFile> {
  bench.cluster.lostStates.clear();
  bench.applyNetwork({ name: "next", spec });
  await bench.converge("next");
  expect(bench.condition("Ready", "next").status).toBe("True");
  const text = bench.object("ConfigMap", "next-genesis")?.data?.["genesis.json"];
  return JSON.parse(text ?? "") as GenesisFile;
}

const OTHER_UID = "00000000-0000-4000-8000-000000000011";
const RIVAL = /already has a successor with its coins: chain \w{64} of network next/;

/** A second network from the successor's manifest, with a treasury of its own. */
function applyOther(spec: Partial<NetworkSpecInput>): void {
  const validators = { replicas: 4 };
  bench.applyNetwork({ name: "other", uid: OTHER_UID, spec: { ...spec, validators } });
}

it("with signers, spares one that has a lost key, stops all, and founds the successor in Vault", async () => {
  bench.applyNetwork({ spec: { validators: { replicas: 4, signer: { vault: VAULT } } } });
  await tasks.turns(2);
  await bench.settle("demo", 120);
  await loseKeys("val-0", "val-1");
  ask();
  await tasks.reach("Unsafe");
  expect(tasks.state()).toContain("pod demo-val-0-signer-0");
  for (const member of ["val-0", "val-1"]) bench.remove("Pod", `demo-${member}-signer-0`);
  await tasks.reach("AwaitingApproval");
  tasks.approve();
  await tasks.reach("Done");
  await tasks.turns(3);
  expect([memberPods(), bench.condition("Ready").reason]).toEqual([[], "Suspended"]);
  await startSuccessor();
  expect(bench.cluster.signers.vault.size).toBe(4);
});

describe("a chain that has lost two of four keys", () => {
  beforeEach(() => loseKeys("val-0", "val-1"));

  it("ends with its highest block wherever the operator dies, and loses no object", async () => {
    const kept = () =>
      (["Secret", "PersistentVolumeClaim"] as const)
        .flatMap((kind) => bench.fake.table.all(KINDS[kind]))
        .concat(bench.object("ConfigMap", "demo-genesis") ?? [])
        .map(({ metadata: { uid }, data, spec }) => ({ uid, data, spec }));
    const before = kept();
    claims = { "val-1": { ahead: 1 }, "val-3": { ahead: -2 } };
    ask();
    await tasks.reach("AwaitingApproval");
    await tasks.turns(3);
    expect([memberPods().length, tasks.commands()]).toEqual([4, []]);
    expect(await tasks.finishDying()).toBeGreaterThan(10);
    expect(tasks.status().lastBlock).toEqual({ height: top + 1, hash: hashAt(top + 1) });
    expect(tasks.commands()).toHaveLength(1 + MEMBERS.length);
    expect(bench.names("Pod")).toEqual([]);
    expect(kept()).toEqual(before);
  });

  it("reads only after all members have stopped, without a key and without writing", async () => {
    ask();
    await tasks.reach("AwaitingApproval");
    tasks.approve();
    await tasks.until(() => tasks.workers().length === 1);
    expect(memberPods()).toEqual([]);
    const pod = JSON.stringify(bench.object("Pod", tasks.workers()[0] ?? "")?.spec);
    expect(pod).toContain('{"name":"data","mountPath":"/var/lib/timecoin","readOnly":true}');
    expect(pod).not.toContain("secret");
  });

  it("gives a successor 5,000 owners, the markers, the treasury and the voted parameters", async () => {
    statePods.owners = 5_000;
    statePods.parameters = { ...ACTIVE_PARAMETERS, rulesVersion: 4 };
    await runUntil("Done");
    expect(record()?.data?.["successor.yaml"]?.length).toBeLessThan(2_000);
    const genesis = await startSuccessor();
    expect(genesis).toMatchObject({ chainId: "next-1", parameters: PARAMETERS });
    expect(genesis.parameters?.admissionKey).toBeUndefined();
    const block = { height: top, blockHash: hashAt(top) };
    expect(genesis).toMatchObject({ allocations: [], state: { ...block, outputs: 5_000 } });
    expect(genesis).toMatchObject({ type: "timecoin/genesis/4", state: { markers: 1 } });
    expect(bench.object("TimeCoinNetwork", "next")?.status?.["copiedFrom"]).toMatchObject(block);
    expect(statePods.pods()).toEqual([]);
    expect(successorSpec().validators?.membership?.treasurySecretRef?.name).toBe("demo-treasury");
    expect(bench.names("Secret")).not.toContain("next-treasury");
  });

  it("starts a successor that is a Mainnet once its keys are saved, even a day later", async () => {
    await runUntil("Done");
    const { chain } = successorSpec();
    const mainnet = { id: "next-1", ...chain, profile: "Mainnet" } as const;
    const spec = { ...successorSpec(), chain: mainnet, allowNoBackup: true };
    bench.applyNetwork({ name: "next", spec });
    await bench.converge("next");
    expect(bench.condition("Accepted", "next").reason).toBe("KeysNotSaved");
    bench.later(86_400_000);
    await saveFirstKeys(bench, "next");
    await startSuccessor(spec);
  });

  it("passes admission by vote on, as a rule of the spec and without the old votes", async () => {
    statePods.admissionKey = ADMISSION_BY_VOTE;
    const votes = { remove: [{ nodeId: "ab".repeat(20) }] };
    bench.change("TimeCoinNetwork", "demo", (network) => ({
      ...network,
      spec: { ...network.spec, votes },
    }));
    await runUntil("Done");
    expect(successorSpec().rules).toEqual({ version: NEWEST_RULES, admitByVote: true });
    expect(record()?.data?.["successor.yaml"]).not.toMatch(/admissionKey|votes:/);
    expect((await startSuccessor()).parameters?.admissionKey).toBe(ADMISSION_BY_VOTE);
  });

  it("keeps the successor's treasury from being deleted with the old network", async () => {
    const ownersOf = (name: string) => bench.object("Secret", name)?.metadata.ownerReferences;
    const { apiVersion = "", kind = "", metadata } = bench.object("TimeCoinNetwork", "demo") ?? {};
    const ownerReferences = [{ apiVersion, kind, name: "demo", uid: metadata?.uid ?? "" }];
    for (const name of ["demo-treasury", "demo-val-3-keys"])
      bench.change("Secret", name, (secret) => ({
        ...secret,
        metadata: { ...secret.metadata, ownerReferences },
      }));
    await runUntil("Done");
    expect(ownersOf("demo-treasury")).toBeUndefined();
    expect(ownersOf("demo-val-3-keys")).toEqual(ownerReferences);
  });

  it("gives a successor a new treasury if the old one is lost", async () => {
    bench.remove("Secret", "demo-treasury");
    await runUntil("Done");
    expect(risks()).toContain("The treasury's key is lost");
    expect((await startSuccessor()).allocations).toHaveLength(120);
  });

  it("starts no successor from another state than its spec names", async () => {
    await runUntil("Done");
    bench.applyNetwork({ name: "next", spec: successorSpec() });
    bench.change("ConfigMap", "demo-last-state", (object) => {
      const changed = object.data?.["last-state.json"]?.replace("val-0", "val-9") ?? "";
      return { ...object, data: { "last-state.json": changed } };
    });
    await bench.converge("next");
    expect(bench.condition("Accepted", "next").message).toMatch(/lastState: .* another SHA-256/);
    expect(bench.names("ConfigMap")).not.toContain("next-genesis");
  });

  it("reads the state from a claim with the last block that still exists, and waits for one", async () => {
    claims = { "val-1": { ahead: -1 }, "val-3": { ahead: -1 } };
    await runUntil("Done");
    const kept = bench.fake.table.row(KINDS.PersistentVolumeClaim, "chain", "demo-val-2-data");
    for (const member of ["val-0", "val-2"])
      bench.remove("PersistentVolumeClaim", `demo-${member}-data`);
    bench.applyNetwork({ name: "next", spec: successorSpec() });
    await bench.converge("next");
    expect(bench.condition("Stalled", "next").message).toContain("is only on PVCs that are gone");
    if (kept !== undefined) bench.fake.table.put(kept);
    await bench.reconcile("next");
    const [pod] = statePods.pods();
    expect(JSON.stringify(pod?.spec)).toContain('"mountPath":"/var/lib/timecoin","readOnly":true');
    expect([pod && memberOf(pod), JSON.stringify(pod).includes("secret")]).toEqual([
      "val-2",
      false,
    ]);
    expect((await startSuccessor()).state?.blockHash).toBe(hashAt(top));
  });

  it.each(globSync("fixtures/**/last-state*.json"))("starts a successor from %s", async (file) => {
    const text = readFileSync(file, "utf8");
    const stored = JSON.parse(text) as Partial<LastState>;
    top = stored.height ?? 0;
    const metadata = { name: "stored", namespace: "chain" };
    const data = { "last-state.json": text };
    await bench.createForeign("ConfigMap", { apiVersion: "v1", kind: "ConfigMap", metadata, data });
    const lastState = { configMapRef: { name: "stored" }, sha256: sha256Of(text) };
    const chain = { id: "next-1", profile: "Testnet", genesis: { create: { lastState } } } as const;
    const { allocations, state, parameters } = await startSuccessor({ chain });
    expect(allocations.slice(0, -120)).toEqual(stored.allocations ?? []);
    // Version 1 lists the owners. Version 2 names the block whose state a pod must read.
    const isListed = stored.allocations !== undefined;
    expect(state?.height).toBe(isListed ? undefined : stored.height);
    expect(statePods.reads.flat().includes(`--last-hash=${stored.blockHash}`)).toBe(!isListed);
    expect(parameters?.minFee).toBe("2500");
  });

  it("refuses a second successor, also from a copy of the last state", async () => {
    await runUntil("Done");
    const { chain, ...rest } = successorSpec();
    await startSuccessor();
    const { data = {} } = record() ?? {};
    const metadata = { name: "copy", namespace: "chain" };
    await bench.createForeign("ConfigMap", { apiVersion: "v1", kind: "ConfigMap", metadata, data });
    for (const source of ["demo-last-state", "copy"]) {
      const changed = JSON.stringify(chain).replace("demo-last-state", source);
      applyOther({ ...rest, chain: JSON.parse(changed) as NetworkSpecInput["chain"] });
      await bench.converge("other");
      expect(bench.condition("Accepted", "other").message).toMatch(RIVAL);
    }
    expect(bench.names("ConfigMap")).not.toContain("other-genesis");
  });

  it("starts only one of two successors that both have a genesis", async () => {
    await runUntil("Done");
    const spec = successorSpec();
    applyOther(spec);
    while (bench.object("ConfigMap", "other-genesis") === undefined) {
      bench.cluster.turn();
      await bench.reconcile("other");
    }
    await startSuccessor(spec);
    await bench.converge("other");
    expect(bench.condition("Accepted", "other").message).toMatch(RIVAL);
    expect(bench.names("StatefulSet").filter((name) => name.startsWith("other-"))).toEqual([]);
  });

  it("replaces a successor only on request, and only once its genesis is gone", async () => {
    await runUntil("Done");
    await startSuccessor();
    applyOther(successorSpec());
    const annotate = (uid: string) =>
      bench.patchForeign("TimeCoinNetwork", "other", {
        metadata: { annotations: { [BEGIN_AGAIN_ANNOTATION]: uid } },
      });
    await annotate(OTHER_UID);
    await bench.converge("other");
    expect(bench.condition("Accepted", "other").message).toMatch(RIVAL);
    await annotate("");
    bench.remove("TimeCoinNetwork", "next");
    bench.remove("ConfigMap", "next-genesis");
    await bench.converge("other");
    expect(bench.condition("Accepted", "other").message).toContain(`begin-again=${OTHER_UID}`);
    await annotate(OTHER_UID);
    await bench.converge("other");
    expect(bench.condition("Ready", "other").status).toBe("True");
  });

  it("records an end and a successor that an earlier release has left unrecorded", async () => {
    await runUntil("Done");
    const spec = successorSpec();
    await startSuccessor();
    for (const kind of ["ConfigMap", "PersistentVolumeClaim"] as const)
      for (const name of bench.names(kind)) {
        const end = name === "demo-last-state" ? {} : { [LAST_BLOCK_ANNOTATION]: null };
        const annotations = { ...end, [SUCCESSOR_ANNOTATION]: null };
        await bench.patchForeign(kind, name, { metadata: { annotations } });
      }
    await bench.converge();
    expect(bench.object("PersistentVolumeClaim", "demo-val-3-data")?.metadata.annotations).toEqual(
      expect.objectContaining({ [LAST_BLOCK_ANNOTATION]: `${top}:${hashAt(top)}` }),
    );
    await bench.converge("next");
    applyOther(spec);
    await bench.converge("other");
    expect(bench.condition("Accepted", "other").message).toMatch(RIVAL);
    expect(bench.condition("Ready", "next").status).toBe("True");
  });

  it("stays ended without its ConfigMap, which a new task writes again", async () => {
    await runUntil("Done");
    bench.remove("TimeCoinTask", "a");
    bench.remove("ConfigMap", "demo-last-state");
    bench.restart();
    await tasks.turns(6);
    expect(memberPods()).toEqual([]);
    expect(bench.condition("Ready").message).toContain("recover-quorum demo --successor NAME");
    await runUntil("Done");
    await startSuccessor();
  });

  it("ends no chain with an image that cannot read the state", async () => {
    claims = everyClaim({ isOld: true });
    await runUntil("Failed");
    expect([tasks.state().includes("The node image is too old"), record()]).toEqual([
      true,
      undefined,
    ]);
    claims = {};
    bench.remove("Pod", tasks.workers().find((name) => name.endsWith("-state")) ?? "");
    await tasks.reach("Done");
  });

  it.each<[string, Record<string, Claim>, string]>([
    ["at one height", { "val-2": { isFork: true } }, "contradict each other"],
    ["one block apart", { "val-3": { ahead: -1, isFork: true } }, "contradict each other"],
    ["below a decided block", everyClaim({ ahead: -2 }), "was decided, and the claims prove"],
    ["below an unproven block", { "val-0": { ahead: 1, isProven: false } }, "was decided"],
  ])("refuses claims that end %s, and starts the members again", async (_, found, text) => {
    claims = found;
    await runUntil("Refused");
    expect(tasks.state()).toContain(text);
    await tasks.turns(4);
    expect(record()).toBeUndefined();
    expect(memberPods().toSorted()).toEqual(["demo-val-2-0", "demo-val-3-0"]);
  });

  it.each([false, true])(
    "stops nobody if all members report no block (acceptLostBlocks: %s)",
    async (acceptLostBlocks) => {
      for (const member of MEMBERS) bench.cluster.behind.set(`demo-${member}-0`, 0);
      await tasks.turns(2);
      ask({ acceptLostBlocks, skipMembers: ["val-0", "val-1"] });
      await tasks.reach("Unsafe");
      expect(tasks.state()).toMatch(NO_BLOCK);
      expect([tasks.status().plan, bench.cluster.evicted]).toEqual([undefined, []]);
    },
  );

  it.each<[string, Claim, RegExp]>([
    ["no block", {}, NO_BLOCK],
    ["no proof", { ahead: 5, isProven: false }, /can be proven\. Restore a claim or a backup/],
  ])("names the next step if the claims turn out to have %s", async (_, claim, text) => {
    [top, claims] = [0, { "val-0": claim }];
    await runUntil("Refused");
    expect(tasks.state()).toMatch(text);
  });

  it("gives up decided blocks if the approved plan says so", async () => {
    claims = everyClaim({ ahead: -2 });
    await runUntil("Done", { acceptLostBlocks: true });
    expect(risks()).toContain(`Block ${top} is known to be decided. The task continues even if`);
    expect(tasks.status().lastBlock?.height).toBe(top - 2);
  });

  it("takes a block without a proof from the genesis if two of four validators have it", async () => {
    const pruned: Claim = { ahead: 1, isProven: false };
    claims = { "val-0": pruned, "val-3": pruned };
    await runUntil("Done");
    expect(tasks.status().lastBlock?.height).toBe(top + 1);
  });

  it("passes over a damaged claim only if the task names it", async () => {
    claims = { "val-0": { isDamaged: true } };
    await runUntil("Failed");
    expect(tasks.state()).toMatch(/STORE_CORRUPT.* with val-0 in successor.skipMembers/);
    bench.remove("TimeCoinTask", "a");
    for (const pod of tasks.workers()) bench.remove("Pod", pod);
    await runUntil("Done", { skipMembers: ["val-0"] });
    expect(risks()).toContain("No claim of val-0 is read");
  });

  it("reports a log that it may not read", async () => {
    bench.forbid("get", /\/log$/);
    await runUntil("Failed");
    expect(tasks.state()).toContain("cannot read the log of pod");
    expect(record()).toBeUndefined();
  });

  it.each<[Partial<SuccessorSpec>, string]>([
    [{ name: "demo" }, "TimeCoinNetwork demo exists already"],
    [{ chainId: "demo-1" }, "must be a new id"],
    [{ skipMembers: ["val-9"] }, "has no member val-9"],
  ])("refuses the successor %j at once", async (fields, text) => {
    ask(fields);
    await tasks.reach("Refused");
    expect(tasks.state()).toContain(text);
  });
});

it("keeps an ended chain stopped, although its keys return and its task and status are lost", async () => {
  const keys = MEMBERS.flatMap(
    (member) => bench.fake.table.row(KINDS.Secret, "chain", `demo-${member}-keys`) ?? [],
  );
  await loseKeys(...MEMBERS);
  await runUntil("Done");
  bench.remove("TimeCoinTask", "a");
  for (const row of keys) bench.fake.table.put(row);
  bench.change("TimeCoinNetwork", "demo", (network) => ({ ...network, status: {} }));
  bench.restart();
  await tasks.turns(6);
  expect(memberPods()).toEqual([]);
  expect(bench.condition("Ready").message).toContain(`the chain has ended with block ${top}`);
  ask({ name: "third" });
  await tasks.reach("Refused");
  expect(tasks.state()).toContain("ConfigMap demo-last-state exists already");
});

it("ends no chain that still decides blocks, until it is suspended", async () => {
  ask();
  await tasks.turns(3);
  expect(tasks.state()).toContain("Waiting: blocks are still decided");
  bench.applyNetwork({ spec: { suspend: true } });
  await tasks.turns(3);
  top = bench.cluster.chainOf("demo")?.head.height ?? 0;
  await tasks.finish();
  expect(successorSpec().suspend).toBe(false);
});

it("stops no pod that has the last copy of a key", async () => {
  bench.remove("Secret", "demo-val-2-keys");
  await loseKeys("val-0", "val-1");
  ask();
  await tasks.reach("Unsafe");
  expect(tasks.state()).toContain("val-2 is left alone: Secret demo-val-2-keys is gone");
});
