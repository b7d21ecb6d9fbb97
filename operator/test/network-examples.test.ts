// Every network example in docs/operations is a valid spec, with no unknown field.

import { readdirSync, readFileSync } from "node:fs";
import { expect, it } from "vitest";
import { parse } from "yaml";
import { networkOf } from "./facts-fixture.ts";

const FOLDER = "docs/operations";
const pages = readdirSync(FOLDER).map((name) => readFileSync(`${FOLDER}/${name}`, "utf8"));
const blocks = pages.flatMap((page) => [...page.matchAll(/```yaml\n([\s\S]*?)```/g)]);
const specs = blocks
  .map(([, text = ""]) => parse(text) as { readonly kind?: string; readonly spec?: object })
  .filter(
    ({ kind, spec }) => spec !== undefined && (kind ?? "TimeCoinNetwork") === "TimeCoinNetwork",
  );

it("finds examples", () => expect(specs.length).toBeGreaterThan(2));

it.each(specs.map(({ spec }) => [JSON.stringify(spec), spec]))("accepts %s", (_, spec) => {
  // The schemas drop unknown fields, so the output must contain all of the input.
  expect(asTexts(networkOf({ spec: spec ?? {} }).spec)).toMatchObject(asTexts(spec));
});

/** Quantities may be numbers, and are parsed to strings. */
const asTexts = (value: unknown): object =>
  JSON.parse(JSON.stringify(value), (_, inner: unknown) =>
    typeof inner === "number" ? String(inner) : inner,
  ) as object;
