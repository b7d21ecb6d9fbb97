// The backups that the operators of earlier releases wrote to a bucket (fixtures/README.md), a year later. Today's
// operator restores each from a real SeaweedFS, with only the saved keys and the spec. Today's nodes continue the chain.
// The operator runs on the fake API server, and its pods run as processes.

import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { devnetPaths, type NodePlan, rpcUrlOf } from "@timecoin/node/devnet/devnet-plan";
import { choosePorts } from "@timecoin/node/devnet/devnet-ports";
import type { NetworkSpecInput } from "@timecoin/operator/internal/api/network-spec";
import { NetworkStatusSchema } from "@timecoin/operator/internal/api/network-status";
import { taskReconcile } from "@timecoin/operator/internal/controllers/task/task";
import { NETWORK_LABEL, ROSTER_ANNOTATION } from "@timecoin/operator/internal/desired/labels";
import { parseRoster } from "@timecoin/operator/internal/desired/membership/roster";
import { NAMESPACE } from "@timecoin/operator/test/kube-harness";
import { OperatorBench } from "@timecoin/operator/test/operator-bench";
import { recordingOf } from "@timecoin/operator/test/recorded-cluster";
import { connect, parseKey } from "@timecoin/sdk";
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from "vitest";
import { unpackBucket } from "../compatibility/bucket-archive.ts";
import { mountSecret, runBucketPods } from "../compatibility/bucket-pods.ts";
import { type BucketFacts, fixturePaths, releases } from "../compatibility/fixtures.ts";
import { addressFlags, clockAt, YEAR_MS } from "../compatibility/stored-devnet.ts";
import { allReach, LocalNode, TIMED } from "../tools/processes/local-network.ts";
import { ensureSeaweed, Seaweed } from "../tools/processes/seaweed.ts";
import { Progress } from "../tools/progress.ts";
import { run } from "../tools/run-command.ts";

const WAIT_MS = 120_000;
const MAX_RECONCILES = 60;
const withBucket = releases().filter((release) => existsSync(fixturePaths(release).bucket));
let store: Seaweed;

beforeAll(async () => {
  store = await Seaweed.start({ weed: await ensureSeaweed(new Progress()) });
});
afterAll(() => store[Symbol.asyncDispose]());

describe.each(withBucket)("the backup that the operator of %s made", (release) => {
  const paths = fixturePaths(release);
  const { objects } = recordingOf(`${release}/signers`);
  const recorded = (kind: string, name: string) =>
    objects.find((each) => each.kind === kind && each.metadata.name === name) ??
    expect.unreachable();
  const spec = recorded("TimeCoinNetwork", "demo").spec as unknown as NetworkSpecInput;
  const status = NetworkStatusSchema.parse(recorded("TimeCoinNetwork", "demo").status);
  const { verifiedAt, ...backup } = status.backup?.last ?? expect.unreachable();
  const genesis = recorded("ConfigMap", "demo-genesis");
  const roster =
    parseRoster(genesis.metadata.annotations?.[ROSTER_ANNOTATION]) ?? expect.unreachable();
  const nowMs = Date.parse(verifiedAt) + YEAR_MS;
  // All nodes share one clock, because a validator rejects a proposal whose time is 500 ms ahead.
  const clock = clockAt(nowMs);
  let folder = "";

  beforeAll(async () => {
    folder = mkdtempSync(join(tmpdir(), "timecoin-stored-"));
    await store.createBucket(release);
    await unpackBucket(store, release, paths.bucket);
  });
  afterAll(() => rmSync(folder, { recursive: true }));

  /** Creates the saved keys and the bucket's Secret, and applies the network with `spec.restore`. */
  async function askForRestore(bench: OperatorBench): Promise<void> {
    for (const { metadata: saved, ...object } of objects) {
      const { name = "", labels = {}, annotations = {} } = saved;
      const metadata = { name, namespace: NAMESPACE, labels, annotations };
      if (object.kind === "Secret" && NETWORK_LABEL in labels)
        await bench.createForeign("Secret", { ...object, metadata });
    }
    const bucket = {
      ...(spec.backup ?? expect.unreachable()).bucket,
      endpoint: store.url,
      name: release,
    };
    await bench.createForeign("Secret", {
      apiVersion: "v1",
      kind: "Secret",
      metadata: { ...bucket.secretRef, namespace: NAMESPACE },
      data: Object.fromEntries(
        Object.entries(store.credentials).map(([key, text]) => [key, btoa(text)]),
      ),
    });
    const restore = { requestedAt: new Date(nowMs).toISOString() };
    const expectedGenesisHash = status.chain?.genesisHash;
    bench.applyNetwork({ spec: { ...spec, backup: { bucket }, expectedGenesisHash, restore } });
  }

  it("is restored, with the validator that joined after the genesis", async () => {
    vi.useFakeTimers({ toFake: ["Date"], now: nowMs });
    const bench = await OperatorBench.start();
    onTestFinished(async () => {
      vi.useRealTimers();
      await bench.close();
    });
    await askForRestore(bench);
    const progress = () =>
      NetworkStatusSchema.parse(bench.object("TimeCoinNetwork", "demo")?.status ?? {}).restore;
    for (let i = 0; i < MAX_RECONCILES && progress()?.hasData !== true; i++) {
      bench.cluster.turn();
      await bench.reconcile();
      for (const name of bench.names("TimeCoinTask"))
        await bench.reconcileWith(taskReconcile, name);
      await runBucketPods(bench, folder);
    }
    expect(progress(), progress()?.message).toMatchObject({ hasData: true, backup });
    const restored = bench.object("ConfigMap", "demo-genesis");
    const text = restored?.data?.["genesis.json"] ?? "";
    expect(text).toBe(genesis.data?.["genesis.json"]);
    expect(parseRoster(restored?.metadata.annotations?.[ROSTER_ANNOTATION])).toEqual(roster);
    expect(roster.validators.filter(({ publicKey }) => !text.includes(publicKey))).toHaveLength(1);
    writeFileSync(devnetPaths(folder).genesis, text);
  });

  /** Gives a node the keys and the restored claim of a validator, and lets it sign above the backup. */
  async function prepareNode(plan: NodePlan, index: number): Promise<LocalNode> {
    const member = `demo-${roster.validators[index]?.name}`;
    const files = devnetPaths(folder);
    mountSecret(recorded("Secret", `${member}-keys`), files.nodeDirectory(plan.name));
    const config = {
      profile: spec.chain.profile,
      dataDir: join(folder, `${member}-data`),
      genesisFile: files.genesis,
      keys: { validatorKeyFile: "validator.json", nodeKeyFile: "node.json" },
    };
    writeFileSync(files.config(plan.name), JSON.stringify(config));
    const init = ["init", "--config", files.config(plan.name), `--signed-up-to=${backup.height}`];
    await run(process.execPath, [TIMED, ...init], { timeoutMs: WAIT_MS });
    return new LocalNode(plan, folder, { nodeFlags: [clock] });
  }

  it("continues from its last block with its balances, and the saved treasury pays", async () => {
    const ports = await choosePorts(roster.validators.length, undefined);
    onTestFinished(() => ports.claim.release());
    const nodes = await Promise.all(ports.nodes.map(prepareNode));
    const first = nodes[0] ?? expect.unreachable();
    const peer = `${roster.validators[0]?.nodeID}@${first.plan.host}:${first.plan.p2pPort}`;
    for (const node of nodes) {
      node.start(...addressFlags(node.plan), `--p2p-peers=${node === first ? "" : peer}`);
      onTestFinished(async () => void (await node.end("SIGKILL")));
    }
    await allReach(nodes, backup.height + 2, WAIT_MS);
    for (const node of nodes) await node.waitForSignature(backup.height, WAIT_MS);
    expect(await first.rpc("getblockhash", [backup.height])).toBe(backup.hash);

    const { receiver, amount } = JSON.parse(readFileSync(paths.bucketFacts, "utf8")) as BucketFacts;
    const treasury = atob(recorded("Secret", "demo-treasury").data?.["treasury.json"] ?? "");
    const network = await connect(rpcUrlOf(first.plan), { timeoutMs: WAIT_MS });
    await network.send({ from: parseKey(treasury), to: receiver, amount: "1" });
    const balance = await first.rpc<{ amount: string }>("getbalance", [receiver]);
    expect(Number(balance.amount)).toBe(Number(amount) + 1);
  });
});
