import { expect, it } from "vitest";
import { healthyFacts } from "../../../test/facts-fixture.ts";
import type { TimeCoinTask } from "../../api/task.ts";
import type { BuildContext } from "../../desired/context.ts";
import { bucketWorkerPod } from "./restore/bucket-pod.ts";

const REQUIRED = "requiredDuringSchedulingIgnoredDuringExecution";
const APART = {
  topologyKey: "rack",
  labelSelector: { matchLabels: { "timecoin.dev/role": "Validator" } },
};
const facts = healthyFacts({
  spec: {
    fullNodes: [{ name: "rpc", replicas: 1 }],
    template: { scheduling: { affinity: { podAntiAffinity: { [REQUIRED]: [APART] } } } },
  },
});

function podsOf(member: string | undefined) {
  const bucket = { endpoint: "https://s3.example", name: "chains", secretRef: { name: "s3" } };
  const task: TimeCoinTask = {
    name: "a",
    namespace: "chain",
    uid: "uid",
    generation: 1,
    createdAtMs: 0,
    spec: { networkRef: { name: "demo" }, action: "Restore", source: "Bucket", member },
    status: {},
  };
  const context = { network: facts.network } as unknown as BuildContext;
  const access = { bucket, hasCa: false };
  return facts.members.map((subject) =>
    bucketWorkerPod({ ...context, task }, facts, { name: "a", subject, isCheck: false }, access),
  );
}

it("keeps the pods that restore all validators apart, and gives them no label of a member", () => {
  const pods = podsOf(undefined);
  const copies = { "restore.timecoin.dev/role": "Validator", "timecoin.dev/task": "uid" };
  const selected = pods.map(({ metadata }) =>
    Object.entries(copies).every(([key, value]) => metadata.labels?.[key] === value),
  );
  expect(selected).toEqual([true, true, true, true, false]);
  expect(pods[0]?.spec).toMatchObject({
    topologySpreadConstraints: [{ labelSelector: { matchLabels: copies } }],
    affinity: {
      podAntiAffinity: {
        [REQUIRED]: [APART, { topologyKey: "rack", labelSelector: { matchLabels: copies } }],
      },
    },
  });
  expect(JSON.stringify(pods[0]?.spec?.["topologySpreadConstraints"])).not.toContain(
    '"timecoin.dev/role"',
  );
  expect(pods.flatMap(({ metadata }) => metadata.labels?.["timecoin.dev/role"] ?? [])).toEqual([]);
});

it("places the pod of one member among the members that run", () => {
  expect(podsOf("val-0")[0]?.spec).toMatchObject({
    topologySpreadConstraints: [{ labelSelector: APART.labelSelector }],
    affinity: { podAntiAffinity: { [REQUIRED]: [APART] } },
  });
});
