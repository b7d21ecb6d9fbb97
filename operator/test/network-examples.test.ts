// Every network example in the guides is a valid spec, with no unknown field. The manifests in docs/examples
// also become ready on the fake cluster, without a warning.

import { globSync, readFileSync } from "node:fs";
import { addressOf } from "@timecoin/protocol/crypto/address";
import { expect, it, onTestFinished } from "vitest";
import { parse } from "yaml";
import type { NetworkSpecInput } from "../src/api/network-spec.ts";
import { newAgeIdentity } from "./age-identity.ts";
import { networkOf } from "./facts-fixture.ts";
import { OperatorBench } from "./operator-bench.ts";

const pages = globSync([
  "docs/reference/kubernetes-*.md",
  "docs/{start,incidents}/*.md",
  "docs/guides/{kubernetes,standalone,production,consortium,applications}/*.md",
]).map((path) => readFileSync(path, "utf8"));
const blocks = pages.flatMap((page) => [...page.matchAll(/```yaml\n([\s\S]*?)```/g)]);
// A real recipient in a guide could be copied, and nobody could then open the stored keys.
const { recipient } = await newAgeIdentity();
const specs = blocks
  .map(([, text = ""]) => text.replace("YOUR-RECIPIENT", recipient))
  .map((text) => parse(text) as { readonly kind?: string; readonly spec?: object })
  .filter(
    ({ kind, spec }) => spec !== undefined && (kind ?? "TimeCoinNetwork") === "TimeCoinNetwork",
  );

it("finds examples", () => expect(specs.length).toBeGreaterThan(2));

it.each(specs.map(({ spec }) => [JSON.stringify(spec).replace(recipient, "age1…"), spec]))(
  "accepts %s",
  (_, spec) => {
    // The schemas drop unknown fields, so the output must contain all of the input.
    expect(asTexts(networkOf({ spec: spec ?? {} }).spec)).toMatchObject(asTexts(spec));
  },
);

it.each([
  ["testnet", "testnet", 4],
  ["production", "mainnet", 9],
] as const)("makes %s.yaml ready without a warning", async (name, kind, members) => {
  const address = addressOf(new Uint8Array(32).fill(1), kind);
  const text = readFileSync(`docs/examples/${name}.yaml`, "utf8");
  const { spec } = parse(text.replace("WALLET_ADDRESS", address)) as { spec: NetworkSpecInput };
  expect(asTexts(networkOf({ name, spec }).spec)).toMatchObject(asTexts(spec));
  const bench = await OperatorBench.start();
  onTestFinished(() => bench.close());
  await bench.createForeign("StorageClass", {
    apiVersion: "storage.k8s.io/v1",
    kind: "StorageClass",
    metadata: { name: "fast" },
  });
  bench.applyNetwork({ name, spec });
  await bench.converge(name);
  expect(bench.names("StatefulSet")).toHaveLength(members);
  for (const type of ["Accepted", "Ready", "FaultTolerant"])
    expect(bench.condition(type, name), type).toMatchObject({ status: "True" });
  expect(bench.events.filter(({ type }) => type === "Warning")).toEqual([]);
});

/** Quantities may be numbers, and are parsed to strings. */
const asTexts = (value: unknown): object =>
  JSON.parse(JSON.stringify(value), (_, inner: unknown) =>
    typeof inner === "number" ? String(inner) : inner,
  ) as object;
