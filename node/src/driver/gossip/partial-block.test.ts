import { decodeFrame, encodeFrame } from "@timecoin/protocol/codec/frames";
import { witnessIdOf } from "@timecoin/protocol/crypto/ids";
import { identify } from "@timecoin/protocol/ledger/validate-transaction";
import { ledgerWorld, payAll, sampleGenesis } from "@timecoin/protocol/test/ledger-fixtures";
import type { Transaction } from "@timecoin/protocol/types/chain";
import { invariant } from "@timecoin/protocol/types/errors";
import { describe, expect, it } from "vitest";
import { Mempool } from "../../mempool/mempool.ts";
import { PartialBlock } from "./partial-block.ts";

const PAYMENT_BYTES = 182;
const world = ledgerWorld(sampleGenesis(3));
const payments = world.utxos.slice(0, 3).map((coin) => payAll([coin], 1));
const [a, b, c] = payments as [Transaction, Transaction, Transaction];

/** The transactions as a receiver gets them from one part. */
function decoded(...transactions: Transaction[]): readonly Transaction[] {
  const indices = [...transactions.keys()];
  const part = { height: 1, txRoot: new Uint8Array(32), indices, transactions };
  const message = decodeFrame(encodeFrame({ type: "blockPart", ...part }));
  invariant(message.type === "blockPart", "a frame keeps its type");
  return message.transactions;
}

const memoryOf = (tx: Transaction) => tx.witnesses[0]?.signature.buffer;

describe("a partial block", () => {
  it("keeps the memory of a part only if all its positions are new", () => {
    const block = new PartialBlock(payments.map(witnessIdOf), new Mempool(world.rules));
    expect(block.add([0, 1], decoded(a, b))).toBe(true);
    expect(block.add([0, 1, 2], decoded(a, b, c))).toBe(true);
    const [first, second, third] = block.transactions().map(memoryOf);
    expect(first).toBe(second);
    expect(third?.byteLength).toBe(PAYMENT_BYTES);
  });

  it("announces each of the block's transactions once, while others are still missing", () => {
    const announced: Uint8Array[] = [];
    const block = new PartialBlock(payments.map(witnessIdOf), {
      get: () => undefined,
      verifyAhead: (all) => announced.push(...all.map(({ tx }) => witnessIdOf(tx))),
    });
    expect(block.add([0], decoded(c))).toBe(false);
    block.add([0], decoded(a));
    block.add([0, 1], decoded(a, b));
    block.add([2], decoded(c));
    expect(announced).toEqual([a, b].map(witnessIdOf));
  });

  it("refuses a transaction that differs from the pool's only in its signature", () => {
    const pool = new Mempool(world.rules);
    const view = { utxo: () => world.utxos[0] };
    for (const tx of decoded(a)) pool.admit(identify(tx), view, world.head);
    const block = new PartialBlock(payments.map(witnessIdOf), pool);
    expect(block.missing()).toEqual([1, 2]);
    const witnesses = a.witnesses.map((one) => ({ ...one, signature: new Uint8Array(64) }));
    expect(block.add([0], decoded({ ...a, witnesses }))).toBe(false);
    expect(block.add([0], decoded(a))).toBe(true);
  });
});
