import { expect, it } from "vitest";
import { healthyFacts } from "../../../../test/facts-fixture.ts";
import { argsOf } from "../../../../test/fake-bucket.ts";
import type { TimeCoinTask } from "../../../api/task.ts";
import { bucketWorkerPod } from "./bucket-pod.ts";

it.each([
  [901, "complete"],
  [899, "pruned"],
  [undefined, "pruned"],
])("restores all members, if block 1 is shipped up to %s, from: %s", (shippedHeight, id) => {
  const time = "2027-01-01T00:00:00Z";
  const common = { hash: "ab", blockTime: time, sizeBytes: 1 };
  const backup = {
    bucket: "https://s3.example/chains",
    last: { ...common, id: "pruned", firstHeight: 500, height: 900, verifiedAt: time },
    lastComplete: { ...common, id: "complete", firstHeight: 1, height: 100, shippedHeight },
    ...(shippedHeight && { shipped: { ...common, height: 950 } }),
  };
  const healthy = healthyFacts();
  const network = { ...healthy.network, status: { ...healthy.network.status, backup } };
  const task: TimeCoinTask = {
    name: "a",
    namespace: "chain",
    uid: "uid",
    generation: 1,
    createdAtMs: 0,
    spec: { networkRef: { name: "demo" }, action: "Restore", source: "Bucket" },
    status: {},
  };
  const operator = { namespace: undefined, clusterDomain: "cluster.local" };
  const bucket = { endpoint: "https://s3.example", name: "chains", secretRef: { name: "s3" } };
  const job = { name: "a", subject: healthy.members[0] ?? expect.unreachable(), isCheck: true };
  const [facts, access] = [
    { ...healthy, network },
    { bucket, hasCa: false },
  ];
  const pod = bucketWorkerPod({ network, operator, task }, facts, job, access);
  expect(argsOf(pod)).toContain(`--id=${id}`);
});
