import { encodeBlock } from "@timecoin/protocol/codec/chain";
import { toHex } from "@timecoin/protocol/codec/hex";
import { encodeLightBlock } from "@timecoin/protocol/codec/light-block";
import { blockHashOf, txidOf, witnessIdOf } from "@timecoin/protocol/crypto/ids";
import { merkleRoot } from "@timecoin/protocol/crypto/merkle";
import { genesisHashOf } from "@timecoin/protocol/genesis";
import { sampleGenesis } from "@timecoin/protocol/test/ledger-fixtures";
import { BLOCK, TRANSACTION } from "@timecoin/protocol/test/sample-messages";
import type { LightBlock } from "@timecoin/protocol/types/chain";
import { blockVersionOf } from "@timecoin/protocol/types/rules";
import { expect, it } from "vitest";
import { changingBlockAt } from "../../test/changing-chain.ts";
import { PaymentProver } from "./payment-prover.ts";

const DAY_MS = 86_400_000;
const genesis = sampleGenesis(8, { rulesVersion: 2, maxEvidenceAgeMs: 15 * DAY_MS });
const txid = toHex(txidOf(TRANSACTION.body));

/** A block a day, each with the payment. A fork's blocks differ from height 4 on. */
function chainOf(isFork: boolean) {
  const lightAt = (height: number): LightBlock =>
    changingBlockAt(height, 0, genesisHashOf(genesis), {
      timestampMs: height * DAY_MS + Number(isFork && height > 3),
      version: blockVersionOf(2),
      txRoot: merkleRoot([witnessIdOf(TRANSACTION)]),
      ...(height > 1 && { parentHash: hashes[height - 1] }),
    });
  const hashes: Uint8Array[] = [];
  for (let height = 1; height <= 30; height++) hashes[height] = blockHashOf(lightAt(height).header);
  const blockAt = (height: number) =>
    encodeBlock({ ...BLOCK, header: lightAt(height).header, transactions: [TRANSACTION] });
  return {
    url: "http://node",
    trust: { height: 3, hash: toHex(blockHashOf(lightAt(3).header)) },
    call: async (method: string, params: unknown) => {
      const { height, block } = params as { height: number; block: number };
      return method === "getblock"
        ? toHex(blockAt(block))
        : { hex: toHex(encodeLightBlock(lightAt(height))) };
    },
  };
}

const [honest, fork] = [chainOf(false), chainOf(true)];

/** It trusts block 3, and each block for ten days. */
function newClient() {
  const prover = new PaymentProver(genesis, honest.trust);
  return async (node: typeof honest, height: number, day: number) =>
    (await prover.prove(node, { txid, height }, day * DAY_MS)).height;
}

it("proves nothing new once it has been idle for the trust period", async () => {
  const prove = newClient();
  expect(await prove(honest, 5, 5)).toBe(5);
  for (const node of [honest, fork])
    await expect(prove(node, 8, 20)).rejects.toThrow("trust period");
});

it("follows the validators while it pays, and then proves old payments only on its own chain", async () => {
  const prove = newClient();
  for (const day of [12, 20, 28]) expect(await prove(honest, day, day)).toBe(day);
  await expect(prove(fork, 6, 28)).rejects.toMatchObject({ code: "CHAIN_UNPROVEN" });
  expect([await prove(honest, 6, 28), await prove(honest, 15, 28)]).toEqual([6, 15]);
});
