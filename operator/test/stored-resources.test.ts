// What the operators of earlier releases left in a cluster (fixtures/README.md), under this operator.
// If a test here fails, an upgrade of the operator would lose something or restart every member of every network.

import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { z } from "zod";
import { ChaosSpecSchema, ChaosStatusSchema } from "../src/api/chaos.ts";
import { GroupSpecSchema, GroupStatusSchema } from "../src/api/group.ts";
import { NetworkSpecSchema } from "../src/api/network-spec.ts";
import { NetworkStatusSchema } from "../src/api/network-status.ts";
import { NodeSpecSchema, NodeStatusSchema } from "../src/api/node.ts";
import { ReservationSpecSchema } from "../src/api/reservation.ts";
import { TaskSpecSchema, TaskStatusSchema } from "../src/api/task.ts";
import { experimentReconcile } from "../src/controllers/chaos/experiment.ts";
import { taskReconcile } from "../src/controllers/task/task.ts";
import { intentOf } from "../src/desired/intent-hash.ts";
import { NOT_BACKED_UP } from "../src/desired/labels.ts";
import { KINDS } from "../src/kube/kinds.ts";
import type { JsonObject, KubeObject } from "../src/kube/types.ts";
import { podFactsOf, textIn } from "../src/observe/object-facts.ts";
import {
  RECORDINGS,
  type RecordedCluster,
  type Recording,
  recordingOf,
  replay,
} from "./recorded-cluster.ts";

const SCHEMAS = {
  TimeCoinNetwork: z.object({ spec: NetworkSpecSchema, status: NetworkStatusSchema }),
  TimeCoinNode: z.object({ spec: NodeSpecSchema, status: NodeStatusSchema }),
  TimeCoinGroup: z.object({ spec: GroupSpecSchema, status: GroupStatusSchema }),
  TimeCoinTask: z.object({ spec: TaskSpecSchema, status: TaskStatusSchema }),
  TimeCoinChaos: z.object({ spec: ChaosSpecSchema, status: ChaosStatusSchema }),
  TimeCoinKeyReservation: z.object({ spec: ReservationSpecSchema }),
};
const RECONCILES = 6;

/** The path of every scalar. */
function leavesOf(value: unknown, path = ""): readonly string[] {
  if (typeof value !== "object" || value === null) return [path];
  return Object.entries(value).flatMap(([name, inner]) => leavesOf(inner, `${path}.${name}`));
}

const hasInit = (object: KubeObject) =>
  object.kind === "Pod" && podFactsOf(object).hasInit === true;

/** The recording once its first pods have been replaced by pods of their templates. */
function withoutFirstPods(recording: Recording): Recording {
  const { objects } = recording;
  const replaced = (pod: KubeObject): KubeObject => {
    const set = objects.find(
      ({ kind, metadata }) => kind === "StatefulSet" && `${metadata.name}-0` === pod.metadata.name,
    );
    const revision = textIn(set?.status, "updateRevision");
    const labels = { ...pod.metadata.labels, "controller-revision-hash": revision };
    const spec = JSON.parse(JSON.stringify(pod.spec).replace(',"--init"', "")) as JsonObject;
    return { ...pod, metadata: { ...pod.metadata, labels }, spec };
  };
  return { ...recording, objects: objects.map((each) => (hasInit(each) ? replaced(each) : each)) };
}

/** The recording as if its members ran the previous release, so that the operator acts on every object. */
function withSupportedNodes(recording: Recording): Recording {
  const members = Object.entries(recording.members).map(
    ([pod, each]) => [pod, { ...each, status: { ...each.status, version: "0.3.0" } }] as const,
  );
  return { ...recording, members: Object.fromEntries(members) };
}

const WITH_OLD_NODES = RECORDINGS.filter((source) =>
  Object.values(recordingOf(source).members).some(({ status }) =>
    /^0\.[12]\./.test(status.version),
  ),
);

it.each(WITH_OLD_NODES)("the members of %s are too old, and keep their pods", async (source) => {
  const cluster = await replay(recordingOf(source));
  const { bench } = cluster;
  const networks = bench.names("TimeCoinNetwork");
  const workloads = () => bench.fake.table.all(KINDS.StatefulSet).map(({ spec }) => spec);
  const before = workloads();
  for (let i = 0; i < RECONCILES; i++) for (const name of networks) await bench.reconcile(name);
  await cluster.close();
  expect([workloads(), bench.cluster.evicted]).toEqual([before, []]);
  for (const name of networks) {
    expect(bench.condition("Ready", name).reason).toBe("ImageTooOld");
    expect(bench.condition("Quorate", name).status).toBe("True");
  }
});

/** Releases before 0.2.0 started each validator for the first time with --init. */
const WITH_INIT = RECORDINGS.filter((source) => recordingOf(source).objects.some(hasInit));

it("finds pods with --init in the recordings of two releases", () => {
  expect(WITH_INIT).toHaveLength(2);
});

it.each(WITH_INIT)("of the pods of %s, those with --init are replaced in turn", async (source) => {
  const recording = withSupportedNodes(recordingOf(source));
  const cluster = await replay(recording);
  const { bench } = cluster;
  const firstPods = recording.objects.filter(hasInit).map(({ metadata }) => metadata.name);
  for (let i = 0; i < RECONCILES; i++)
    for (const name of bench.names("TimeCoinNetwork")) await bench.reconcile(name);
  await cluster.close();
  // No new pod comes here, so each rollout waits for its first member.
  const { evicted } = bench.cluster;
  expect(evicted).not.toEqual([]);
  expect(firstPods).toEqual(expect.arrayContaining(evicted));
  expect(new Set(evicted.map((name) => name.split("-val-")[0])).size).toBe(evicted.length);
  for (const { metadata } of bench.fake.table.all(KINDS.Pod).filter(hasInit))
    expect(metadata.labels).toMatchObject(NOT_BACKED_UP);
});

describe.each(RECORDINGS)("the custom resources of %s", (source) => {
  const recording = withSupportedNodes(withoutFirstPods(recordingOf(source)));
  const recorded = (kind: string) => recording.objects.filter((each) => each.kind === kind);
  // The recording `resources` has every kind. The others have no experiment, and may have no task.
  const isExpected = (kind: string) =>
    source.endsWith("/resources") ||
    !["TimeCoinTask", "TimeCoinChaos", "TimeCoinGroup"].includes(kind) ||
    recorded(kind).length > 0;
  const schemas = Object.entries(SCHEMAS).filter(([kind]) => isExpected(kind));

  it.each(schemas)("are read whole: %s", (kind, schema) => {
    expect(recorded(kind)).not.toEqual([]);
    for (const { spec, status } of recorded(kind)) {
      const stored = status === undefined ? { spec } : { spec, status };
      expect(leavesOf(schema.parse(stored))).toEqual(expect.arrayContaining([...leavesOf(stored)]));
    }
  });

  describe("after every controller has reconciled them", () => {
    let cluster: RecordedCluster;
    const all = (kind: string) => cluster.bench.fake.table.all(KINDS[kind as keyof typeof KINDS]);

    /** A new operator may store the keys once more, and begin to ship blocks. */
    const isNewForBucket = ({ metadata: { name = "", uid } }: KubeObject): boolean =>
      /-(store-keys|backup-token)/.test(name) &&
      !recording.objects.some(({ metadata }) => metadata.uid === uid);

    /** The chosen part of each object of a kind is as it was recorded, and the objects are the same ones. */
    function expectKept(kind: string, part: (object: KubeObject) => unknown): void {
      const view = (objects: readonly KubeObject[]) =>
        Object.fromEntries(objects.map((each) => [each.metadata.name, part(each)]));
      if (isExpected(kind)) expect(recorded(kind)).not.toEqual([]);
      expect(view(all(kind).filter((each) => !isNewForBucket(each)))).toEqual(view(recorded(kind)));
    }

    beforeAll(async () => {
      cluster = await replay(recording);
      const { bench } = cluster;
      const askRunner = () => Promise.reject(new Error("a finished experiment has no runner"));
      for (let i = 0; i < RECONCILES; i++) {
        for (const name of bench.names("TimeCoinNetwork")) await bench.reconcile(name);
        for (const name of bench.names("TimeCoinTask"))
          await bench.reconcileWith(taskReconcile, name);
        for (const name of bench.names("TimeCoinChaos"))
          await bench.reconcileWith((parts) => experimentReconcile({ ...parts, askRunner }), name);
      }
    });
    afterAll(() => cluster.close());

    it("every object is still there", () => {
      for (const { kind, metadata } of recording.objects) {
        const found = all(kind).find((each) => each.metadata.name === metadata.name);
        expect([kind, metadata.name, found?.metadata.uid]).toEqual([
          kind,
          metadata.name,
          metadata.uid,
        ]);
      }
    });

    it("keys, claims, the genesis and the nodes' configuration are unchanged, and have the same owners", () => {
      for (const kind of ["Secret", "ConfigMap", "PersistentVolumeClaim", "TimeCoinKeyReservation"])
        expectKept(kind, ({ data, spec, metadata }) => ({
          data,
          spec,
          owners: metadata.ownerReferences ?? [],
        }));
    });

    it("no member or signer restarts: pod templates, their intent hashes and the pods are unchanged", () => {
      expectKept("StatefulSet", (each) => each.spec);
      expectKept("StatefulSet", intentOf);
      expectKept("Pod", ({ metadata }) => metadata.uid);
    });

    it("each network is accepted, ready and idle, on the same chain", async () => {
      const { bench } = cluster;
      for (const name of bench.names("TimeCoinNetwork")) {
        for (const type of ["Accepted", "Ready", "Quorate"])
          expect(bench.condition(type, name)).toMatchObject({ status: "True" });
        expect(bench.condition("Progressing", name)).toMatchObject({ reason: "Complete" });
        expect(await bench.reconcile(name)).toBe(0);
      }
      expectKept(
        "TimeCoinNetwork",
        ({ status }) => NetworkStatusSchema.parse(status).chain?.genesisHash,
      );
      expect(bench.events.filter(({ type }) => type === "Warning")).toEqual([]);
    });

    it("each network reports the same last backup, signers and parties", () => {
      expectKept("TimeCoinNetwork", ({ status }) => {
        const { backup, signers, consortium } = NetworkStatusSchema.parse(status);
        // Not every recorded release reports the node ids.
        const parties = consortium?.parties.map((party) => ({ ...party, nodeIds: undefined }));
        // The shipping pod was read after the status was written.
        const moving = { shipped: undefined, continuous: undefined };
        const added = { earliestTime: undefined, latestTime: undefined };
        return { backup: { ...backup, ...moving, ...added }, signers, parties };
      });
    });

    it("nothing that has finished runs again, and a plan that awaits approval stays the same", () => {
      expectKept("TimeCoinTask", ({ status }) => {
        const { plan, startTime, completionTime } = TaskStatusSchema.parse(status);
        return { plan, startTime, completionTime };
      });
      expectKept("TimeCoinChaos", ({ status }) => [status?.["verdict"], status?.["startTime"]]);
      expect(all("Job")).toEqual([]);
    });
  });
});
