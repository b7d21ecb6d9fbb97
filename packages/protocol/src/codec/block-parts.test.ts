import { expect, it } from "vitest";
import { BLOCK, TRANSACTION } from "../../test/sample-messages.ts";
import { headerWithin, transactionsWithin } from "./block-parts.ts";
import { encodeBlock, encodeHeader } from "./chain.ts";

const LATE = [{ height: 1, round: 0, validatorIndex: 0, signature: new Uint8Array(64) }];
const MALFORMED = expect.objectContaining({ code: "CODEC_MALFORMED" });

it.each([
  [0, undefined],
  [0, LATE],
  [3, undefined],
  [3, LATE],
])("reads the header and %i transactions, with or without late precommits", (length, late) => {
  const transactions = Array.from({ length }, (_, version) => ({
    ...TRANSACTION,
    body: { ...TRANSACTION.body, version },
  }));
  const bytes = encodeBlock({ ...BLOCK, transactions, ...(late && { latePrecommits: late }) });
  const { header } = BLOCK;
  expect(headerWithin(bytes)).toEqual({ height: header.height, encoded: encodeHeader(header) });
  expect(transactionsWithin(bytes)).toEqual(transactions);
});

it("throws a coded error for a block that is cut off", () => {
  const bytes = encodeBlock({ ...BLOCK, transactions: [TRANSACTION] });
  expect(() => headerWithin(bytes.subarray(0, 277))).toThrow(MALFORMED);
  for (const end of [0, 280, 300, bytes.length - 1])
    expect(() => transactionsWithin(bytes.subarray(0, end))).toThrow(MALFORMED);
});
