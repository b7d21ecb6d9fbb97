// Works out what a transaction's inputs were worth, and from that its fee. The store forgets spent outputs, so their
// values come from the blocks that created them. One call decodes at most MAX_BLOCKS blocks, and no further one after
// MAX_TRANSACTIONS.

import { toHex } from "@timecoin/protocol/codec/hex";
import { genesisOutput } from "@timecoin/protocol/genesis/ledger-start";
import { requestIn } from "@timecoin/protocol/ledger/member-proofs";
import type { Height, Satoshi, Transaction } from "@timecoin/protocol/types/chain";
import { bondOfTier } from "@timecoin/protocol/types/tiers";
import type { NodeApi } from "./node-api.ts";

const MAX_BLOCKS = 8;
const MAX_TRANSACTIONS = 5_000;

/** One for each input. Undefined if no transaction created it, or if its block is gone or past the bounds. */
export type InputValues = readonly (Satoshi | undefined)[];

/** The inputs of a pending transaction are unspent, or are outputs of other pending ones. So this reads no block. */
export const pendingInputValues = (
  { store, mempool }: NodeApi,
  { body }: Transaction,
): InputValues =>
  body.inputs.map(
    (input) =>
      (mempool.getByTxid(toHex(input.txid))?.tx.body.outputs[input.index] ?? store.utxo(input))
        ?.value,
  );

export function finalInputValues(api: NodeApi, { body }: Transaction): InputValues {
  const { store, genesis, genesisHash } = api;
  const blocks = new Map<Height, readonly Transaction[]>();
  let decoded = 0;
  return body.inputs.map(({ txid, index }) => {
    const first = genesisOutput(genesis, genesisHash, { txid, index });
    if (first !== undefined) return first.value;
    const location = store.transaction(txid);
    if (location === undefined) return undefined;
    const { height } = location;
    if (!blocks.has(height) && blocks.size < MAX_BLOCKS && decoded < MAX_TRANSACTIONS) {
      const transactions = store.block(height)?.block.transactions ?? [];
      blocks.set(height, transactions);
      decoded += transactions.length;
    }
    return blocks.get(height)?.[location.index]?.body.outputs[index]?.value;
  });
}

/** Undefined if the value of an input is unknown. */
export function feeOf(
  api: NodeApi,
  { body }: Transaction,
  values: InputValues,
): Satoshi | undefined {
  let fee = 0n;
  for (const value of values) {
    if (value === undefined) return undefined;
    fee += value;
  }
  for (const { value } of body.outputs) fee -= value;
  const request = body.payload.length === 0 ? undefined : requestIn(body.payload);
  if (request?.ok !== true || request.value.kind !== "register") return fee;
  return fee - bondOfTier(request.value.tier, api.genesis.parameters.validatorBond);
}
