import * as fc from "fast-check";
import { expect, it } from "vitest";
import * as native from "./platform.ts";
import * as browser from "./platform-browser.ts";

it("gives a browser the same names and the same results as Node", async () => {
  expect(Object.keys(browser).toSorted()).toEqual(Object.keys(native).toSorted());
  const compute = (platform: typeof native, bytes: Uint8Array) => [
    platform.sha256Text(bytes),
    [...platform.sharedDigestOf(platform.sha256Hex(bytes))],
    [...platform.pooledConcat(bytes, platform.pooledBytes(bytes.length))],
  ];
  await fc.assert(
    fc.property(fc.uint8Array(), (bytes) => {
      expect(compute(browser, bytes)).toEqual(compute(native, bytes));
    }),
  );
});
