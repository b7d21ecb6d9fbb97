// `rehearse` on the fake API server. The tests of the command play the operator for the copy; the last one gives the
// copy and its experiment to the real controllers.
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { RunResult } from "@timecoin/chaos/plan/runner-protocol";
import { afterEach, beforeAll, beforeEach, expect, it } from "vitest";
import { parse } from "yaml";
import { BUCKET, HOURLY, type Spec } from "../../../test/backup-bench.ts";
import { ExperimentBench } from "../../../test/experiment-bench.ts";
import { ExperimentKubectl, passedResult } from "../../../test/experiment-kubectl.ts";
import { VAULT } from "../../../test/fake-signers.ts";
import { OperatorBench, OWNED } from "../../../test/operator-bench.ts";
import { NetworkSpecSchema } from "../../api/network-spec.ts";
import { isRehearsal } from "../../api/rehearsal-name.ts";
import { rfc3339 } from "../../api/rfc3339.ts";
import { unfinished } from "../../controllers/chaos/states.ts";
import { KINDS } from "../../kube/kinds.ts";
import type { JsonObject, KubeObject } from "../../kube/types.ts";
import { PluginError } from "../errors.ts";

const HASH = "0a".repeat(32);
const [OLD, NEW] = ["registry.example:5000/timed:1.3.0", "registry.example/timed:1.5.0"];
const AT = rfc3339(0);
const LAST = { id: "1-70", height: 70, hash: HASH, blockTime: AT, firstHeight: 1, sizeBytes: 1 };
const COPIED = {
  genesisHash: HASH,
  height: 70,
  payoutBlocks: 1,
  blockHash: HASH,
  backupId: LAST.id,
};
const STATUS = {
  chain: { genesisHash: HASH },
  upgrade: { stable: OLD },
  rules: { version: 3, since: 0, hasVotes: true },
  backup: { bucket: "s3://backups", last: { ...LAST, verifiedAt: AT } },
};
const SHAPE = {
  resources: { requests: { cpu: "1", memory: "1Gi" }, limits: { memory: "1Gi" } },
  settings: { mempool: { maxTxs: 30_000 } },
};
/** Each value with "secret" in it would link a copy to the original. */
const LINKS = {
  metadata: { labels: { app: "secret-service" } },
  scheduling: { priorityClassName: "secret-priority" },
  sidecars: [{ name: "secret-sidecar", image: "publisher:1" }],
  volumes: [{ name: "shared", persistentVolumeClaim: { claimName: "secret-claim" } }],
};
const PRODUCTION = {
  chain: { id: "secret-1", profile: "Mainnet", genesis: { create: { blockInterval: "500ms" } } },
  expectedGenesisHash: HASH,
  validators: {
    replicas: 7,
    groups: [{ name: "east", template: LINKS }],
    signer: { vault: { ...VAULT, role: "secret-role" } },
    members: [{ name: "val-1", state: "Stop", image: "secret:1" }],
    keys: { source: "Import" },
    membership: { treasurySecretRef: { name: "secret-treasury" } },
  },
  fullNodes: [{ name: "archive", replicas: 1, archive: true, template: LINKS }],
  upgrade: { canary: 3, observe: "2m", hold: true },
  template: { ...SHAPE, ...LINKS, storage: { size: "30Gi", retainBlocks: 3_000 } },
  latency: { preset: "aws-13", regions: [{ name: "London" }] },
  backup: { ...HOURLY, continuous: {} },
  expose: { rpc: { ingress: { host: "secret.example.org" } } },
  chaos: { policy: "Forbidden" },
} as Spec;

let bench: OperatorBench;
let kubectl: ExperimentKubectl;
let passed: RunResult;
let out: string;
/** The conditions of the copy, for each read of it. The last entry stays. */
let states: (readonly object[])[];

const condition = (type: string, status: string, reason: string, message: string) => ({
  type,
  status,
  reason,
  message,
  lastTransitionTime: AT,
  observedGeneration: 1,
});
const COPYING = [condition("Ready", "False", "Copying", "a pod reads the backup")];
const READY = [condition("Ready", "True", "Ready", "blocks are decided")];

const copies = () => bench.names("TimeCoinNetwork").filter(isRehearsal);
const setStatus = (name: string, status: object) =>
  bench.change("TimeCoinNetwork", name, (object) => ({ ...object, status: status as JsonObject }));

function playOperator(call: string): void {
  const [name] = copies();
  if (name === undefined || call !== `get timecoinnetworks ${name}`) return;
  const conditions = states.length > 1 ? states.shift() : states[0];
  setStatus(name, { conditions, copiedFrom: COPIED });
}

/** Only the plugin's listener: other tests share this process. */
const pressCtrlC = () => process.listeners("SIGINT").at(-1)?.("SIGINT");

beforeAll(async () => {
  passed = await passedResult();
});
beforeEach(async () => {
  out = mkdtempSync(join(tmpdir(), "timecoin-rehearse-"));
  bench = await OperatorBench.start();
  bench.applyNetwork({ spec: PRODUCTION });
  setStatus("demo", STATUS);
  states = [READY];
  kubectl = new ExperimentKubectl(bench);
  kubectl.before = playOperator;
  kubectl.experiment = (chaos) => kubectl.finish(chaos, passed);
});
afterEach(async () => {
  rmSync(out, { recursive: true });
  await bench.close();
});

async function rehearse(...words: readonly string[]) {
  const result = await kubectl.plugin("rehearse", "demo", "--image", NEW, "--out", out, ...words);
  const named = (text: string) => text.replaceAll(/rehearsal-[0-9a-f]{8}/g, "COPY");
  const writes = kubectl.writes.map(named);
  return { code: result.code, out: named(result.out), err: named(result.err), writes };
}

const printed = async (...words: readonly string[]) =>
  (parse((await rehearse("--print", ...words)).out) as { items: [KubeObject, KubeObject] }).items;

const [CREATE, EXPERIMENT, REMOVE] = [
  "create TimeCoinNetwork COPY",
  "create TimeCoinChaos COPY",
  "delete TimeCoinNetwork COPY",
];

it("copies, upgrades, reports and removes, and writes nothing else", async () => {
  states = [COPYING, READY];
  const { code, out: text, err, writes } = await rehearse("--limit", "finalityP99 = 2s");
  expect(err).toBe(`==> created the copy chain/COPY; Ctrl-C aborts the rehearsal and removes it
==> Copying: a pod reads the backup
==> the copy is ready, with the state of demo at height 70, from backup 1-70
==> created experiment chain/COPY; Ctrl-C aborts it
==> Finished: the verdict is Passed
==> removing the copy COPY with its PVCs and Secrets
==> removed the copy
`);
  expect([code, writes]).toEqual([0, [CREATE, EXPERIMENT, REMOVE]]);
  expect(text).toContain(`${NEW} on a copy of demo at height 70, from backup 1-70\nCOPY: Passed\n`);
  const [copy, chaos] = kubectl.created;
  expect(chaos).toMatchObject({
    metadata: { ownerReferences: [{ name: copy?.metadata.name, uid: expect.any(String) }] },
    spec: { networkRef: { name: copy?.metadata.name }, steps: [{ slo: { finalityP99: "2s" } }] },
  });
  expect(JSON.parse(readFileSync(join(out, "report.json"), "utf8"))).toMatchObject({
    replay: `kubectl timecoin rehearse demo -n chain --image ${NEW} --rate 20 --delay 20ms --observe 30s --limit finalityP99=2s`,
    tested: { settings: { copyOf: "demo at height 70, from backup 1-70" } },
  });
});

it("has the exit code of Failed, also if the copy cannot be removed at once", async () => {
  kubectl.experiment = (chaos) => kubectl.finish(chaos, { ...passed, verdict: "Failed" });
  let failures = 1;
  kubectl.before = (call) => {
    playOperator(call);
    if (call.startsWith("delete") && failures-- > 0)
      throw new PluginError("PLUGIN_KUBECTL", "down");
  };
  const { code, out: text } = await rehearse("--json");
  expect([code, JSON.parse(text), copies()]).toMatchObject([
    1,
    { outcome: "Failed", network: "demo", image: NEW, copiedFrom: COPIED, isRemoved: true },
    [],
  ]);
});

it("gives up on a backup that cannot be copied, and removes the copy", async () => {
  states = [[...COPYING, condition("Stalled", "True", "CopyFailed", "the backup is damaged")]];
  expect(await rehearse()).toMatchObject({
    code: 2,
    err: expect.stringContaining(
      "COPY_FAILED: the copy COPY is stalled: CopyFailed: the backup is damaged",
    ),
    writes: [CREATE, REMOVE],
  });
});

it("removes the copy after Ctrl-C while the backup is read, which also ends kubectl", async () => {
  kubectl.before = (call) => {
    if (copies().length === 0 || !call.startsWith("get")) return;
    pressCtrlC();
    throw new PluginError("PLUGIN_KUBECTL", "kubectl get: no output");
  };
  expect(await rehearse()).toMatchObject({
    code: 2,
    err: expect.stringContaining("PLUGIN_STOPPED"),
    writes: [CREATE, REMOVE],
  });
});

it("ends the experiment after Ctrl-C, saves its report, and removes the copy", async () => {
  kubectl.experiment = (chaos) => {
    if (chaos.spec?.abort) return kubectl.finish(chaos, { ...passed, verdict: "Inconclusive" });
    pressCtrlC();
    return unfinished("Running", "the runner responds");
  };
  expect(await rehearse()).toMatchObject({
    code: 2,
    out: expect.stringContaining(`report: ${out}`),
    writes: [CREATE, EXPERIMENT, "patch TimeCoinChaos COPY", REMOVE],
  });
});

it.each<[string, readonly string[], (() => unknown)?]>([
  ["has no spec.backup", [], () => bench.applyNetwork()],
  ["no verified backup yet", [], () => setStatus("demo", { chain: STATUS.chain })],
  [`already runs ${OLD}`, ["--image", OLD]],
  ["an image with its tag", ["--image", "1.5.0"]],
  ["finality", ["--limit", "finality=2s"]],
  ["NAME=VALUE", ["--limit", "2s"]],
  ["expected an object", ["--template", "[]"]],
  ["CHAOS_COMMAND", ["--", "no-such-program"]],
  [
    "you may not: delete timecoinnetworks, create timecoinchaos",
    [],
    () => kubectl.forbidden.add("delete timecoinnetworks").add("create timecoinchaos"),
  ],
])("refuses before it creates anything: %s", async (message, words, prepare) => {
  prepare?.();
  const err = expect.stringContaining(message);
  expect(await rehearse(...words)).toMatchObject({ code: 2, err, writes: [] });
});

it("shapes the copy like the original, without anything that links the two", async () => {
  const template = "{scheduling: {nodeSelector: {pool: qa}}, storage: {deletionPolicy: Retain}}";
  const [copy, chaos] = await printed("--template", template);
  expect(kubectl.writes).toEqual([]);
  expect(JSON.stringify(copy)).not.toMatch(/secret[-.:]|Import|vault/);
  const spec = NetworkSpecSchema.parse({
    ...copy.spec,
    chain: { ...Object(copy.spec?.["chain"]), id: "a" },
  });
  const copyOf = { genesisHash: HASH, bucket: BUCKET, backupId: LAST.id, lastHash: LAST.hash };
  expect(spec).toMatchObject({
    ttl: "120m",
    image: { repository: "registry.example:5000/timed", tag: "1.3.0" },
    chain: { profile: "Testnet", genesis: { create: { blockInterval: "500ms", copyOf } } },
    rules: { version: 3 },
    validators: { replicas: 7, signer: {}, members: [], keys: { deletionPolicy: "Delete" } },
    fullNodes: [{ name: "archive", replicas: 1, archive: true }],
    upgrade: { canary: 3, observe: "30s", hold: false },
    template: {
      ...SHAPE,
      scheduling: { nodeSelector: { pool: "qa" } },
      storage: { size: "30Gi", retainBlocks: 3_000, deletionPolicy: "Delete" },
    },
    latency: { preset: "aws-13" },
    chaos: { policy: "WithinBudget", images: [NEW] },
  });
  expect([spec.backup, spec.expectedGenesisHash]).toEqual([undefined, undefined]);
  expect(chaos.spec).toMatchObject({ steps: [{ slo: { slowdownPercent: 50 } }] });
});

it("takes the hash in the status only for the backup that it belongs to", async () => {
  const [copy] = await printed("--backup-id", "1-60");
  expect(copy).toHaveProperty("spec.chain.genesis.create.copyOf", {
    genesisHash: HASH,
    bucket: BUCKET,
    backupId: "1-60",
  });
});

it("makes a copy that the operator runs and that owns all it has, and an experiment that the operator accepts", async () => {
  const [copy, chaos] = await printed();
  const name = "rehearsal-0123abcd";
  const spec = JSON.parse(JSON.stringify(copy.spec).replaceAll("COPY", name));
  // controllers/network/copy has the tests of reading the backup.
  delete spec.chain.genesis.create.copyOf;
  bench.applyNetwork({ name, uid: "of-the-copy", spec });
  await bench.settle(name);
  await bench.converge(name);
  expect(bench.condition("Ready", name).status).toBe("True");
  const objects = OWNED.flatMap((kind) => bench.fake.table.all(KINDS[kind]));
  const unowned = objects.filter(
    ({ metadata }) => metadata.ownerReferences?.[0]?.uid !== "of-the-copy",
  );
  expect(bench.names("PersistentVolumeClaim")).toHaveLength(7 + 7 + 1);
  expect(unowned.map(({ metadata }) => metadata.name)).toEqual([]);

  const experiments = new ExperimentBench(bench);
  const { networkRef: _, ...withoutRef } = chaos.spec ?? {};
  experiments.put("TimeCoinChaos", "own", { spec: { ...withoutRef, networkRef: { name } } });
  experiments.put("TimeCoinChaos", "other", { spec: withoutRef });
  for (const each of ["own", "other"]) await experiments.reconcile(each);
  expect(experiments.conditionOf("own", "Accepted")).toMatchObject({ status: "True" });
  // An experiment without networkRef still finds the original, which forbids it.
  expect(experiments.conditionOf("other", "Accepted")?.reason).not.toBe("NetworkMissing");
});
