// A rotated key on the fake API server, with the real ledger behind the pretended nodes.
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { OperatorBench } from "../../test/operator-bench.ts";
import { TaskBench } from "../../test/task-bench.ts";
import { parseNode } from "../api/node.ts";

const ROTATE = { action: "RotateKey", member: "val-2" } as const;

let bench: OperatorBench;
let tasks: TaskBench;
let oldKey: string | undefined;

const node = () => parseNode(bench.object("TimeCoinNode", "demo-val-2")).status;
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
  expect(JSON.stringify(bench.object("Pod", "demo-val-2-0"))).toContain('"demo-val-2-keys-2"');
  expect(bench.condition("Ready").status).toBe("True");
  expect(bench.object("TimeCoinNetwork", "demo")?.status?.["quorum"]).toMatchObject({ total: 4 });
}

it("the member keeps its old key until its own node has the block with the change", async () => {
  await tasks.until(() => chain()?.requests.length === 1);
  bench.cluster.mute.add("demo-val-2-0");
  await tasks.turns(6);
  expect(tasks.state()).toContain("It waits until val-2 has that block");
  expect(node().publicKey).toBe(oldKey);
  bench.cluster.mute.clear();
  await tasks.finish();
  expectNewKeyVotes();
});

it.each([{ keys: { source: "Import" } }, { membership: { mode: "Manual" } }] as const)(
  "no key is made and no request is sent with %j",
  async (fields) => {
    bench.applyNetwork({ spec: { validators: { replicas: 4, ...fields } } });
    await tasks.turns(6);
    expect(tasks.state()).toContain("Make Secret demo-val-2-keys-2");
    expect([bench.object("Secret", "demo-val-2-keys-2"), chain()?.requests]).toEqual([
      undefined,
      [],
    ]);
  },
);

it("the old key is reserved until its pod is gone, and the new one before its pod is there", async () => {
  const unreserved: string[] = [];
  const reserved = () => bench.names("TimeCoinKeyReservation").map((name) => name.split(".")[1]);
  bench.fake.table.subscribe(() => {
    const key = bench.object("Pod", "demo-val-2-0")?.metadata.labels?.["timecoin.dev/public-key"];
    if (key !== undefined && !reserved().includes(key)) unreserved.push(key);
  });
  await tasks.finish();
  await bench.converge();
  expectNewKeyVotes();
  expect([unreserved, reserved().length]).toEqual([[], 4]);
});

it("the chain is not told while the others cannot spare the member", async () => {
  await tasks.until(() => bench.object("Secret", "demo-val-2-keys-2") !== undefined);
  bench.cluster.lostStates.add("demo-val-0-0");
  await tasks.turns(6);
  expect(tasks.state()).toContain("the change of the key waits");
  expect(chain()?.requests).toEqual([]);
});

it("the member gets its new key although another validator has failed since the change", async () => {
  await tasks.until(() => tasks.status().step === "Stopping");
  bench.cluster.lostStates.add("demo-val-0-0");
  await tasks.finish();
  expect(node().keySecret).toBe("demo-val-2-keys-2");
});

/** Deletes the task once the chain was told, and lets the time of its permit pass. */
async function deleteMidway(): Promise<void> {
  await tasks.until(() => chain()?.requests.length === 1);
  bench.remove("TimeCoinTask", "a");
  await tasks.turns(4);
  expect(tasks.permit()?.endsAt).toBeDefined();
  const task = { ...tasks.permit(), endsAt: "2000-01-01T00:00:00Z" };
  bench.change("TimeCoinNetwork", "demo", (network) => ({
    ...network,
    status: { ...network.status, task },
  }));
}

it("a task that is deleted after the chain was told leaves the validator with its vote", async () => {
  await deleteMidway();
  await bench.settle();
  expectNewKeyVotes();
});

it("so it does where another validator has failed, and no budget keeps the retired key", async () => {
  await deleteMidway();
  bench.cluster.halt("demo-val-0-0");
  const budget = bench.object("PodDisruptionBudget", "demo-validators");
  expect(JSON.stringify(budget?.spec)).toContain('"operator":"NotIn","values":["val-2"]');
  await tasks.turns(8);
  expect(JSON.stringify(bench.object("Pod", "demo-val-2-0"))).toContain('"demo-val-2-keys-2"');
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

  it("the old Secret may go, and the loss of the new one is told", async () => {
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
    });
    expect(chain()).not.toBe(before);
    expectNewKeyVotes();
  });

  it("a genesis that is restored from its file alone finds the new key, and stops nobody", async () => {
    const data = {
      "genesis.json": bench.object("ConfigMap", "demo-genesis")?.data?.["genesis.json"] ?? "",
    };
    bench.remove("ConfigMap", "demo-genesis");
    // Neither the old key nor the member itself tells of the change.
    bench.remove("Secret", "demo-val-2-keys");
    bench.restart();
    const metadata = { name: "demo-genesis", namespace: "chain" };
    await bench.createForeign("ConfigMap", { apiVersion: "v1", kind: "ConfigMap", metadata, data });
    bench.cluster.mute.add("demo-val-2-0");
    await bench.converge();
    expectNewKeyVotes();
    expect(bench.cluster.evicted).toHaveLength(1);
  });
});
