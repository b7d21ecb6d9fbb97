import { toHex } from "@timecoin/protocol/codec/hex";
import * as fc from "fast-check";
import { expect, it } from "vitest";
import { ALL_CRASHES, MemoryDisk } from "../../test/memory/memory-disk.ts";
import { comparePositions, type SignPosition, type SignStep } from "../ports.ts";
import type { ConsensusBytes } from "./signed-bytes.ts";
import { SignerGuard } from "./signer-guard.ts";

const PATH = "/data/signer-state";
const [CHAIN, OTHER] = ["aa".repeat(32), "bb".repeat(32)];

const at = (height: number, round: number, step: SignStep, block = 0): ConsensusBytes => ({
  kind: "consensus",
  genesisHash: CHAIN,
  height,
  round,
  step,
  signBytes: Uint8Array.of(height, round, step, block),
});

function outcome(guard: SignerGuard, request: ConsensusBytes, after?: SignPosition): string {
  const result = guard.allow(request, after);
  return result.ok ? "signed" : result.code;
}

const requests = fc
  .tuple(fc.integer({ min: 1, max: 2 }), fc.nat(2), fc.constantFrom<SignStep>(1, 2, 3), fc.nat(1))
  .map((fields) => at(...fields));

it("allows one message for a position, in rising order, whatever is requested and wherever it crashes", async () => {
  const steps = fc.record({
    request: requests,
    after: fc.option(requests, { nil: undefined }),
    crash: fc.option(fc.tuple(fc.nat(10), fc.constantFrom(...ALL_CRASHES)), { freq: 2 }),
  });
  let allowed = 0;
  const property = fc.property(fc.array(steps, { minLength: 8, maxLength: 20 }), (history) => {
    const disk = new MemoryDisk();
    let guard = new SignerGuard(PATH, disk);
    let last = at(0, 0, 1);
    for (const { request, after, crash } of history) {
      if (crash !== null) disk.dieBefore(disk.operations + crash[0]);
      let isAllowed = false;
      try {
        isAllowed = guard.allow(request, after).ok;
      } catch (error) {
        expect(error).toMatchObject({ code: "SIGN_DISK" });
      }
      if (isAllowed && toHex(request.signBytes) !== toHex(last.signBytes)) {
        expect(comparePositions(request, last)).toBeGreaterThan(0);
        last = request;
        allowed++;
      }
      if (crash === null) continue;
      disk.crash(crash[1]);
      guard = new SignerGuard(PATH, disk);
    }
  });
  await fc.assert(property, { numRuns: 300 });
  expect(allowed).toBeGreaterThan(300);
});

it("continues a height only with a node that has all of its signatures", () => {
  const guard = new SignerGuard(PATH, new MemoryDisk());
  const [prevote, lock, nil] = [at(5, 0, 2, 1), at(5, 0, 3, 1), at(5, 1, 2)];
  expect(outcome(guard, prevote, at(4, 0, 3))).toBe("signed");
  expect(outcome(guard, lock, prevote)).toBe("signed");
  expect(outcome(guard, nil, lock)).toBe("signed");
  expect(outcome(guard, nil, lock)).toBe("signed");
  // A second node knows nothing of the lock, and must not get past it by asking for the same nil vote.
  for (const request of [nil, at(5, 2, 2, 9)])
    for (const after of [undefined, at(4, 0, 3), prevote])
      expect(outcome(guard, request, after)).toBe("SIGNER_AHEAD");
  expect(outcome(guard, at(5, 1, 2, 9), nil)).toBe("SIGN_CONFLICT");
  expect(outcome(guard, lock, nil)).toBe("SIGN_REGRESSION");
  expect(outcome(guard, at(6, 0, 2), prevote)).toBe("signed");
});

it("follows a node that has signed with a local key meanwhile", () => {
  const guard = new SignerGuard(PATH, new MemoryDisk());
  expect(outcome(guard, at(5, 0, 3), at(5, 0, 2))).toBe("signed");
  expect(outcome(guard, at(5, 2, 2), at(5, 1, 3))).toBe("signed");
});

it("signs for one chain, and keeps the state of a chain that it returns to", () => {
  const guard = new SignerGuard(PATH, new MemoryDisk());
  const elsewhere = { ...at(1, 0, 2), genesisHash: OTHER };
  expect(outcome(guard, at(5, 0, 2))).toBe("signed");
  expect(outcome(guard, elsewhere)).toBe("SIGNER_OTHER_CHAIN");
  expect([guard.serve(OTHER), guard.serve(OTHER)]).toEqual([true, false]);
  expect(outcome(guard, elsewhere)).toBe("signed");
  guard.serve(CHAIN);
  expect(outcome(guard, at(5, 0, 2, 1))).toBe("SIGNER_AHEAD");
});

it("signs heights again only above that of a rewind", () => {
  const disk = new MemoryDisk();
  const before = new SignerGuard(PATH, disk);
  before.allow(at(9, 0, 2), undefined);
  expect(before.rewind(OTHER, 5)).toMatchObject({ code: "SIGNER_OTHER_CHAIN" });
  expect([9, 5, 5].map((height) => before.rewind(CHAIN, height))).toMatchObject(
    [false, true, false].map((value) => ({ value })),
  );
  disk.crash("nothing");
  const guard = new SignerGuard(PATH, disk);
  expect([5, 6].map((height) => outcome(guard, at(height, 0, 2)))).toEqual([
    "SIGNER_AHEAD",
    "signed",
  ]);
});

it("allows nothing after a failed write", () => {
  const disk = new MemoryDisk();
  const guard = new SignerGuard(PATH, disk);
  guard.allow(at(1, 0, 2), undefined);
  for (const isFull of [true, false]) {
    disk.fill(isFull);
    expect(() => guard.allow(at(2, 0, 2), undefined)).toThrow("cannot write");
  }
});
