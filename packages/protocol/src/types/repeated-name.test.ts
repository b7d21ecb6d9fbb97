import * as fc from "fast-check";
import { expect, it } from "vitest";
import { hasRepeatedName } from "./repeated-name.ts";

it.each(['{"a":1,"a":2}', '[{"a":{"b":"}"} , "\\u0061" : 2}]'])("finds the name in %s", (json) => {
  expect(hasRepeatedName(json)).toBe(true);
});

it("finds none in different objects, or in values", async () => {
  expect(hasRepeatedName('[{"a":"a","b":{"a":"\\"a\\":"}},{"a":2}]')).toBe(false);
  await fc.assert(fc.property(fc.json(), (json) => !hasRepeatedName(json)));
});
