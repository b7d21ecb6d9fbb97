// Every network example in the guides is a valid spec, with no unknown field. The manifests in docs/examples
// also become ready on the fake cluster, without a warning.

import { globSync, readFileSync } from "node:fs";
import { expect, it, onTestFinished } from "vitest";
import { parse } from "yaml";
import { newAgeIdentity } from "./age-identity.ts";
import { BackupBench, CREDENTIALS } from "./backup-bench.ts";
import { exampleSpec } from "./example-manifests.ts";
import { networkOf } from "./facts-fixture.ts";

const pages = globSync([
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
  ["testnet", 4, []],
  ["production", 9, ["BackedUp", "KeysSaved"]],
] as const)("makes %s.yaml ready without a warning", async (name, members, more) => {
  const spec = exampleSpec(name, recipient);
  expect(asTexts(networkOf({ name, spec }).spec)).toMatchObject(asTexts(spec));
  const world = await BackupBench.start();
  onTestFinished(() => world.close());
  const { bench } = world;
  await world.createSecret(CREDENTIALS, spec.backup?.bucket.secretRef?.name);
  await bench.createForeign("StorageClass", {
    apiVersion: "storage.k8s.io/v1",
    kind: "StorageClass",
    metadata: { name: "fast" },
  });
  bench.applyNetwork({ spec });
  await world.turns(1);
  const types = ["Accepted", "Ready", "FaultTolerant", ...more];
  await world.until(() => types.every((type) => bench.condition(type).status === "True"));
  expect(bench.names("StatefulSet")).toHaveLength(members);
  expect(bench.events.filter(({ type }) => type === "Warning")).toEqual([]);
});

/** Quantities may be numbers, and are parsed to strings. */
const asTexts = (value: unknown): object =>
  JSON.parse(JSON.stringify(value), (_, inner: unknown) =>
    typeof inner === "number" ? String(inner) : inner,
  ) as object;
