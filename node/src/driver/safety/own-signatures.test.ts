// Own signatures in certificates that come in: which of them the sign state should have known.

import type { AppliedBlock } from "@timecoin/protocol/ledger/apply-block";
import { BLOCK, CERTIFICATE } from "@timecoin/protocol/test/sample-messages";
import { expect, it } from "vitest";
import type { DurableSigner } from "../../ports.ts";
import type { DecidedBlock } from "../chain/block-run.ts";
import { OwnSignatures, type OwnSignaturesOptions } from "./own-signatures.ts";

/**
 * The heights that are taken for signed elsewhere, and those reported to the signer, if every certificate holds an own
 * signature.
 */
function elsewhere(last: number | undefined, minHeight: number, isNew = true) {
  const found: number[] = [];
  const forgotten: number[] = [];
  const signer = {
    minHeight,
    last: last === undefined ? undefined : { height: last, round: 0, step: 3 },
    forget: (height: number) => forgotten.push(height),
  } as unknown as DurableSigner;
  const hold = {
    signedElsewhere: (height: number) => {
      found.push(height);
      return isNew;
    },
  };
  const errors: object[] = [];
  const log = { error: (fields: object) => errors.push(fields) };
  const chain = { hasSigned: () => true };
  const past = new OwnSignatures({ chain, signer, hold, log } as unknown as OwnSignaturesOptions);
  const certificate = { ...CERTIFICATE, height: BLOCK.header.height };
  const applied = { head: {} } as AppliedBlock;
  past.decided({ certified: { block: BLOCK, certificate }, applied });
  return { found, forgotten, errors };
}

// The block is of height 1843, and holds the certificate of 1842.
it("finds signatures above the last one that the sign state knows", () => {
  expect(elsewhere(1_842, 0).found).toEqual([1_843]);
  expect(elsewhere(1_843, 0).found).toEqual([]);
  expect(elsewhere(undefined, 0).found).toEqual([1_842, 1_843]);
});

it("expects signatures up to the height after that of `timed init --signed-up-to`", () => {
  expect(elsewhere(undefined, 1_841).found).toEqual([1_843]);
  expect(elsewhere(undefined, 1_842).found).toEqual([]);
});

it("lets the signer forget what it finds first, and not at every block of a catch-up", () => {
  expect(elsewhere(1_842, 0).forgotten).toEqual([1_843]);
  expect(elsewhere(1_842, 0, false).forgotten).toEqual([]);
});

it("logs a signature that it did not know", () => {
  expect(elsewhere(1_842, 0).errors).toEqual([{ height: 1_843, lastSigned: 1_842 }]);
});

it("finds its own late precommits above the sign state, and no other validator's", () => {
  const members = [0, 1].map((index) => ({
    validator: { publicKey: Uint8Array.of(index) },
    from: 1,
    until: 9_000,
  }));
  const late = (height: number, validatorIndex: number) => ({ height, validatorIndex });
  const latePrecommits = [late(1_837, 0), late(1_838, 0), late(1_839, 0), late(1_840, 1)];
  const forgotten: number[] = [];
  const options = {
    chain: { hasSigned: () => false, isSelf: (key: Uint8Array) => key[0] === 0 },
    signer: { isLost: true, minHeight: 1_838, forget: (height: number) => forgotten.push(height) },
    hold: { signedElsewhere: () => true },
    log: { error: () => undefined },
  };
  new OwnSignatures(options as unknown as OwnSignaturesOptions).decided({
    certified: { block: { ...BLOCK, latePrecommits }, certificate: CERTIFICATE },
    applied: { head: { height: 1_843, validatorState: { members } } },
  } as unknown as DecidedBlock);
  expect(forgotten).toEqual([1_839]);
});

it("takes a signature for recent from the first block that was made after the start", () => {
  const recent: number[] = [];
  const past = new OwnSignatures({
    chain: { hasSigned: () => true },
    signer: { isLost: true, minHeight: 0 },
    hold: { signedElsewhere: (height: number, is: boolean) => void (is && recent.push(height)) },
    recentAfterMs: 2_000,
  } as unknown as OwnSignaturesOptions);
  for (const height of [2, 3, 4]) {
    const header = { height, timestampMs: 1_000 * height };
    const block = { header, lastCommit: { height: height - 1 } };
    past.decided({ certified: { block, certificate: { height } }, applied: {} } as DecidedBlock);
  }
  expect(recent).toEqual([3, 3, 4]);
});

it("warns if the log ends before the last signature", () => {
  const warnings: object[] = [];
  const options = {
    chain: { head: { height: 4 } },
    signer: { last: { height: 5 } },
    hold: { forgot: () => undefined, signsFrom: 6 },
    log: { warn: (fields: object) => warnings.push(fields) },
  };
  new OwnSignatures(options as unknown as OwnSignaturesOptions).replayed(undefined);
  expect(warnings).toEqual([{ height: 4, lastSigned: 5, signsFrom: 6 }]);
});

it.each([
  { last: 9, minHeight: 0, kept: [9, 10] },
  { last: undefined, minHeight: 9, kept: [9, 10] },
  { last: 5, minHeight: 0, kept: [6] },
  { last: undefined, minHeight: 0, kept: [] },
])("keeps a log ahead of the store only at the key's last or next height: %o", (state) => {
  const held: number[] = [];
  const past = new OwnSignatures({
    chain: { head: { height: 4 } },
    signer: { ...state, last: state.last && { height: state.last } },
    hold: { resumesAt: (height: number) => held.push(height) },
  } as unknown as OwnSignaturesOptions);
  expect([5, 6, 8, 9, 10, 11].filter((height) => past.keepsLog(height))).toEqual(state.kept);
  expect(held).toEqual(state.kept);
});

it("looks for nothing on a node without a key", () => {
  const past = new OwnSignatures({ signer: undefined } as OwnSignaturesOptions);
  const certified = { block: BLOCK, certificate: CERTIFICATE };
  expect(() => past.decided({ certified, applied: {} as AppliedBlock })).not.toThrow();
});
