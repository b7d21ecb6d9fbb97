// The commands of docs/guides/kubernetes/keys.md#import-and-export-keys and external-chain.md, on one chain. Three members and a bare
// pod begin it in another namespace. The bare validator moves into a network of its own. A copy of that gets no pod.

import { createHash } from "node:crypto";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { readSeedFile } from "@timecoin/node/adapters/signer/seed-file";
import { genesisValidatorOf } from "@timecoin/protocol/genesis/possession";
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from "vitest";
import { followGuide, installPrograms } from "../../tools/network/guides.ts";
import { NetworkHandle } from "../../tools/network/network-handle.ts";
import type { InstalledProduct } from "../../tools/network/operator-release.ts";
import { run } from "../../tools/programs/run-command.ts";
import { waitFor } from "../../tools/programs/wait-for.ts";
import { DirectAccess } from "./direct-access.ts";
import { emptyNamespace, releaseNamespace, smallNetwork, useCluster, WAIT_MS } from "./setup.ts";

const ELSEWHERE = "keys-elsewhere";
const JOIN = "Validators of a chain that lives elsewhere";

/** A validator that no operator knows. */
const barePod = ({ repository, tag }: InstalledProduct, peer: string) => ({
  apiVersion: "v1",
  kind: "Pod",
  metadata: { name: "bare" },
  spec: {
    containers: [
      {
        name: "timed",
        image: `${repository}:${tag}`,
        resources: { requests: { cpu: "20m" } },
        args: [
          "run",
          "--init",
          "--profile=Devnet",
          "--data-dir=/data",
          "--genesis-file=/files/genesis.json",
          "--keys-validator-key-file=/files/validator-key.json",
          "--keys-node-key-file=/files/node-key.json",
          "--ops-host=0.0.0.0",
          `--p2p-peers=${peer}`,
        ],
        volumeMounts: ["data", "files"].map((name) => ({ name, mountPath: `/${name}` })),
      },
    ],
    securityContext: { fsGroup: 1000 },
    volumes: [
      { name: "data", emptyDir: {} },
      { name: "files", secret: { secretName: "bare", defaultMode: 0o440 } },
    ],
  },
});

const until = (what: string, holds: () => Promise<boolean>) =>
  waitFor(what, WAIT_MS, async () =>
    (await holds()) ? { done: undefined } : { waiting: "not yet" },
  );

const signers = (network: NetworkHandle, count: number) =>
  until(`${network.name} counts ${count} of 4 that sign`, async () => {
    const quorum = (await network.object())?.status?.["quorum"] as
      | Record<string, number>
      | undefined;
    return quorum?.["total"] === 4 && quorum["signing"] === count;
  });

describe("keys and chains from elsewhere", () => {
  const fixture = useCluster("keys");
  const atHand = mkdtempSync(join(tmpdir(), "timecoin-keys-"));
  const variables: Record<string, string> = { CHAIN: "home", PROFILE: "Devnet" };
  const far = () => new DirectAccess(fixture().kube.cluster, ELSEWHERE);
  const home = () => new NetworkHandle(far(), "home");
  const demo = (kube = fixture().kube) => new NetworkHandle(kube, "demo");
  const follow = (page: string, heading: string, kube = fixture().kube) => {
    const { tag } = fixture().product;
    return followGuide(kube, heading, {
      page,
      member: "val-0",
      tag,
      atHand,
      variables,
      timeoutMs: WAIT_MS,
    });
  };

  beforeAll(async () => {
    await emptyNamespace(fixture().kube.cluster, ELSEWHERE);
    const cli = join(atHand, "time-cli");
    installPrograms(atHand);
    for (const file of ["validator-key.json", "node-key.json"])
      await run(cli, ["keys", "generate", file], { cwd: atHand, timeoutMs: WAIT_MS });
    variables["IMAGE"] = fixture().product.repository;
  });
  afterAll(async () => {
    rmSync(atHand, { recursive: true });
    await releaseNamespace(far());
  });

  const from = { configMapRef: { name: "given" }, sha256: "0".repeat(64) };
  const imported = { replicas: 1, keys: { source: "Import" } };
  it.each([
    ["needs validators.keys.source Import", { from }, { replicas: 1 }],
    ["remove create or from", { from, create: { blockInterval: "1s" } }, imported],
    ["remove create or from", { from, create: { openToAll: true } }, imported],
    [
      "remove one of them",
      { create: { openToAll: true, admissionKey: from.sha256 } },
      { replicas: 4 },
    ],
    ["another name", { from: { ...from, configMapRef: { name: "bad-genesis" } } }, imported],
    ["must be at least 4", {}, imported],
    ["needs consortium.party", { awaited: {} }, { replicas: 1 }],
    ["must say who may admit", { awaited: {}, from }, { replicas: 1 }],
    ["is not created here", { awaited: {}, create: { openToAll: true } }, { replicas: 1 }],
  ])("the API server refuses a spec with: %s", async (words, genesis, validators) => {
    const { kube, product } = fixture();
    const chain = { id: "bad", profile: "Devnet", genesis };
    const input = JSON.stringify(smallNetwork("bad", product, { chain, validators }));
    const tried = await kube.run(["create", "--dry-run=server", "-f", "-"], {
      input,
      allowFailure: true,
    });
    expect(tried.stderr).toContain(words);
  });

  it("begins a chain with a validator that somebody else runs", async () => {
    const { product } = fixture();
    const entry: unknown = JSON.parse(
      await follow("guides/kubernetes/external-chain.md", "A new chain with validators of others"),
    );
    await far().apply(
      smallNetwork("home", product, {
        chain: {
          id: "home",
          profile: "Devnet",
          genesis: { create: { externalValidators: [entry] } },
        },
        rules: { version: 4 },
        validators: { replicas: 3 },
        expose: { p2p: { from: [{ namespaceSelector: {} }] } },
      }),
    );
    await home().waitForCondition("Ready", "True", WAIT_MS);
    const genesis = (await far().find("configmap", "home-genesis"))?.data?.["genesis.json"] ?? "";
    writeFileSync(join(atHand, "genesis.json"), genesis);
    const nodeID = (await far().find("tcnode", "home-val-0"))?.status?.["nodeID"] as string;
    const peer = `${nodeID}@home-val-0-0.home-p2p.${ELSEWHERE}.svc.cluster.local.:24100`;
    const sha256 = createHash("sha256").update(readFileSync(join(atHand, "genesis.json")));
    Object.assign(variables, { PEER: peer, SHA256: sha256.digest("hex") });
    const budget = async () => (await far().find("pdb", "home-validators"))?.spec?.["minAvailable"];
    await expect.poll(budget).toBe(3);
    await far().run(["create", "secret", "generic", "bare", `--from-file=${atHand}`]);
    await far().apply(barePod(product, peer));
    await until("a drain may take one member", async () => (await budget()) === 2);
  });

  it("moves that validator into a network of its own, where it waits before it signs", async () => {
    const lives = await home().lives();
    await follow("external-chain", JOIN);
    expect((await demo().condition("Accepted"))?.message).toContain("kubectl timecoin import");
    const before = (await home().nodeStatus("bare")).self.lastSignedHeight;
    expect(before).toBeGreaterThan(0);
    await far().run(["delete", "pod", "bare"], { timeoutMs: WAIT_MS });
    await follow("keys", "Move a validator into the cluster");
    const { self, validators } = await demo().nodeStatus("demo-val-0-0");
    expect(self.signsFrom).toBeGreaterThan(before + 10);
    expect(validators.ejected).toEqual([]);
    await demo().waitForCondition("Ready", "True", WAIT_MS);
    await signers(demo(), 4);
    expect(await home().lives()).toEqual(lives);
  });

  it("restarts its one validator, because the three of others sign", async () => {
    const { kube } = fixture();
    const uid = async () => (await kube.find("pod", "demo-val-0-0"))?.metadata.uid;
    const before = await uid();
    await kube.run(["rollout", "restart", "statefulset/demo-val-0"]);
    await until("it has a new pod", async () => ![before, undefined].includes(await uid()));
    await demo().waitForRest(WAIT_MS);
  });

  it("starts no second pod with the key until the first network is gone", async () => {
    const { kube } = fixture();
    expect(await follow("keys", "One key in one place")).toMatch(/keys +demo +val-0/);
    await follow("external-chain", JOIN, far());
    await follow("keys", "Import a key", far());
    const accepted = () => demo(far()).condition("Accepted");
    await until("the copy is refused", async () => (await accepted())?.reason === "DuplicateKey");
    const message = (await accepted())?.message ?? "";
    expect(message).toContain("val-0 of network keys/demo");
    const patch = JSON.stringify({ spec: { holder: { namespace: ELSEWHERE } } });
    const name = message.split(" ").at(-1) ?? "";
    const tried = await kube.run(["patch", "tckey", name, "--type=merge", "-p", patch], {
      allowFailure: true,
    });
    expect(tried.stderr).toContain("cannot change");
    const hasWorkload = async () => (await far().find("statefulset", "demo-val-0")) !== undefined;
    await until(
      "its full node has a workload",
      async () => (await far().find("statefulset", "demo-rpc-0")) !== undefined,
    );
    expect(await hasWorkload()).toBe(false);
    await kube.run(["delete", "tcn", "demo"]);
    await until("the copy has its workload", hasWorkload);
    expect(await kube.find("pod", "demo-val-0-0")).toBeUndefined();
  });

  it("leaves no reservation of a deleted namespace", async () => {
    await far().run(["delete", "namespace", ELSEWHERE, "--wait=false"]);
    await until("all are released", async () => {
      const all = await fixture().kube.list("tckey");
      return !all.some(({ spec }) => JSON.stringify(spec).includes(ELSEWHERE));
    });
  });

  it("starts members again that refuse an old genesis, and vouches for them", async () => {
    const kube = await emptyNamespace(fixture().kube.cluster, "keys-old");
    onTestFinished(() => releaseNamespace(kube));
    const seedIn = (file: string) => readSeedFile(join(atHand, file)).seed;
    const seeds = {
      validatorSeed: seedIn("validator-key.json"),
      nodeSeed: seedIn("node-key.json"),
    };
    const validators = [genesisValidatorOf("old", "val-0", seeds)];
    const chain = { chainId: "old", profile: "Testnet", nonce: "ab".repeat(32), timeMs: 1 };
    const genesis = JSON.stringify({ ...chain, validators, allocations: [] });
    writeFileSync(join(atHand, "genesis.json"), genesis);
    const SHA256 = createHash("sha256").update(genesis).digest("hex");
    const PEER = `${"ab".repeat(20)}@127.0.0.1:1`;
    Object.assign(variables, { CHAIN: "old", PROFILE: "Testnet", SHA256, PEER });
    await follow("external-chain", JOIN, kube);
    await follow("keys", "Import a key", kube);
    await until("both members run", async () => (await demo(kube).nodeStatuses()).size === 2);
    const lives = await demo(kube).lives();
    expect(await kube.run(["logs", "demo-rpc-0-0"])).toMatchObject({
      stdout: expect.stringContaining("unprotected against long-range forks, and continues"),
    });
    await until(
      "the flags are gone from the StatefulSets",
      async () => !JSON.stringify(await kube.list("statefulsets")).includes("--old-trust"),
    );
    expect(await demo(kube).lives()).toEqual(lives);
  });
});
