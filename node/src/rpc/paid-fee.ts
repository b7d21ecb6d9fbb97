// Works out the fee of a final transaction. The store forgets spent outputs, so their values come from the blocks that
// created them. One call decodes at most MAX_BLOCKS blocks, and no further one after MAX_TRANSACTIONS.

import { equalBytes } from "@timecoin/protocol/codec/bytes";
import { requestIn } from "@timecoin/protocol/ledger/member-proofs";
import type { Height, OutPoint, Satoshi, Transaction } from "@timecoin/protocol/types/chain";
import { bondOfTier } from "@timecoin/protocol/types/tiers";
import type { NodeFacts } from "./node-facts.ts";

const MAX_BLOCKS = 8;
const MAX_TRANSACTIONS = 5_000;

/** Undefined if the value of an input is unknown: no transaction created it, or its block is gone or past the bounds. */
export function feeOf(facts: NodeFacts, { body }: Transaction): Satoshi | undefined {
  const valueOf = valueReader(facts);
  let fee = 0n;
  for (const input of body.inputs) {
    const value = valueOf(input);
    if (value === undefined) return undefined;
    fee += value;
  }
  for (const { value } of body.outputs) fee -= value;
  const request = body.payload.length === 0 ? undefined : requestIn(body.payload);
  if (request?.ok !== true || request.value.kind !== "register") return fee;
  return fee - bondOfTier(request.value.tier, facts.genesis.parameters.validatorBond);
}

function valueReader(facts: NodeFacts): (outPoint: OutPoint) => Satoshi | undefined {
  const { store, genesis, genesisHash } = facts;
  const blocks = new Map<Height, readonly Transaction[]>();
  let decoded = 0;
  return ({ txid, index }) => {
    if (equalBytes(txid, genesisHash)) return genesis.allocations[index]?.amount;
    const location = store.transaction(txid);
    if (location === undefined) return undefined;
    const { height } = location;
    if (!blocks.has(height) && blocks.size < MAX_BLOCKS && decoded < MAX_TRANSACTIONS) {
      const transactions = store.block(height)?.block.transactions ?? [];
      blocks.set(height, transactions);
      decoded += transactions.length;
    }
    return blocks.get(height)?.[location.index]?.body.outputs[index]?.value;
  };
}
