// `timed backup ship` against a real SeaweedFS. Most tests run its code in this process, on a stored chain that grows
// step by step. The last one runs the commands of docs/guides/standalone/bucket.md#ship-blocks against a validator.

import { cpSync, readdirSync, rmSync } from "node:fs";
import { join } from "node:path";
import { openLevelStore } from "@timecoin/node/adapters/level-store/open";
import { Bucket } from "@timecoin/node/adapters/s3/bucket";
import { listBackups } from "@timecoin/node/backup/listing";
import { loggedBlockOf } from "@timecoin/node/backup/log/range";
import { writeRange } from "@timecoin/node/backup/log/write-ranges";
import { takeMark } from "@timecoin/node/backup/mark";
import { Repository } from "@timecoin/node/backup/repository";
import { checkInBucket, restoreFromBucket } from "@timecoin/node/backup/restore";
import { choosePoint, noteAt } from "@timecoin/node/backup/restore-point";
import { Shipper } from "@timecoin/node/backup/shipped/shipper";
import { finished } from "@timecoin/node/daemon/open-chain";
import { opsUrlOf } from "@timecoin/node/devnet/devnet-plan";
import { shipAll } from "@timecoin/node/test/live-chain";
import {
  type GrowingChain,
  type ServedChain,
  serveChain,
  serveGrowing,
} from "@timecoin/node/test/served-chain";
import { intactHeightIn } from "@timecoin/operator/plan/backup/facts";
import { encodeCertifiedBlock } from "@timecoin/protocol/codec/chain";
import { toHex } from "@timecoin/protocol/codec/hex";
import { readKeyFile } from "@timecoin/runtime/local-files";
import { ShippingStatus } from "@timecoin/sdk/node/backup";
import { execa } from "execa";
import {
  afterAll,
  afterEach,
  beforeAll,
  beforeEach,
  describe,
  expect,
  it,
  onTestFinished,
} from "vitest";
import { disposableFolder } from "../../tools/cluster/cache.ts";
import { blocksOf, installPrograms } from "../../tools/network/guides.ts";
import { fromRoot } from "../../tools/network/product-images.ts";
import { Progress } from "../../tools/programs/progress.ts";
import { run } from "../../tools/programs/run-command.ts";
import { freePort } from "../harness/processes/free-port.ts";
import { LocalNetwork, TIMED } from "../harness/processes/local-network.ts";
import { S3Proxy } from "../harness/processes/s3-proxy.ts";
import { ensureSeaweed, Seaweed } from "../harness/processes/seaweed.ts";

const WAIT_MS = 120_000;
const NAME = "backups";
const NEVER = new AbortController().signal;

const held = new AsyncDisposableStack();
const scratch = held.use(disposableFolder("shipping-test")).path;
let store: Seaweed;
let proxy: S3Proxy;
let whole: ServedChain;
/** Each test has a node, a prefix and a data directory of its own. */
let node: GrowingChain;
let [tests, root, dataDir] = [0, "", ""];

beforeAll(async () => {
  store = held.use(await Seaweed.start({ weed: await ensureSeaweed(new Progress()) }));
  await store.createBucket(NAME);
  proxy = held.use(await S3Proxy.start(store.url));
  whole = held.use(await serveChain("fixtures/rules-2-backup.tar.gz"));
  await store.write(NAME, "first", new Uint8Array(100_000));
});
afterAll(() => held.disposeAsync());
beforeEach(async () => {
  tests += 1;
  [root, dataDir] = [`test ${tests}+ü/`, join(scratch, `data-${tests}`)];
  proxy.handler = (_request, pass) => pass();
  node = await serveGrowing(whole);
});
afterEach(() => node[Symbol.asyncDispose]());

function repository({ genesisHash }: Pick<ServedChain, "genesisHash"> = whole): Repository {
  const { AWS_ACCESS_KEY_ID: accessKeyId, AWS_SECRET_ACCESS_KEY: secretAccessKey } =
    store.credentials;
  const bucket = new Bucket({
    endpoint: new URL(proxy.url),
    name: NAME,
    region: "us-east-1",
    isVirtualHosted: false,
    credentials: () => ({ accessKeyId, secretAccessKey }),
    signal: NEVER,
    backoffMs: 0,
  });
  return new Repository(bucket, root, genesisHash);
}

function shipperOf(sources: readonly ServedChain[] = [node], more = {}): Shipper {
  const quiet = { note: () => undefined, log: () => undefined };
  const to = repository(sources[0]);
  return new Shipper({ repository: to, sources, signal: NEVER, intervalMs: 0, ...quiet, ...more });
}

/** Ships up to each height. In an empty bucket, the first gets a backup. */
async function shipAt(shipper: Shipper, heights: readonly number[], source = node) {
  for (const height of heights) {
    await source.growTo(height);
    await shipAll(shipper);
  }
}

const reached = async (options = {}) => (await checkInBucket(repository(), options)).backup;
const pruneTo = async ({ store: own }: ServedChain, base: number) => {
  while (own.base() < base) await finished((done) => own.prune(base, done));
};
const shippedKeys = async () =>
  (await store.keys(NAME, root)).filter((key) => key.includes("/log/"));
const lastHeights = async () =>
  (await shippedKeys()).map((key) => Number(/\d{14}-\d+-(\d+)-/.exec(key)?.[1]));
const failure = (code: string, text: string) => ({ code, message: expect.stringContaining(text) });

async function storedIn(directory: string) {
  const options = { audit: "full", refusesDamage: true } as const;
  const opened = await openLevelStore({ directory: join(directory, "chain"), ...options });
  const found = stateOf({ store: opened });
  await finished((done) => opened.close(done));
  return found;
}
const stateOf = ({ store: own }: Pick<ServedChain, "store">) => ({
  head: own.head(),
  base: own.base(),
  outputs: own.utxoCount(),
});

describe("a restore", () => {
  it.each(["fixtures/550f5675/devnet.tar.gz", "fixtures/b1dcf56a/devnet.tar.gz"])(
    "follows the validators of %s through the shipped blocks, and ends with the node's state",
    async (fixture) => {
      await using stored = await serveChain(fixture);
      await using source = await serveGrowing(stored);
      const height = stored.store.head()?.height ?? 0;
      await shipAt(shipperOf([source]), [1, 2, height >> 1, height], source);
      const restored = await restoreFromBucket(repository(stored), { dataDir });
      expect(restored).toMatchObject({ backup: { height, fullHeight: 1 }, provenBy: "Genesis" });
      expect(await storedIn(dataDir)).toEqual(stateOf(stored));
      await restoreFromBucket(repository(stored), { dataDir, retainBlocks: 3 });
      expect(await storedIn(dataDir)).toEqual({ ...stateOf(stored), base: height - 2 });
    },
  );

  it("ends early only at a named height or hash, with the note of that time", async () => {
    await shipAt(shipperOf([node], { note: () => `at ${node.store.head()?.height}` }), [2, 5, 9]);
    const [{ blockHash, shipped } = {}] = await listBackups(repository());
    expect(shipped).toMatchObject({ height: 9 });
    const [atFour, atFive] = [await reached({ untilHeight: 4 }), await reached({ untilHeight: 5 })];
    expect(await checkInBucket(repository(), { lastHash: blockHash })).toMatchObject({
      backup: { height: 2 },
      leftOut: shipped,
    });
    expect(await reached({ lastHash: atFive.blockHash })).toEqual(atFive);
    await expect(reached({ lastHash: atFour.blockHash })).rejects.toMatchObject({
      code: "BACKUP_UNPROVEN",
    });
    for (const untilHeight of [1, 10])
      await expect(reached({ untilHeight })).rejects.toMatchObject({ code: "BACKUP_NOT_FOUND" });
    await restoreFromBucket(repository(), { dataDir, untilHeight: 4, lastHash: atFour.blockHash });
    expect((await storedIn(dataDir)).head?.height).toBe(4);
    const noteUpTo = async (untilHeight: number) =>
      await noteAt(await choosePoint(repository(), { untilHeight }));
    expect([await noteUpTo(2), await noteUpTo(4), await noteUpTo(9)]).toEqual([
      "at 2",
      "at 5",
      "at 9",
    ]);
  });

  /** Replaces a range with one whose name fits its content, and whose last block has a false certificate. */
  async function unsigned(key: string): Promise<void> {
    const blocks = [7, 8, 9].map((height) => {
      const { block, certificate } = whole.store.block(height) ?? expect.unreachable();
      const round = certificate.round + Number(height === 9);
      return loggedBlockOf(
        encodeCertifiedBlock({ block, certificate: { ...certificate, round } }),
        undefined,
      );
    });
    await store.remove(NAME, key);
    await writeRange(repository(), blocks, { series: "", kind: "small", isAfterGap: false });
  }
  const remove = (key: string) => store.remove(NAME, key);
  const cut = async (key: string) =>
    store.write(NAME, key, (await store.read(NAME, key)).subarray(0, -20));

  const incomplete = (text: string) => failure("BACKUP_INCOMPLETE", text);
  const damaged = (text: string) => failure("BACKUP_DAMAGED", text);

  // The numbers are the harmed range, and the last height that can be restored.
  it.each<[string, [index: number, intact: number], (key: string) => Promise<void>, object]>([
    ["the first range is missing", [1, 2], remove, incomplete("blocks 3 to 5 are missing")],
    ["a range is missing", [2, 5], remove, incomplete("blocks 6 to 6 are missing")],
    ["a range is cut off", [2, 5], cut, damaged("-000000000006-000000000006-")],
    ["the last range is cut off", [3, 6], cut, damaged("-000000000007-000000000009-")],
    ["a certificate is false", [3, 2], unsigned, damaged("block 9: ")],
  ])(
    "fails and keeps the chain if %s, and names the way on",
    async (_what, [index, intact], harm, error) => {
      await shipAt(shipperOf(), [2, 5, 6, 9]);
      await restoreFromBucket(repository(), { dataDir, untilHeight: 3 });
      const files = readdirSync(dataDir);
      await harm((await shippedKeys())[index] ?? "");
      const action = expect.stringContaining(`--until-height ${intact}.`);
      const refusal = { ...error, action };
      const thrown: unknown = await reached().catch((cause: unknown) => cause);
      expect(thrown).toMatchObject(refusal);
      // The operator takes its next step from the message.
      expect(intactHeightIn(String(thrown))).toBe(`${intact}`);
      await expect(restoreFromBucket(repository(), { dataDir })).rejects.toMatchObject(refusal);
      expect([readdirSync(dataDir), (await storedIn(dataDir)).head?.height]).toEqual([files, 3]);
      expect(await reached({ untilHeight: intact })).toMatchObject({ height: intact });
    },
  );

  it("gets no mark if blocks were shipped after the statement", async () => {
    const height = whole.store.head()?.height ?? 0;
    await shipAt(shipperOf([node], { series: "own" }), [1, height]);
    const [full] = await listBackups(repository());
    const request = { name: "restore", holder: "new", backupsUntil: full?.blockTime };
    await expect(takeMark(repository(), request)).rejects.toMatchObject(
      failure("BACKUP_CHAIN_WENT_ON", "/log/"),
    );
    await takeMark(repository(), { ...request, ignoreSeries: ["own"] });
  });
});

describe("shipping", () => {
  it("loses nothing if it runs twice", async () => {
    const first = shipperOf();
    await shipAt(first, [2, 3]);
    await shipAt(shipperOf(), [5]);
    await shipAt(shipperOf(), [6]);
    await shipAt(first, [8]);
    expect(await lastHeights()).toEqual([2, 3, 5, 6, 8]);
    await restoreFromBucket(repository(), { dataDir });
    expect(await storedIn(dataDir)).toEqual(stateOf(node));
  });

  it("reports an outage of the bucket, stores no changed object, and catches up", async () => {
    const shipper = shipperOf();
    await shipAt(shipper, [2, 3]);
    proxy.handler = () => "reset";
    await shipAt(shipper, [5]);
    expect(shipper.status()).toMatchObject({
      shipped: { height: 3 },
      failure: { code: "BUCKET_UNREACHABLE" },
    });
    proxy.handler = (request, pass) =>
      request.method === "GET" && !request.url.includes("list-type")
        ? { status: 200, body: "other" }
        : pass();
    await shipAt(shipper, [6]);
    expect([shipper.status().failure?.code, await lastHeights()]).toEqual([
      "BACKUP_DAMAGED",
      [2, 3],
    ]);
    proxy.handler = (_request, pass) => pass();
    await shipAt(shipper, [8]);
    expect(shipper.status()).toMatchObject({ shipped: { height: 8 }, failure: undefined });
    expect(await reached()).toMatchObject({ height: 8, fullHeight: 2 });
  });

  it("takes the next block from any node that has it, before it makes a backup", async () => {
    await using behind = await serveGrowing(whole);
    await using pruned = await serveGrowing(whole);
    await using foreign = await serveChain("fixtures/b1dcf56a/devnet.tar.gz");
    await shipAt(shipperOf(), [4]);
    await Promise.all([behind.growTo(2), pruned.growTo(9)]);
    await pruneTo(pruned, 8);
    const denied = { ...node, token: "ab".repeat(32) };
    const lagging = shipperOf([behind]);
    await lagging.step();
    expect(lagging.status().failure?.message).toBe("every node is behind the bucket");
    await shipAt(shipperOf([denied, foreign, behind, pruned, node]), [9]);
    expect(await reached()).toMatchObject({ height: 9, fullHeight: 4 });
  });

  it("closes a gap of pruning with one backup, even if pruning passes that backup while it runs", async () => {
    const shipper = shipperOf();
    await shipAt(shipper, [2, 3]);
    await node.growTo(7);
    await pruneTo(node, 6);
    const [uploaded, slow] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
    proxy.handler = async (request, pass) => {
      if (request.method !== "PUT" || !request.url.endsWith("/manifest.json")) return pass();
      uploaded.resolve();
      return slow.promise.then(() => pass());
    };
    while (shipper.status().fullBackupReason === undefined) await shipper.step();
    await uploaded.promise;
    await node.growTo(9);
    await shipper.step();
    expect(shipper.status()).toMatchObject({
      shipped: { height: 3 },
      fullBackupReason: "the node has pruned block 4",
    });
    await pruneTo(node, 9);
    slow.resolve();
    await shipper.fullBackupEnded();
    await shipAt(shipper, [10]);
    const signers = [node.nodeId];
    expect(await reached({ signers })).toMatchObject({ firstHeight: 6, fullHeight: 7, height: 10 });
    const ends = (await listBackups(repository())).map(({ height, shipped }) => [
      height,
      shipped?.height,
    ]);
    expect(ends).toEqual([
      [7, 10],
      [2, 3],
    ]);
  });

  it("replaces a missing object with a backup", async () => {
    await shipAt(shipperOf(), [2, 4, 6]);
    await store.remove(NAME, (await shippedKeys())[1] ?? "");
    await shipAt(shipperOf(), [6, 8]);
    expect(await reached()).toMatchObject({ firstHeight: 1, fullHeight: 6, height: 8 });
  });
});

it("the command of copy-locally.md only reads the bucket, and includes the shipped blocks", async () => {
  root = "copied/";
  await shipAt(shipperOf(), [2, whole.store.head()?.height ?? 0]);
  const methods = new Set<string>();
  proxy.handler = (request, pass) => {
    methods.add(request.method);
    return pass();
  };
  installPrograms(scratch);
  const [create = ""] = blocksOf("guides/testing/copies.md", "Read the backup", 2);
  const place = {
    BUCKET: `s3://${NAME}/copied`,
    ENDPOINT: proxy.url,
    GENESIS_HASH: whole.genesisHash,
  };
  const env = {
    ...store.credentials,
    ...place,
    AWS_SESSION_TOKEN: "",
    AWS_REGION: "",
    no_proxy: "*",
  };
  const stored = `tar -xzf '${fromRoot("fixtures/state-1.tar.gz")}' -C stored`;
  const script = `./${create}mkdir stored; ${stored}; diff -r state stored/state`;
  await run("bash", ["-ec", script], { cwd: scratch, env, timeoutMs: WAIT_MS });
  expect([...methods]).toEqual(["GET"]);
});

it("the guide's command ships a validator's blocks, and leaves a branch that a restore gave up", async () => {
  root = "guide/";
  const network = await LocalNetwork.create(1, { emptyBlockIntervalMs: 100 });
  onTestFinished(() => network.remove());
  const validator = network.node(0);
  validator.start();
  await validator.waitForHeight(2, WAIT_MS);
  const { genesisHash } = await validator.answer();
  installPrograms(scratch);
  cpSync(network.paths.nodeKey("node-1"), join(scratch, "node-key.json"));
  const port = `${await freePort()}`;
  const [ship = "", ask = ""] = blocksOf("guides/standalone/bucket.md", "Ship blocks", 2).map(
    (block) =>
      block.replace("http://127.0.0.1:24103", opsUrlOf(validator.plan)).replace("24110", port),
  );
  const place = { BUCKET: `s3://${NAME}/guide`, ENDPOINT: proxy.url, GENESIS_HASH: genesisHash };
  const PATH = `${scratch}:${process.env["PATH"]}`;
  const env = {
    ...store.credentials,
    ...place,
    PATH,
    AWS_SESSION_TOKEN: "",
    AWS_REGION: "",
    no_proxy: "*",
  };
  const options = { cwd: scratch, env, reject: false };
  const shipping = execa("bash", ["-c", `exec ${ship.trimEnd()} --interval 200ms`], options);
  onTestFinished(() => void shipping.kill("SIGKILL"));
  const status = async () =>
    ShippingStatus.parse(JSON.parse((await execa("bash", ["-c", ask], options)).stdout));
  const shippedAfterFull = async () => {
    const { shipped, fullBackup } = await status();
    return (shipped?.height ?? 0) - (fullBackup?.height ?? Infinity);
  };
  await expect.poll(shippedAfterFull, { interval: 300 }).toBeGreaterThan(30);

  await validator.end("SIGKILL");
  await expect
    .poll(async () => (await status()).failure?.code, { interval: 300 })
    .toBe("BACKUP_SOURCE_FAILED");
  const before = await status();
  const to = repository({ genesisHash });
  expect((await checkInBucket(to, {})).backup).toMatchObject(before.shipped ?? {});
  const untilHeight = (before.fullBackup?.height ?? 0) + 2;
  rmSync(validator.dataDirectory, { recursive: true });
  const publicKey = toHex(readKeyFile(network.paths.validatorKey("node-1")).publicKey);
  const timed = (...args: string[]) =>
    run(process.execPath, [TIMED, ...args], { timeoutMs: WAIT_MS, env });
  const bucket = [
    `--bucket=${place.BUCKET}`,
    `--endpoint=${proxy.url}`,
    `--genesis-hash=${genesisHash}`,
  ];
  const into = [`--data-dir=${validator.dataDirectory}`, `--public-key=${publicKey}`];
  const { stdout } = await timed(
    "backup",
    "restore",
    ...bucket,
    ...into,
    `--until-height=${untilHeight}`,
  );
  expect(stdout).toContain(`and 2 shipped blocks: blocks 1 to ${untilHeight};`);
  expect(stdout).toContain(
    `left out the shipped blocks ${untilHeight + 1} to ${before.shipped?.height}`,
  );
  await expect(checkInBucket(to, {})).rejects.toMatchObject({ code: "BACKUP_LEFT_OUT" });
  await timed("init", "--config", network.paths.config("node-1"), `--signed-up-to=${untilHeight}`);
  validator.start();

  const isAfter = async () =>
    ((await status()).shipped?.blockTime ?? "") > (before.shipped?.blockTime ?? "");
  await expect.poll(isAfter, { interval: 300 }).toBe(true);
  expect((await status()).fullBackup).toEqual(before.fullBackup);
  shipping.kill("SIGTERM");
  expect(await shipping).toMatchObject({
    exitCode: 0,
    stdout: expect.stringMatching(/^stopped; the bucket has the blocks up to \d+$/),
    stderr: expect.stringMatching(
      /^making a backup, because the series has no .*where a restore has ended/s,
    ),
  });
  const { backup } = await checkInBucket(to, {});
  expect(await validator.rpc("getblockhash", [backup.height])).toBe(backup.blockHash);
  const proven = { lastHash: before.shipped?.blockHash };
  expect((await checkInBucket(to, proven)).backup).toMatchObject(before.shipped ?? {});
});
