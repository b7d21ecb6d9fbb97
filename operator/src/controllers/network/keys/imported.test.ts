// Keys that a person brings: the operator makes none, says which it misses, and refuses those that cannot work.

import { toHex } from "@timecoin/protocol/codec/hex";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { entryOf, importAs, isFirstStart, seedsOf } from "../../../../test/key-holder.ts";
import { OperatorBench } from "../../../../test/operator-bench.ts";

let bench: OperatorBench;

const apply = (replicas: number, source: "Import" | "Generate" = "Import") =>
  bench.applyNetwork({
    spec: { validators: { replicas, allowNoFaultTolerance: true, keys: { source } } },
  });

beforeEach(async () => {
  bench = await OperatorBench.start();
  apply(1);
  await bench.converge();
});
afterEach(() => bench.close());

it("makes no key and no genesis, and names the command that brings the key", () => {
  expect([bench.names("Secret"), bench.names("ConfigMap")]).toEqual([[], []]);
  expect(bench.condition("Ready")).toMatchObject({
    reason: "KeyMissing",
    message: expect.stringContaining("kubectl timecoin import demo val-0 -n chain"),
  });
});

it("begins a new chain with the key, which has no past there", async () => {
  const printed = await importAs(bench, "val-0", seedsOf(0));
  expect(printed).toContain("created Secret demo-val-0-keys");
  expect(printed).not.toContain(toHex(seedsOf(0).validatorSeed));
  await bench.converge();
  expect(bench.cluster.chainOf("demo")?.voters).toEqual([entryOf(0).publicKey]);
  expect(bench.condition("Ready").status).toBe("True");
  expect(isFirstStart(bench, "val-0")).toBe(true);
});

it("the plugin makes no Secret that cannot work", async () => {
  const { nodeSeed } = seedsOf(0);
  const same = { validatorSeed: nodeSeed, nodeSeed };
  expect(await importAs(bench, "val-0", same)).toContain("PLUGIN_KEY_FILE");
  for (const name of ["val0", "rpc-0"])
    expect(await importAs(bench, name, seedsOf(0))).toContain("not the name of a validator");
  apply(1, "Generate");
  expect(await importAs(bench, "val-0", seedsOf(0))).toContain("generates its own keys");
  expect(bench.names("Secret")).toEqual([]);
});

describe("one more validator", () => {
  async function bring(number: number): Promise<void> {
    await importAs(bench, "val-1", seedsOf(number));
    await bench.pauses.advance(60_000);
  }

  beforeEach(async () => {
    await importAs(bench, "val-0", seedsOf(0));
    await bench.converge();
    apply(2);
    await bench.converge();
  });

  it("waits for its key, and joins without a new sign state", async () => {
    expect(bench.condition("ScaleRefused")).toMatchObject({
      reason: "KeyMissing",
      message: expect.stringContaining("kubectl timecoin import demo val-1"),
    });
    expect(bench.names("Secret")).not.toContain("demo-val-1-keys");
    await bring(1);
    await bench.settle();
    expect(bench.cluster.chainOf("demo")?.voters).toContain(entryOf(1).publicKey);
    expect(isFirstStart(bench, "val-1")).toBe(false);
  });

  it("is refused with the key of a member, until that Secret is replaced", async () => {
    await bring(0);
    await bench.converge();
    expect(bench.condition("ScaleRefused").message).toContain("has a key of val-0");
    expect(bench.names("TimeCoinNode")).toEqual(["demo-val-0"]);
    expect(bench.object("TimeCoinNetwork", "demo")?.status).toMatchObject({
      nextSteps: [{ action: "DeleteSecret", object: "demo-val-1-keys" }],
    });
    bench.remove("Secret", "demo-val-1-keys");
    await bring(1);
    await bench.settle();
    expect(bench.cluster.chainOf("demo")?.voters).toContain(entryOf(1).publicKey);
    expect(bench.condition("Ready").status).toBe("True");
  });

  it("is checked also if the spec has gone back to Generate", async () => {
    await bring(0);
    apply(2, "Generate");
    await bench.converge();
    expect(bench.condition("ScaleRefused").message).toContain("has a key of val-0");
  });

  it("is refused with a key that has left", async () => {
    await bring(1);
    await bench.settle();
    apply(1);
    await bench.settle();
    apply(2);
    await importAs(bench, "val-2", seedsOf(1));
    await bench.converge();
    expect(bench.condition("ScaleRefused").message).toContain("never votes again");
  });
});
