// The buckets that the operators of earlier releases wrote (fixtures/README.md), a year later. Today's operator restores
// each from a real SeaweedFS, with only the keys and the spec. Today's nodes continue the chain. The operator runs on the
// fake API server, and its pods run as processes.

import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { devnetPaths, type NodePlan, rpcUrlOf } from "@timecoin/node/devnet/devnet-plan";
import { choosePorts } from "@timecoin/node/devnet/devnet-ports";
import type { KubeObject } from "@timecoin/operator/api/manifest";
import type { NetworkSpecInput } from "@timecoin/operator/api/network-spec";
import { NetworkStatusSchema } from "@timecoin/operator/api/network-status";
import { taskReconcile } from "@timecoin/operator/controllers/task/task";
import { NETWORK_LABEL, ROSTER_ANNOTATION } from "@timecoin/operator/desired/labels";
import { parseRoster } from "@timecoin/operator/desired/membership/roster";
import { readIdentities } from "@timecoin/operator/plugin/keys/identity-file";
import { openStoredKeys } from "@timecoin/operator/plugin/keys/stored-keys";
import { networkOf } from "@timecoin/operator/test/facts-fixture";
import { NAMESPACE } from "@timecoin/operator/test/kube-harness";
import { OperatorBench } from "@timecoin/operator/test/operator-bench";
import { recordingOf } from "@timecoin/operator/test/recorded-cluster";
import { nodeIdOf } from "@timecoin/protocol/crypto/pure-keys";
import { KeysFetched } from "@timecoin/runtime/daemon/stored-keys";
import { readKeyFile } from "@timecoin/runtime/local-files";
import { connect, parseKey } from "@timecoin/sdk";
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from "vitest";
import { Progress } from "../../tools/programs/progress.ts";
import { run } from "../../tools/programs/run-command.ts";
import { unpackBucket } from "../compatibility/bucket-archive.ts";
import { runBucketPods } from "../compatibility/bucket-pods.ts";
import {
  type BucketFacts,
  fixturePaths,
  releases,
  type ShippingFacts,
} from "../compatibility/fixtures.ts";
import { writeMemberFiles } from "../compatibility/process-cluster.ts";
import { addressFlags, clockAt, YEAR_MS } from "../compatibility/stored-devnet.ts";
import { allReach, LocalNode, TIMED } from "../harness/processes/local-network.ts";
import { ensureSeaweed, Seaweed } from "../harness/processes/seaweed.ts";

const WAIT_MS = 120_000;
const MAX_RECONCILES = 60;
const BUCKETS = releases()
  .flatMap((release) => {
    const { bucket, bucketFacts, shippingBucket, shippingFacts } = fixturePaths(release);
    return [
      { recording: `${release}/signers`, archive: bucket, factsFile: bucketFacts },
      { recording: `${release}/shipping`, archive: shippingBucket, factsFile: shippingFacts },
    ];
  })
  .filter(({ archive }) => existsSync(archive));
let store: Seaweed;

const isKeySecret = ({ kind, metadata }: KubeObject): boolean =>
  kind === "Secret" && NETWORK_LABEL in (metadata.labels ?? {});

beforeAll(async () => {
  store = await Seaweed.start({ weed: await ensureSeaweed(new Progress()) });
});
afterAll(() => store[Symbol.asyncDispose]());

describe.each(BUCKETS)("the bucket of $recording", ({ recording, archive, factsFile }) => {
  const facts = JSON.parse(readFileSync(factsFile, "utf8")) as BucketFacts | ShippingFacts;
  const shipping = "lastBlock" in facts ? [facts] : [];
  const bucketName = recording.replace("/", "-");
  const { objects } = recordingOf(recording);
  const recorded = (kind: string, name: string) =>
    objects.find((each) => each.kind === kind && each.metadata.name === name) ??
    expect.unreachable();
  const spec = recorded("TimeCoinNetwork", "demo").spec as unknown as NetworkSpecInput;
  const status = NetworkStatusSchema.parse(recorded("TimeCoinNetwork", "demo").status);
  const genesisHash = status.chain?.genesisHash ?? "";
  const { verifiedAt, ...full } = status.backup?.last ?? expect.unreachable();
  const backup = shipping[0]?.lastBlock ?? full;
  const genesis = recorded("ConfigMap", "demo-genesis");
  /** Absent if the validators are those of the genesis. */
  const roster = parseRoster(genesis.metadata.annotations?.[ROSTER_ANNOTATION]);
  const members = objects.flatMap(({ kind, metadata: { name = "" } }) =>
    kind === "StatefulSet" && /-val-\d+$/.test(name) ? name : [],
  );
  const nowMs = Date.parse(verifiedAt) + YEAR_MS;
  // All nodes share one clock, because a validator rejects a proposal whose time is 500 ms ahead.
  const clock = clockAt(nowMs);
  const saved = objects.filter(isKeySecret);
  /** If the bucket has the keys, only those are used. */
  let keys: readonly KubeObject[] = shipping.length > 0 ? [] : saved;
  let folder = "";

  beforeAll(async () => {
    folder = mkdtempSync(join(tmpdir(), "timecoin-stored-"));
    await store.createBucket(bucketName);
    await unpackBucket(store, bucketName, archive);
  });
  afterAll(() => rmSync(folder, { recursive: true }));

  /** The --json output of `timed backup`, also if it fails. */
  async function timedBackup(...args: readonly string[]): Promise<string> {
    const place = [
      `--bucket=s3://${bucketName}/${spec.backup?.bucket.prefix}`,
      `--endpoint=${store.url}`,
      `--genesis-hash=${genesisHash}`,
    ];
    const options = { env: store.credentials, timeoutMs: WAIT_MS, allowFailure: true };
    const command = [TIMED, "backup", ...args, ...place, "--json"];
    const { stdout, stderr } = await run(process.execPath, command, options);
    return stdout + stderr;
  }

  it.each(shipping)("has keys that the identity opens", async ({ identity }) => {
    writeFileSync(join(folder, "identity.txt"), identity, { mode: 0o600 });
    const { file } = await openStoredKeys({
      network: networkOf({ spec }),
      genesisHash,
      files: KeysFetched.parse(JSON.parse(await timedBackup("fetch-keys"))).files,
      decrypt: await readIdentities(join(folder, "identity.txt")),
    });
    keys = file.items.filter(isKeySecret);
    const dataByName = (secrets: readonly KubeObject[]) =>
      Object.fromEntries(secrets.map(({ metadata, data }) => [metadata.name, data]));
    expect(dataByName(keys)).toEqual(dataByName(saved));
  });

  it.each(shipping)("has a mark that only its holder can use again", async ({ mark }) => {
    const use = (holder: string, ...scope: readonly string[]) =>
      timedBackup("mark", `--name=${mark.name}`, `--holder=${holder}`, ...scope);
    const scope = `--scope=${mark.scope}`;
    expect(await use("other", scope)).toContain("BACKUP_MARK_TAKEN");
    expect(await use(mark.holder)).toContain("BACKUP_MARK_TAKEN");
    expect(JSON.parse(await use(mark.holder, scope))).toMatchObject({ holder: mark.holder });
  });

  /** Creates the saved keys and the bucket's Secret, and applies the network with `spec.restore`. */
  async function askForRestore(bench: OperatorBench): Promise<void> {
    for (const { metadata: stored, ...object } of keys) {
      const { name = "", labels = {}, annotations = {} } = stored;
      const metadata = { name, namespace: NAMESPACE, labels, annotations };
      await bench.createForeign("Secret", { ...object, metadata });
    }
    const bucket = {
      ...(spec.backup ?? expect.unreachable()).bucket,
      endpoint: store.url,
      name: bucketName,
    };
    await bench.createForeign("Secret", {
      apiVersion: "v1",
      kind: "Secret",
      metadata: {
        ...bucket.secretRef,
        namespace: NAMESPACE,
        labels: { "grant.timecoin.dev/demo": "true" },
      },
      data: Object.fromEntries(
        Object.entries(store.credentials).map(([key, text]) => [key, btoa(text)]),
      ),
    });
    const restore = { requestedAt: new Date(nowMs).toISOString() };
    bench.applyNetwork({
      spec: { ...spec, backup: { bucket }, expectedGenesisHash: genesisHash, restore },
    });
  }

  it("is restored up to its last block, with every validator", async () => {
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
    if (roster !== undefined) {
      expect(parseRoster(restored?.metadata.annotations?.[ROSTER_ANNOTATION])).toEqual(roster);
      // Only the backup's note names the validator that joined after the genesis.
      expect(roster.validators.filter(({ publicKey }) => !text.includes(publicKey))).toHaveLength(
        1,
      );
    }
    writeFileSync(devnetPaths(folder).genesis, text);
  });

  const keyOf = (name: string) =>
    keys.find(({ metadata }) => metadata.name === name) ?? expect.unreachable();

  /** Gives a node the keys and the restored claim of a validator, and lets it sign above the backup. */
  async function prepareNode(plan: NodePlan, index: number): Promise<LocalNode> {
    const member = members[index] ?? "";
    writeMemberFiles(folder, plan, { member, keys: keyOf(`${member}-keys`) });
    const files = devnetPaths(folder);
    const init = ["init", "--config", files.config(plan.name), `--signed-up-to=${backup.height}`];
    await run(process.execPath, [TIMED, ...init], { timeoutMs: WAIT_MS });
    return new LocalNode(plan, folder, { nodeFlags: [clock] });
  }

  it("continues from its last block with its balances, and the saved treasury pays", async () => {
    const ports = await choosePorts(members.length, undefined);
    onTestFinished(() => ports.claim.release());
    const nodes = await Promise.all(ports.nodes.map(prepareNode));
    const first = nodes[0] ?? expect.unreachable();
    const nodeKey = readKeyFile(
      join(devnetPaths(folder).nodeDirectory(first.plan.name), "node.json"),
    );
    const peer = `${nodeIdOf(nodeKey.publicKey)}@${first.plan.host}:${first.plan.p2pPort}`;
    for (const node of nodes) {
      node.start(...addressFlags(node.plan), `--p2p-peers=${node === first ? "" : peer}`);
      onTestFinished(async () => void (await node.end("SIGKILL")));
    }
    await allReach(nodes, backup.height + 2, WAIT_MS);
    for (const node of nodes) await node.waitForSignature(backup.height, WAIT_MS);
    expect(await first.rpc("getblockhash", [backup.height])).toBe(backup.hash);

    const { receiver, amount } = facts;
    const treasury = atob(keyOf("demo-treasury").data?.["treasury.json"] ?? "");
    const network = await connect(rpcUrlOf(first.plan), { timeoutMs: WAIT_MS });
    await network.send({ from: parseKey(treasury), to: receiver, amount: "1" });
    const balance = await first.rpc<{ amount: string }>("getbalance", [receiver]);
    expect(Number(balance.amount)).toBe(Number(amount) + 1);
  });
});
