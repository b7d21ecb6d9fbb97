// `timed backup` against a real SeaweedFS, through a proxy with faults. Most tests run its code in this process, on
// stored chains. The last ones run the commands of docs/guides/standalone/bucket.md against a validator.

import { cpSync, globSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { Readable } from "node:stream";
import { gunzipSync, gzipSync } from "node:zlib";
import { openLevelStore } from "@timecoin/node/adapters/level-store/open";
import { Bucket, type BucketOptions } from "@timecoin/node/adapters/s3/bucket";
import { type BucketFlags, openRepository } from "@timecoin/node/backup/bucket-options";
import { type CreateOptions, createBackup } from "@timecoin/node/backup/create";
import { PART_BYTES, sha256Of } from "@timecoin/node/backup/layout";
import { listBackups } from "@timecoin/node/backup/listing";
import { takeMark } from "@timecoin/node/backup/mark";
import { Repository } from "@timecoin/node/backup/repository";
import { checkInBucket, restoreFromBucket } from "@timecoin/node/backup/restore";
import { prune } from "@timecoin/node/backup/retention";
import { encodeFrame, type Frame, framesOf } from "@timecoin/node/daemon/backup/chain-stream";
import { finished } from "@timecoin/node/daemon/open-chain";
import { opsUrlOf } from "@timecoin/node/devnet/devnet-plan";
import { SeededRandom } from "@timecoin/node/test/memory/seeded-random";
import { type ServedChain, serveChain } from "@timecoin/node/test/served-chain";
import { decodeCertifiedBlock, encodeCertifiedBlock } from "@timecoin/protocol/codec/chain";
import { toHex } from "@timecoin/protocol/codec/hex";
import { readKeyFile } from "@timecoin/runtime/local-files";
import {
  BackupChecked,
  BackupCreated,
  BackupFailed,
  BackupGenesis,
} from "@timecoin/sdk/node/backup";
import { execa } from "execa";
import { afterAll, beforeAll, beforeEach, describe, expect, it } from "vitest";
import { disposableFolder } from "../../tools/cluster/cache.ts";
import { blocksOf } from "../../tools/network/guides.ts";
import { fromRoot } from "../../tools/network/product-images.ts";
import { Progress } from "../../tools/programs/progress.ts";
import { run } from "../../tools/programs/run-command.ts";
import { LocalNetwork, TIMED } from "../harness/processes/local-network.ts";
import { Payments } from "../harness/processes/payments.ts";
import { Reader } from "../harness/processes/reader.ts";
import { type S3Handler, S3Proxy, type S3Request, s3Error } from "../harness/processes/s3-proxy.ts";
import { ensureSeaweed, Seaweed } from "../harness/processes/seaweed.ts";
import { ROLE_ARN, TokenIssuer } from "../harness/processes/token-issuer.ts";

const WAIT_MS = 120_000;
const NAME = "backups";
const NEVER = new AbortController().signal;
const LIMIT = { timeoutMs: WAIT_MS };
const passAll: S3Handler = (_request, pass) => pass();

const held = new AsyncDisposableStack();
const scratch = held.use(disposableFolder("bucket-test")).path;
let store: Seaweed;
let proxy: S3Proxy;
let chain: ServedChain;
let issuer: TokenIssuer;
/** Each test has a prefix and a data directory of its own. */
let [tests, root, dataDir] = [0, "", ""];

beforeAll(async () => {
  issuer = held.use(await TokenIssuer.start());
  const weed = await ensureSeaweed(new Progress());
  store = held.use(await Seaweed.start({ weed, iam: issuer.seaweedIam() }));
  await store.createBucket(NAME);
  proxy = held.use(await S3Proxy.start(store.url));
  chain = held.use(await serveChain("fixtures/rules-2-backup.tar.gz"));
  await store.write(NAME, "first", new Uint8Array(100_000));
});
afterAll(() => held.disposeAsync());
beforeEach(() => {
  tests += 1;
  [root, dataDir] = [`test ${tests}+ü(!)/`, join(scratch, `data-${tests}`)];
  proxy.handler = passAll;
  proxy.requests.length = 0;
});

const credentials = () => ({
  accessKeyId: store.credentials.AWS_ACCESS_KEY_ID,
  secretAccessKey: store.credentials.AWS_SECRET_ACCESS_KEY,
});
const bucketOf = (options: Partial<BucketOptions> = {}): Bucket =>
  new Bucket({
    endpoint: new URL(proxy.url),
    name: NAME,
    region: "us-east-1",
    isVirtualHosted: false,
    credentials,
    signal: NEVER,
    backoffMs: 0,
    ...options,
  });
const repositoryOf = ({ genesisHash }: Pick<ServedChain, "genesisHash"> = chain, options = {}) =>
  new Repository(bucketOf(options), root, genesisHash);
const create = (options: Partial<CreateOptions> = {}, source = chain, to = repositoryOf(source)) =>
  createBackup(to, { ...source, signal: NEVER, ...options });
const states = async () => (await listBackups(repositoryOf())).map(({ id, state }) => [id, state]);
const keys = () => store.keys(NAME, root);
/** A failed backup leaves its ranges for the next one. */
const snapshotKeys = async () => (await keys()).filter((key) => !key.includes("/log/"));
const keyOf = (id: string, name: string) => repositoryOf().keyOf(id, name);
const is = (request: Pick<S3Request, "method" | "url">, method: string, name: string) =>
  request.method === method && request.url.includes(name);
const failure = (code: string, text: string) => ({ code, message: expect.stringContaining(text) });

const flipped = (bytes: Buffer, at = bytes.length >> 1): Buffer =>
  Buffer.from(bytes.with(at, (bytes[at] ?? 0) ^ 1));

async function headIn(directory: string) {
  const opened = await openLevelStore({
    directory: join(directory, "chain"),
    audit: "full",
    refusesDamage: true,
  });
  const found = { head: opened.head(), base: opened.base(), outputs: opened.utxoCount() };
  await finished((done) => opened.close(done));
  return found;
}
const headOf = ({ store: own }: ServedChain) => ({
  head: own.head(),
  base: own.base(),
  outputs: own.utxoCount(),
});

/** Faults that pass. Those that come after the request lose only its response. */
const PASSING: readonly S3Handler[] = [
  () => "reset",
  () => s3Error(503, "SlowDown"),
  () => s3Error(400, "RequestTimeout"),
  () => ({ status: 502, body: "<h1>Bad Gateway</h1>" }),
  () => ({ status: 200, body: `  \n${String(s3Error(200, "InternalError").body)}` }),
  (_request, pass) => pass().then(() => "reset" as const),
  (_request, pass) => pass().then((reply) => ({ ...reply, isCut: true })),
];

describe("a backup", () => {
  it.each(["fixtures/rules-2-backup.tar.gz", "fixtures/b1dcf56a/devnet.tar.gz"])(
    "of %s restores the same chain",
    async (fixture) => {
      await using source = await serveChain(fixture);
      const { backup } = await create({ partBytes: 2_000, note: "a note" }, source);
      const written = proxy.requests.filter(({ method }) => method === "PUT");
      expect(written.map(({ url }) => url.split("?")[0]?.split("/").at(-1)).join(" ")).toMatch(
        /^genesis.json (part-\d{8}.gz ){2,}\d{14}-\S+.gz proof.gz manifest.json store-check-\w+ verified.json$/,
      );
      const genesisFile = join(dataDir, "genesis.json");
      const restored = await restoreFromBucket(repositoryOf(source), { dataDir, genesisFile });
      expect(restored).toEqual({ backup, provenBy: "Genesis" });
      expect(await headIn(dataDir)).toEqual(headOf(source));
      expect(readFileSync(genesisFile)).toEqual(readFileSync(source.genesisFile));
    },
  );

  it("of a pruned node whose validators have changed is proven by its signer or its last hash", async () => {
    await using source = await serveChain("fixtures/11f3838a/devnet.tar.gz");
    const base = (source.store.head()?.height ?? 0) - 1;
    while (source.store.base() < base) await finished((done) => source.store.prune(base, done));
    const { backup, provenBy } = await create({}, source);
    expect([backup.firstHeight, provenBy]).toEqual([base, "Signer"]);
    const repository = repositoryOf(source);
    const stranger = restoreFromBucket(repository, { dataDir, signers: ["ab".repeat(20)] });
    await expect(stranger).rejects.toMatchObject(
      failure("BACKUP_UNPROVEN", "without some old blocks"),
    );
    expect(await checkInBucket(repository, { lastHash: backup.blockHash })).toMatchObject({
      provenBy: "LastHash",
    });
    const signers = [source.nodeId];
    await expect(checkInBucket(repository, { signers, lastHash: "cd".repeat(32) })).rejects.toThrow(
      ", not cdcd",
    );
    await restoreFromBucket(repository, { dataDir, signers });
    expect(await headIn(dataDir)).toEqual(headOf(source));
  });

  it.each(["part-00000000.gz", "manifest.json", "genesis.json", "proof.gz", "/small/0"])(
    "is not marked if the store returns another %s, and leaves nothing",
    async (name) => {
      proxy.handler = async (request, pass) => {
        const reply = await pass();
        return is(request, "GET", name)
          ? { ...reply, body: flipped(Buffer.from(reply.body ?? "")) }
          : reply;
      };
      await expect(create()).rejects.toMatchObject({
        code: expect.stringMatching(/^BACKUP_(DAMAGED|FOREIGN)$/),
      });
      expect(proxy.requests.filter((request) => is(request, "PUT", "verified.json"))).toEqual([]);
      expect(await snapshotKeys()).toEqual([]);
    },
  );

  it("is not made from a node of another chain", async () => {
    const other = repositoryOf({ genesisHash: "ab".repeat(32) });
    await expect(create({}, chain, other)).rejects.toMatchObject({ code: "BACKUP_FOREIGN" });
    expect(await keys()).toEqual([]);
  });
});

/** With the flags and variables of the command. */
const opened = (flags: Partial<BucketFlags>, env = {}) =>
  openRepository(
    {
      bucket: `s3://${NAME}/${root}`,
      endpoint: proxy.url,
      genesisHash: chain.genesisHash,
      ...flags,
    },
    NEVER,
    { ...store.credentials, ...env },
  );

/** All that a lost cluster needs of a store. */
async function backUpAndMark(repository: Repository): Promise<void> {
  const { backup } = await create({}, chain, repository);
  expect(await checkInBucket(repository, {})).toMatchObject({ backup });
  await takeMark(repository, { name: "RecoverQuorum-1", holder: "a" });
  await expect(
    takeMark(repository, { name: "RecoverQuorum-1", holder: "b" }),
  ).rejects.toMatchObject({
    code: "BACKUP_MARK_TAKEN",
  });
}

describe("a store", () => {
  const SSE = "x-amz-server-side-encryption";
  const DENIED = s3Error(403, "AccessDenied");
  const refusing =
    (isRefused: (request: S3Request) => boolean, reply = DENIED): S3Handler =>
    (request, pass) =>
      isRefused(request) ? reply : pass();
  const isConditional = ({ headers }: S3Request) => "if-none-match" in headers;
  const listing =
    (query: string, edit: (page: string) => string): S3Handler =>
    async (request, pass) => {
      const reply = await pass();
      return request.url.includes(query) ? { ...reply, body: edit(String(reply.body)) } : reply;
    };
  const CONTENTS = /<Contents>.*<\/Contents>/s;

  it("works if it allows one write for each key, also if a response is lost", async () => {
    const written = new Set<string>();
    proxy.handler = async ({ method, url }, pass) => {
      if (method !== "PUT") return await pass();
      if (written.has(url)) return DENIED;
      written.add(url);
      const reply = await pass();
      return url.includes("/marks/") ? reply : "reset";
    };
    await backUpAndMark(repositoryOf());
  });

  it("keeps an early mark without a conditional write", async () => {
    proxy.handler = async (request, pass) => {
      if (is(request, "GET", "delimiter"))
        await store.write(NAME, `${repositoryOf().prefix}marks/a`, "early\n");
      return isConditional(request) ? s3Error(501, "NotImplemented") : await pass();
    };
    await expect(takeMark(repositoryOf(), { name: "a", holder: "late" })).rejects.toMatchObject({
      code: "BACKUP_MARK_TAKEN",
    });
  });

  it("works if it demands encryption", async () => {
    proxy.handler = refusing(({ method, headers }) => method === "PUT" && !(SSE in headers));
    await expect(create()).rejects.toMatchObject({ action: expect.stringContaining("--sse") });
    await backUpAndMark(opened({ sse: "aes256" }));
  });

  it("works with Object Lock", async () => {
    await store.createLockedBucket("locked");
    await backUpAndMark(opened({ bucket: "s3://locked" }));
  });

  it.each<[string, S3Handler, string]>([
    ["denies the write of a mark", refusing(isConditional), "marks/store-check-"],
    [
      "hides that an object is missing",
      async (_request, pass) => pass().then((reply) => (reply.status === 404 ? DENIED : reply)),
      "GET s3://",
    ],
    [
      "rejects start-after",
      refusing(({ url }) => url.includes("start-after"), s3Error(501, "NotImplemented")),
      "NotImplemented",
    ],
    [
      "loses keys after start-after",
      listing("start-after", (page) => page.replace(CONTENTS, "")),
      "for start-after",
    ],
    [
      "has no folders",
      listing("delimiter", (page) => page.replace(/<CommonPrefixes>.*<\/CommonPrefixes>/s, "")),
      "with a delimiter",
    ],
    [
      "lists in another order",
      listing("list-type", (page) =>
        page.replace(CONTENTS, (all) =>
          all
            .split(/(?=<Contents>)/)
            .toReversed()
            .join(""),
        ),
      ),
      "in ascending order",
    ],
  ])("fails the first backup if it %s", async (_what, handler, words) => {
    proxy.handler = handler;
    await expect(create()).rejects.toThrow(
      new RegExp(`^a restore from this store would fail: .*${words}`),
    );
    expect(await snapshotKeys()).toEqual([]);
  });

  it("gives a role that cannot delete to a web identity, which tries a mark only once", async () => {
    const webIdentityTokenFile = join(scratch, "token");
    const flags = { stsEndpoint: store.url, roleArn: ROLE_ARN, webIdentityTokenFile };
    const keyless = () => opened(flags, { AWS_ACCESS_KEY_ID: "", AWS_SECRET_ACCESS_KEY: "" });
    writeFileSync(webIdentityTokenFile, issuer.token());
    await backUpAndMark(keyless());
    await create({}, chain, keyless());
    expect((await keys()).filter((key) => key.includes("/marks/store-check-"))).toHaveLength(1);
    writeFileSync(webIdentityTokenFile, issuer.token("another audience"));
    await expect(listBackups(keyless())).rejects.toMatchObject(
      failure("BUCKET_DENIED", "AssumeRoleWithWebIdentity"),
    );
  });
});

describe("a restore refuses, and keeps the chain,", () => {
  const PART = "part-00000000.gz";
  type Harm = (id: string) => Promise<void>;
  const edit =
    (name: string, change: (bytes: Buffer) => Buffer | string): Harm =>
    async (id) =>
      await store.write(NAME, keyOf(id, name), change(await store.read(NAME, keyOf(id, name))));
  const replace = (name: string, from: string | RegExp, to: string) =>
    edit(name, (bytes) => String(bytes).replace(from, to));
  const lose =
    (name: string): Harm =>
    (id) =>
      store.remove(NAME, keyOf(id, name));

  /** As someone who can write to the bucket, and corrects every checksum. */
  const forge =
    (change: (frames: Frame[]) => Frame[] | Buffer, fields = {}): Harm =>
    async (id) => {
      const read = (name: string) => store.read(NAME, keyOf(id, name));
      const changed = change(
        await Array.fromAsync(framesOf(Readable.from([gunzipSync(await read(PART))]))),
      );
      const part = gzipSync(
        Array.isArray(changed) ? Buffer.concat(changed.map(encodeFrame)) : changed,
      );
      const parts = { count: 1, sizeBytes: part.length, sha256: sha256Of(part) };
      const manifest = JSON.stringify({
        ...JSON.parse(String(await read("manifest.json"))),
        parts,
        ...fields,
      });
      await store.write(NAME, keyOf(id, PART), part);
      await store.write(NAME, keyOf(id, "manifest.json"), manifest);
      await replace("verified.json", /[0-9a-f]{64}/, sha256Of(Buffer.from(manifest)))(id);
    };
  const forgeFrame = (index: number, change: (payload: Buffer) => Uint8Array) =>
    forge((frames) =>
      frames.map((frame, i) =>
        i === index ? { ...frame, payload: change(Buffer.from(frame.payload)) } : frame,
      ),
    );
  const unsigned = (payload: Buffer): Uint8Array => {
    const { block, certificate } = decodeCertifiedBlock(Uint8Array.from(payload));
    return encodeCertifiedBlock({
      block,
      certificate: { ...certificate, signatures: certificate.signatures.toReversed() },
    });
  };

  let [id, objects] = ["", new Map<string, Buffer>()];
  const directory = join(scratch, "kept");
  beforeAll(async () => {
    root = "whole/";
    ({ id } = (await create()).backup);
    await restoreFromBucket(repositoryOf(), { dataDir: directory });
    objects = new Map();
    for (const key of await keys())
      objects.set(key.slice(root.length), await store.read(NAME, key));
  });
  beforeEach(async () => {
    await Promise.all([...objects].map(([key, bytes]) => store.write(NAME, root + key, bytes)));
  });

  it.each<[string, Harm, string, string]>([
    ["a flipped bit", edit(PART, flipped), "BACKUP_DAMAGED", `${PART}: it cannot be unpacked`],
    [
      "a bit that gzip ignores",
      edit(PART, (bytes) => flipped(bytes, 4)),
      "BACKUP_DAMAGED",
      "the hash in its manifest",
    ],
    [
      "a shortened part",
      edit(PART, (bytes) => bytes.subarray(1)),
      "BACKUP_DAMAGED",
      "its manifest lists 1 of",
    ],
    ["a lost part", lose(PART), "BACKUP_INCOMPLETE", "has 0 parts"],
    ["a lost manifest", lose("manifest.json"), "BACKUP_INCOMPLETE", "manifest.json is missing"],
    ["a lost mark", lose("verified.json"), "BACKUP_INCOMPLETE", "no verified backup"],
    [
      "an edited manifest",
      replace("manifest.json", '"createdAt":"2', '"createdAt":"1'),
      "BACKUP_DAMAGED",
      "has changed since",
    ],
    [
      "a huge manifest",
      edit("manifest.json", () => " ".repeat(300_000)),
      "BACKUP_DAMAGED",
      "has more than",
    ],
    [
      "a later format",
      replace("manifest.json", "backup/4", "backup/5"),
      "FORMAT_VERSION",
      "bucket-backup/5",
    ],
    [
      "another genesis",
      replace("genesis.json", /"nonce": *"\w+"/, `"nonce":"${"0".repeat(64)}"`),
      "BACKUP_FOREIGN",
      "genesis.json",
    ],
    [
      "another chain's manifest",
      forge((same) => same, { genesisHash: "ab".repeat(32) }),
      "BACKUP_FOREIGN",
      "another genesis hash",
    ],
    [
      "a false signer",
      forge((same) => same, { signature: "ab".repeat(64) }),
      "BACKUP_DAMAGED",
      "signature is false",
    ],
    [
      "a part that unpacks without end",
      forge(() => Buffer.alloc(PART_BYTES + 1)),
      "BACKUP_DAMAGED",
      "cannot be unpacked",
    ],
    ["a garbled head", forgeFrame(0, (bytes) => bytes.subarray(9)), "BACKUP_DAMAGED", "the head: "],
    [
      "an output with another owner",
      forgeFrame(1, (bytes) => flipped(bytes, 50)),
      "BACKUP_UNPROVEN",
      "unspent outputs",
    ],
    [
      "a repeated output",
      forge((all) => all.toSpliced(1, 0, ...all.slice(1, 2))),
      "BACKUP_DAMAGED",
      "out of order",
    ],
    [
      "a false certificate",
      forgeFrame(2, unsigned),
      "BACKUP_UNPROVEN",
      "certificate does not hold",
    ],
    ["a lost proof", lose("proof.gz"), "BACKUP_INCOMPLETE", "proof.gz is missing"],
    ["a changed proof", edit("proof.gz", flipped), "BACKUP_DAMAGED", "the hash in its manifest"],
    [
      "a missing end",
      forge((all) => all.slice(0, -1)),
      "BACKUP_DAMAGED",
      "ends before the last block",
    ],
  ])("%s", async (_what, harm, code, text) => {
    await harm(id);
    const files = () => globSync("chain*/**", { cwd: directory }).toSorted();
    const before = files();
    await expect(restoreFromBucket(repositoryOf(), { dataDir: directory })).rejects.toMatchObject(
      failure(code, text),
    );
    expect(files()).toEqual(before);
  });

  it("a directory or a genesis file of another chain", async () => {
    await run(
      "tar",
      [
        "-xzf",
        fromRoot("fixtures/11f3838a/devnet.tar.gz"),
        "-C",
        scratch,
        "node-1",
        "genesis.json",
      ],
      LIMIT,
    );
    const other = { dataDir: join(scratch, "node-1/data") };
    for (const file of ["wal", "sign-state"]) {
      await expect(restoreFromBucket(repositoryOf(), other)).rejects.toMatchObject(
        failure("BACKUP_FOREIGN", file),
      );
      rmSync(join(other.dataDir, file));
    }
    const genesisFile = join(scratch, "genesis.json");
    await expect(restoreFromBucket(repositoryOf(), { dataDir, genesisFile })).rejects.toMatchObject(
      { code: "GENESIS_INVALID" },
    );
  });

  it("an older backup in place of a damaged newest one, unless it is named", async () => {
    await lose(PART)((await create()).backup.id);
    await expect(restoreFromBucket(repositoryOf(), { dataDir })).rejects.toMatchObject({
      code: "BACKUP_INCOMPLETE",
    });
    expect(await prune(repositoryOf(), { keep: 1 })).toEqual({ kept: 1, deleted: 0 });
    const named = await restoreFromBucket(repositoryOf(), {
      dataDir: directory,
      id,
      keepOld: true,
    });
    expect(named.oldChain).toBe(join(directory, "chain.before-restore-1"));
  });
});

describe("retention", () => {
  /** Two blocks, so that many runs are cheap. */
  let short: ServedChain;
  beforeAll(async () => {
    short = held.use(await serveChain("fixtures/rules-2-backup.tar.gz"));
    const base = (short.store.head()?.height ?? 0) - 1;
    while (short.store.base() < base) await finished((done) => short.store.prune(base, done));
  });
  const make = async (options: Partial<CreateOptions> = {}) =>
    (await create(options, short)).backup.id;
  const idIn = (url: string) => /\d{8}T\d{6}Z-[^/]+/.exec(url)?.[0] ?? "";

  /** Returns the deletions that hit the newest backup whose mark has reached the store. */
  function watch(handler: S3Handler): string[] {
    let newest = "";
    const violations: string[] = [];
    proxy.handler = (request, pass) =>
      handler(request, () => {
        const id = idIn(request.url);
        if (is(request, "PUT", "verified.json") && id > newest) newest = id;
        if (request.method === "DELETE" && id !== "" && id === newest) violations.push(request.url);
        return pass();
      });
    return violations;
  }

  it("keeps N, removes leftovers, and touches nothing else", async () => {
    const [newer, leftover, old, series] = [
      await make(),
      await make(),
      await make(),
      await make({ series: "b" }),
    ];
    await store.remove(NAME, keyOf(leftover, "manifest.json"));
    await store.write(NAME, keyOf(newer, "manifest.json"), '{"type":"timecoin/bucket-backup/5"}');
    const { prefix } = repositoryOf();
    const foreign = [
      keyOf(old, "notes.txt"),
      keyOf(old, "deeper/manifest.json"),
      `${prefix}marks/a`,
      `${prefix.slice(0, -1)}0/${old}/manifest.json`,
      `${root}${old}/genesis.json`,
    ];
    for (const key of foreign) await store.write(NAME, key, "not a backup");
    const first = await make();
    const { backup, pruned } = await create({ keep: 2 }, short);
    expect(pruned).toEqual({ kept: 2, deleted: 2 });
    expect(await states()).toEqual([
      [backup.id, "Verified"],
      [first, "Verified"],
      [series, "Verified"],
      [newer, "Unsupported"],
    ]);
    expect(await keys()).toEqual(expect.arrayContaining(foreign));
  });

  it.each<[string, ReturnType<typeof s3Error>]>([
    ["AccessDenied", s3Error(403, "AccessDenied")],
    ["is still there", { status: 204 }],
  ])("reports a failed deletion (%s), and tries again the next time", async (text, reply) => {
    await make();
    proxy.handler = (request, pass) => (is(request, "DELETE", "part-") ? reply : pass());
    const { backup, pruned } = await create({ keep: 1 }, short);
    expect(pruned).toEqual({ kept: 1, deleted: 0, failure: failure("BACKUP_DELETE_FAILED", text) });
    proxy.handler = passAll;
    expect(await prune(repositoryOf(), { keep: 1 })).toEqual({ kept: 1, deleted: 1 });
    expect(await states()).toEqual([[backup.id, "Verified"]]);
  });

  it("leaves a whole newest backup after a crash at each write", async () => {
    await make();
    for (let [last, isDone] = [1, false]; !isDone; last++) {
      let writes = 0;
      // The last write reaches the store. The run learns nothing of it, and can do nothing more.
      proxy.handler = async (request, pass) => {
        const reply = writes < last ? await pass() : undefined;
        if (request.method !== "GET") writes += 1;
        return writes < last && reply !== undefined ? reply : s3Error(403, "Crashed");
      };
      await Promise.allSettled([make({ keep: 1 })]);
      isDone = writes < last;
      proxy.handler = passAll;
      expect(await checkInBucket(repositoryOf(), {})).toMatchObject({ provenBy: "Genesis" });
      await make({ keep: 1 });
      expect(await snapshotKeys()).toHaveLength(5);
    }
  });

  it("fails a slow run whose backup a newer one has removed, and keeps the newer", async () => {
    const [arrived, resumed] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
    proxy.handler = async (request, pass) => {
      if (!is(request, "PUT", "verified.json")) return await pass();
      proxy.handler = passAll;
      arrived.resolve();
      return await resumed.promise.then(() => pass());
    };
    const slow = make({ keep: 1 });
    await arrived.promise;
    const newer = await make({ keep: 1 });
    resumed.resolve();
    await expect(slow).rejects.toMatchObject({ code: "BACKUP_INCOMPLETE" });
    expect((await states()).filter(([, state]) => state === "Verified")).toEqual([
      [newer, "Verified"],
    ]);
  });

  it.each([1, 2])(
    "never deletes the newest while runs overlap and requests fail, seed %i",
    async (seed) => {
      const random = new SeededRandom(seed);
      const violations = watch((request, pass) => {
        if (random.chance(15)) return s3Error(403, "AccessDenied");
        return (PASSING[random.below(5 * PASSING.length)] ?? passAll)(request, pass);
      });
      const runs = async (work: () => Promise<unknown>): Promise<void> => {
        for (let i = 0; i < 4; i++) await Promise.allSettled([work()]);
      };
      await Promise.all([
        runs(() => create({ keep: 1, partBytes: 2_000 }, short)),
        runs(() => create({ keep: 1 })),
        runs(() => prune(repositoryOf(), { keep: 1 })),
      ]);
      expect(violations).toEqual([]);
      proxy.handler = passAll;
      if ((await keys()).some((key) => key.endsWith("verified.json")))
        await checkInBucket(repositoryOf(), {});
      const id = await make({ keep: 1, discardOldBlocks: true });
      expect(await states()).toEqual([[id, "Verified"]]);
    },
  );
});

describe("the commands, on a validator that prunes and takes payments,", () => {
  let network: LocalNetwork;
  let reader: Reader;
  let [genesisHash, publicKey] = ["", ""];
  const PRUNING = ["--store-snapshot-every-blocks=10", "--store-retain-blocks=30"];
  const node = () => network.node(0);
  const at = (name: string) => join(reader.directory, name);

  beforeAll(async () => {
    network = await LocalNetwork.create(1, { emptyBlockIntervalMs: 50 });
    held.defer(() => network.remove());
    reader = await Reader.create();
    held.defer(() => reader.remove());
    cpSync(network.paths.nodeKey("node-1"), at("node-key.json"));
    // A snapshot holds pruning back, and this height is followed by none for a while.
    node().start("--consensus-stop-height=41");
    await node().waitForHeight(41, WAIT_MS);
    await node().end("SIGTERM");
    node().start(...PRUNING);
    await node().waitForHeight(42, WAIT_MS);
    ({ genesisHash } = await node().answer());
    publicKey = toHex(readKeyFile(network.paths.validatorKey("node-1")).publicKey);
  });

  const env = () => ({ ...store.credentials, AWS_SESSION_TOKEN: "", AWS_REGION: "" });
  function type(commands: string): Promise<string> {
    const own = {
      ...env(),
      BUCKET: `s3://${NAME}/guide`,
      ENDPOINT: proxy.url,
      OPS: opsUrlOf(node().plan),
      GENESIS_HASH: genesisHash,
      PUBLIC_KEY: publicKey,
    };
    const variables = Object.entries(own).map(([name, value]) => `export ${name}='${value}'\n`);
    writeFileSync(at("variables"), variables.join(""));
    return reader.type(`. ./variables\n${commands.replace("http://127.0.0.1:24103", "$OPS")}`);
  }
  async function timed(args: readonly string[], more: Partial<Parameters<typeof run>[2]> = {}) {
    const where = [
      "--bucket",
      `s3://${NAME}/guide`,
      "--endpoint",
      proxy.url,
      "--genesis-hash",
      genesisHash,
    ];
    const line = [
      TIMED,
      "backup",
      args[0] ?? "",
      ...where,
      "--json",
      "--report-file",
      at("report"),
      ...args.slice(1),
    ];
    const result = await run(process.execPath, line, {
      ...LIMIT,
      env: env(),
      allowFailure: true,
      ...more,
    });
    const [printed, report] = [result.stdout, readFileSync(at("report"), "utf8")].map(
      (text): unknown => JSON.parse(text),
    );
    return { ...result, printed, report };
  }
  const creating = () => [
    "create",
    "--from",
    opsUrlOf(node().plan),
    "--token-file",
    at("backup-token"),
  ];

  it("back it up while it commits, and put no secret into the bucket", async () => {
    await using payments = new Payments(network, () => network.nodes, 50);
    const baseOf = async () =>
      (await node().rpc<{ baseHeight: number }>("getblockchaininfo")).baseHeight;
    await expect.poll(async () => payments.final > 0 && (await baseOf()) > 1).toBe(true);
    expect(await type(blocksOf("bucket", "Make a backup", 2).join(""))).toMatch(
      /^verified .*\nkept 1, deleted 0\n$/,
    );
    expect(await type(blocksOf("bucket", "List and check").join(""))).toMatch(
      /Verified .*\nchecked /,
    );
    root = "guide/";
    const objects = await Promise.all(
      (await keys()).map(async (key) => {
        const bytes = await store.read(NAME, key);
        return key.endsWith(".gz") ? gunzipSync(bytes) : bytes;
      }),
    );
    const seeds = [network.paths.nodeKey, network.paths.validatorKey].map(
      (path) => readKeyFile(path("node-1")).seed,
    );
    const token = Buffer.from(readFileSync(at("backup-token"), "utf8").trim(), "hex");
    const secrets = [...seeds.map((seed) => Buffer.from(seed)), token].flatMap((bytes) => [
      bytes,
      bytes.toString("hex"),
      bytes.toString("base64"),
    ]);
    const all = Buffer.concat(objects);
    expect(all.includes(Buffer.from(publicKey, "hex"))).toBe(true);
    for (const secret of [
      ...secrets,
      store.credentials.AWS_SECRET_ACCESS_KEY,
      "sign-state",
      "TIMEWAL",
    ])
      expect(all.includes(secret)).toBe(false);
    expect(node().log()).not.toContain(token.toString("hex"));
  });

  it("report a failed deletion beside the new backup, and keep a key out of the note", async () => {
    writeFileSync(at("note"), "four validators\n");
    proxy.handler = (request, pass) =>
      request.method === "DELETE" ? s3Error(403, "AccessDenied") : pass();
    const made = await timed([...creating(), "--keep", "1", "--note-file", at("note")]);
    expect(made).toMatchObject({
      exitCode: 1,
      report: made.printed,
      stderr: expect.stringContaining("BACKUP_DELETE_FAILED"),
    });
    const { backup, pruned } = BackupCreated.parse(made.printed);
    expect(pruned?.failure?.code).toBe("BACKUP_DELETE_FAILED");
    const shown = BackupGenesis.parse((await timed(["genesis"])).printed);
    expect(shown).toMatchObject({
      backup,
      genesis: network.genesisText,
      note: "four validators\n",
    });
    writeFileSync(at("identity"), "# created: today\nAGE-SECRET-KEY-1QQQQ\n");
    for (const secret of ["node-key.json", "identity"]) {
      const { report } = await timed([...creating(), "--note-file", at(secret)]);
      expect(BackupFailed.parse(report).error).toEqual(failure("CLI_USAGE", "holds a key"));
    }
  });

  it("remove their objects on a signal", async () => {
    root = "guide/";
    const before = await snapshotKeys();
    const child = execa(
      process.execPath,
      [
        TIMED,
        "backup",
        ...creating(),
        "--bucket",
        `s3://${NAME}/guide`,
        "--endpoint",
        proxy.url,
        "--genesis-hash",
        genesisHash,
      ],
      { env: env(), reject: false },
    );
    proxy.handler = (request, pass) =>
      is(request, "PUT", "manifest.json") && child.kill("SIGTERM") ? "silence" : pass();
    expect(await child).toMatchObject({
      exitCode: 1,
      stderr: expect.stringContaining("BACKUP_INTERRUPTED"),
    });
    expect(await snapshotKeys()).toEqual(before);
  });

  it("restore it without touching its sign state, and into an empty directory, where it signs nothing", async () => {
    const restoring = [
      "restore",
      "-d",
      node().dataDirectory,
      "--public-key",
      publicKey,
      "--keep-old",
    ];
    expect((await timed(restoring)).report).toMatchObject({ error: { code: "DATA_DIR_LOCKED" } });
    await node().end("SIGKILL");
    expect((await timed([...creating(), "--connect-timeout=0"])).report).toMatchObject({
      error: { code: "BACKUP_SOURCE_FAILED" },
    });
    const signState = () => readFileSync(join(node().dataDirectory, "sign-state"));
    const before = signState();
    const { backup } = BackupChecked.parse((await timed(restoring)).printed);
    expect(signState()).toEqual(before);
    expect(await type(blocksOf("guides/standalone/bucket.md", "Restore").join(""))).toContain(
      `restored ${backup.id}`,
    );
    expect(readFileSync(at("genesis.json"), "utf8")).toBe(network.genesisText);
    rmSync(node().dataDirectory, { recursive: true });
    cpSync(at("data"), node().dataDirectory, { recursive: true });
    node().start(...PRUNING);
    await expect.poll(async () => (await node().answer()).self.notSigning).toMatch(/sign state/);
    expect(await node().answer()).toMatchObject({
      height: backup.height,
      blockHash: backup.blockHash,
    });
  });
});
