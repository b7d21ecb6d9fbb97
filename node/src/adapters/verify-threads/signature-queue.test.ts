// The queue on one thread: a second queue over the same memory plays the worker, so the order of
// steps is deterministic.

import { verifySignature } from "@timecoin/protocol/crypto/verify/verify";
import { selfTestCases, speccheckCases, zip215Cases } from "@timecoin/protocol/test/crypto/cases";
import { walletOf } from "@timecoin/protocol/test/ledger-fixtures";
import { describe, expect, it } from "vitest";
import { SignatureQueue, type Signed, SLOTS } from "./signature-queue.ts";

function signedOf(i: number): Signed {
  const { key } = walletOf(i % 200);
  const message = new Uint8Array(80).fill(i);
  return { message, publicKey: key.publicKey, signature: key.sign(message) };
}

const flipped = (bytes: Uint8Array, at: number): Uint8Array =>
  bytes.map((byte, i) => (i === at ? byte ^ 1 : byte));
const isValid = ({ signature, message, publicKey }: Signed): boolean =>
  verifySignature(signature, message, publicKey);

const good = signedOf(1);
const forged = { ...good, message: flipped(good.message, 0) };

describe("SignatureQueue", () => {
  it("proves exactly what the verification rule accepts, even where libraries differ", () => {
    const queue = new SignatureQueue();
    const other = new SignatureQueue(queue.memory);
    const cases = [...selfTestCases(), ...speccheckCases(), ...zip215Cases(), good, forged];
    let slot = 0;
    const proved = cases.map((signed) => {
      queue.add([signed]);
      slot = other.workFrom(slot);
      return queue.isProved(signed);
    });
    expect(proved).toEqual(cases.map(isValid));
    expect(proved).toContain(true);
  });

  it("proves nothing that differs from a valid signature in one byte, or in a length", () => {
    const queue = new SignatureQueue();
    queue.add([good]);
    new SignatureQueue(queue.memory).workFrom(0);
    expect(queue.isProved(good)).toBe(true);
    for (const part of ["signature", "message", "publicKey"] as const) {
      const bytes = good[part];
      const others = [...bytes.keys()].map((at) => flipped(bytes, at));
      for (const changed of [...others, bytes.slice(0, -1), Uint8Array.of(...bytes, 0)])
        expect(queue.isProved({ ...good, [part]: changed })).toBe(false);
    }
  });

  it("leaves out what does not fit into a slot", () => {
    const queue = new SignatureQueue();
    const long = new Uint8Array(200);
    queue.add(["signature", "message", "publicKey"].map((part) => ({ ...good, [part]: long })));
    expect(new SignatureQueue(queue.memory).workFrom(0)).toBe(0);
  });

  it("holds a signature from when it is added until it is withdrawn or found invalid", () => {
    const queue = new SignatureQueue();
    const all = [signedOf(2), signedOf(3), forged] as const;
    const held = (): boolean[] => all.map(({ signature }) => queue.holds(signature));
    expect(held()).toEqual([false, false, false]);
    queue.add(all);
    expect(held()).toEqual([true, true, true]);
    queue.isProved(all[0]);
    new SignatureQueue(queue.memory).workFrom(0);
    expect(held()).toEqual([false, true, false]);
  });

  it("leaves an unstarted signature to the caller alone", () => {
    const queue = new SignatureQueue();
    queue.add([good]);
    expect(queue.isProved(good)).toBe(false);
    new SignatureQueue(queue.memory, () => expect.unreachable()).workFrom(0);
  });

  it("does not wait for a thread that hangs in a signature, and verifies the next one meanwhile", () => {
    const queue = new SignatureQueue();
    const all = [good, signedOf(2), signedOf(3)];
    queue.add(all);
    const proved: boolean[] = [];
    const hanging = new SignatureQueue(queue.memory, () => {
      proved.push(...all.map((signed) => queue.isProved(signed)));
      return true;
    });
    hanging.workFrom(0);
    expect(proved).toEqual([false, true, false]);
  });

  it("does not apply a worker's late result to the signature that reused its slot", () => {
    const queue = new SignatureQueue();
    queue.add([good]);
    let calls = 0;
    const late = new SignatureQueue(queue.memory, (...args) => {
      if (calls++ === 0) queue.add([...Array.from({ length: SLOTS - 1 }, () => good), forged]);
      return verifySignature(...args);
    });
    late.workFrom(0);
    expect(calls).toBe(1);
    expect(queue.isProved(forged)).toBe(false);
  });

  it("forgets the verdict of a slot that is filled again", () => {
    const queue = new SignatureQueue();
    queue.add([good]);
    new SignatureQueue(queue.memory).workFrom(0);
    queue.add([...Array.from({ length: SLOTS - 1 }, () => good), forged]);
    expect(queue.isProved(forged)).toBe(false);
  });
});
