// Finds the coins that a transaction spends, and from them its senders and its fee. The store forgets spent outputs, so
// they come from the blocks that created them. One finder decodes at most MAX_BLOCKS blocks, and no further one after
// MAX_TRANSACTIONS.

import { toHex } from "@timecoin/protocol/codec/hex";
import { isMarkerRow } from "@timecoin/protocol/codec/out-point";
import { keyHashOf } from "@timecoin/protocol/crypto/pure-keys";
import { genesisOutput } from "@timecoin/protocol/genesis/ledger-start";
import { requestIn } from "@timecoin/protocol/ledger/member-proofs";
import type {
  Height,
  OutPoint,
  Satoshi,
  Transaction,
  TxOutput,
} from "@timecoin/protocol/types/chain";
import { bondOfTier } from "@timecoin/protocol/types/tiers";
import type { NodeApi } from "./node-api.ts";

const MAX_BLOCKS = 8;
const MAX_TRANSACTIONS = 5_000;

/** Undefined if no transaction created the coin, or if its block is gone or past the bounds. */
export type FindCoin = (outPoint: OutPoint) => TxOutput | undefined;

/** The inputs of a pending transaction are unspent, or are outputs of other pending ones. So this reads no block. */
export const unspentCoins =
  ({ store, mempool }: NodeApi): FindCoin =>
  (outPoint) =>
    mempool.getByTxid(toHex(outPoint.txid))?.tx.body.outputs[outPoint.index] ??
    (isMarkerRow(outPoint) ? undefined : store.utxo(outPoint));

export function spentCoins({ store, genesis, genesisHash }: NodeApi): FindCoin {
  const blocks = new Map<Height, readonly Transaction[]>();
  let decoded = 0;
  return ({ txid, index }) => {
    const first = genesisOutput(genesis, genesisHash, { txid, index });
    if (first !== undefined) return first;
    const location = store.transaction(txid);
    if (location === undefined) return undefined;
    const { height } = location;
    if (!blocks.has(height) && blocks.size < MAX_BLOCKS && decoded < MAX_TRANSACTIONS) {
      const transactions = store.block(height)?.block.transactions ?? [];
      blocks.set(height, transactions);
      decoded += transactions.length;
    }
    return blocks.get(height)?.[location.index]?.body.outputs[index];
  };
}

/**
 * The owner of each input, where it is known. Version 2 has one witness for the payer, and one for each further owner.
 * @param isValid false if witnesses may be missing or wrong.
 */
export function listSenders(
  { body: { inputs, terms }, witnesses }: Transaction,
  findCoin: FindCoin,
  isValid: boolean,
): readonly (Uint8Array | undefined)[] {
  const signerAt = (n: number) => witnesses[n] && keyHashOf(witnesses[n].publicKey);
  if (terms === undefined) return inputs.map((_, n) => signerAt(n));
  if (isValid && witnesses.length === 1) return inputs.map(() => terms.payer);
  if (isValid && witnesses.length === inputs.length + 1)
    return inputs.map((_, n) => signerAt(n + 1));
  return inputs.map((input) => findCoin(input)?.address);
}

/** The fee that version 2 states. Otherwise undefined if the value of an input is unknown. */
export function findFee(
  api: NodeApi,
  { body }: Transaction,
  findCoin: FindCoin,
): Satoshi | undefined {
  if (body.terms !== undefined) return body.terms.fee;
  let fee = 0n;
  for (const input of body.inputs) {
    const coin = findCoin(input);
    if (coin === undefined) return undefined;
    fee += coin.value;
  }
  for (const { value } of body.outputs) fee -= value;
  const request = body.payload.length === 0 ? undefined : requestIn(body.payload);
  if (request?.ok !== true || request.value.kind !== "register") return fee;
  return fee - bondOfTier(request.value.tier, api.genesis.parameters.validatorBond);
}
