// What happens to the new key's Secret and reservation in the middle of a rotation, on the fake API server.
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { OperatorBench } from "../../../test/operator-bench.ts";
import { TaskBench } from "../../../test/task-bench.ts";
import { parseNode } from "../../api/node.ts";
import { KEY_LABEL, NEXT_KEY_LABEL } from "../../desired/labels.ts";
import { KINDS } from "../../kube/kinds.ts";
import type { KubeObject } from "../../kube/types.ts";
import { rivalOf } from "../../observe/keys/reservations.ts";

const SECRET = "demo-val-2-keys-2";
const POD = "demo-val-2-0";

let bench: OperatorBench;
let tasks: TaskBench;
let saved: KubeObject;

const chain = () => bench.cluster.chainOf("demo");
const pod = () => bench.object("Pod", POD);
const keySecret = () => parseNode(bench.object("TimeCoinNode", "demo-val-2")).status.keySecret;
const reach = (step: string) => tasks.until(() => tasks.status().step === step);
const fingerprint = () => saved.metadata.labels?.[KEY_LABEL] ?? "";

beforeEach(async () => {
  bench = await OperatorBench.start();
  tasks = new TaskBench(bench);
  bench.applyNetwork();
  await bench.converge();
  tasks.apply({ action: "RotateKey", member: "val-2" });
  await reach("Stopping");
  saved = bench.object("Secret", SECRET) as KubeObject;
});
afterEach(() => bench.close());

const replaceData = (data: KubeObject["data"] = {}) =>
  bench.change("Secret", SECRET, (secret) => ({ ...secret, data }));

it.each([
  ["is gone", () => bench.remove("Secret", SECRET)],
  ["has no node.json", () => replaceData()],
  ["holds another key", () => replaceData(bench.object("Secret", "demo-val-2-keys")?.data)],
])(
  "the pod with the last copy stays if the chain was reported and the Secret %s",
  async (text, lose) => {
    await tasks.until(() => chain()?.requests.length === 1);
    const uid = pod()?.metadata.uid;
    lose();
    await bench.reconcile();
    expect(bench.condition("DisruptionBlocked").message).toContain(`${SECRET} ${text}`);
    await tasks.reach("Refused");
    bench.change("TimeCoinNetwork", "demo", (network) => {
      const { task: _, ...status } = network.status ?? {};
      return { ...network, status };
    });
    await tasks.turns(8);
    expect(pod()?.metadata.uid).toBe(uid);
    expect(bench.condition("DisruptionBlocked").reason).toBe("DataAtRisk");
    bench.fake.table.put({ kind: KINDS.Secret, object: saved, ownership: new Map() });
    await tasks.turns(4);
    await bench.settle();
    expect([keySecret(), bench.condition("Ready").status]).toEqual([SECRET, "True"]);
  },
);

describe("a Secret that is being deleted", () => {
  it("stops no member, also before the task has seen it", async () => {
    bench.markDeleted("Secret", SECRET);
    await bench.turns(6);
    await tasks.reach("Refused");
    await tasks.turns(4);
    expect([tasks.permit(), bench.cluster.evicted]).toEqual([undefined, []]);
  });

  it.each(["Starting", "Rotating"])("is not sent to the chain from step %s on", async (step) => {
    await reach(step);
    bench.markDeleted("Secret", SECRET);
    await tasks.reach("Refused");
    expect(tasks.state()).toContain(`${SECRET} is being deleted`);
    expect([tasks.status().step, chain()?.requests]).toEqual([step, []]);
  });

  it("is not sent to the chain if that begins in the reconcile that sends", async () => {
    await reach("Rotating");
    bench.beforeGet = (name) => {
      if (name === "demo-treasury") bench.markDeleted("Secret", SECRET);
    };
    await tasks.reach("Refused");
    expect(chain()?.requests).toEqual([]);
  });
});

describe("the pod with both keys", () => {
  const reserved = () => bench.names("TimeCoinKeyReservation").map((name) => name.split(".")[1]);

  it.each([true, false])(
    "keeps the new key reserved until it is gone; labelled: %s",
    async (isLabelled) => {
      await tasks.until(() => reserved().includes(fingerprint()));
      expect(pod()?.metadata.labels?.[NEXT_KEY_LABEL]).toBe(fingerprint());
      if (!isLabelled)
        await bench.patchForeign("Pod", POD, { metadata: { labels: { [NEXT_KEY_LABEL]: null } } });
      bench.remove("TimeCoinNetwork", "demo");
      bench.remove("StatefulSet", "demo-val-2");
      await bench.reconcile();
      expect(reserved()).toContain(fingerprint());
      bench.remove("Pod", POD);
      await bench.reconcile();
      expect(reserved()).not.toContain(fingerprint());
    },
  );

  it("goes before another member that wants the new key", async () => {
    await reach("Rotating");
    const key = { genesisHash: chain()?.genesisHash ?? "", fingerprint: fingerprint() };
    const twin = { namespace: "chain", network: "twin", member: "val-2" };
    let rival: unknown;
    await bench.reconcileWith(
      (options) => async () => {
        rival = await rivalOf(options, key, twin);
        return {};
      },
      "twin",
    );
    expect(rival).toEqual({ ...twin, network: "demo" });
  });
});
