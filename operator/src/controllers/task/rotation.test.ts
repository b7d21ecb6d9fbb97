// A rotated key on the fake API server, with the real ledger behind the fake nodes.
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { OperatorBench } from "../../../test/operator-bench.ts";
import { TaskBench } from "../../../test/task-bench.ts";
import { API_VERSION } from "../../api/network.ts";
import { parseNode } from "../../api/node.ts";
import { NEXT_KEY_ANNOTATION } from "../../desired/labels.ts";
import { KINDS } from "../../kube/kinds.ts";

const ROTATE = { action: "RotateKey", member: "val-2" } as const;

let bench: OperatorBench;
let tasks: TaskBench;
let oldKey: string | undefined;

const node = () => parseNode(bench.object("TimeCoinNode", "demo-val-2")).status;
const podText = () => JSON.stringify(bench.object("Pod", "demo-val-2-0") ?? {});
const chain = () => bench.cluster.chainOf("demo");

beforeEach(async () => {
  bench = await OperatorBench.start();
  tasks = new TaskBench(bench);
  bench.applyNetwork();
  await bench.converge();
  oldKey = node().publicKey;
  tasks.apply(ROTATE);
});
afterEach(() => bench.close());

function expectNewKeyVotes(): void {
  expect(node().keySecret).toBe("demo-val-2-keys-2");
  expect(chain()?.voters).toContain(node().publicKey);
  expect(chain()?.voters).not.toContain(oldKey);
  expect(podText()).toContain('"demo-val-2-keys-2"');
  expect(podText()).not.toContain('"demo-val-2-keys"');
  expect(bench.condition("Ready").status).toBe("True");
  expect(bench.object("TimeCoinNetwork", "demo")?.status?.["quorum"]).toMatchObject({ total: 4 });
}

it.each([
  [1, "its first key, in Secret demo-val-2-keys."],
  [2, "Future rewards of val-2 go to the address of its new key"],
])("the plan says where a founder's rewards go under rules version %i", async (version, risk) => {
  const risksOf = async (of: TaskBench) => {
    await of.until(() => of.status().plan !== undefined);
    return of.status().plan?.risks.join();
  };
  expect(await risksOf(tasks)).not.toContain("rewards");
  await bench.close();
  bench = await OperatorBench.start();
  bench.applyNetwork({ spec: { chain: { id: "demo-1", profile: "Devnet" }, rules: { version } } });
  await bench.converge();
  const onDevnet = new TaskBench(bench);
  onDevnet.apply(ROTATE);
  expect(await risksOf(onDevnet)).toContain(risk);
});

it("the member keeps its old key until its own node has the block with the change", async () => {
  await tasks.until(() => chain()?.requests.length === 1);
  bench.cluster.mute.add("demo-val-2-0");
  await tasks.turns(6);
  expect(tasks.state()).toContain("It waits until val-2 has that block");
  expect(node().publicKey).toBe(oldKey);
  bench.cluster.mute.clear();
  await tasks.finish();
  await bench.settle();
  expectNewKeyVotes();
});

it.each([{ keys: { source: "Import" } }, { membership: { mode: "Manual" } }] as const)(
  "no key is made and no request is sent with %j",
  async (fields) => {
    bench.applyNetwork({ spec: { validators: { replicas: 4, ...fields } } });
    await tasks.turns(6);
    expect(tasks.state()).toContain("Create Secret demo-val-2-keys-2");
    expect([bench.object("Secret", "demo-val-2-keys-2"), chain()?.requests]).toEqual([
      undefined,
      [],
    ]);
  },
);

it("the old key is reserved until its pod is gone, and the new one before it is the only one of a pod", async () => {
  const unreserved: string[] = [];
  const reserved = () => bench.names("TimeCoinKeyReservation").map((name) => name.split(".")[1]);
  bench.fake.table.subscribe(() => {
    const key = bench.object("Pod", "demo-val-2-0")?.metadata.labels?.["timecoin.dev/public-key"];
    if (key !== undefined && !reserved().includes(key)) unreserved.push(key);
  });
  await tasks.finish();
  await bench.settle();
  await bench.converge();
  expectNewKeyVotes();
  expect([unreserved, reserved().length]).toEqual([[], 4]);
});

it("the member is not restarted, and the chain is not reported, while the others cannot spare it", async () => {
  await tasks.until(() => bench.object("Secret", "demo-val-2-keys-2") !== undefined);
  bench.cluster.lostStates.add("demo-val-0-0");
  await tasks.turns(6);
  expect(tasks.state()).toContain("val-2 may not stop yet");
  expect([chain()?.requests, bench.cluster.evicted]).toEqual([[], []]);
});

it("the chain goes on across the change although it needs the member, and the old key goes later", async () => {
  await tasks.until(() => tasks.status().step === "Rotating");
  bench.cluster.lostStates.add("demo-val-0-0");
  await tasks.finish();
  await tasks.turns(8);
  expect(chain()?.voters).not.toContain(oldKey);
  expect([bench.cluster.stalls, bench.cluster.evicted]).toEqual([[], ["demo-val-2-0"]]);
  expect(podText()).toContain("nextValidatorKeyFile");
  bench.cluster.lostStates.clear();
  await bench.settle();
  expectNewKeyVotes();
});

it("the chain is not reported of a key that the running member does not hold", async () => {
  await tasks.until(() => tasks.status().step === "Rotating");
  const { data: other = {} } = bench.object("Secret", "demo-val-1-keys") ?? {};
  bench.change("Secret", "demo-val-2-keys-2", (secret) => ({
    ...secret,
    data: { ...secret.data, "validator.json": other["validator.json"] ?? "" },
  }));
  await tasks.reach("Refused");
  expect([tasks.state(), chain()?.requests]).toEqual([
    expect.stringContaining("does not hold"),
    [],
  ]);
});

it("the chain is not reported of a key that someone else has reserved", async () => {
  await tasks.until(() => tasks.status().step === "Starting");
  const { labels = {} } = bench.object("Secret", "demo-val-2-keys-2")?.metadata ?? {};
  const metadata = { name: `${chain()?.genesisHash}.${labels["timecoin.dev/public-key"]}` };
  const object = { apiVersion: API_VERSION, kind: "TimeCoinKeyReservation", metadata };
  bench.fake.table.put({ kind: KINDS.TimeCoinKeyReservation, object, ownership: new Map() });
  await tasks.reach("Failed");
  expect([tasks.state(), chain()?.requests]).toEqual([expect.stringContaining("tckey"), []]);
});

it("no key is made and nobody is restarted while the Secret of the treasury is missing", async () => {
  const { data = {} } = bench.object("Secret", "demo-treasury") ?? {};
  bench.remove("Secret", "demo-treasury");
  await tasks.turns(8);
  expect(tasks.state()).toMatch(/^Waiting: .*Secret demo-treasury is not there/);
  expect([bench.object("Secret", "demo-val-2-keys-2"), bench.cluster.evicted]).toEqual([
    undefined,
    [],
  ]);
  const metadata = { name: "demo-treasury", namespace: "chain" };
  await bench.createForeign("Secret", { apiVersion: "v1", kind: "Secret", metadata, data });
  await tasks.finish();
});

it("a task that is deleted before the chain was reported leaves the member with its old key alone", async () => {
  await tasks.until(() => tasks.status().step === "Rotating");
  await bench.reconcile();
  bench.remove("TimeCoinTask", "a");
  await tasks.turns(4);
  expect(podText()).toContain("keys-2");
  expect(tasks.permit()?.endsAt).toBeDefined();
  expect(bench.condition("Progressing").message).toMatch(/^task a is deleted .* both keys/);
  const task = { ...tasks.permit(), endsAt: "2000-01-01T00:00:00Z" };
  bench.change("TimeCoinNetwork", "demo", (network) => ({
    ...network,
    status: { ...network.status, task },
  }));
  await tasks.until(() => !podText().includes("keys-2"));
  await bench.settle();
  expect([node().publicKey, chain()?.requests]).toEqual([oldKey, []]);
});

/** Deletes the task once the chain was reported, and waits for the end of its permit. */
async function deleteMidway(): Promise<void> {
  await tasks.until(() => chain()?.requests.length === 1);
  bench.remove("TimeCoinTask", "a");
  await tasks.until(() => tasks.permit() === undefined);
}

it("a task that is deleted after the chain was reported leaves the validator with its vote", async () => {
  await deleteMidway();
  await bench.settle();
  expectNewKeyVotes();
});

it("so it does if another validator has failed, and the pod with both keys is not stopped", async () => {
  await deleteMidway();
  bench.cluster.halt("demo-val-0-0");
  await tasks.turns(8);
  expect(node().keySecret).toBe("demo-val-2-keys-2");
  expect([bench.cluster.stalls, bench.cluster.evicted]).toEqual([[], ["demo-val-2-0"]]);
});

it("a pod with the retired key alone is replaced at once, and no budget keeps it", async () => {
  await deleteMidway();
  bench.change("Pod", "demo-val-2-0", (pod) => {
    const { [NEXT_KEY_ANNOTATION]: _, ...annotations } = pod.metadata.annotations ?? {};
    return { ...pod, metadata: { ...pod.metadata, annotations } };
  });
  await bench.reconcile();
  bench.cluster.halt("demo-val-0-0");
  const budget = bench.object("PodDisruptionBudget", "demo-validators");
  expect(JSON.stringify(budget?.spec)).toContain('"operator":"NotIn","values":["val-2"]');
  await tasks.turns(8);
  expect(podText()).not.toContain('"demo-val-2-keys"');
});

it("a key on the chain that is in no Secret ends the task with a warning", async () => {
  await tasks.until(() => chain()?.requests.length === 1);
  bench.change("Secret", "demo-val-2-keys-2", (secret) => ({
    ...secret,
    data: bench.object("Secret", "demo-val-2-keys")?.data ?? {},
  }));
  await tasks.reach("Refused");
  expect(tasks.state()).toContain("has the vote of val-2 now");
});

describe("after a rotation", () => {
  beforeEach(async () => {
    await tasks.finish();
    await bench.settle();
    await bench.converge();
  });

  async function applyAgain(between = () => {}): Promise<void> {
    const uid = bench.object("TimeCoinNetwork", "demo")?.metadata.uid ?? "";
    bench.reapplyNetwork();
    between();
    await bench.collect(uid);
    bench.restart();
    await bench.converge();
  }

  it("the old Secret stays, the node key is the same, and a second rotation is refused", async () => {
    expectNewKeyVotes();
    const [before, after] = ["", "-2"].map((end) =>
      bench.object("Secret", `demo-val-2-keys${end}`),
    );
    expect(after?.data?.["node.json"]).toBe(before?.data?.["node.json"] ?? "");
    expect(after?.["immutable"]).toBe(true);
    expect(bench.events.filter(({ type }) => type === "Warning")).toEqual([]);
    tasks.apply(ROTATE, "b");
    await tasks.reach("Refused", "b");
  });

  it("the old Secret may go, and the loss of the new one is reported", async () => {
    bench.remove("Secret", "demo-val-2-keys");
    bench.restart();
    await bench.converge();
    expectNewKeyVotes();
    bench.remove("Secret", "demo-val-2-keys-2");
    bench.later(5_000);
    await bench.converge();
    expect(bench.condition("Accepted").message).toContain("Secret demo-val-2-keys-2 is gone");
  });

  it("a network that is applied again goes on with the new key", async () => {
    await applyAgain();
    expectNewKeyVotes();
  });

  it("a new chain does not return to the old key", async () => {
    const before = chain();
    await applyAgain(() => {
      for (const name of bench.names("PersistentVolumeClaim"))
        bench.remove("PersistentVolumeClaim", name);
      bench.askToBeginAgain();
    });
    expect(chain()).not.toBe(before);
    expectNewKeyVotes();
  });

  it("a genesis that is restored from its file alone finds the new key, and stops nobody", async () => {
    const data = {
      "genesis.json": bench.object("ConfigMap", "demo-genesis")?.data?.["genesis.json"] ?? "",
    };
    bench.remove("ConfigMap", "demo-genesis");
    // Neither the old key nor the member itself reports the change.
    bench.remove("Secret", "demo-val-2-keys");
    bench.restart();
    const metadata = { name: "demo-genesis", namespace: "chain" };
    await bench.createForeign("ConfigMap", { apiVersion: "v1", kind: "ConfigMap", metadata, data });
    bench.cluster.mute.add("demo-val-2-0");
    await bench.converge();
    expectNewKeyVotes();
    expect(bench.cluster.evicted).toHaveLength(2);
  });
});
