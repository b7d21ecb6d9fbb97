import { expect, it } from "vitest";
import { healthyFacts, withMembers } from "../../../test/facts-fixture.ts";
import { withBackupDefaults } from "../../api/backup-spec.ts";
import { quantityBytes, quantityText } from "../../api/quantity.ts";
import { bucketUrlOf } from "../../desired/backup/bucket.ts";
import type { Facts, MemberFacts } from "../facts.ts";
import { claimSizeFor } from "./claim-size.ts";
import { planBackups } from "./schedule.ts";
import { sourceOf, whyNoBackups } from "./source.ts";

it("reports a schedule that names no time", () => {
  const bucket = { endpoint: "https://s3.example", name: "chains", secretRef: { name: "s3" } };
  for (const schedule of ["0 0 30 2 *", "60 * * * *"]) {
    const { condition, create } = planBackups(healthyFacts(), { schedule, bucket }, []);
    expect([condition.reason, create]).toEqual(["InvalidSpec", undefined]);
  }
});

const UNPRUNED = healthyFacts({
  spec: {
    template: { storage: { retainBlocks: 100_000 } },
    fullNodes: [
      { name: "rpc", replicas: 1 },
      { name: "archive", replicas: 1, archive: true },
    ],
  },
});

const changed = (facts: Facts, name: string, to: (each: MemberFacts) => Partial<MemberFacts>) =>
  withMembers(facts, (each) =>
    each.member.name.startsWith(name) ? { ...each, ...to(each) } : each,
  );

const pruned = ({ response }: MemberFacts) => ({
  response: response && { ...response, lowestBlock: 500 },
});
const PRUNING = changed(changed(UNPRUNED, "val", pruned), "rpc", pruned);

function choice(facts: Facts, isPatient: boolean): unknown {
  const source = sourceOf(facts, isPatient);
  return "wait" in source ? source.wait : [source.subject.member.name, source.isSubstitute];
}

it("prefers an archive, waits for it, and lets a pruned backup replace no complete one", () => {
  expect(choice(PRUNING, true)).toEqual(["archive-0", false]);
  const down = changed(PRUNING, "archive", ({ pod }) => ({ pod: pod && { ...pod, ready: false } }));
  expect(choice(down, true)).toBe("it waits for archive-0, which keeps all blocks");
  expect(choice(down, false)).toEqual(["val-0", true]);
  expect(choice(changed(PRUNING, "archive", pruned), true)).toEqual(["val-0", true]);
  const plain = healthyFacts({ spec: { fullNodes: [{ name: "rpc", replicas: 1 }] } });
  expect(choice(plain, true)).toEqual(["rpc-0", false]);
  const replaced = changed(plain, "val-1", () => ({ pod: undefined }));
  expect(choice(replaced, true)).toBe("it waits until val-1 has a pod");
});

it("prefers a pruning member that still has block 1, and otherwise always the same validator", () => {
  const from = (lowestBlock: number) => (each: MemberFacts) => ({
    response: each.response && { ...each.response, lowestBlock },
  });
  const longer = changed(changed(PRUNING, "archive", pruned), "val-2", from(20));
  expect(choice(longer, true)).toEqual(["val-0", true]);
  expect(choice(changed(longer, "rpc", from(1)), true)).toEqual(["rpc-0", false]);
});

it("deletes no backup once every member has lost the old blocks, and says so", () => {
  const facts = changed(healthyFacts(), "val", pruned);
  expect(choice(facts, true)).toEqual(["val-0", true]);
  const bucket = { endpoint: "https://s3.example", name: "chains", secretRef: { name: "s3" } };
  const time = "2027-01-30T22:58:30Z";
  const sizes = { firstHeight: 500, height: 900, sizeBytes: 1 };
  const last = { ...sizes, id: "1", hash: "", blockTime: time, verifiedAt: time };
  const status = { ...facts.network.status, backup: { bucket: "https://s3.example/chains", last } };
  const backedUp = { ...facts, network: { ...facts.network, status } };
  expect(planBackups(backedUp, { keep: 2, bucket }, []).condition.message).toContain(
    "no block below 500, so no backup is deleted",
  );
});

it.each([
  [{}, "complete"],
  [{ discardOldBlocksOf: "demo-1" }, undefined],
])("with %j, the backup that still has block 1 is %s", (spec, id) => {
  const bucket = { endpoint: "https://s3.example", name: "chains", secretRef: { name: "s3" } };
  const time = "2027-01-01T00:00:00Z";
  const complete = {
    id: "complete",
    height: 9,
    hash: "",
    blockTime: time,
    firstHeight: 1,
    sizeBytes: 1,
  };
  const last = { ...complete, id: "pruned", firstHeight: 5, verifiedAt: time };
  const facts = healthyFacts({ spec });
  const backup = { bucket: bucketUrlOf(bucket), last, lastComplete: complete };
  const network = { ...facts.network, status: { ...facts.network.status, backup } };
  expect(planBackups({ ...facts, network }, { keep: 1, bucket }, []).status.lastComplete?.id).toBe(
    id,
  );
});

it("takes no backup of a copy whose validators do not sign", () => {
  const lose = ({ response }: MemberFacts) => ({
    response: response && { ...response, isStateLost: true },
  });
  expect(whyNoBackups(changed(PRUNING, "val-1", lose))).toBeUndefined();
  expect(whyNoBackups(changed(PRUNING, "val", lose))).toBe(
    "all validators have lost their sign states",
  );
});

it("takes no backup by default that would delete one taken on request", () => {
  const bucket = { endpoint: "https://s3.example", name: "chains", secretRef: { name: "s3" } };
  expect(withBackupDefaults({ bucket }).schedule).toBe("0 2 * * *");
  expect(withBackupDefaults({ bucket, keep: 3, keepFor: "30d" }).schedule).toBe("0 2 * * *");
  expect(withBackupDefaults({ bucket, keep: 3 })).toMatchObject({
    schedule: undefined,
    continuous: {},
  });
});

it("gives a restored archive a claim for the whole backup, and a pruning member one for its share", () => {
  const facts = healthyFacts({
    spec: {
      template: { storage: { size: "10Gi", retainBlocks: 100_000, grow: { max: "500Gi" } } },
      fullNodes: [{ name: "archive", replicas: 1, archive: true }],
    },
  });
  const sizesFor = (gib: number) => {
    const backup = {
      id: "",
      hash: "",
      blockTime: "",
      firstHeight: 1,
      height: 800_000,
      sizeBytes: gib * 2 ** 30,
    };
    return facts.members
      .slice(-2)
      .map((each) => quantityText(quantityBytes(claimSizeFor(facts, each, backup))));
  };
  expect([1, 80, 800].map(sizesFor)).toEqual([
    ["10Gi", "10Gi"],
    ["30Gi", "240Gi"],
    ["300Gi", "500Gi"],
  ]);
});
