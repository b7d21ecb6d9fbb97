import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { clientOf } from "../../../test/kube-harness.ts";
import { Crash, OperatorBench } from "../../../test/operator-bench.ts";
import { restoreCopy, restoreWithVelero } from "../../../test/restored-copy.ts";
import { KINDS } from "../../kube/kinds.ts";
import type { JsonObject } from "../../kube/types.ts";
import { FIELD_MANAGER } from "../../observe/drift/drift.ts";
import { objectIn } from "../../observe/object-facts.ts";

const OLD = {
  template: {
    metadata: { labels: { team: "old" } },
    scheduling: { nodeSelector: { disk: "ssd" } },
  },
  expose: { rpc: { annotations: { balancer: "old" } } },
};

type Restorer = (bench: OperatorBench, kind: keyof typeof KINDS, name: string) => Promise<void>;

const RESTORERS: Readonly<Record<string, Restorer>> = {
  kubectl: restoreCopy,
  Velero: restoreWithVelero,
  "Velero, with a reconcile between its two writes": (on, kind, name) =>
    restoreWithVelero(on, kind, name, () => on.reconcile()),
};

let bench: OperatorBench;

beforeEach(async () => {
  bench = await OperatorBench.start();
  bench.applyNetwork({ spec: OLD });
  await bench.converge();
});
afterEach(() => bench.close());

async function restore(restoreOne: Restorer = restoreCopy): Promise<void> {
  for (const kind of ["StatefulSet", "Service"] as const)
    for (const name of bench.names(kind)) await restoreOne(bench, kind, name);
}

const templates = () =>
  JSON.stringify(
    bench.names("StatefulSet").map((name) => bench.object("StatefulSet", name)?.spec?.["template"]),
  );
const podUids = () => bench.names("Pod").map((name) => bench.object("Pod", name)?.metadata.uid);
const service = () => bench.object("Service", "demo-rpc");

/** Another controller adds fields to a pod template. */
async function inject(template: JsonObject): Promise<void> {
  const metadata = { name: "demo-val-0", namespace: service()?.metadata.namespace ?? "" };
  const intent = { apiVersion: "apps/v1", kind: "StatefulSet", metadata, spec: { template } };
  await clientOf(bench.fake).apply(KINDS.StatefulSet, intent, { fieldManager: "injector" });
}

async function dropFields(): Promise<void> {
  bench.applyNetwork();
  await bench.settle();
  await bench.converge();
}

describe.each(Object.entries(RESTORERS))("after a restore by %s", (_, restorer) => {
  it("adopts a restored network without a restart, and then removes what leaves the spec", async () => {
    const pods = podUids();
    await restore(restorer);
    await bench.converge();
    expect(podUids()).toEqual(pods);
    expect(templates()).toMatch(/"team".*"disk"|"disk".*"team"/);
    await dropFields();
    expect(templates()).not.toMatch(/"team"|"disk"/);
    expect(service()?.metadata.annotations).not.toHaveProperty("balancer");
  });

  it("removes from the pods what has left the spec since the backup", async () => {
    await restore(restorer);
    await dropFields();
    expect(templates()).not.toMatch(/"team"|"disk"/);
  });
});

it("leaves what others had added to a pod template before Velero's backup", async () => {
  await inject({ spec: { nodeSelector: { pool: "mesh" } } });
  await bench.settle();
  await bench.converge();
  const pods = podUids();
  await restore(restoreWithVelero);
  await bench.converge();
  expect(templates()).toContain('"pool":"mesh"');
  expect(podUids()).toEqual(pods);
});

/** As an operator that took no fields over has left it: current, and with a field that only the restorer has. */
async function adoptAsBefore(): Promise<void> {
  await dropFields();
  const current = bench.object("StatefulSet", "demo-val-0");
  await restoreCopy(bench, "StatefulSet", "demo-val-0", (copy) => {
    const template = objectIn(copy.spec, "template");
    const spec = { ...objectIn(template, "spec"), nodeSelector: { disk: "ssd" } };
    return { ...copy, spec: { ...copy.spec, template: { ...template, spec } } };
  });
  const {
    name = "",
    namespace = "",
    labels,
    annotations,
    ownerReferences,
  } = current?.metadata ?? {};
  const metadata = {
    name,
    namespace,
    ...JSON.parse(JSON.stringify({ labels, annotations, ownerReferences })),
  };
  const intent = {
    apiVersion: "apps/v1",
    kind: "StatefulSet",
    metadata,
    spec: current?.spec ?? {},
  };
  await clientOf(bench.fake).apply(KINDS.StatefulSet, intent, { fieldManager: FIELD_MANAGER });
}

it.each([1, 2, 3])(
  "finishes an earlier adoption, also if the operator dies after %i writes",
  async (writes) => {
    await adoptAsBefore();
    expect(templates()).toContain('"disk"');
    bench.writesLeft = writes;
    await bench.reconcile().catch((error: unknown) => expect(error).toBeInstanceOf(Crash));
    bench.restart();
    await bench.reconcile();
    await bench.converge();
    expect(templates()).not.toContain('"disk"');
  },
);

it("leaves what others write, and what they had added to a Service", async () => {
  const spec = { loadBalancerSourceRanges: ["10.0.0.0/8"] };
  await bench.patchForeign("Service", "demo-rpc", { metadata: { annotations: { a: "b" } }, spec });
  await restore();
  await inject({ metadata: { annotations: { mesh: "on" } } });
  await bench.converge();
  expect(service()).toMatchObject({ metadata: { annotations: { a: "b" } }, spec });
  expect(templates()).toContain('"mesh":"on"');
});

it("leaves the class that admission gave to an Ingress", async () => {
  bench.applyNetwork({ spec: { expose: { rpc: { ingress: { host: "rpc.example.org" } } } } });
  await bench.settle();
  await bench.converge();
  await restoreCopy(bench, "Ingress", "demo-rpc", (copy) => ({
    ...copy,
    spec: { ...copy.spec, ingressClassName: "nginx" },
  }));
  await bench.reconcile();
  await bench.converge();
  expect(bench.object("Ingress", "demo-rpc")?.spec?.["ingressClassName"]).toBe("nginx");
});
