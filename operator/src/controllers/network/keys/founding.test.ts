// Several parties found a chain. Each starts only from a genesis with its own entry, and only on the claims in it.

import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { PartyEntry, PartyValidator } from "@timecoin/protocol/consortium/party-entry";
import { partyEntry } from "@timecoin/protocol/test/parties";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { parse } from "yaml";
import { VAULT } from "../../../../test/fake-signers.ts";
import { ACTIVE_PARAMETERS, stateAfter } from "../../../../test/fake-state-pods.ts";
import { Founder } from "../../../../test/founder.ts";
import { chainOf, runUntil } from "../../../../test/joint-chain.ts";
import { isFirstStart } from "../../../../test/key-holder.ts";
import { Crash, OWNED } from "../../../../test/operator-bench.ts";
import type { NetworkSpecInput } from "../../../api/network-spec.ts";
import { parseNode } from "../../../api/node.ts";
import type { KubeObject } from "../../../kube/types.ts";

const [EAST, SOUTH, WEST] = [partyEntry("east"), partyEntry("south"), partyEntry("west")];
const THIEF = EAST.validators[0]?.owner ?? "";
let north: Founder;
let folder: string;
let files = 0;

beforeEach(async () => {
  north = await Founder.start("north");
  folder = mkdtempSync(join(tmpdir(), "timecoin-founding-"));
});
afterEach(async () => {
  rmSync(folder, { recursive: true });
  await north.bench.close();
});

const newPath = () => join(folder, `file-${files++}`);

function saved(value: unknown): string {
  const path = newPath();
  writeFileSync(path, JSON.stringify(value));
  return path;
}

/** The founding file of this entry and three others. */
async function assembled(
  entry: PartyEntry,
  admittedBy = "north",
  ...more: readonly string[]
): Promise<string> {
  const out = newPath();
  const entries = [entry, EAST, SOUTH, WEST].map(saved);
  const { code, text } = await north.consortium(
    "assemble",
    ...entries,
    `--admitted-by=${admittedBy}`,
    `--out=${out}`,
    ...more,
  );
  expect(code, text).toBe(0);
  for (const { validators } of [EAST, SOUTH, WEST])
    north.bench.cluster.outsiders.set(validators[0]?.publicKey ?? "", true);
  return out;
}

const accept = (file: string, ...more: readonly string[]) =>
  north.consortium("accept", "demo", file, "--admitted-by=north", "--timeout=0", ...more);

async function found(admittedBy = "north"): Promise<string> {
  const file = await assembled(await north.entry(), admittedBy);
  expect((await accept(file, `--admitted-by=${admittedBy}`)).code).toBe(0);
  await north.bench.converge();
  return file;
}

const network = () => north.bench.object("TimeCoinNetwork", "demo");
const accepted = () => north.bench.condition("Accepted");

function expectNotStarted(): void {
  expect(network()?.status?.["chain"]).toBeUndefined();
  expect([...north.bench.names("Pod"), ...north.bench.names("StatefulSet")]).toEqual([]);
  expect(north.bench.names("ConfigMap")).not.toContain("demo-genesis");
}

function expectFirstStart(): void {
  expect(north.bench.condition("Ready")).toMatchObject({ status: "True" });
  expect(isFirstStart(north.bench, "val-0")).toBe(true);
}

it("takes no genesis whose rules its image lacks, until the spec names a newer image", async () => {
  north.bench.cluster.newestRules.set("0.3.0", 3);
  await north.apply({}, { image: { repository: "registry.example/timed", tag: "0.3.0" } });
  await found();
  expect(north.bench.condition("Stalled").message).toContain(
    "timed:0.3.0 cannot run the genesis, which has rules version 4",
  );
  expect(north.bench.names("ConfigMap")).not.toContain("demo-genesis");
  await north.patch({ image: { tag: "0.4.0" } });
  await north.bench.converge();
  expectFirstStart();
});

it("founds with a key in Vault, checks the genesis without it, and restarts its signer only in its turn", async () => {
  await north.apply({}, { validators: { replicas: 1, signer: { vault: VAULT } } });
  const file = await assembled(await north.entry());
  north.bench.cluster.signers.isSealed = true;
  expect((await accept(file)).code).toBe(0);
  await north.bench.converge();
  expect(north.bench.names("ConfigMap")).toContain("demo-genesis");
  north.bench.cluster.signers.isSealed = false;
  await north.bench.settle();
  await north.bench.converge();
  expectFirstStart();

  const { bench } = north;
  await north.patch({ validators: { signer: { vault: { role: "other" } } } });
  await bench.converge();
  expect([bench.condition("DisruptionBlocked").reason, bench.cluster.evicted]).toEqual([
    "AwaitingTurn",
    [],
  ]);
  bench.cluster.turnHolder = parseNode(bench.object("TimeCoinNode", "demo-val-0")).status.nodeID;
  await bench.settle();
  expect(bench.cluster.evicted).toEqual(["demo-val-0-signer-0", "demo-val-0-0"]);
});

describe("a successor", () => {
  /** What `timed state create` writes for this many owners and one marker. */
  function stateWith(owners: number) {
    const block = { genesisHash: "0a".repeat(32), height: 70, blockHash: "0b".repeat(32) };
    const { summary, chunks } = stateAfter(block, owners, {
      ...ACTIVE_PARAMETERS,
      rulesVersion: 4,
    });
    const directory = newPath();
    mkdirSync(directory);
    writeFileSync(join(directory, "state.json"), JSON.stringify(summary));
    return { flag: `--state=${directory}`, chunks };
  }

  it("is accepted only with the party's own state, and asks for it until the chain has its markers", async () => {
    await north.apply();
    const [own, entry] = [stateWith(3), await north.entry()];
    const file = await assembled(entry, "north", own.flag);
    expect((await accept(file)).text).toContain("this party accepts none");
    expect((await accept(file, stateWith(4).flag)).text).toContain("this party accepts the state");
    expect((await accept(await assembled(entry), own.flag)).text).toContain("inherits no state");
    expectNotStarted();
    expect((await accept(file, own.flag)).text).toContain("timed state send");
    const { bench } = north;
    await runUntil(bench, () =>
      bench.condition("Progressing").message.includes("timed state send"),
    );
    chainOf(bench).stateChunks = own.chunks;
    await runUntil(bench, () => bench.condition("Ready").status === "True");
    expect(chainOf(bench).genesis.state?.markers).toBe(1);
    expect(network()?.status?.["copiedFrom"]).toMatchObject({ height: 70, payoutBlocks: 2 });
    expect((await accept(file)).text).toContain("has this genesis already");
  });

  it("does not start if the spec accepts another state", async () => {
    await north.apply();
    const { flag } = stateWith(3);
    await accept(await assembled(await north.entry(), "north", flag), flag);
    await north.patch({ chain: { genesis: { awaited: { stateHash: "0c".repeat(32) } } } });
    await north.bench.converge();
    expect(accepted().message).toContain(`this party accepts the state ${"0c".repeat(32)}`);
    expectNotStarted();
  });
});

describe("while the genesis is awaited", () => {
  it("has keys, claims and an entry, starts no pod, and is at rest", async () => {
    const allocations = [{ address: THIEF, amount: "3", coins: 2 }];
    await north.apply({ owner: THIEF, allocations }, { rules: { version: 2 }, faucet: {} });
    expectNotStarted();
    expect(north.bench.names("Deployment")).toEqual([]);
    for (const type of ["Ready", "Progressing", "Reconciling"])
      expect(north.bench.condition(type).reason).toBe("AwaitingGenesis");
    expect([accepted().status, network()?.status?.["doing"]]).toEqual(["True", "AwaitingGenesis"]);
    const entry = await north.entry();
    const claim = north.bench.object("PersistentVolumeClaim", "demo-val-0-data")?.metadata.uid;
    expect(entry.validators).toMatchObject([{ name: "val-0.north", owner: THIEF, claim }]);
    expect(entry.peers).toEqual([expect.stringContaining("@north.example:30100")]);
    expect(entry.allocations.filter(({ address }) => address === THIEF)).toHaveLength(2);
    north.bench.restart();
    for (let i = 0; i < 3; i++) expect(await north.bench.reconcile()).toBe(0);
  });

  it("creates nothing for an entry that would be invalid, and the plugin says why at once", async () => {
    await north.apply({ owner: `${THIEF.slice(0, -4)}1111` });
    expect(north.bench.names("Secret")).toEqual([]);
    const { code, text } = await north.consortium("entry", "demo");
    expect([code, text]).toEqual([1, expect.stringContaining("awaited.owner")]);
  });

  it("never prints the entry of an earlier spec", async () => {
    await north.apply();
    north.bench.applyNetwork({ spec: north.spec({}, { validators: { replicas: 2 } }) });
    await expect(north.entry()).rejects.toThrow("PLUGIN_NO_ENTRY");
    await north.bench.converge();
    expect((await north.entry()).validators).toHaveLength(2);
  });

  it("has the same entry after the network was deleted and applied again", async () => {
    await north.apply();
    const [entry, uid = ""] = [await north.entry(), network()?.metadata.uid];
    north.bench.reapplyNetwork({ spec: north.spec() });
    await north.bench.collect(uid);
    await north.bench.converge();
    expect(await north.entry()).toEqual(entry);
  });
});

it("two operators start from one genesis, and each knows its partners", async () => {
  const other = await Founder.start("other");
  try {
    await Promise.all([north.apply(), other.apply()]);
    const out = newPath();
    const entries = [await other.entry(), EAST, WEST].map(saved);
    await north.consortium(
      "assemble",
      ...entries,
      "--network=demo",
      "--admitted-by=other",
      `--out=${out}`,
    );
    const hashes: unknown[] = [];
    for (const party of [north, other]) {
      const { text } = await party.consortium(
        "accept",
        "demo",
        out,
        "--admitted-by=other",
        "--json",
      );
      await party.bench.converge();
      const status = party.bench.object("TimeCoinNetwork", "demo")?.status;
      expect(status?.["chain"]).toMatchObject({ genesisHash: JSON.parse(text).genesisHash });
      expect(isFirstStart(party.bench, "val-0")).toBe(true);
      hashes.push(JSON.parse(text).genesisHash);
    }
    expect(hashes[0]).toBe(hashes[1]);
    const partners = [EAST, await other.entry(), WEST].map(({ party, peers }) => ({
      name: party,
      nodes: peers,
    }));
    expect(network()?.spec?.["consortium"]).toEqual({ party: "north", partners });
    expect((await accept(out, "--admitted-by=other")).text).toContain("has this genesis already");
  } finally {
    await other.bench.close();
  }
});

it("founds the chain although the operator crashes after every write", async () => {
  const { bench } = north;
  const stumble = async (isDone: () => boolean) => {
    for (let i = 0; i < 80 && !isDone(); i++) {
      bench.crashAt = bench.writes + 1;
      bench.cluster.turn();
      await bench.reconcile().catch((error: unknown) => expect(error).toBeInstanceOf(Crash));
      bench.restart();
    }
    bench.crashAt = undefined;
    expect(isDone()).toBe(true);
  };
  bench.applyNetwork({ spec: north.spec() });
  await stumble(() => bench.names("ConfigMap").includes("demo-party"));
  await accept(await assembled(await north.entry()));
  await stumble(() => bench.names("Pod").length > 0);
  await bench.converge();
  expectFirstStart();
});

describe("a genesis that differs", () => {
  it("is refused by the plugin and by the operator, for each change, until a correct one comes", async () => {
    await north.apply({ allocations: [{ address: THIEF, amount: "7" }] });
    const entry = await north.entry();
    const own = entry.validators[0] as PartyValidator;
    const { claim: _, ...keys } = partyEntry("spare").validators[0] as PartyValidator;
    const changes: readonly [Partial<PartyEntry>, string][] = [
      [{ validators: [{ ...own, owner: THIEF }] }, `val-0.north has the owner ${THIEF}`],
      [{ validators: [{ ...own, tier: "Gold" }] }, "has the tier Gold"],
      [{ validators: [{ ...own, ...keys, name: own.name }] }, "has the validator key"],
      [{ validators: [own, { ...keys, name: "val-1.north" }] }, "val-1.north is added"],
      [{ allocations: entry.allocations.slice(1) }, `7 TIME to ${THIEF} is missing`],
      [{ admissionKey: EAST.admissionKey }, "offers the admission key"],
    ];
    for (const [change, reason] of changes) {
      const changed = { ...entry, ...change };
      const file = await assembled(changed);
      north.verbs.length = 0;
      expect(await accept(file)).toEqual({ code: 1, text: expect.stringContaining(reason) });
      expect(new Set(north.verbs)).toEqual(new Set(["get"]));
      await accept(file, `--entry=${saved(changed)}`);
      await north.bench.converge();
      expect(accepted()).toMatchObject({
        reason: "InvalidSpec",
        message: expect.stringContaining(reason),
      });
      expectNotStarted();
    }
    await found();
    expectFirstStart();
  });

  it("is refused for another admission key, and for entries that its nonce does not commit to", async () => {
    await north.apply();
    const file = await assembled(await north.entry(), "east");
    expect((await accept(file)).text).toMatch(/admitted by east .* accepts north/);
    expect((await north.consortium("accept", "demo", file)).text).toContain("--admitted-by");
    await accept(file, "--admitted-by=east");
    await north.patch({ chain: { genesis: { awaited: { admissionKey: "anyone" } } } });
    await north.bench.converge();
    expect(accepted().message).toContain("admitted by east");
    await accept(file, "--admitted-by=east");
    const parties = north.bench.object("ConfigMap", "demo-founding")?.data?.["parties.json"] ?? "";
    const data = { "parties.json": parties.replace("west.example", "evil.example") };
    await north.bench.patchForeign("ConfigMap", "demo-founding", { data });
    await north.bench.converge();
    expect(accepted().message).toContain("the nonce");
    expectNotStarted();
  });

  it("is refused after a change of the spec, and no key is generated for it", async () => {
    await north.apply();
    await accept(await assembled(await north.entry()));
    await north.patch({ validators: { replicas: 2 } });
    await north.bench.converge();
    expect(accepted().reason).toBe("KeyMissing");
    expect(north.bench.names("Secret")).not.toContain("demo-val-1-keys");
    const allocations = [{ address: THIEF, amount: "1" }];
    await north.patch({
      validators: { replicas: 1 },
      chain: { genesis: { awaited: { allocations } } },
    });
    await north.bench.converge();
    expect(accepted().message).toContain(`1 TIME to ${THIEF} is missing`);
    await north.patch({ chain: { genesis: { from: null } } });
    await north.bench.converge();
    await found();
    expectFirstStart();
  });
});

it("writes manifests that start the network, without a call of kubectl", async () => {
  await north.apply();
  const entry = await north.entry();
  const file = await assembled(entry);
  north.verbs.length = 0;
  expect((await accept(file, "--dry-run")).text).toContain("genesis hash");
  expect(new Set(north.verbs.splice(0))).toEqual(new Set(["get"]));
  const args = [`--entry=${saved(entry)}`, `--manifests=${folder}`];
  expect([(await accept(file, ...args)).code, north.verbs]).toEqual([0, []]);
  expect((await accept(file, ...args)).text).toContain("exists");
  const manifest = (name: string) => parse(readFileSync(join(folder, name), "utf8")) as KubeObject;
  await north.patch(manifest("demo-patch.yaml").spec ?? {});
  await north.bench.converge();
  expect(accepted().message).toContain(
    "ConfigMap demo-founding with genesis.json and parties.json",
  );
  await north.give(manifest("demo-founding.yaml"));
  await north.bench.converge();
  expectFirstStart();
});

it("accepts other claims only as restored, and can then begin again as advised", async () => {
  const { bench } = north;
  await north.apply();
  const entry = await north.entry();
  const validators = entry.validators.map((each) => ({ ...each, claim: "an-earlier-claim" }));
  const outdated = await assembled({ ...entry, validators });
  north.verbs.length = 0;
  expect(await accept(outdated)).toEqual({ code: 1, text: expect.stringContaining("--restored") });
  expect(new Set(north.verbs)).toEqual(new Set(["get"]));
  expect((await accept(outdated, "--restored")).code).toBe(0);
  await bench.converge();
  expect((await accept(outdated)).text).toContain("has this genesis already");
  expect((await accept(await assembled(entry))).text).toContain("To begin again");

  const uid = network()?.metadata.uid ?? "";
  bench.reapplyNetwork({ spec: north.spec() });
  bench.remove("ConfigMap", "demo-genesis");
  bench.remove("PersistentVolumeClaim", "demo-val-0-data");
  await bench.collect(uid);
  bench.restart();
  await bench.converge();
  expect(accepted().message).toMatch(/ConfigMap demo-genesis .*kubectl annotate/);
  bench.askToBeginAgain();
  await bench.converge();
  await found();
  expect(isFirstStart(bench, "val-0")).toBe(true);
});

describe("the final spec in an empty cluster", () => {
  /** Returns the Secrets of the lost cluster. Git has the spec and the ConfigMap of `from`. */
  async function loseCluster(): Promise<readonly KubeObject[]> {
    const { bench } = north;
    const secrets = bench.names("Secret").flatMap((name) => bench.object("Secret", name) ?? []);
    for (const kind of [...OWNED, "Pod", "TimeCoinKeyReservation"] as const)
      for (const row of bench.names(kind).filter((name) => name !== "demo-founding"))
        if (bench.object(kind, row) !== undefined) bench.remove(kind, row);
    bench.reapplyNetwork({ spec: network()?.spec as NetworkSpecInput });
    bench.restart();
    await bench.converge();
    return secrets;
  }

  async function restore(secrets: readonly KubeObject[], hasAnnotations: boolean): Promise<void> {
    for (const { metadata, ...secret } of secrets) {
      const { name = "", namespace = "", labels = {}, annotations = {} } = metadata;
      const kept = hasAnnotations ? { labels, annotations } : {};
      await north.bench.createForeign("Secret", {
        ...secret,
        metadata: { name, namespace, ...kept },
      });
    }
    await north.bench.converge();
  }

  function expectNoFirstStart(): void {
    expect(north.bench.object("ConfigMap", "demo-genesis")?.data?.["first-claims.json"]).toBe(
      "{}\n",
    );
    expect([accepted().status, isFirstStart(north.bench, "val-0")]).toEqual(["True", false]);
    expect(north.bench.events.map(({ reason }) => reason)).toContain("NoFirstStart");
  }

  it("waits for its keys, and grants no first start on the new claims", async () => {
    await north.apply();
    await found();
    const [treasury, keys] = await loseCluster().then((secrets) => [
      secrets.filter(({ metadata }) => metadata.name === "demo-treasury"),
      secrets.filter(({ metadata }) => metadata.name !== "demo-treasury"),
    ]);
    expect(accepted().message).toContain("Secret demo-val-0-keys is not there");
    expect([north.bench.names("Secret"), north.bench.names("PersistentVolumeClaim")]).toEqual([
      [],
      [],
    ]);
    await restore(keys ?? [], false);
    expect(accepted().message).toContain("Secret demo-treasury is not there");
    await restore(treasury ?? [], false);
    expectNoFirstStart();
  });

  it("is not refused for the validators that have joined since", async () => {
    await north.apply();
    await found();
    await north.patch({ validators: { replicas: 2 } });
    await north.bench.settle();
    expect(north.bench.cluster.chainOf("demo")?.voters).toHaveLength(5);
    await restore(await loseCluster(), true);
    expectNoFirstStart();
    expect(network()?.status?.["validators"]).toMatchObject({ active: 2 });
  });
});

it("a party without the admission key waits for an admission when it scales", async () => {
  await north.apply({}, { validators: { replicas: 2 } });
  await north.apply();
  await found("east");
  await north.patch({ validators: { replicas: 2 } });
  await north.bench.turns(12);
  expect(north.bench.condition("ScaleRefused").reason).toBe("AwaitingAdmission");
  expect(isFirstStart(north.bench, "val-1")).toBe(false);
});

it("the first spec does not run the genesis that a deleted network has left", async () => {
  await north.apply();
  const [entry, file, uid = ""] = [await north.entry(), await found(), network()?.metadata.uid];
  north.bench.reapplyNetwork({ spec: north.spec() });
  await north.bench.collect(uid);
  await north.bench.converge();
  expect(accepted().message).toMatch(/ConfigMap demo-genesis .*still awaits a genesis/);
  expect(north.bench.names("StatefulSet")).toEqual([]);
  await accept(file, `--entry=${saved(entry)}`);
  await north.bench.converge();
  expect(north.bench.condition("Ready").status).toBe("True");
});
