import * as fc from "fast-check";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import { toHex } from "../codec/hex.ts";
import { InvariantError } from "../types/errors.ts";
import { sha256, shake128 } from "./hash.ts";
import { LTHASH_BYTES, LtHash } from "./lthash.ts";

const elements = fc.uniqueArray(fc.uint8Array({ maxLength: 30 }), {
  maxLength: 20,
  selector: toHex,
});

function accumulatorOf(list: readonly Uint8Array[]): LtHash {
  const lthash = LtHash.empty();
  for (const element of list) lthash.add(element);
  return lthash;
}

/** The definition with big integers: sum of each lane modulo 2^16. */
function definition(list: readonly Uint8Array[]): Uint8Array {
  const bytes = new Uint8Array(LTHASH_BYTES);
  for (let i = 0; i < LTHASH_BYTES; i += 2) {
    let lane = 0n;
    for (const element of list) {
      const expanded = shake128(Buffer.alloc(LTHASH_BYTES), element);
      lane += BigInt(expanded[i] ?? 0) + 256n * BigInt(expanded[i + 1] ?? 0);
    }
    bytes[i] = Number(lane % 256n);
    bytes[i + 1] = Number((lane / 256n) % 256n);
  }
  return bytes;
}

describe("LtHash", () => {
  it("is zero for the empty set, and SHAKE128 itself for one element", () => {
    expect(LtHash.empty().toBytes()).toStrictEqual(new Uint8Array(LTHASH_BYTES));
    const element = new TextEncoder().encode("outpoint");
    expect(accumulatorOf([element]).toBytes()).toStrictEqual(
      new Uint8Array(shake128(Buffer.alloc(LTHASH_BYTES), element)),
    );
    expect(accumulatorOf([element]).digest()).toEqual(
      sha256(shake128(Buffer.alloc(LTHASH_BYTES), element)),
    );
  });

  it("is the sum of its elements, lane by lane", async () => {
    await fc.assert(
      fc.property(elements, (list) => {
        expect(accumulatorOf(list).toBytes()).toStrictEqual(definition(list));
      }),
      { numRuns: 20 },
    );
  });

  it("takes elements on both sides of SHAKE128's block size, in any mix", () => {
    const list = [167, 168, 88, 169, 500, 0, 166].map((length) => new Uint8Array(length).fill(7));
    expect(accumulatorOf(list).toBytes()).toStrictEqual(definition(list));
  });

  it("lets callers reuse an element's bytes, and alternate between accumulators", () => {
    const [even, odd] = [LtHash.empty(), LtHash.empty()];
    const element = new Uint8Array(1);
    for (let i = 0; i < 5; i++) (i % 2 === 0 ? even : odd).add(element.fill(i));
    expect(even.toBytes()).toStrictEqual(definition([0, 2, 4].map((i) => Uint8Array.of(i))));
    expect(odd.toBytes()).toStrictEqual(definition([1, 3].map((i) => Uint8Array.of(i))));
  });

  it("gives the same bytes on a processor without SIMD", async () => {
    const validate = vi.fn(() => false);
    // The query makes it a second instance of the module, which has not compiled its kernel yet.
    const url = new URL("lthash.ts?withoutSimd", import.meta.url);
    const plain = ((await import(url.href)) as { LtHash: typeof LtHash }).LtHash.empty();
    vi.stubGlobal("WebAssembly", { validate });
    onTestFinished(() => void vi.unstubAllGlobals());
    const list = [1, 2, 3].map((byte) => Uint8Array.of(byte));
    for (const element of list) plain.add(element);
    expect(validate).toHaveBeenCalledOnce();
    expect(plain.toBytes()).toStrictEqual(definition(list));
  });

  it("does not depend on order", async () => {
    const shuffled = elements.chain((list) =>
      fc.tuple(fc.constant(list), fc.shuffledSubarray(list, { minLength: list.length })),
    );
    await fc.assert(
      fc.property(shuffled, ([list, other]) => {
        expect(accumulatorOf(other).digest()).toEqual(accumulatorOf(list).digest());
      }),
    );
  });

  it("forgets what is removed, whatever happened between", async () => {
    const parts = elements.chain((list) => fc.tuple(fc.constant(list), fc.subarray(list)));
    await fc.assert(
      fc.property(parts, ([list, removed]) => {
        const lthash = accumulatorOf(list);
        for (const element of removed) lthash.remove(element);
        const kept = list.filter((element) => !removed.includes(element));
        expect(lthash.digest()).toEqual(accumulatorOf(kept).digest());
      }),
    );
  });

  it("distinguishes different sets", async () => {
    await fc.assert(
      fc.property(elements, elements, (a, b) => {
        const names = (list: Uint8Array[]) => JSON.stringify(list.map(toHex).toSorted());
        const isSame = names(a) === names(b);
        expect(toHex(accumulatorOf(a).digest()) === toHex(accumulatorOf(b).digest())).toBe(isSame);
      }),
    );
  });

  it("goes through bytes, and what is read from them shares no state", async () => {
    await fc.assert(
      fc.property(elements, fc.uint8Array(), (list, extra) => {
        const lthash = accumulatorOf(list);
        const bytes = lthash.toBytes();
        const restored = LtHash.fromBytes(bytes);
        expect(restored.digest()).toEqual(lthash.digest());
        restored.add(extra);
        expect(restored.digest()).toEqual(accumulatorOf([...list, extra]).digest());
        expect(lthash.digest()).toEqual(accumulatorOf(list).digest());
        expect(lthash.toBytes()).toEqual(bytes);
      }),
    );
    expect(() => LtHash.fromBytes(new Uint8Array(32))).toThrow(InvariantError);
  });
});
