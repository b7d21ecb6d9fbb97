// The comparison itself, on surfaces made from small schemas and values. e2e/process/surface.test.ts takes the real one.

import { expect, it } from "vitest";
import { type JsonSchema, schemaEntries, valueEntries } from "./shapes.ts";
import { breakingChanges, type Surface } from "./surface.ts";

it("finds a changed shape of an output, and ignores its values and new fields", () => {
  const shape = (value: unknown): Surface => new Map(valueEntries("out", value));
  const before = shape({ height: 1, coins: [{ txid: "a" }], reason: null });
  const changes = (now: unknown): string[] => breakingChanges(before, shape(now));
  expect(changes({ height: 2, coins: [{ txid: "b", vout: 0 }], reason: "x" })).toEqual([]);
  expect(changes({ height: "1", coins: [{ id: "a" }], reason: null })).toEqual([
    "out.height changed from number to string",
    "out.coins[].txid was removed",
  ]);
});

it("finds a field of a schema that may now be absent, and a lost value of an enum", () => {
  const shape = (mode: JsonSchema, required: readonly string[]): Surface =>
    new Map(schemaEntries("out", { properties: { mode }, required }));
  const strict = shape({ enum: ["Fast", "Safe"] }, ["mode"]);
  expect(breakingChanges(strict, shape({ enum: ["Fast", "Auto"] }, []))).toEqual([
    "out.mode may now be absent",
    "out.mode = Safe was removed",
  ]);
  expect(breakingChanges(shape({ enum: ["Fast"] }, []), strict)).toEqual([]);
});
