// Every module that a release exported still resolves, with all its names (docs/compatibility.md).

import { expect, it } from "vitest";
import released from "../fixtures/package-exports.json" with { type: "json" };

it.each(Object.entries(released))("%s keeps its exports", async (specifier, names) => {
  const module = (await import(specifier)) as object;
  expect(Object.keys(module)).toEqual(expect.arrayContaining(names));
});
