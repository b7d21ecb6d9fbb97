import { crc32 } from "node:zlib";
import * as fc from "fast-check";
import { expect, it } from "vitest";
import { shortCrc } from "./short-crc.ts";

it("agrees with zlib", () => {
  fc.assert(
    fc.property(fc.uint8Array({ maxLength: 128, size: "max" }), (bytes) => {
      expect(shortCrc(new DataView(bytes.buffer), bytes.length)).toBe(crc32(bytes));
    }),
    { numRuns: 1_000 },
  );
});
