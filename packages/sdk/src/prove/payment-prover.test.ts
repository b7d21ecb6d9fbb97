import { encodeBlock } from "@timecoin/protocol/codec/chain";
import { toHex } from "@timecoin/protocol/codec/hex";
import { encodeLightBlock } from "@timecoin/protocol/codec/light-block";
import { blockHashOf, txidOf, witnessIdOf } from "@timecoin/protocol/crypto/ids";
import { merkleRoot } from "@timecoin/protocol/crypto/merkle";
import { genesisHashOf } from "@timecoin/protocol/genesis";
import { sampleGenesis } from "@timecoin/protocol/test/ledger-fixtures";
import { BLOCK, TRANSACTION } from "@timecoin/protocol/test/sample-messages";
import { expect, it } from "vitest";
import { changingBlockAt } from "../../test/changing-chain.ts";
import { PaymentProver } from "./payment-prover.ts";

const DAY_MS = 86_400_000;
const genesis = sampleGenesis();
const txid = toHex(txidOf(TRANSACTION.body));

/** A client that trusts block 3. Every block holds the payment. */
function proverOf(intervalMs: number) {
  const lightAt = (height: number) =>
    changingBlockAt(height, 0, genesisHashOf(genesis), {
      timestampMs: height * intervalMs,
      txRoot: merkleRoot([witnessIdOf(TRANSACTION)]),
    });
  const blockAt = (height: number) =>
    encodeBlock({ ...BLOCK, header: lightAt(height).header, transactions: [TRANSACTION] });
  const client = {
    url: "http://node",
    call: async (method: string, params: unknown) => {
      const { height, block } = params as { height: number; block: number };
      return method === "getblock"
        ? toHex(blockAt(block))
        : { hex: toHex(encodeLightBlock(lightAt(height))) };
    },
  };
  const trust = { height: 3, hash: toHex(blockHashOf(lightAt(3).header)) };
  const prover = new PaymentProver(genesis, trust);
  return async (height: number) => (await prover.prove(client, { txid, height })).height;
}

it("proves nothing more from an expired block whose validators it has seen leave", async () => {
  const prove = proverOf(DAY_MS);
  expect([await prove(5), await prove(25)]).toEqual([5, 25]);
  for (const height of [4, 6]) await expect(prove(height)).rejects.toThrow("which have left since");
  expect([await prove(3), await prove(26), await prove(60)]).toEqual([3, 26, 60]);
});

it("proves payments out of order if the newest validators have signed them", async () => {
  const prove = proverOf(DAY_MS);
  expect([await prove(25), await prove(24)]).toEqual([25, 24]);
});

it.each([
  ["only a quarter of its validators have left", DAY_MS, 15],
  ["its trust period is not over", 1, 25],
])("still proves from an earlier block if %s", async (_, intervalMs, newest) => {
  const prove = proverOf(intervalMs);
  expect([await prove(newest), await prove(5)]).toEqual([newest, 5]);
});
