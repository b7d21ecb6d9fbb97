// One key in one place: two networks with the same keys and the same genesis, on the fake API server.

import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { NAMESPACE } from "../../../../test/kube-harness.ts";
import { OperatorBench } from "../../../../test/operator-bench.ts";
import type { Reflector } from "../../../kube/controller/reflector.ts";
import { KINDS } from "../../../kube/kinds.ts";
import type { KubeObject } from "../../../kube/types.ts";
import type { ReconcileOptions } from "../../shared/options.ts";
import { networkReconcile } from "../reconcile.ts";

const KIND = KINDS.TimeCoinKeyReservation;
const spec = { validators: { replicas: 1, allowNoFaultTolerance: true } };
let bench: OperatorBench;

beforeEach(async () => {
  bench = await OperatorBench.start();
  put("Namespace", { apiVersion: "v1", kind: "Namespace", metadata: { name: NAMESPACE } });
  bench.applyNetwork({ spec });
  await bench.converge();
});
afterEach(() => bench.close());

function put(kind: keyof typeof KINDS, object: KubeObject): void {
  bench.fake.table.put({ kind: KINDS[kind], object, ownership: new Map() });
}

const reservations = () => bench.fake.table.all(KIND);
const holders = () => reservations().map((each) => each.spec?.["holder"]);
const holder = (network: string) => ({ namespace: NAMESPACE, network, member: "val-0" });

function deleteReservations(): void {
  for (const object of reservations())
    bench.fake.table.remove({ kind: KIND, object, ownership: new Map() });
}

/** What a restore of a backup under another name leaves: the key, the genesis and a claim. */
function copyAs(name: string): void {
  for (const [kind, suffix] of [
    ["Secret", "val-0-keys"],
    ["ConfigMap", "genesis"],
    ["PersistentVolumeClaim", "val-0-data"],
  ] as const) {
    const original = bench.object(kind, `demo-${suffix}`);
    if (original === undefined) throw new Error(`no ${kind}`);
    const labels = { ...original.metadata.labels, "timecoin.dev/network": name };
    const identity = { name: `${name}-${suffix}`, uid: `${name}-${suffix}` };
    put(kind, { ...original, metadata: { ...original.metadata, ...identity, labels } });
  }
  bench.applyNetwork({ name, spec });
  bench.reapplyNetwork({ name, spec });
}

function deleteDemo(): void {
  bench.remove("TimeCoinNetwork", "demo");
  bench.remove("StatefulSet", "demo-val-0");
  bench.remove("Pod", "demo-val-0-0");
}

const passWith = (changes: Partial<ReconcileOptions>) =>
  bench.reconcileWith((options) => networkReconcile({ ...options, ...changes }), "demo");

describe("a second network with the same key and chain", () => {
  it("reports who has the key, and gets no pod", async () => {
    copyAs("twin");
    await bench.converge("twin");
    expect(bench.condition("Ready", "twin")).toMatchObject({
      status: "False",
      reason: "DuplicateKey",
      message: expect.stringContaining("val-0 of network chain/demo has the key of val-0"),
    });
    expect(bench.names("StatefulSet")).toEqual(["demo-val-0"]);
    expect(holders()).toEqual([holder("demo")]);
  });

  it("gets no pod while the holder is suspended", async () => {
    bench.applyNetwork({ spec: { ...spec, suspend: true } });
    await bench.converge();
    copyAs("twin");
    await bench.converge("twin");
    expect(bench.names("Pod")).toEqual([]);
  });

  it("does not resume if the other has taken the key meanwhile", async () => {
    bench.applyNetwork({ spec: { ...spec, suspend: true } });
    await bench.converge();
    deleteReservations();
    copyAs("twin");
    await bench.converge("twin");
    bench.applyNetwork({ spec });
    await bench.converge();
    expect(bench.names("Pod")).toEqual(["twin-val-0-0"]);
    expect(bench.condition("Accepted").reason).toBe("DuplicateKey");
  });

  it("loses a race that its cache did not show", async () => {
    copyAs("twin");
    const blind = (options: ReconcileOptions) => {
      const store = { get: () => undefined, byLabel: () => [] };
      const hidden = { store } as unknown as Reflector;
      const empty = { TimeCoinKeyReservation: hidden, Pod: hidden };
      return networkReconcile({ ...options, reflectors: { ...options.reflectors, ...empty } });
    };
    for (let i = 0; i < 6; i++) await bench.reconcileWith(blind, "twin");
    expect(bench.names("TimeCoinNode")).toContain("twin-val-0");
    expect(bench.names("StatefulSet")).toEqual(["demo-val-0"]);
    expect(holders()).toEqual([holder("demo")]);
  });

  it("starts once the holder is gone, also if no operator saw it go", async () => {
    copyAs("twin");
    deleteDemo();
    bench.restart();
    await bench.reconcile();
    await bench.converge("twin");
    expect(holders()).toEqual([holder("twin")]);
    expect(bench.condition("Ready", "twin").status).toBe("True");
  });

  it.each([
    [true, ["twin-val-0"]],
    [false, []],
  ])("if the holder's namespace is not served and is gone: %s", async (isGone, started) => {
    copyAs("twin");
    deleteDemo();
    for (const each of reservations()) {
      const far = { ...holder("demo"), namespace: "far" };
      put("TimeCoinKeyReservation", { ...each, spec: { ...each.spec, holder: far } });
    }
    if (!isGone)
      put("Namespace", { apiVersion: "v1", kind: "Namespace", metadata: { name: "far" } });
    await bench.converge("twin");
    expect(bench.names("StatefulSet")).toEqual(started);
  });
});

describe("a network that runs without a reservation", () => {
  it("gets one, keeps its pod, and goes before a network that waits", async () => {
    copyAs("twin");
    deleteReservations();
    bench.restart();
    await bench.converge("twin");
    await bench.converge();
    expect(holders()).toEqual([holder("demo")]);
    expect(bench.names("StatefulSet")).toEqual(["demo-val-0"]);
    expect(bench.cluster.evicted).toEqual([]);
  });
});

describe("the pod of another member, which has no reservation", () => {
  /** A copy of the pod of `demo` in the namespace `far`, with or without the Secret. */
  function rival(...kinds: readonly ("Pod" | "Secret")[]): void {
    for (const kind of kinds) {
      const original = bench.object(kind, kind === "Pod" ? "demo-val-0-0" : "demo-val-0-keys");
      if (original === undefined) throw new Error(`no ${kind}`);
      const metadata = { ...original.metadata, namespace: "far", uid: `far-${kind}` };
      put(kind, { ...original, metadata });
    }
  }

  it("blocks nobody with labels alone", async () => {
    rival("Pod");
    deleteReservations();
    await bench.reconcile();
    expect(holders()).toEqual([holder("demo")]);
    expect(bench.condition("Accepted").status).toBe("True");
  });

  it("is reported to the holder of the reservation, if it has the key", async () => {
    rival("Pod", "Secret");
    await bench.reconcile();
    expect(bench.condition("Ready")).toMatchObject({
      reason: "DuplicateKey",
      message: expect.stringMatching(/network far\/demo .* Both may sign/),
    });
  });

  it("keeps that holder from starting beside it", async () => {
    rival("Pod", "Secret");
    bench.remove("StatefulSet", "demo-val-0");
    bench.remove("Pod", "demo-val-0-0");
    await bench.reconcile();
    expect(bench.names("StatefulSet")).toEqual([]);
    expect(bench.condition("Accepted").message).not.toContain("delete tckey");
  });
});

it("says so if the reservations cannot be listed any more", async () => {
  bench.forbid("list", /timecoinkeyreservations/);
  await bench.reconcileWith((options) => {
    const { store } = options.reflectors.TimeCoinKeyReservation;
    const TimeCoinKeyReservation = { store, listFails: true } as Reflector;
    const reflectors = { ...options.reflectors, TimeCoinKeyReservation };
    return networkReconcile({ ...options, reflectors });
  }, "demo");
  expect(bench.condition("Accepted").reason).toBe("Refused");
});

describe("the reservation of a deleted network", () => {
  it("stays while its StatefulSet is there", async () => {
    bench.remove("TimeCoinNetwork", "demo");
    bench.remove("Pod", "demo-val-0-0");
    await bench.reconcile();
    expect(holders()).toEqual([holder("demo")]);
  });

  it("stays while its pod ends, also if no cache has that pod", async () => {
    bench.remove("TimeCoinNetwork", "demo");
    bench.remove("StatefulSet", "demo-val-0");
    await bench.patchForeign("Pod", "demo-val-0-0", { metadata: { labels: null } });
    bench.markDeleted("Pod", "demo-val-0-0");
    await bench.reconcile();
    expect(holders()).toEqual([holder("demo")]);
    bench.remove("Pod", "demo-val-0-0");
    await bench.reconcile();
    expect(holders()).toEqual([]);
  });

  it.each([{ operatorClass: "other" }, { watchNamespace: "other" }])(
    "is left alone by an operator with %j",
    async (changes) => {
      deleteDemo();
      await passWith(changes);
      expect(holders()).toEqual([holder("demo")]);
    },
  );

  it("stays if a new network of the name takes it during the release", async () => {
    deleteDemo();
    bench.beforeGet = (name) => {
      if (name !== "demo-val-0-0") return;
      for (const each of reservations()) put("TimeCoinKeyReservation", each);
    };
    await bench.reconcile();
    expect(holders()).toEqual([holder("demo")]);
  });

  it("passes to a new network of the name without a gap", async () => {
    const [before] = reservations();
    deleteDemo();
    await bench.collect(before?.metadata.annotations?.["timecoin.dev/network-uid"] ?? "");
    put("TimeCoinKeyReservation", before as KubeObject);
    bench.applyNetwork({ spec });
    bench.reapplyNetwork({ spec });
    await bench.converge();
    const uid = bench.object("TimeCoinNetwork", "demo")?.metadata.uid;
    expect(reservations().map(({ metadata }) => metadata)).toMatchObject([
      { uid: before?.metadata.uid, annotations: { "timecoin.dev/network-uid": uid } },
    ]);
    expect(bench.condition("Ready").status).toBe("True");
  });
});

it("follows validators that join and leave, and costs no request at rest", async () => {
  bench.applyNetwork({ spec: { validators: { ...spec.validators, replicas: 2 } } });
  await bench.settle();
  expect(reservations()).toHaveLength(2);
  bench.applyNetwork({ spec });
  await bench.settle();
  await bench.converge();
  expect(holders()).toEqual([holder("demo")]);
  const before = bench.fake.seen.length;
  await bench.reconcile();
  expect(bench.fake.seen.slice(before)).toEqual([]);
});
