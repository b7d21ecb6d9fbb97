// The record of `npm run bench`: docs/benchmarks/generated/comparison.json, and the page beside it.
// A figure that was not measured again keeps its result.

import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { fromRoot } from "../../tools/network/product-images.ts";
import { type Figures, pageOf } from "./page.ts";
import { keyOf, type Result } from "./results.ts";

const JSON_FILE = fromRoot("docs/benchmarks/generated/comparison.json");
const PAGE = fromRoot("docs/benchmarks/generated/comparison.md");

/** The results on record by `keyOf`. */
export function lastRecord(): ReadonlyMap<string, Result> {
  if (!existsSync(JSON_FILE)) return new Map();
  const results = JSON.parse(readFileSync(JSON_FILE, "utf8")) as readonly Result[];
  return new Map(results.map((result) => [keyOf(result), result]));
}

/** Writes both files; the results follow the order of `figures`. */
export function record(results: readonly Result[], figures: Figures): void {
  const last = lastRecord();
  const all = new Map([...last, ...results.map((result) => [keyOf(result), result] as const)]);
  const order = Object.keys(figures);
  const sorted = [...all.values()]
    .filter(({ figure }) => order.includes(figure))
    .sort(
      (a, b) => order.indexOf(a.figure) - order.indexOf(b.figure) || a.validators - b.validators,
    );
  // One line for each result, so that a review shows what changed.
  writeFileSync(
    JSON_FILE,
    `[\n${sorted.map((one) => `  ${JSON.stringify(one)}`).join(",\n")}\n]\n`,
  );
  // Other runs of the same commit show no change of the code.
  const before = new Map(
    [...last].filter(
      ([key, { conditions }]) => all.get(key)?.conditions.commit !== conditions.commit,
    ),
  );
  writeFileSync(PAGE, pageOf(sorted, figures, before));
}
