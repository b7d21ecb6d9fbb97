// A chain of headers whose validators change, judged by somebody who trusts one of them.

import { expect, it } from "vitest";
import { GENESIS_HASH, walletOf } from "../../test/ledger-fixtures.ts";
import { HEADER } from "../../test/sample-messages.ts";
import { compareBytes } from "../codec/bytes.ts";
import { decodeLightBlock, encodeLightBlock } from "../codec/light-block.ts";
import { voteSignBytes } from "../codec/sign-bytes.ts";
import { blockHashOf, validatorsHashOf } from "../crypto/ids.ts";
import { verifySignature } from "../crypto/verify/verify.ts";
import { type LightBlock, PRECOMMIT, type Validator } from "../types/chain.ts";
import { judgeLightBlock } from "./light-client.ts";

const SIZE = 4;
/** Every ten heights the oldest validator leaves and a new one comes. */
const firstAt = (height: number): number => Math.floor(height / 10);

const byKey = (a: { publicKey: Uint8Array }, b: { publicKey: Uint8Array }): number =>
  compareBytes(a.publicKey, b.publicKey);

function keysFrom(first: number, count = SIZE) {
  return Array.from({ length: count }, (_, i) => walletOf(first + i).key).sort(byKey);
}

const setOf = (keys: readonly { publicKey: Uint8Array }[]): Validator[] =>
  keys.map(({ publicKey }) => ({ publicKey, nodeKey: publicKey, power: 1 }));

function lightBlock(height: number, keys = keysFrom(firstAt(height)), signers = 3): LightBlock {
  const validators = setOf(keys);
  const header = {
    ...HEADER,
    height,
    timestampMs: 1_000 * height,
    validatorsHash: validatorsHashOf(validators),
    nextValidatorsHash: validatorsHashOf(setOf(keysFrom(firstAt(height + 1)))),
  };
  const vote = { type: PRECOMMIT, height, round: 0, blockHash: blockHashOf(header) } as const;
  const bytes = voteSignBytes(GENESIS_HASH, vote);
  const certificate = {
    ...vote,
    signers: keys.map((_, i) => i < signers),
    signatures: keys.slice(0, signers).map((key) => key.sign(bytes)),
  };
  return { header, certificate, validators };
}

function judge(trusted: LightBlock, next: LightBlock, latestMs = Infinity): string {
  const rules = { genesisHash: GENESIS_HASH, verify: verifySignature, latestMs };
  const verdict = judgeLightBlock(trusted, next, rules);
  return verdict.ok ? verdict.value : verdict.reason;
}

it("proves a block whose validators are the trusted ones, or have enough of them", () => {
  const trusted = lightBlock(5);
  expect(judge(trusted, lightBlock(6))).toBe("proven");
  expect(judge(trusted, lightBlock(9))).toBe("proven");
  // All four sign, and three of them are known.
  expect(judge(trusted, lightBlock(15, keysFrom(1), 4))).toBe("proven");
  expect(judge(trusted, lightBlock(45))).toBe("apart");
});

it("refuses a header from the future, whoever has signed it", () => {
  const [trusted, next] = [lightBlock(5), lightBlock(6)];
  expect(judge(trusted, next, next.header.timestampMs)).toBe("proven");
  expect(judge(trusted, next, next.header.timestampMs - 1)).toContain("in the future");
});

it("needs more than a third of the trusted power, not a third", () => {
  const trusted = lightBlock(5, keysFrom(0, 3));
  const [known] = keysFrom(0, 1);
  if (known === undefined) throw new Error("one key");
  const one = lightBlock(25, [known, ...keysFrom(50, 3)].sort(byKey), 4);
  expect(judge(trusted, one)).toBe("apart");
  const two = lightBlock(25, [...keysFrom(0, 2), ...keysFrom(50, 2)].sort(byKey), 4);
  expect(judge(trusted, two)).toBe("proven");
});

it("refuses what no honest node shows", () => {
  const trusted = lightBlock(9);
  const next = lightBlock(12);
  expect(judge(trusted, lightBlock(8))).toContain("does not come after");
  expect(judge(trusted, { ...next, validators: lightBlock(25).validators })).toContain(
    "not those of its header",
  );
  const { certificate } = lightBlock(13);
  expect(judge(trusted, { ...next, certificate })).toContain("is of something else");
  expect(judge(trusted, lightBlock(12, keysFrom(1), 2))).toContain("power 2, 3 needed");
  // The next block's validators are named by the trusted header: others have no place there.
  expect(judge(trusted, lightBlock(10, keysFrom(0)))).toContain("not those that the block before");
});

it("travels as bytes", () => {
  const block = lightBlock(7);
  expect(decodeLightBlock(encodeLightBlock(block))).toEqual(block);
});
