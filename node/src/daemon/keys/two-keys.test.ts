// Two file signers on one disk in memory. The chain changes the key at height 10.

import { equalBytes } from "@timecoin/protocol/codec/bytes";
import { openSigningKey } from "@timecoin/protocol/crypto/keys";
import type { ChainHead } from "@timecoin/protocol/types/ledger";
import { beforeEach, describe, expect, it } from "vitest";
import { MemoryDisk } from "../../../test/memory/memory-disk.ts";
import { guardKey, type SignStateOptions } from "../../adapters/signer/file-signer.ts";
import { initSignState } from "../../adapters/signer/init-sign-state.ts";
import { guardNextKey } from "../../adapters/signer/next-key.ts";
import { asidePath } from "../../adapters/signer/sign-state-file.ts";
import type { Signer } from "../../ports.ts";
import { TwoKeys } from "./two-keys.ts";

const OLD = openSigningKey(new Uint8Array(32).fill(7));
const NEXT = openSigningKey(new Uint8Array(32).fill(8));
const genesisHash = new Uint8Array(32).fill(1);
const statePath = "/d/sign-state";
const nextPath = asidePath(statePath, { genesisHash, publicKey: NEXT.publicKey });

let disk: MemoryDisk;
const options = () => ({ statePath, genesisHash, seenHeight: () => 0, disk });

/** A start of the node. */
function open(changes: Partial<SignStateOptions> = {}) {
  const state = { ...options(), ...changes };
  const first = guardKey(OLD, state);
  const next = guardNextKey(NEXT, first, state);
  const selfKeyAt = (height: number) => (height < 10 ? OLD : NEXT).publicKey;
  const chain = { head: { height: 9 } as ChainHead, selfKeyAt };
  return { first, next, both: new TwoKeys({ first, next, chain, log: { info: () => undefined } }) };
}

const sign = (signer: Signer, height: number, byte = 1): boolean =>
  signer.sign({ height, round: 0, step: 2, signBytes: Uint8Array.of(byte) }).ok;

function wipe(): void {
  disk = new MemoryDisk();
}

beforeEach(() => {
  wipe();
  initSignState({ ...options(), publicKey: OLD.publicKey, seenHeight: 0 });
});

it("signs each height with one key, and remembers both over a crash", () => {
  const { both } = open();
  expect([both.isLost, sign(both, 9), sign(both, 10)]).toEqual([false, true, true]);
  disk.crash("nothing");
  const again = open();
  expect([again.first, again.next, again.both].map(({ last }) => last?.height)).toEqual([
    9, 10, 10,
  ]);
  expect([sign(again.both, 9, 2), sign(again.both, 10, 2)]).toEqual([false, false]);
  expect(again.both.publicKey).toEqual(NEXT.publicKey);
});

it("keeps the next key's state when it becomes the only key, and back", () => {
  sign(open().both, 10);
  const alone = guardKey(NEXT, options());
  expect([sign(alone, 10, 2), sign(alone, 11)]).toEqual([false, true]);
  expect(open().both.last?.height).toBe(11);
});

it.each([9, 10])("is lost on an empty disk until it has signed, here at height %i", (height) => {
  wipe();
  const { both, next } = open();
  expect([both.isLost, next.isLost]).toEqual([true, true]);
  sign(both, height);
  expect(open().both.isLost).toBe(false);
});

it("is lost if only the first key has forgotten, as after a crash in between", () => {
  const { first, both } = open();
  sign(both, 10);
  first.forget(12);
  expect(open().both).toMatchObject({ isLost: true, minHeight: 12 });
});

it("forgets for both keys, so that the next one waits alone, too", () => {
  const { both } = open();
  sign(both, 10);
  both.forget(12);
  expect(guardKey(NEXT, options())).toMatchObject({ isLost: true, minHeight: 12 });
});

it("refuses a next key that is seen to have signed and has no state", () => {
  sign(open().both, 10);
  disk.remove(nextPath);
  const seenHeight = (key: Uint8Array) => (equalBytes(key, NEXT.publicKey) ? 10 : 0);
  expect(() => open({ seenHeight })).toThrow(
    expect.objectContaining({ code: "SIGN_STATE_MISSING" }),
  );
});

it("accepts `timed init` for a lost next key that will be the only one", () => {
  wipe();
  open();
  const word = { ...options(), publicKey: NEXT.publicKey, seenHeight: 0, signedUpTo: 12 };
  expect(initSignState(word)).toBe("begun");
  expect(guardKey(NEXT, options())).toMatchObject({ isLost: false, minHeight: 12 });
});

describe("a next key that has not signed here, and starts alone", () => {
  const formerKey = () => OLD.publicKey;
  beforeEach(() => void sign(open().both, 5));

  it("is new if the local blocks have the change, and the old key's state is intact", () => {
    expect(guardKey(NEXT, { ...options(), formerKey }).isLost).toBe(false);
  });

  it("is lost in a copy from before the change, also at the start after that", () => {
    expect(guardKey(NEXT, options()).isLost).toBe(true);
    expect(guardKey(NEXT, { ...options(), formerKey }).isLost).toBe(true);
  });

  it.each([
    ["has forgotten", () => open().first.forget(11)],
    ["has no state any more", () => disk.remove(statePath)],
  ])("is lost if the old key %s", (_, lose) => {
    lose();
    expect(guardKey(NEXT, { ...options(), formerKey }).isLost).toBe(true);
  });

  it("accepts `timed init`", () => {
    const word = { ...options(), publicKey: NEXT.publicKey, seenHeight: 0, signedUpTo: 12 };
    expect(initSignState(word)).toBe("begun");
    expect(guardKey(NEXT, options())).toMatchObject({ isLost: false, minHeight: 12 });
    expect(open().first.last?.height).toBe(5);
  });
});

it("ignores `timed init` for a next key that has signed", () => {
  sign(open().both, 10);
  const word = { ...options(), publicKey: NEXT.publicKey, seenHeight: 0, signedUpTo: 9 };
  expect(initSignState(word)).toBe("kept");
  expect(guardKey(NEXT, options()).last?.height).toBe(10);
});
