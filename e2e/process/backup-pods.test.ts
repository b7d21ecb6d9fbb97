// The pods that the operator builds for a bucket, run by the real `timed` against a real chain and SeaweedFS. Each
// mount becomes a folder, and the operator's own code reads the result.

import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { openLevelStore } from "@timecoin/node/adapters/level-store/open";
import { finished } from "@timecoin/node/daemon/open-chain";
import { type ServedChain, serveChain } from "@timecoin/node/test/served-chain";
import type { KubeObject } from "@timecoin/operator/api/manifest";
import type { TimeCoinTask } from "@timecoin/operator/api/task";
import { bucketWorkerPod } from "@timecoin/operator/controllers/task/restore/bucket-pod";
import { backupPod, restoreCommandPod } from "@timecoin/operator/desired/backup/bucket-pods";
import { KEYS_FILE, keysPod } from "@timecoin/operator/desired/backup/keys-pod";
import { parseSavedMembers } from "@timecoin/operator/desired/backup/saved-members";
import { searchPod } from "@timecoin/operator/desired/backup/search-pod";
import { shippingPod } from "@timecoin/operator/desired/backup/shipping";
import { type StateSource, statePod } from "@timecoin/operator/desired/copy/state-pod";
import { MEMBERS_ANNOTATION } from "@timecoin/operator/desired/labels";
import { bucketPodFactsOf } from "@timecoin/operator/observe/backup/bucket-pods";
import { statePodFactsOf, whyNoGenesis } from "@timecoin/operator/observe/copy/copy-facts";
import {
  continuingAfter,
  genesisCommand,
  type MarkScope,
  markCommand,
} from "@timecoin/operator/plan/backup/restore";
import { genesisOf, healthyFacts } from "@timecoin/operator/test/facts-fixture";
import { argsOf, envOf } from "@timecoin/operator/test/fake-bucket";
import { readArgsOf } from "@timecoin/operator/test/fake-state-pods";
import { StateSummarySchema } from "@timecoin/protocol/genesis/inherited-state";
import { KeysFetched } from "@timecoin/runtime/daemon/stored-keys";
import { parseJson } from "@timecoin/sdk/client/http";
import { BackupGenesis, ShippingStatus } from "@timecoin/sdk/node/backup";
import { afterAll, beforeAll, expect, it } from "vitest";
import { Progress } from "../../tools/programs/progress.ts";
import { run } from "../../tools/programs/run-command.ts";
import { waitFor } from "../../tools/programs/wait-for.ts";
import { freePort } from "../harness/processes/free-port.ts";
import { TIMED } from "../harness/processes/local-network.ts";
import { LoggedProgram } from "../harness/processes/logged-program.ts";
import { ensureSeaweed, Seaweed } from "../harness/processes/seaweed.ts";

const RETAINED = 3;
const KEYS = JSON.parse(readFileSync("fixtures/stored-keys-1.json", "utf8")) as { base64: string };
const folder = mkdtempSync(join(tmpdir(), "timecoin-pods-"));
const held = new AsyncDisposableStack();
let store: Seaweed;
let chain: ServedChain;
let podCount = 0;

beforeAll(async () => {
  store = held.use(await Seaweed.start({ weed: await ensureSeaweed(new Progress()) }));
  await store.createBucket("chains");
  chain = held.use(await serveChain("fixtures/rules-2-backup.tar.gz"));
});
afterAll(async () => {
  await held.disposeAsync();
  rmSync(folder, { recursive: true });
});

function partsOf(uid = "first") {
  const healthy = healthyFacts({ spec: { expectedGenesisHash: chain.genesisHash } });
  // Below the least that a spec may ask for, because the chain is short.
  const { template } = healthy.network.spec;
  const pruning = { ...template, storage: { ...template.storage, retainBlocks: RETAINED } };
  const spec = { ...healthy.network.spec, template: pruning, discardOldBlocksOf: "demo-1" };
  const facts = { ...healthy, network: { ...healthy.network, spec } };
  const operator = { namespace: undefined, clusterDomain: "cluster.local" };
  const bucket = {
    endpoint: `${store.url}/`,
    name: "chains",
    prefix: "a/b/",
    secretRef: { name: "s3" },
  };
  const context = { network: { ...facts.network, uid }, operator };
  return { facts, context, access: { bucket, hasCa: false } };
}

/** The credentials end with a newline, as after `echo | base64`. */
function mount(pod: KubeObject, credentials = store.credentials) {
  const root = join(folder, `${++podCount}`);
  const files = {
    ...Object.fromEntries(
      Object.entries(credentials).map(([key, text]) => [`etc/bucket/${key}`, `${text}\n`]),
    ),
    "etc/timecoin/token": chain.token,
    "etc/timecoin/token-val-0": chain.token,
    "etc/timecoin/members.json": pod.metadata.annotations?.[MEMBERS_ANNOTATION] ?? "",
  };
  for (const each of ["etc/bucket", "etc/timecoin", "dev", "var/lib/timecoin"])
    mkdirSync(join(root, each), { recursive: true });
  for (const [path, text] of Object.entries(files)) writeFileSync(join(root, path), text);
  writeFileSync(join(root, "etc/timecoin", KEYS_FILE), KEYS.base64, "base64");
  const args = argsOf(pod).map((arg) =>
    arg.replace("=/", `=${root}/`).replace(/^--from=.*/, `--from=${chain.from.origin}`),
  );
  return { root, args };
}

async function runPod(pod: KubeObject, credentials = store.credentials) {
  const { root, args } = mount(pod, credentials);
  const env = Object.entries(envOf(pod)).filter(([name]) => name.startsWith("TIMED_"));
  const options = { timeoutMs: 120_000, allowFailure: true, env: Object.fromEntries(env) };
  const { exitCode, stdout, stderr } = await run(process.execPath, [TIMED, ...args], options);
  const message = readFileSync(join(root, "dev/termination-log"), "utf8");
  const containerStatuses = [{ name: "timed", state: { terminated: { exitCode, message } } }];
  const { end } = bucketPodFactsOf({ ...pod, status: { containerStatuses } });
  return { ...end, log: stdout + stderr };
}

function backUp(uid: string, credentials = store.credentials) {
  const { context, access } = partsOf(uid);
  const genesis = { ...genesisOf(4), hash: chain.genesisHash };
  const source = { member: "val-0", nodeID: chain.nodeId, address: "127.0.0.1" };
  const upload = {
    task: { name: "a", uid },
    attempt: 1,
    access,
    genesis,
    source,
    retention: { keep: 1 },
  };
  return runPod(backupPod(context, upload), credentials);
}

it("backs up, returns the genesis and the validators, and checks and restores the backup", async () => {
  const [{ backup: origin }, { backup }] = [await backUp("first"), await backUp("restored")];
  const keys = await store.keys("chains", `a/b/${chain.genesisHash}/`);
  expect(new Set(keys.map((key) => key.split("/")[3]))).toEqual(
    new Set([origin?.id, backup?.id, "log"]),
  );

  const { facts, context, access } = partsOf();
  const { log } = await runPod(restoreCommandPod(context, access, genesisCommand("a", origin?.id)));
  const { genesis, note = "", series } = BackupGenesis.parse(JSON.parse(log));
  expect(series).toMatchObject([
    { name: "restored", newestVerifiedId: backup?.id, note },
    { name: "first", newestVerifiedId: origin?.id, note },
  ]);
  expect(genesis).toBe(readFileSync(chain.genesisFile, "utf8"));
  expect(parseSavedMembers(note)?.rosterText).toBe(JSON.stringify(genesisOf(4).roster));

  const [subject] = facts.members;
  if (subject === undefined) throw new Error("the fixture has no member");
  const plan = {
    genesisHash: chain.genesisHash,
    members: [],
    steps: [],
    risks: [],
    keepsOldChain: true,
  };
  const spec = { networkRef: { name: "demo" }, action: "Restore", source: "Bucket" } as const;
  for (const isCheck of [true, false]) {
    const status = { plan, ...(isCheck ? {} : { backup }) };
    const task: TimeCoinTask = {
      name: "a",
      namespace: "chain",
      uid: "a",
      generation: 1,
      createdAtMs: 0,
      spec,
      status,
    };
    const ended = await runPod(
      bucketWorkerPod({ ...context, task }, facts, { name: "a", subject, isCheck }, access),
    );
    expect([ended.failure, ended.backup]).toEqual([undefined, backup]);
  }
  const restored = await openLevelStore({
    directory: join(folder, `${podCount}/var/lib/timecoin/chain`),
  });
  const [base, height] = [restored.base(), restored.head()?.height ?? 0];
  await finished((done) => restored.close(done));
  expect([height, height - base + 1, base > 1]).toEqual([backup?.height, RETAINED, true]);
});

/** Runs the container that reads the state, and returns what the operator takes from it. */
async function readState(source: StateSource, prepare = (_root: string): void => undefined) {
  const pod = statePod(partsOf().context, { source, validators: ["val-0"], generation: 1 });
  const { root } = mount(pod);
  mkdirSync(join(root, "work"));
  prepare(root);
  const inRoot = (args: readonly string[]) => args.map((arg) => arg.replace("=/", `=${root}/`));
  const timed = (args: readonly string[]) =>
    run(process.execPath, [TIMED, ...inRoot(args)], { timeoutMs: 120_000, allowFailure: true });
  const { exitCode, stdout, stderr } = await timed(readArgsOf(pod));
  const message = readFileSync(join(root, "dev/termination-log"), "utf8");
  const initContainerStatuses = [{ name: "read", state: { terminated: { exitCode, message } } }];
  const { read } = statePodFactsOf({ ...pod, status: { initContainerStatuses } });
  return { read, log: parseJson(stdout + stderr), timed, sendArgs: argsOf(pod) };
}

it("reads one state from the bucket, without writing, and from the claim of an ended chain", async () => {
  const { facts, context, access } = partsOf();
  await backUp("first");
  const keys = await store.keys("chains");
  const { genesisHash } = chain;
  const newest = await readState({ access, genesisHash });
  const summary = StateSummarySchema.parse(newest.log);
  const { height: untilHeight, blockHash: lastHash } = summary.state;
  expect(newest.read).toMatchObject({ blockHash: lastHash, backup: { hash: lastHash } });
  expect(whyNoGenesis(context.network, summary)).toBeUndefined();

  const [{ member } = expect.unreachable()] = facts.members;
  const backupId = newest.read?.backup?.id;
  // The last value of a flag counts, and nothing listens at this port.
  const local = [`--to=http://127.0.0.1:${await freePort()}`, "--wait=0"];
  const [again, ofClaim, missing, unsent] = await Promise.all([
    readState({ access, genesisHash, backupId, untilHeight, lastHash }),
    readState({ network: "old", member, lastHash }, (root) => {
      cpSync(dirname(chain.genesisFile), join(root, "var/lib/timecoin"), { recursive: true });
      cpSync(chain.genesisFile, join(root, "etc/timecoin/genesis.json"));
    }),
    readState({ access, genesisHash: "0".repeat(64) }),
    newest.timed([...newest.sendArgs.filter((arg) => !arg.startsWith("--to=")), ...local]),
  ]);
  expect([again.log, ofClaim.log]).toMatchObject([summary, summary]);
  expect(missing.read?.failure?.code).toBe("BACKUP_NOT_FOUND");
  expect(unsent.stderr).toContain("GENESIS_STATE_UNSENT");
  expect(await store.keys("chains")).toEqual(keys);
});

it("gives the mark of a statement to one task, and to none if the chain went on", async () => {
  const { context, access } = partsOf();
  const mark = async (holder: string, time: string, scope?: MarkScope) =>
    (
      await runPod(
        restoreCommandPod(
          context,
          access,
          markCommand("a", { use: "RecoverQuorum", holder }, time, scope),
        ),
      )
    ).failure?.code;
  const time = "2100-01-01T00:00:00Z";
  const results = await Promise.all(["one", "two"].map((holder) => mark(holder, time)));
  expect(new Set(results)).toEqual(new Set([undefined, "BACKUP_MARK_TAKEN"]));
  expect(await mark(results[0] === undefined ? "one" : "two", time)).toBeUndefined();
  expect(await mark("one", "2000-01-01T00:00:00Z")).toBe("BACKUP_CHAIN_WENT_ON");
  expect(await store.keys("chains", `a/b/${chain.genesisHash}/marks/`)).toHaveLength(1);

  // In a shared bucket each network has its own mark, and a mark without a scope still counts.
  const scope = (name: string) => ({ name, ignoredSeries: ["first", "restored", ""] });
  const early = "2000-01-01T00:00:00Z";
  const parties = ["north", "east"].map((name) => mark(name, early, scope(name)));
  expect(await Promise.all(parties)).toEqual([undefined, undefined]);
  const late = [
    mark("copy", early, scope("north")),
    mark("copy", early),
    mark("copy", time, scope("north")),
  ];
  expect(new Set(await Promise.all(late))).toEqual(new Set(["BACKUP_MARK_TAKEN"]));
});

it("finds the chain that has the id of a new network", async () => {
  const { context, access } = partsOf();
  await backUp("first");
  const { chainId } = JSON.parse(readFileSync(chain.genesisFile, "utf8")) as { chainId: string };
  const found = [chainId, "other"].map(async (id) => {
    const { spec } = context.network;
    const network = { ...context.network, spec: { ...spec, chain: { ...spec.chain, id } } };
    return (await runPod(searchPod({ ...context, network }, access))).chains;
  });
  expect(await Promise.all(found)).toMatchObject([[{ genesisHash: chain.genesisHash }], []]);
});

it("records with a mark where the chain continues", async () => {
  const { context, access } = partsOf();
  const { backup = expect.unreachable() } = await backUp("first");
  const mark = markCommand("a", { use: "RecoverQuorum", holder: "one" }, "2101-01-01T00:00:00Z");
  await runPod(restoreCommandPod(context, access, continuingAfter(backup, mark)));
  expect(await store.keys("chains", `a/b/${chain.genesisHash}/cuts/`)).toEqual([
    expect.stringContaining(`given-up-${backup.id.slice(0, 29)}`),
  ]);
});

it("stores encrypted keys, which outlast the retention of backups, and fetches them", async () => {
  const { context, access } = partsOf();
  const upload = { bucket: "", recipients: [], storedAt: "", digest: "", keyHashes: [] };
  const stored = await runPod(keysPod(context, access, { genesisHash: chain.genesisHash, upload }));
  expect([stored.failure, (await backUp("first")).failure]).toEqual([undefined, undefined]);
  const command = { name: "a", command: "fetch-keys", flags: ["--json"] } as const;
  const { log } = await runPod(restoreCommandPod(context, access, command));
  expect(KeysFetched.parse(JSON.parse(log))).toEqual({
    files: [{ name: expect.stringMatching(/^first\//), base64: KEYS.base64 }],
  });
});

it("runs the shipping pod, which reports the block that a restore would reach", async () => {
  const { context, access } = partsOf();
  const genesis = { ...genesisOf(4), hash: chain.genesisHash };
  const sources = [{ member: "val-0", nodeID: chain.nodeId }];
  const { args } = mount(shippingPod(context, { continuous: {}, access, genesis, sources }));
  const port = await freePort();
  // The last value of a flag counts.
  const local = ["--status-host=127.0.0.1", `--status-port=${port}`];
  const pod = new LoggedProgram("shipping-pod", process.execPath, [TIMED, ...args, ...local]);
  try {
    const { height } = await waitFor("the pod reports a block", 60_000, async () => {
      const status: unknown = await (await fetch(`http://127.0.0.1:${port}/status`)).json();
      const { shipped } = ShippingStatus.parse(status);
      return shipped === undefined ? { waiting: JSON.stringify(status) } : { done: shipped };
    });
    expect(height).toBe(chain.store.head()?.height);
  } finally {
    await pod.end("SIGKILL");
  }
});

it("reports wrong credentials without repeating them", async () => {
  const wrong = { ...store.credentials, AWS_SECRET_ACCESS_KEY: "not-the-secret" };
  const ended = await backUp("first", wrong);
  expect(ended.failure?.code).toBe("BUCKET_DENIED");
  for (const secret of [chain.token, ...Object.values(wrong)])
    expect(JSON.stringify(ended)).not.toContain(secret);
});
