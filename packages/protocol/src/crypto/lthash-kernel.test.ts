import { shake128 } from "@noble/hashes/sha3.js";
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { toHex } from "../codec/hex.ts";
import { compileAddPair, MAX_PAIRED_BYTES, type Term } from "./lthash-kernel.ts";

const addPair = compileAddPair();
const EMPTY = new Uint8Array(2048);

function byKernel(start: Uint8Array, first: Term, second: Term): string {
  const sum = start.slice();
  addPair?.(sum, first, second);
  return toHex(sum);
}

/** The same sum with an independent SHAKE128, one lane at a time. */
function byDefinition(start: Uint8Array, ...terms: Term[]): string {
  const sum = Buffer.from(start);
  for (const { element, sign } of terms) {
    const lanes = Buffer.from(shake128(element, { dkLen: sum.length }));
    for (let at = 0; at < sum.length; at += 2)
      sum.writeUInt16LE((sum.readUInt16LE(at) + sign * lanes.readUInt16LE(at)) & 0xffff, at);
  }
  return toHex(sum);
}

describe("the SIMD kernel of LtHash", () => {
  it("is a valid module", () => {
    expect(addPair).toBeTypeOf("function");
  });

  it("pads elements of every length, in either half", () => {
    const of = (length: number): Term => ({ element: new Uint8Array(length).fill(0xff), sign: 1 });
    for (let length = 0; length <= MAX_PAIRED_BYTES; length++) {
      const [first, second] = [of(length), of(MAX_PAIRED_BYTES - length)];
      expect(byKernel(EMPTY, first, second)).toBe(byDefinition(EMPTY, first, second));
    }
  });

  it("adds and subtracts any two elements, on any accumulator", async () => {
    const terms = fc.record({
      element: fc.uint8Array({ maxLength: MAX_PAIRED_BYTES, size: "max" }),
      sign: fc.constantFrom<1 | -1>(1, -1),
    });
    const sums = fc.uint8Array().map((seed) => shake128(seed, { dkLen: EMPTY.length }));
    await fc.assert(
      fc.property(sums, terms, terms, (start, first, second) => {
        expect(byKernel(start, first, second)).toBe(byDefinition(start, first, second));
      }),
    );
  });
});
