// A network that begins with the state of a backup, on the fake API server. The original exists only in the bucket.

import { type GenesisFile, parseGenesis } from "@timecoin/protocol/genesis";
import { readSection } from "@timecoin/protocol/test/manual";
import { ADMISSION_BY_VOTE } from "@timecoin/protocol/types/member-votes";
import { NEWEST_RULES } from "@timecoin/protocol/types/rules";
import type { Backup, BackupFailed } from "@timecoin/sdk/node/backup";
import { afterEach, beforeEach, expect, it } from "vitest";
import { parse, stringify } from "yaml";
import { BackupBench, BUCKET, HOUR_MS, HOURLY, type Spec } from "../../../../test/backup-bench.ts";
import { VAULT } from "../../../../test/fake-signers.ts";
import { ACTIVE_PARAMETERS, FakeStatePods, readArgsOf } from "../../../../test/fake-state-pods.ts";
import { BANK_ADDRESS } from "../../../../test/joint-chain.ts";
import { GRANTED } from "../../../../test/kube-harness.ts";
import { STATEMENT } from "../../../api/backup-spec.ts";
import type { CopyOf } from "../../../api/copy-spec.ts";
import { rfc3339 } from "../../../api/rfc3339.ts";
import { KINDS } from "../../../kube/kinds.ts";
import { objectIn, textIn } from "../../../observe/object-facts.ts";

const ORIGINAL = "0a".repeat(32);
const POD = "demo-state-00000000";

let world: BackupBench;
let pods: FakeStatePods;
let first: Backup;

function addBackup(height: number): Backup {
  const block = { height, blockHash: `${height}`.padStart(64, "b") };
  const blockTime = new Date().toISOString();
  const source = { genesisHash: ORIGINAL, firstHeight: 1, ...block, blockTime, signer: "" };
  return world.bucket.add(source, "production", { genesis: "", note: "" });
}

beforeEach(async () => {
  world = await BackupBench.start();
  pods = new FakeStatePods(world.bench, (_, pod) => {
    if (JSON.stringify(pod.spec).includes(":0.2.0")) return "error: unknown option '--json'";
    const args = ["backup", "check", ...readArgsOf(pod).slice(2)];
    const end = world.bucket.end({ ...pod, spec: { containers: [{ name: "timed", args }] } });
    const report = JSON.parse(textIn(objectIn(end, "terminated"), "message")) as
      | { backup: Backup }
      | BackupFailed;
    return "error" in report ? report : { ...report.backup, backup: report.backup };
  });
  first = addBackup(70);
  await world.createSecret();
});
afterEach(() => world.close());

function copySpec(choice: Partial<CopyOf> = {}, more: Spec = {}): Spec {
  const copyOf = { genesisHash: ORIGINAL, bucket: BUCKET, ...choice };
  const allocations = [{ address: BANK_ADDRESS, amount: "5" }];
  const genesis = { create: { copyOf, allocations, faultInjection: true } };
  return { chain: { id: "copy-1", profile: "Testnet", genesis }, ...more };
}

const apply = (choice?: Partial<CopyOf>, more?: Spec) =>
  world.bench.applyNetwork({ spec: copySpec(choice, more) });
const genesisText = () => world.bench.object("ConfigMap", "demo-genesis")?.data?.["genesis.json"];
const genesis = () => JSON.parse(genesisText() ?? "") as GenesisFile;
const isCopied = () => world.state("Ready").startsWith("Ready:") && pods.pods().length === 0;

async function reachUnsent(): Promise<void> {
  pods.isSending = false;
  apply();
  await world.until(() => world.state("Progressing").includes("with 1 to go"));
}

it("starts from the newest backup wherever the operator dies, with its parameters and its own keys", async () => {
  const newest = addBackup(90);
  apply();
  await world.untilDying(() => world.bench.names("StatefulSet").length === 4);
  await world.until(isCopied);
  expect([world.deaths > 10, pods.reads.length]).toEqual([true, 1]);
  const block = { genesisHash: ORIGINAL, height: 90, blockHash: newest.blockHash };
  const blockTime = rfc3339(Date.parse(newest.blockTime));
  expect(world.status().copiedFrom).toEqual({
    ...block,
    payoutBlocks: 1,
    backupId: newest.id,
    blockTime,
  });
  const { parameters, state, allocations } = genesis();
  expect(state).toMatchObject({ ...block, outputs: 3, supply: expect.stringMatching(/^4\.50*$/) });
  expect(parameters).toEqual({
    ...ACTIVE_PARAMETERS,
    rulesVersion: NEWEST_RULES,
    minBlockMs: 1_000,
    emptyBlockIntervalMs: 1_000,
    messageDelayMs: 5_000,
    minValidators: 4,
    faultInjection: true,
    admissionKey: expect.stringMatching(/^[0-9a-f]{64}$/),
  });
  // The test account, the treasury and the load.
  expect(allocations).toHaveLength(1 + 120 + 1);
  expect(world.bench.events.filter(({ type }) => type === "Warning")).toEqual([]);
});

it("starts from the manifest of the guide, also if its Secret comes later", async () => {
  const guide = readSection("docs/guides/testing/copies.md#in-a-cluster");
  const { spec } = parse(/```yaml\n(.*?)```/s.exec(guide)?.[1] ?? "") as { spec: Spec };
  world.bench.applyNetwork({ spec });
  await world.reach("CopyFailed", "Stalled");
  expect(world.state("Stalled")).toContain(
    "Secret production-bucket with the bucket's credentials",
  );
  const { data = {} } = world.bench.object("Secret", "s3") ?? {};
  const metadata = { name: "production-bucket", namespace: "chain", labels: GRANTED };
  await world.bench.createForeign("Secret", { apiVersion: "v1", kind: "Secret", metadata, data });
  await world.until(isCopied);
});

it("builds a pod that has no key and no claim, and that the policies let through", async () => {
  const webIdentity = {
    roleArn: "arn:aws:iam::111122223333:role/readers",
    stsEndpoint: "https://sts.example:8443",
    serviceAccountName: "readers",
  };
  const annotations = { "timecoin.dev/sts-endpoint": webIdentity.stsEndpoint };
  const metadata = { name: "readers", namespace: "chain", labels: GRANTED, annotations };
  await world.bench.createForeign("ServiceAccount", {
    apiVersion: "v1",
    kind: "ServiceAccount",
    metadata,
  });
  const bucket = { endpoint: BUCKET.endpoint, name: BUCKET.name, webIdentity };
  const choice = { bucket, backupId: first.id, untilHeight: 70, lastHash: first.blockHash };
  apply(choice, { platform: { egress: "Always" } });
  await world.bench.reconcile();
  const objects = [...pods.pods(), ...world.bench.fake.table.all(KINDS.NetworkPolicy)].map(
    ({ kind, metadata: { name, labels }, spec }) => stringify({ kind, name, labels, spec }),
  );
  await expect(objects.join("---\n")).toMatchFileSnapshot("../../../../test/golden-copy.yaml");
});

it("says what it waits for, and creates no genesis from an outdated spec", async () => {
  addBackup(90);
  pods.stuck = { waiting: { reason: "ImagePullBackOff" } };
  apply();
  await world.turns(3);
  expect(world.state("Reconciling")).toBe(
    `Copying: pod ${POD} reads and verifies the newest backup of chain ${ORIGINAL}; it waits: ImagePullBackOff`,
  );
  world.skip(6 * 60_000);
  await world.reach("CopyFailed", "Stalled");
  expect(world.nextActions()).toEqual(["ChangeImage"]);
  pods.stuck = { running: {} };
  world.skip(HOUR_MS);
  world.bench.later(HOUR_MS);
  await world.turns(2);
  expect([world.status().doing, world.status().chain]).toEqual(["Copying", undefined]);
  world.skip(6 * HOUR_MS);
  await world.turns(1);
  expect(world.state("Stalled")).toContain("has read the state for more than 6h");
  pods.stuck = undefined;
  apply({ backupId: first.id });
  await world.until(isCopied);
  expect(genesis().state?.height).toBe(70);
});

const fail = (code: string) => () => void world.bucket.failing.set("check", code);
const repair = () => world.bucket.failing.clear();
const oldImage = { image: { repository: "registry.example/timed", tag: "0.2.0" } };

it.each<[string, () => unknown, () => unknown, string]>([
  ["BUCKET_DENIED", fail("BUCKET_DENIED"), repair, "RepairBucket"],
  ["BACKUP_NOT_FOUND", () => world.bucket.stored.pop(), () => addBackup(80), "ChooseBackupToCopy"],
  ["BACKUP_FOREIGN", fail("BACKUP_FOREIGN"), repair, "ChooseBackupToCopy"],
  ["BACKUP_DAMAGED", fail("BACKUP_DAMAGED"), repair, "ChooseBackupToCopy"],
  ["BACKUP_UNPROVEN", () => apply({ lastHash: "c".repeat(64) }), () => apply(), "SetHashToCopy"],
  ["image is too old", () => apply({}, oldImage), () => apply(), "ChangeImage"],
  [
    "no valid genesis: parameters.rulesVersion",
    () => (pods.parameters = { ...ACTIVE_PARAMETERS, rulesVersion: 99 }),
    () => (pods.parameters = ACTIVE_PARAMETERS),
    "Investigate",
  ],
])("reports %s while it retries, and recovers", async (text, harm, fix, action) => {
  apply();
  await harm();
  await world.turns(2);
  world.skip(30_000);
  for (let i = 0; i < 3; i++) {
    await world.turns(1);
    expect(world.state("Stalled")).toMatch(new RegExp(`^CopyFailed: .*${text}`));
  }
  expect([world.nextActions()[0], world.status().chain]).toEqual([action, undefined]);
  await fix();
  world.skip(30_000);
  await world.until(isCopied);
});

it("replaces a pod that is lost after the genesis by one that reads the same block", async () => {
  await reachUnsent();
  addBackup(90);
  apply({}, { logLevel: "debug" });
  await world.turns(2);
  expect(pods.reads).toHaveLength(1);
  world.bench.remove("Pod", POD);
  world.bench.restart();
  pods.isSending = true;
  await world.until(isCopied);
  expect(pods.reads[1]?.slice(-3)).toEqual([
    `--id=${first.id}`,
    "--until-height=70",
    `--last-hash=${first.blockHash}`,
  ]);
});

it("advises a new copy if the pod and the backup are lost before the first block", async () => {
  await reachUnsent();
  world.bucket.stored = [];
  world.bench.remove("Pod", POD);
  await world.reach("CopyFailed", "Stalled");
  expect(world.nextActions()).toEqual(["CopyAgain"]);
});

it("keeps its backups apart in the same bucket, and scales and is restored without its source", async () => {
  const backup = { ...HOURLY, keep: 1 };
  apply({}, { backup });
  await world.reach("Verified");
  world.skip(HOUR_MS);
  await world.until(() => world.bucket.runs.filter(([, name]) => name === "create").length === 2);
  const { genesisHash: expectedGenesisHash = "" } = world.status().chain ?? {};
  expect(world.bucket.stored.map((each) => each.backup.genesisHash)).toEqual([
    ORIGINAL,
    expectedGenesisHash,
  ]);

  world.bucket.stored.shift();
  const more = { backup, validators: { replicas: 5 }, fullNodes: [{ name: "rpc", replicas: 1 }] };
  apply({}, more);
  await world.until(() => world.status().validators?.summary === "5/5");
  world.skip(HOUR_MS);
  const height = world.bench.cluster.chainOf("demo")?.head.height ?? 0;
  await world.until(() => (world.status().backup?.last?.height ?? 0) >= height);
  const restore = { requestedAt: rfc3339(Date.now() + 1_000), statement: STATEMENT } as const;
  const spec = copySpec({}, { ...more, expectedGenesisHash, restore });
  await world.applyInNewCluster(world.savedKeys(), spec);
  await world.until(() => world.status().restore?.state === "Restored");
  expect(world.status().copiedFrom).toMatchObject({ genesisHash: ORIGINAL, height: 70 });
  const ofOriginal = world.bucket.runs.filter((args) => args.join().includes(ORIGINAL));
  expect([ofOriginal.length, pods.reads.length]).toEqual([1, 1]);
});

it("starts with signers, and then votes on spec.rules", async () => {
  const rules = { version: 2, parameters: { minFee: "0.001" } };
  apply({}, { rules, validators: { replicas: 4, signer: { vault: VAULT } } });
  await world.until(() => world.status().rules?.parameters?.minFee?.startsWith("0.001") === true);
  expect(genesis().parameters).toMatchObject({ rulesVersion: 2, minFee: ACTIVE_PARAMETERS.minFee });
});

it("of a chain that admits by vote admits by vote too, under the newest rules of its image", async () => {
  world.bench.cluster.newestRules.set("0.3.0", 3);
  pods.parameters = { ...ACTIVE_PARAMETERS, rulesVersion: 3 };
  pods.admissionKey = ADMISSION_BY_VOTE;
  apply({}, { image: { repository: "registry.example/timed", tag: "0.3.0" } });
  await world.until(isCopied);
  expect(genesis().parameters).toMatchObject({ rulesVersion: 3, admissionKey: ADMISSION_BY_VOTE });
});

it("copies a chain of rules version 0, whose validators have no bonds", async () => {
  const { minBlockMs, emptyBlockIntervalMs, maxBlockBytes, maxBlockTxs, minFee } =
    ACTIVE_PARAMETERS;
  const { feePermille, dust, maxEvidenceAgeBlocks, precisionMs, messageDelayMs } =
    ACTIVE_PARAMETERS;
  const blocks = { minBlockMs, emptyBlockIntervalMs, maxBlockBytes, maxBlockTxs };
  const times = { maxEvidenceAgeBlocks, precisionMs, messageDelayMs };
  pods.parameters = { rulesVersion: 0, ...blocks, ...times, minFee, feePermille, dust };
  apply();
  await world.until(isCopied);
  expect(parseGenesis(genesisText())).toMatchObject({ value: { parameters: { rulesVersion: 0 } } });
});

it("does not run the retained chain of an earlier network with its name", async () => {
  const chain = {
    id: "copy-1",
    profile: "Testnet",
    genesis: { create: { faultInjection: true } },
  } as const;
  world.bench.applyNetwork({ spec: { chain } });
  await world.reach("Ready", "Ready");
  const { uid = "" } = world.bench.object("TimeCoinNetwork", "demo")?.metadata ?? {};
  world.bench.reapplyNetwork({ spec: copySpec() });
  await world.bench.collect(uid);
  expect(world.state("Accepted")).toContain(`it is not that of a copy of chain ${ORIGINAL}`);
  expect(world.bench.names("Pod")).toEqual([]);
});
