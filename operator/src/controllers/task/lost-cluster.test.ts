// A network whose cluster is lost: what it waits for, how it is restored, and how it begins again.

import { afterEach, beforeEach, expect, it } from "vitest";
import type { NetworkFields } from "../../../test/facts-fixture.ts";
import { OperatorBench, OWNED } from "../../../test/operator-bench.ts";
import { TaskBench } from "../../../test/task-bench.ts";
import { BACKUP_LABEL, GENESIS_HASH_ANNOTATION } from "../../desired/labels.ts";
import { KINDS } from "../../kube/kinds.ts";
import type { KubeObject } from "../../kube/types.ts";

const PODS = [0, 1, 2, 3].map((index) => `demo-val-${index}-0`);
const DEVNET = { chain: { id: "demo-1", profile: "Devnet" } } as const;

let bench: OperatorBench;
let tasks: TaskBench;
let saved: readonly KubeObject[];
let hash: string | undefined;

beforeEach(async () => {
  bench = await OperatorBench.start();
  tasks = new TaskBench(bench);
});
afterEach(() => bench.close());

const hashNow = () =>
  bench.object("ConfigMap", "demo-genesis")?.metadata.annotations?.[GENESIS_HASH_ANNOTATION];

function loseEverything(spec: NetworkFields["spec"] = {}): void {
  for (const kind of [...OWNED, "Pod", "TimeCoinKeyReservation"] as const)
    for (const { metadata } of bench.fake.table.all(KINDS[kind])) {
      const row = bench.fake.table.row(KINDS[kind], metadata.namespace, metadata.name ?? "");
      if (row !== undefined) bench.fake.table.remove(row);
    }
  bench.reapplyNetwork({ spec });
  bench.restart();
}

async function runAndLose(spec: NetworkFields["spec"] = {}): Promise<void> {
  bench.applyNetwork({ spec });
  await bench.converge();
  saved = [KINDS.Secret, KINDS.ConfigMap].flatMap((kind) => bench.fake.table.all(kind));
  hash = hashNow();
  loseEverything(spec);
}

async function restore(...kinds: readonly ("Secret" | "ConfigMap")[]): Promise<void> {
  for (const kind of kinds)
    for (const { metadata, ...object } of saved.filter((each) => each.kind === kind)) {
      const { name = "", namespace = "", labels = {}, annotations = {} } = metadata;
      const copy = { ...object, metadata: { name, namespace, labels, annotations } };
      await bench.createForeign(kind, copy);
    }
}

const makeBackup = () => tasks.makeClaim("backup", { [BACKUP_LABEL]: "demo" });

async function expectToWait(reason: string): Promise<void> {
  await bench.converge();
  const { uid } = bench.object("TimeCoinNetwork", "demo")?.metadata ?? {};
  expect(bench.condition("Ready")).toMatchObject({ status: "False", reason });
  expect(bench.condition("Ready").message).toMatch(
    new RegExp(`restore.*timecoin.dev/begin-again=${uid} `),
  );
  expect(bench.names("StatefulSet")).toEqual([]);
}

it("waits for its genesis if Git names it, and continues after two tasks", async () => {
  await runAndLose();
  bench.applyNetwork({ spec: { expectedGenesisHash: hash } });
  await expectToWait("GenesisMismatch");
  expect(OWNED.flatMap((kind) => bench.names(kind))).toEqual([]);

  await restore("Secret", "ConfigMap");
  await makeBackup();
  await expectToWait("StateLost");
  for (const pod of PODS) bench.cluster.lostStates.add(pod);
  tasks.apply({
    action: "Restore",
    member: "val-0",
    source: "Backup",
    backup: { claimName: "backup" },
  });
  await tasks.finish();
  expect(tasks.status().plan?.emptyClaims).toEqual(["val-1", "val-2", "val-3"]);
  await tasks.turns(3);
  expect(bench.condition("Ready")).toMatchObject({ status: "False", reason: "NoRecentCommit" });
  await tasks.turns(2);
  bench.elapse(60_000);
  await tasks.turns(2);
  expect(bench.condition("Stalled").message).toContain("--successor");

  bench.remove("TimeCoinTask", "a");
  tasks.apply({ action: "RecoverQuorum" });
  await tasks.finish();
  expect([bench.condition("Quorate").status, hashNow()]).toEqual(["True", hash]);
});

it("reports a chain that began before Git named the genesis, and deletes nothing", async () => {
  await runAndLose();
  await bench.converge();
  const [accidental, evicted] = [hashNow(), bench.cluster.evicted.length];
  bench.applyNetwork({ spec: { expectedGenesisHash: hash } });
  await bench.converge();
  expect(bench.condition("Ready")).toMatchObject({ status: "False", reason: "GenesisMismatch" });
  expect(bench.condition("Progressing").message).toContain("spec.expectedGenesisHash is");
  expect([hashNow(), bench.cluster.evicted.length]).toEqual([accidental, evicted]);
});

const BOTH = ["Secret", "ConfigMap"] as const;

it.each([
  ["a Testnet with keys and genesis", {}, BOTH, "StateLost"],
  ["a Testnet with its keys", {}, ["Secret"], "GenesisMismatch"],
  ["a Devnet with a backup, keys and genesis", DEVNET, BOTH, "StateLost"],
  ["a Devnet with a backup", DEVNET, [], "GenesisMismatch"],
] as const)("%s begins again only on request", async (_, spec, kinds, reason) => {
  await runAndLose(spec);
  await restore(...kinds);
  if (spec === DEVNET) await makeBackup();
  bench.askToBeginAgain("the UID of an earlier network");
  await expectToWait(reason);
  bench.askToBeginAgain();
  await bench.converge();
  expect(bench.condition("Ready").status).toBe("True");
  const second = hashNow();
  expect(second).not.toBe(hash);

  // The annotation stays, and does not begin a third chain.
  for (const name of PODS) {
    bench.remove("Pod", name);
    bench.remove("StatefulSet", name.replace(/-0$/, ""));
    bench.remove("PersistentVolumeClaim", name.replace(/-0$/, "-data"));
  }
  await bench.converge();
  expect([bench.condition("Ready").reason, hashNow()]).toEqual(["StateLost", second]);
});

it("a Devnet without a backup begins again by itself", async () => {
  await runAndLose(DEVNET);
  await restore("Secret", "ConfigMap");
  await bench.converge();
  expect(bench.condition("Ready").status).toBe("True");
  expect(hashNow()).not.toBe(hash);
});

it("a reapplied network gets the genesis that the operator remembers for its claims", async () => {
  bench.applyNetwork();
  await bench.converge();
  const [before, uid = ""] = [hashNow(), bench.object("TimeCoinNetwork", "demo")?.metadata.uid];
  bench.remove("TimeCoinNetwork", "demo");
  await bench.collect(uid);
  bench.remove("ConfigMap", "demo-genesis");
  bench.applyNetwork();
  bench.later(5_000);
  await bench.converge();
  expect([bench.condition("Ready").status, hashNow()]).toEqual(["True", before]);
});
