// Which headers convict their signers. An honest validator must never be convicted for a block that was not decided.

import { describe, expect, it } from "vitest";
import { BLOCK } from "../../test/sample-messages.ts";
import { founder, keyOf, Ledger, signature } from "../../test/unsigned-ledger.ts";
import { validatorsHashOf } from "../crypto/ids.ts";
import type { BlockHeader } from "../types/chain.ts";
import { whyNotFalse } from "./false-header.ts";

// A validator leaves in the last block, so the next block names two different sets.
const ledger = new Ledger({ minValidators: 3, maxEvidenceAgeBlocks: 100 });
for (let i = 0; i < 110; i++) ledger.next();
ledger.next([{ kind: "exit", publicKey: founder(3), signature }]);
const { head, params, state } = ledger;

const next: BlockHeader = {
  ...BLOCK.header,
  height: head.height + 1,
  timestampMs: head.timestampMs + 1,
  validatorsHash: validatorsHashOf(state.validators),
  nextValidatorsHash: validatorsHashOf(state.nextValidators),
};
const doubtOf = (changes: Partial<BlockHeader>) =>
  whyNotFalse({ ...next, ...changes }, head, params);

describe("a header", () => {
  it("convicts nobody if it names the chain's validators", () => {
    expect(next.nextValidatorsHash).not.toEqual(next.validatorsHash);
    expect(doubtOf({})).toContain("names the chain's validators");
  });

  it.each(["validatorsHash", "nextValidatorsHash"])("is false with another %s", (field) => {
    expect(doubtOf({ [field]: keyOf("other") })).toBeUndefined();
  });

  it("is false above the next height only once the chain has reached its time", () => {
    const height = next.height + 1;
    expect(doubtOf({ height })).toContain("reached neither");
    expect(doubtOf({ height, timestampMs: head.timestampMs })).toBeUndefined();
  });

  it("convicts only while evidence of its height has not expired", () => {
    const forged = { validatorsHash: keyOf("other") };
    expect(doubtOf({ ...forged, height: next.height - 100 })).toBeUndefined();
    expect(doubtOf({ ...forged, height: next.height - 101 })).toContain("too long ago");
  });
});
