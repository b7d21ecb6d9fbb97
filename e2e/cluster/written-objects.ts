// The objects that the operator writes in the life of a network. An API server without workers never gets as far as a
// task or an experiment, so the operator's controllers run on the fake cluster here.

import type { KubeObject, ResourceKind } from "@timecoin/operator/kube/types";
import { ExperimentBench } from "@timecoin/operator/test/experiment-bench";
import { FakeBucket } from "@timecoin/operator/test/fake-bucket";
import { OperatorBench } from "@timecoin/operator/test/operator-bench";
import { TaskBench } from "@timecoin/operator/test/task-bench";

/** The fields of a spec that add kinds of objects. */
export const EVERY_PART = {
  fullNodes: [{ name: "rpc", replicas: 1 }],
  expose: { rpc: { type: "LoadBalancer" as const, ingress: { host: "rpc.example.org" } } },
  faucet: {},
  backup: { bucket: { endpoint: "https://s3.invalid", name: "chains", secretRef: { name: "s3" } } },
};

export interface Written {
  readonly kind: ResourceKind;
  readonly object: KubeObject;
}

async function useBucket(bench: OperatorBench, tasks: TaskBench): Promise<void> {
  const bucket = new FakeBucket(bench);
  const restore = { action: "Restore", source: "Bucket", member: "val-1" } as const;
  for (const fields of [{ action: "Backup" } as const, restore]) {
    bench.remove("TimeCoinTask", "a");
    tasks.apply(fields);
    await tasks.until(() => {
      bucket.turn();
      if (tasks.state().startsWith("AwaitingApproval")) tasks.approve();
      return tasks.state().startsWith("Done") && tasks.permit() === undefined;
    });
  }
}

/** Each as it was created, without the fields that a server sets. */
export async function writtenObjects(): Promise<Written[]> {
  const bench = await OperatorBench.start();
  const written = new Map<string, Written>();
  bench.fake.table.subscribe(({ kind, after }) => {
    const { status: _, metadata: stored, ...rest } = after;
    const { uid = "", resourceVersion: __, managedFields: ___, ...metadata } = stored;
    const isOurs = Object.keys(metadata.labels ?? {}).some((name) =>
      name.startsWith("timecoin.dev/"),
    );
    if (isOurs && !written.has(uid)) written.set(uid, { kind, object: { ...rest, metadata } });
  });
  try {
    const data = { AWS_ACCESS_KEY_ID: btoa("id"), AWS_SECRET_ACCESS_KEY: btoa("secret") };
    const metadata = {
      name: "s3",
      namespace: "chain",
      labels: { "grant.timecoin.dev/demo": "true" },
    };
    await bench.createForeign("Secret", { apiVersion: "v1", kind: "Secret", metadata, data });
    const genesis = { create: { faultInjection: true } };
    bench.applyNetwork({
      spec: { ...EVERY_PART, chain: { id: "demo-1", profile: "Testnet", genesis } },
    });
    await bench.converge();
    const tasks = new TaskBench(bench);
    tasks.apply({ action: "Snapshot", member: "val-0", backup: { claimName: "backup" } });
    await tasks.finish();
    await useBucket(bench, tasks);
    await bench.converge();
    const steps = [{ name: "cut", for: "5s", faults: [{ target: { count: 1 }, partition: {} }] }];
    await new ExperimentBench(bench).start("cut", { steps });
    return [...written.values()];
  } finally {
    await bench.close();
  }
}
