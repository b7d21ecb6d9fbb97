/** Networks with signers. Every eviction of the operator is checked against the disruption budgets. */

import { spawnSync } from "node:child_process";
import {
  mkdirSync,
  mkdtempDisposableSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { toHex } from "@timecoin/protocol/codec/hex";
import { readSection } from "@timecoin/protocol/test/manual";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { networkOf } from "../../../../test/facts-fixture.ts";
import { FakeBucket } from "../../../../test/fake-bucket.ts";
import { type FakeSigners, VAULT } from "../../../../test/fake-signers.ts";
import { GRANTED } from "../../../../test/kube-harness.ts";
import { Crash, OperatorBench } from "../../../../test/operator-bench.ts";
import { TaskBench } from "../../../../test/task-bench.ts";
import type { NetworkSpecInput } from "../../../api/network-spec.ts";
import { NetworkStatusSchema } from "../../../api/network-status.ts";
import { selects } from "../../../desired/access/network-policy.ts";
import { NETWORK_LABEL, REFERENCE_ANNOTATION } from "../../../desired/labels.ts";
import { KINDS } from "../../../kube/kinds.ts";
import { listIn, objectIn, podFactsOf, textIn } from "../../../observe/object-facts.ts";
import { SIGNER_KINDS } from "../../../observe/stores.ts";
import { showKeys } from "../../../plugin/keys/keys.ts";
import { planOf } from "../../../plugin/preview.ts";
import { FACT_KINDS } from "../../../plugin/reported-facts.ts";
import { membersIn, type View } from "../../../plugin/view.ts";

type Spec = Partial<NetworkSpecInput>;

const MEMBERS = ["val-0", "val-1", "val-2", "val-3"];
const FILES: Spec = { validators: { replicas: 4, signer: {} } };
const inVault = (vault: object = {}, replicas = 4): Spec => ({
  validators: { replicas, signer: { vault: { ...VAULT, ...vault } } },
});
const withTag = (tag: string): Spec => ({
  image: { repository: "registry.example/timed", tag },
  upgrade: { canary: 0 },
});

let bench: OperatorBench;
let tasks: TaskBench;
let signers: FakeSigners;
beforeEach(async () => {
  bench = await OperatorBench.start();
  tasks = new TaskBench(bench);
  ({ signers } = bench.cluster);
  bench.cluster.schedule = (pod) => pod.replace("-signer", "");
  bench.fake.mayEvict = mayEvict;
});
afterEach(() => bench.close());

/** As the eviction API decides. */
function mayEvict(name: string): boolean {
  return bench.fake.table.all(KINDS.PodDisruptionBudget).every(({ spec = {} }) => {
    const healthy = bench.fake.table
      .all(KINDS.Pod)
      .filter(
        (pod) =>
          podFactsOf(pod).ready && selects(objectIn(spec, "selector"), pod.metadata.labels ?? {}),
      );
    return (
      healthy.every(({ metadata }) => metadata.name !== name) ||
      healthy.length > Number(spec["minAvailable"])
    );
  });
}

const evictable = () => bench.names("Pod").filter(mayEvict).toSorted();
const status = () => NetworkStatusSchema.parse(bench.object("TimeCoinNetwork", "demo")?.status);
const textOf = (kind: keyof typeof KINDS, name: string) => JSON.stringify(bench.object(kind, name));
const ofSigners = () =>
  [...SIGNER_KINDS, "Pod" as const]
    .flatMap((kind) => bench.names(kind))
    .filter((name) => name.includes("signer"));
const withSeeds = () =>
  bench.names("Secret").filter((name) => textOf("Secret", name).includes("validator.json"));
const podsOf = (...members: readonly string[]) =>
  members.flatMap((each) => [`demo-${each}-signer-0`, `demo-${each}-0`]);

async function rest(): Promise<void> {
  await tasks.turns(2);
  await bench.settle("demo", 120);
  await tasks.turns(2);
  await bench.converge();
}

async function apply(spec: Spec): Promise<void> {
  bench.applyNetwork({ spec });
  await rest();
}

function expectHealthy(): void {
  expect([bench.condition("Ready").reason, status().doing]).toEqual(["Ready", "Complete"]);
  expect(bench.cluster.stalls).toEqual([]);
}

/** The operator crashes after each write, until `isDone`. */
async function applyDying(spec: Spec, isDone: () => boolean): Promise<void> {
  bench.applyNetwork({ spec });
  for (let turns = 0; !isDone(); turns++) {
    expect(turns).toBeLessThan(600);
    bench.crashAt = bench.writes + 1;
    await tasks.turns(1).catch((error: unknown) => {
      if (!(error instanceof Crash)) throw error;
      bench.restart();
    });
  }
  bench.crashAt = undefined;
  await rest();
}

async function rotate(member: string): Promise<void> {
  tasks.apply({ action: "RotateKey", member });
  await tasks.finish();
  bench.remove("TimeCoinTask", "a");
  await rest();
}

function planned(spec: Spec) {
  const objects = FACT_KINDS.flatMap((kind) => bench.fake.table.all(KINDS[kind])).filter(
    ({ metadata }) => metadata.labels?.[NETWORK_LABEL],
  );
  const members = membersIn(bench.fake.table.all(KINDS.TimeCoinNode));
  return planOf(networkOf({ spec, status: status() }), members, objects);
}

describe("with Vault", () => {
  it("founds, grows, rotates, votes and shrinks, and no Secret has a validator's seed", async () => {
    const chain = { id: "demo-1", profile: "Devnet" } as const;
    await apply({ ...inVault(), chain });
    expect(bench.cluster.evicted).toEqual([]);
    expect(textOf("ConfigMap", "demo-genesis").match(/owner\\/g)).toHaveLength(4);
    expect(textOf("Pod", "demo-val-0-0")).not.toMatch(/vault-|identity\.json|admin\.json/);
    await apply({ ...inVault({}, 5), chain });
    await rotate("val-1");
    const rules = { version: 2, parameters: { minFee: "0.002" } };
    await apply({ ...inVault({}, 5), chain, rules });
    expect(status().rules?.since).toBeGreaterThan(0);
    const newest = [...signers.vault.values()]
      .flatMap((versions) => versions.slice(-1))
      .map(({ publicKey }) => toHex(publicKey));
    expect(bench.cluster.chainOf("demo")?.voters.toSorted()).toEqual(newest.toSorted());
    expect(bench.cluster.evicted).toEqual(["demo-val-1-0", "demo-val-1-0"]);
    await apply({ ...inVault(), chain, rules });
    expect(ofSigners().join()).not.toContain("val-4");
    expect([withSeeds(), signers.vault.size, status().signers]).toEqual([
      [],
      5,
      { inUse: 4, keysInSecrets: [] },
    ]);
    expectHealthy();
    signers.calls.length = 0;
    expect([await bench.reconcile(), signers.calls]).toEqual([0, []]);
  });

  it("creates each key once, wherever the operator dies", async () => {
    const votes = (count: number) => () => bench.cluster.chainOf("demo")?.voters.length === count;
    await applyDying(inVault(), votes(4));
    await applyDying(inVault({}, 5), votes(5));
    tasks.apply({ action: "RotateKey", member: "val-4" });
    await tasks.finishDying();
    await rest();
    expect([...signers.vault.values()].map(({ length }) => length)).toEqual([1, 1, 1, 1, 2]);
    expectHealthy();
  });

  it("reports a sealed Vault, restarts nothing, and continues by itself", async () => {
    for (const _ of ["before the genesis", "on a running chain"]) {
      signers.isSealed = true;
      bench.applyNetwork({ spec: inVault() });
      await tasks.turns(8);
      bench.applyNetwork({ spec: inVault() });
      await tasks.turns(1);
      expect(bench.condition("Ready").message).toContain(
        "val-0 does not work (SIGNER_BACKEND: Vault is sealed)",
      );
      signers.isSealed = false;
      bench.later(5_000);
      await rest();
      expect(bench.condition("Ready").status).toBe("True");
    }
    expect(bench.cluster.evicted).toEqual([]);
  });

  it("stops wrong settings after one validator, and repairs that one", async () => {
    const platform = { egress: "Always" } as const;
    signers.address = "https://vault.example";
    const good = { ...inVault({ address: signers.address }), platform };
    await apply(good);
    bench.applyNetwork({
      spec: { ...inVault({ address: "https://vault.example:444" }), platform },
    });
    await tasks.turns(20);
    expect(bench.cluster.evicted).toEqual(podsOf("val-0"));
    expect(textOf("TimeCoinNode", "demo-val-0")).toContain("SignerUnavailable");
    expect(textOf("NetworkPolicy", "demo-val-1-signer")).toContain('"port":443');
    expect(textOf("NetworkPolicy", "demo-node")).toContain('"port":24006');
    await apply(good);
    expect(bench.cluster.evicted).toEqual(podsOf("val-0", "val-0"));
    expectHealthy();
  });

  it("follows a Vault that has moved, although the chain is halted", async () => {
    await apply(inVault());
    signers.address = "https://new.example";
    await tasks.turns(3);
    await apply(inVault({ address: signers.address, keyPrefix: "other" }));
    expect(bench.cluster.evicted).toEqual(podsOf(...MEMBERS));
    expect(bench.condition("Ready").status).toBe("True");
  });

  it("ends a rotation that would hold up the settings that it needs", async () => {
    await apply(FILES);
    await apply(inVault());
    signers.address = "https://new.example";
    tasks.apply({ action: "RotateKey", member: "val-2" });
    await tasks.until(() => tasks.state().includes("Vault does not respond"));
    bench.applyNetwork({ spec: inVault({ address: signers.address }) });
    await tasks.reach("Refused");
    expect(tasks.state()).toContain("must get its new settings first");
    await rest();
    bench.remove("TimeCoinTask", "a");
    await rotate("val-2");
    expect(status().signers?.keysInSecrets).not.toContain("val-2");
  });

  it("names the task that would hold up a repair", async () => {
    await apply(inVault());
    tasks.apply({ action: "RotateKey", member: "val-2" });
    await tasks.until(() => tasks.status().step === "Rotating");
    signers.address = "https://new.example";
    bench.applyNetwork({ spec: inVault({ address: signers.address }) });
    await tasks.until(() => tasks.state().includes("once task a ends or is deleted"));
  });

  it("lets no leaving validator hold up a repair", async () => {
    await apply(inVault({}, 5));
    signers.calls.length = 0;
    bench.applyNetwork({ spec: inVault() });
    while (!signers.calls.includes("sign")) await tasks.turns(1);
    signers.address = "https://new.example";
    await tasks.turns(3);
    await apply(inVault({ address: signers.address }));
    expect([bench.condition("Ready").status, status().signers?.inUse]).toEqual(["True", 4]);
  });

  it("needs only the keys Secrets to use its keys again", async () => {
    await apply(inVault());
    await apply({ ...inVault(), suspend: true });
    expect(bench.names("Pod")).toEqual([]);
    for (const kind of [...SIGNER_KINDS, "Secret" as const])
      for (const name of bench.names(kind).filter((each) => each.includes("signer")))
        bench.remove(kind, name);
    bench.restart();
    await apply(inVault({ keyPrefix: "other" }));
    expect([bench.condition("Ready").status, signers.vault.size]).toEqual(["True", 4]);
  });

  it("backs up to a bucket and restores a member, and leaves its signer alone", async () => {
    const data = { AWS_ACCESS_KEY_ID: btoa("id"), AWS_SECRET_ACCESS_KEY: btoa("secret") };
    const metadata = { name: "s3", namespace: "chain", labels: GRANTED };
    await bench.createForeign("Secret", { apiVersion: "v1", kind: "Secret", metadata, data });
    const backup = {
      bucket: { endpoint: "https://s3.invalid", name: "chains", secretRef: { name: "s3" } },
    };
    await apply({ ...inVault(), backup });
    const bucket = new FakeBucket(bench);
    for (const fields of [
      { action: "Backup" },
      { action: "Restore", source: "Bucket", member: "val-1" },
    ] as const) {
      tasks.apply(fields);
      await tasks.until(() => {
        bucket.turn();
        if (tasks.state().startsWith("AwaitingApproval")) tasks.approve();
        return tasks.state().startsWith("Done");
      });
      bench.remove("TimeCoinTask", "a");
    }
    expect(bench.cluster.evicted).toEqual(["demo-val-1-0"]);
    expect(signers.calls).not.toContain("rewind");
  });

  it("takes no key from a Secret that only names another validator's", async () => {
    await apply(inVault());
    const stolen = bench.object("Secret", "demo-val-0-keys")?.data?.["vault.json"] ?? "";
    bench.change("Secret", "demo-val-1-keys", (secret) => ({
      ...secret,
      data: { ...secret.data, "vault.json": stolen },
    }));
    bench.later(6_000);
    await tasks.turns(2);
    expect(bench.condition("Accepted").message).toContain("belongs to another node key");
    expect(podsOf("val-1").filter(mayEvict)).toEqual([]);
    bench.change("Secret", "demo-val-1-keys", (secret) => ({
      ...secret,
      data: { ...secret.data, "vault.json": btoa('{"type":"timecoin/vault-key/2"}') },
    }));
    await tasks.turns(2);
    expect(bench.condition("Accepted").message).toContain("vault-key/2 of another release");
  });

  it("rewinds signers for an approved recovery, and switches one that has another chain", async () => {
    await apply(inVault());
    const { genesisHash = "" } = status().chain ?? {};
    signers.guardOf("val-3")?.serve("ab".repeat(32));
    await rest();
    expect(signers.guardOf("val-3")?.state?.genesisHash).toBe(genesisHash);
    const position = { height: 9_000, round: 0, step: 2, signBytes: new Uint8Array(8) } as const;
    for (const member of MEMBERS)
      signers.guardOf(member)?.allow({ kind: "consensus", genesisHash, ...position }, undefined);
    bench.cluster.lostStates.add("demo-val-1-0").add("demo-val-2-0");
    await tasks.turns(2);
    tasks.apply({ action: "RecoverQuorum" });
    await tasks.reach("AwaitingApproval");
    expect(signers.calls).not.toContain("rewind");
    tasks.approve();
    await tasks.until(() => tasks.workers().length > 0);
    expect(textOf("Pod", tasks.workers().join())).not.toContain('"secret"');
    signers.calls.length = 0;
    await tasks.finishDying();
    const { signedUpTo = 0 } = tasks.status().plan ?? {};
    expect(MEMBERS.map((each) => signers.guardOf(each)?.state?.minHeight)).toEqual([
      0,
      signedUpTo,
      signedUpTo + 1,
      0,
    ]);
    expect(signers.calls).toEqual([]);
  });
});

describe("a move", () => {
  it("takes one validator at a time to a signer and back, wherever the operator dies", async () => {
    await apply({});
    const before = bench.object("StatefulSet", "demo-val-0")?.spec;
    await applyDying(FILES, () => status().signers?.inUse === 4);
    expect(status().signers?.keysInSecrets).toEqual(MEMBERS);
    expect(
      podsOf("val-0").map((pod) => textOf("Pod", pod).includes('"key":"validator.json"')),
    ).toEqual([true, false]);
    expect(bench.cluster.evicted).toEqual(MEMBERS.map((each) => `demo-${each}-0`));
    await applyDying({}, () => ofSigners().length === 0);
    expect([bench.object("StatefulSet", "demo-val-0")?.spec, status().signers]).toEqual([
      before,
      undefined,
    ]);
    expectHealthy();
  });

  it("brings a key into Vault by a rotation", async () => {
    await apply(FILES);
    await apply(inVault());
    await rotate("val-2");
    expect(status().signers?.keysInSecrets).toEqual(["val-0", "val-1", "val-3"]);
    expect(textOf("Pod", "demo-val-2-signer-0")).not.toContain("validator.json");
    expectHealthy();
    const view = { members: membersIn(bench.fake.table.all(KINDS.TimeCoinNode)) } as View;
    expect(showKeys(view, "val-2").lines.join()).toMatch(/Vault: \S+, version 2/);
    expect(JSON.stringify(bench.events)).toContain("Back up Vault and that Secret");
    expect(planned({})).toEqual({
      steps: [],
      obstacles: [expect.stringMatching(/^error: .*InvalidSpec/)],
    });
    tasks.apply({ action: "RotateKey", member: "val-2" });
    await tasks.reach("Refused");
    expect(tasks.state()).toMatch(/not before height 12\d{4}, and at least 168 hours after block/);
  });

  it.each([
    ["no node with a local key", {}, []],
    ["only one validator with a signer", FILES, podsOf("val-0")],
  ])("restarts %s for a Vault that cannot be used", async (_, spec, evicted) => {
    await apply(spec);
    bench.applyNetwork({ spec: inVault({ address: "https://wrong.example" }) });
    await tasks.turns(16);
    // A new generation has its messages written at once.
    bench.applyNetwork({ spec: inVault({ address: "https://wrong.example" }) });
    await tasks.turns(1);
    expect(bench.cluster.evicted).toEqual(evicted);
    expect(bench.condition("Progressing").message).toContain(
      "val-0 cannot use Vault (Vault does not respond: check vault.address and vault.caConfigMapRef)",
    );
    expect(bench.condition("Ready").message).toContain("val-0 cannot use Vault");
    await apply(inVault());
    expect(status().signers?.inUse).toBe(4);
    expectHealthy();
    signers.calls.length = 0;
    bench.later(6_000);
    await bench.reconcile();
    expect(signers.calls).toEqual([]);
  });

  it("leaves Vault only after every key is rotated out of it", async () => {
    await apply(inVault());
    for (const spec of [{}, FILES]) {
      await apply(spec);
      expect(bench.condition("Accepted").message).toContain("only Vault has the key of val-0");
    }
    await apply(inVault({ createKeys: false }));
    expect(bench.cluster.evicted).toEqual([]);
    for (const member of MEMBERS) await rotate(member);
    await apply({});
    expect(ofSigners()).toEqual([]);
    expectHealthy();
  });

  it("stops no validator for a signer that crashes", async () => {
    signers.crashingTags.add("old");
    await apply(withTag("old"));
    bench.applyNetwork({ spec: { ...FILES, ...withTag("old") } });
    await tasks.turns(10);
    bench.elapse(60_000);
    await tasks.turns(3);
    expect(bench.condition("Ready").message).toContain("has crashed");
    expect(bench.cluster.evicted).toEqual([]);
    await apply({ ...FILES, ...withTag("new") });
    expect(status().signers?.inUse).toBe(4);
    expectHealthy();
  });
});

describe("a lost keys Secret", () => {
  const SECRET = "demo-val-0-keys";
  /** Each pod is a folder, and so is the new Secret. */
  const KUBECTL = `kubectl() { case $1 in
    exec) cat "$2/$(basename "$5")";;
    create) cp "$(echo "$6" | cut -d= -f2)"/* created;;
    get) echo ${SECRET};;
  esac; }`;

  function mountKeys(folder: string, name: string): void {
    const pod = bench.object("Pod", name);
    const write = (path: string, text: string) =>
      writeFileSync(join(folder, name, path.replace("keys/", "")), text);
    mkdirSync(join(folder, name));
    const reference = pod?.metadata.annotations?.[REFERENCE_ANNOTATION];
    if (reference !== undefined) write("validator.json", reference);
    const items = listIn(pod?.spec, "volumes")
      .flatMap((volume) => listIn(objectIn(volume, "projected"), "sources"))
      .map((source) => objectIn(source, "secret"))
      .filter((source) => textIn(source, "name") === SECRET)
      .flatMap((source) => listIn(source, "items"));
    for (const item of items) {
      const encoded = bench.object("Secret", SECRET)?.data?.[textIn(item, "key")];
      if (encoded !== undefined) write(textIn(item, "path"), atob(encoded));
    }
  }

  function followGuide(cwd: string) {
    const guide = readSection("docs/incidents/deleted-objects.md#from-a-running-pod");
    const [, block] = /^```sh$(.*?)^```$/ms.exec(guide) ?? [];
    const created = join(cwd, "created");
    mkdirSync(created);
    const script = `set -eu; export TMPDIR=.; NETWORK=demo MEMBER=val-0; ${KUBECTL}${block}`;
    const { status: code, stderr } = spawnSync("bash", ["-c", script], { cwd, encoding: "utf8" });
    const data = Object.fromEntries(
      readdirSync(created).map((file) => [file, readFileSync(join(created, file), "base64")]),
    );
    rmSync(created, { recursive: true });
    return { code, stderr, data };
  }

  it.each([
    ["a local key", {}, ["demo-val-0-0"], undefined],
    ["a key in a signer", FILES, podsOf("val-0"), MEMBERS],
    ["a key in Vault", inVault(), ["demo-val-0-0"], []],
  ])(
    "of %s is recreated by the guide, from the pods that are named",
    async (_, spec, pods, listed) => {
      await apply(spec);
      using folder = mkdtempDisposableSync(join(tmpdir(), "timecoin-pods-"));
      for (const pod of pods) mountKeys(folder.path, pod);
      const data = bench.object("Secret", SECRET)?.data;
      bench.remove("Secret", SECRET);
      bench.restart();
      await tasks.turns(2);
      const named = `nothing here stops ${pods.join(", ")}.`;
      expect(bench.condition("DisruptionBlocked").message).toContain(named);
      expect(planned(spec).obstacles.join()).toContain(named);
      expect(status().signers?.keysInSecrets).toEqual(listed);
      expect(followGuide(folder.path)).toEqual({ code: 0, stderr: "", data });
      rmSync(join(folder.path, pods[0] ?? ""), { recursive: true });
      expect(followGuide(folder.path)).toEqual({
        code: 1,
        stderr: expect.stringContaining("found no key"),
        data: {},
      });
    },
  );

  it("keeps the signer's pod, even if the node has none", async () => {
    await apply(FILES);
    bench.remove("Secret", SECRET);
    bench.remove("Pod", "demo-val-0-0");
    bench.later(6_000);
    await bench.reconcile();
    await bench.reconcile();
    expect(bench.condition("DisruptionBlocked").message).toContain("stops demo-val-0-signer-0.");
    expect(mayEvict("demo-val-0-signer-0")).toBe(false);
  });
});

describe("a disruption", () => {
  it.each(podsOf("val-1"))(
    "after %s, a drain gets only the other pod of that validator",
    async (first) => {
      await apply(FILES);
      expect(evictable()).toHaveLength(8);
      bench.remove("Pod", first);
      expect(evictable()).toEqual([]);
      await bench.reconcile();
      expect(evictable()).toEqual(podsOf("val-1").filter((pod) => pod !== first));
      await rest();
      expect(evictable()).toHaveLength(8);
    },
  );

  it("never halts the chain, whatever drains take during a rollout", async () => {
    await apply(inVault());
    bench.applyNetwork({ spec: inVault({ role: "other" }) });
    const pods = podsOf(...MEMBERS);
    for (let i = 0; i < 40; i++) {
      await bench.reconcile();
      for (const pod of [pods[(i * 3) % 8], pods[(i * 5 + 2) % 8]])
        if (pod !== undefined && i % 3 === 0 && evictable().includes(pod)) bench.remove("Pod", pod);
      const down = MEMBERS.filter((each) => podsOf(each).some((pod) => !bench.object("Pod", pod)));
      expect(down.length).toBeLessThan(2);
      if (i % 2 === 0) bench.cluster.turn();
    }
    await rest();
    expectHealthy();
  });

  it("moves a signer off a cordoned worker, and leaves a local volume behind", async () => {
    const name = "demo-val-1-signer";
    const claimUid = () => bench.object("PersistentVolumeClaim", name)?.metadata.uid;
    bench.cluster.schedule = (pod) => pod;
    await apply({ ...FILES, disruption: { onDrain: "Replace" } });
    const before = claimUid();
    bench.change("PersistentVolumeClaim", name, (claim) => ({
      ...claim,
      status: { phase: "Bound", capacity: { storage: "1Gi" } },
    }));
    bench.cluster.schedule = () => (claimUid() === before ? "" : "other");
    const object = {
      apiVersion: "v1",
      kind: "Node",
      metadata: { name: `${name}-0`, uid: "old" },
      spec: { unschedulable: true },
    };
    bench.fake.table.put({ kind: KINDS.Node, object, ownership: new Map() });
    await tasks.turns(6);
    expect([bench.cluster.evicted, claimUid()]).toEqual([[`${name}-0`], before]);
    const conditions = [
      { type: "PodScheduled", status: "False", message: "volume node affinity conflict" },
    ];
    bench.change("Pod", `${name}-0`, (pod) => ({ ...pod, status: { conditions } }));
    await tasks.turns(3);
    bench.remove("Pod", `${name}-0`);
    await rest();
    expectHealthy();
  });

  it("replaces lost identities, one validator at a time", async () => {
    await apply(FILES);
    for (const name of ["demo-signer-admin", "demo-val-2-signer"]) bench.remove("Secret", name);
    bench.later(600_000);
    await rest();
    expect(bench.cluster.evicted).toEqual(podsOf(...MEMBERS));
    expectHealthy();
  });

  it("waits for the user if no validator can be spared", async () => {
    await apply(inVault({}, 1));
    await apply(inVault({ role: "other" }, 1));
    expect(bench.cluster.evicted).toEqual([]);
    bench.remove("Pod", "demo-val-0-0");
    await rest();
    expect(textOf("Pod", "demo-val-0-signer-0")).toContain("--vault-role=other");
  });
});

it("the plugin plans no restart at rest, and one of each validator for new settings", async () => {
  await apply(inVault());
  expect(planned(inVault()).steps).toEqual([]);
  expect(planned(inVault({ role: "other" }))).toMatchObject({
    steps: MEMBERS.map((subject) => ({ subject, why: "its signer differs from the spec" })),
    obstacles: ["the chain can spare val-0"],
  });
  expect(planned({}).obstacles.join()).toContain("only Vault has the key");
});

it("gives no member the signers' login", async () => {
  const metadata = { name: "vault", namespace: "chain", labels: GRANTED };
  await bench.createForeign("Secret", { apiVersion: "v1", kind: "Secret", metadata });
  const volumes = [{ name: "token", secret: { secretName: "vault" } }];
  for (const template of [{ volumes }, { serviceAccountName: "demo-val-0-signer" }]) {
    await apply({ ...inVault({ role: undefined, tokenSecretRef: { name: "vault" } }), template });
    expect(bench.condition("Accepted")).toMatchObject({
      reason: "InvalidSpec",
      message: expect.stringContaining("signers"),
    });
  }
  expect(ofSigners()).toEqual([]);
});
