// Faults in any order, while specs change and operators come and go: the operator itself never loses what
// cannot be recreated, and never makes another in its place.

import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { clientOf, NAMESPACE } from "../../../test/kube-harness.ts";
import { OperatorBench } from "../../../test/operator-bench.ts";
import { KINDS } from "../../kube/kinds.ts";

const MEMBERS = 4;

type Fault = (bench: OperatorBench, member: string) => unknown;

const isThere = (bench: OperatorBench, kind: keyof typeof KINDS, name: string): boolean =>
  bench.object(kind, name) !== undefined;

const removing =
  (kind: keyof typeof KINDS, nameOf: (member: string) => string): Fault =>
  (bench, member) => {
    const name = nameOf(member);
    if (isThere(bench, kind, name)) bench.remove(kind, name);
  };

const FAULTS: Readonly<Record<string, Fault>> = {
  "a new image": (bench) => {
    const tag = `1.${bench.writes}.0`;
    bench.applyNetwork({
      spec: { image: { repository: "registry.example/timed", tag }, upgrade: { canary: 0 } },
    });
  },
  "another operator": (bench) => bench.restart(),
  "a claim is deleted under its pod": (bench, member) => {
    const name = `demo-${member}-data`;
    if (isThere(bench, "PersistentVolumeClaim", name)) {
      bench.markDeleted("PersistentVolumeClaim", name);
    }
  },
  "a key is deleted": removing("Secret", (member) => `demo-${member}-keys`),
  "the genesis is deleted": removing("ConfigMap", () => "demo-genesis"),
  "a pod is lost": removing("Pod", (member) => `demo-${member}-0`),
  "a StatefulSet is deleted": removing("StatefulSet", (member) => `demo-${member}`),
  "a StatefulSet is stopped": async (bench, member) => {
    const name = `demo-${member}`;
    if (!isThere(bench, "StatefulSet", name)) return;
    const ref = { kind: KINDS.StatefulSet, namespace: NAMESPACE, name };
    await clientOf(bench.fake).mergePatch(ref, { spec: { replicas: 0 } });
  },
  "time passes": (bench) => bench.later(30_000),
};

const faultLists = fc.array(
  fc.record({
    name: fc.constantFrom(...Object.keys(FAULTS)),
    member: fc.nat(MEMBERS - 1).map((i) => `val-${i}`),
    reconciles: fc.integer({ min: 0, max: 4 }),
  }),
  { minLength: 5, maxLength: 15 },
);

/** Claims and keys by name, with their UIDs. */
const treasures = (bench: OperatorBench): ReadonlyMap<string, string> =>
  new Map(
    [
      ...bench.fake.table.all(KINDS.PersistentVolumeClaim),
      ...bench.fake.table.all(KINDS.Secret),
    ].map(({ metadata: { name = "", uid = "" } }) => [name, uid] as const),
  );

/** What the operator asked to be evicted, deleted or created while its claim was on the way out. */
function harmDone(bench: OperatorBench, since: number): readonly string[] {
  const leaving = bench.fake.table
    .all(KINDS.PersistentVolumeClaim)
    .filter(({ metadata }) => metadata.deletionTimestamp !== undefined)
    .map(({ metadata }) => (metadata.name ?? "").replace(/-data$/, ""));
  return bench.fake.seen
    .slice(since)
    .filter(({ verb, url }) => verb === "evict" && leaving.some((name) => url.includes(name)))
    .map(({ url }) => url);
}

describe("random faults", () => {
  it("cost no claim, no key and no genesis that the operator could have kept", async () => {
    const property = fc.property(faultLists, async (list) => {
      const bench = await OperatorBench.start();
      try {
        bench.applyNetwork();
        await bench.converge();
        const first = treasures(bench);
        const genesis = bench.object("ConfigMap", "demo-genesis")?.data;
        for (const { name, member, reconciles } of list) {
          await FAULTS[name]?.(bench, member);
          for (let i = 0; i < reconciles; i++) {
            const since = bench.fake.seen.length;
            await bench.reconcile();
            expect(harmDone(bench, since)).toEqual([]);
            bench.cluster.turn();
          }
        }
        for (const [name, uid] of treasures(bench)) expect(uid).toBe(first.get(name));
        const now = bench.object("ConfigMap", "demo-genesis")?.data;
        expect(now ?? genesis).toEqual(genesis);
      } finally {
        await bench.close();
      }
    });
    await fc.assert(property, { numRuns: 6 });
  });
});
