import { afterEach, beforeEach, expect, it } from "vitest";
import { NAMESPACE } from "../../../../test/kube-harness.ts";
import { OperatorBench } from "../../../../test/operator-bench.ts";
import {
  BACKUP_LABEL,
  INSTANCE_LABEL,
  INTENT_ANNOTATION,
  networkLabels,
} from "../../../desired/labels.ts";

const KINDS = ["Secret", "PersistentVolumeClaim", "ConfigMap"] as const;
const SYNC_OPTIONS = "argocd.argoproj.io/sync-options";

let bench: OperatorBench;

beforeEach(async () => {
  bench = await OperatorBench.start();
  const genesis = { create: { faultInjection: true } };
  const chain = { id: "demo-1", profile: "Testnet", genesis } as const;
  bench.applyNetwork({ spec: { chain, fullNodes: [{ name: "rpc", replicas: 1 }] } });
  await bench.converge();
});
afterEach(() => bench.close());

/** What a prune by the instance label would delete, or one by Argo CD or Flux. */
const prunable = () =>
  KINDS.flatMap((kind) =>
    bench.names(kind).filter((name) => {
      const { labels = {}, annotations = {} } = bench.object(kind, name)?.metadata ?? {};
      return (
        INSTANCE_LABEL in labels ||
        annotations[SYNC_OPTIONS] !== "Prune=false,Delete=false" ||
        annotations["argocd.argoproj.io/compare-options"] !== "IgnoreExtraneous" ||
        annotations["kustomize.toolkit.fluxcd.io/prune"] !== "disabled"
      );
    }),
  );

const make = (kind: (typeof KINDS)[number], name: string, metadata: object) =>
  bench.createForeign(kind, {
    apiVersion: "v1",
    kind,
    metadata: { name, namespace: NAMESPACE, ...metadata },
  });

/** The objects as an operator without this protection has left them, among them keys that are no longer in use. */
async function makeOld(): Promise<void> {
  for (const name of ["demo-val-1-keys-2", "demo-val-4-keys", "demo-rpc-1-keys"])
    await make("Secret", name, { labels: networkLabels("demo") });
  for (const kind of KINDS)
    for (const name of bench.names(kind))
      bench.change(kind, name, (object) => {
        const { labels, annotations = {} } = object.metadata;
        const own = Object.entries(annotations).filter(([key]) => key.startsWith("timecoin.dev/"));
        const old = {
          labels: { ...labels, [INSTANCE_LABEL]: "demo" },
          annotations: { ...Object.fromEntries(own), [INTENT_ANNOTATION]: "older" },
        };
        return { ...object, metadata: { ...object.metadata, ...old } };
      });
  await make("PersistentVolumeClaim", "saved", { labels: { [BACKUP_LABEL]: "demo" } });
  expect(prunable()).toHaveLength(17);
  bench.restart();
}

const pods = () => bench.names("Pod").map((name) => bench.object("Pod", name)?.metadata.uid);

it("a new network has nothing to prune, and its pods keep the instance label", () => {
  expect(prunable()).toEqual([]);
  expect(bench.object("Pod", "demo-val-0-0")?.metadata.labels?.[INSTANCE_LABEL]).toBe("demo");
});

it("existing objects are protected without a restart or a warning", async () => {
  await makeOld();
  const before = pods();
  await bench.reconcile();
  await bench.converge();
  expect([prunable(), pods()]).toEqual([[], before]);
  expect(bench.events.filter(({ type }) => type === "Warning")).toEqual([]);
});

it("so is what a deleted network has left", async () => {
  await makeOld();
  bench.remove("TimeCoinNetwork", "demo");
  await bench.reconcile();
  expect(prunable()).toEqual([]);
});

it("a Secret from Git keeps its own label and options, and gets those that it lacks", async () => {
  const own = {
    labels: { [INSTANCE_LABEL]: "demo" },
    annotations: { [SYNC_OPTIONS]: "Prune=confirm" },
  };
  await make("Secret", "demo-val-4-keys", own);
  bench.later(3_600_000);
  await bench.reconcile();
  const { metadata } = bench.object("Secret", "demo-val-4-keys") ?? {};
  expect(metadata?.labels).toEqual(own.labels);
  expect(metadata?.annotations?.[SYNC_OPTIONS]).toBe("Prune=confirm,Delete=false");
  expect(metadata?.annotations?.["kustomize.toolkit.fluxcd.io/prune"]).toBe("disabled");
});

it("a missing right is reported, and holds up nothing", async () => {
  await makeOld();
  bench.forbid("patch", /secrets/);
  await bench.reconcile();
  await bench.converge();
  expect(bench.condition("Accepted").status).toBe("True");
  expect(bench.events.map(({ reason }) => reason)).toContain("NotProtected");
});

it("one refused patch leaves no other object unprotected", async () => {
  await makeOld();
  bench.forbid("patch", /secrets\/demo-treasury|persistentvolumeclaims\/saved/);
  await bench.reconcile();
  await bench.converge();
  expect(prunable()).toEqual(["demo-treasury", "saved"]);
});
