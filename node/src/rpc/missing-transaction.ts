// Explains why a node cannot show a transaction. RPC_NOT_FOUND means that its chain does not have it. A node that cannot
// be sure of that returns HISTORY_INCOMPLETE, so that nobody takes a final payment for one that was never sent.

import { equalBytes } from "@timecoin/protocol/codec/bytes";
import { toHex } from "@timecoin/protocol/codec/hex";
import { idsOf, payoutIdOf } from "@timecoin/protocol/crypto/ids";
import { findMarker } from "@timecoin/protocol/ledger/markers";
import type { Height, Transaction } from "@timecoin/protocol/types/chain";
import { CodedError } from "@timecoin/protocol/types/errors";
import { notFound } from "./error-numbers.ts";
import type { NodeApi } from "./node-api.ts";
import { keptFrom } from "./stored-block.ts";

/** How many outputs are probed when only a txid is known. Each costs a read, and a payment has two. */
const PROBED_OUTPUTS = 8;

/** The height of a transaction's block. A node without that block can still infer it from an unspent output. */
export function finalHeightOf(
  { store }: NodeApi,
  txid: Uint8Array,
  outputs = PROBED_OUTPUTS,
): Height | undefined {
  const location = store.transaction(txid);
  if (location !== undefined || store.base() <= 1) return location?.height;
  for (let index = 0; index < outputs; index++) {
    const utxo = store.utxo({ txid, index });
    if (utxo !== undefined) return utxo.height;
  }
  return undefined;
}

/** The same for a transaction that the caller has. The marker of a named payment has its txid too. */
export function finalHeightOfSigned(api: NodeApi, tx: Transaction): Height | undefined {
  const { txid, marker: at } = idsOf(tx);
  const marker = at && findMarker(api.store, at);
  if (marker?.named !== undefined && equalBytes(marker.named.txid, txid) && marker.height > 0)
    return marker.height;
  return finalHeightOf(api, txid, tx.body.outputs.length);
}

/** Why a transaction unknown to this node may still be final; "" if that can be ruled out. */
export function uncertainty(api: NodeApi): string {
  if (!api.isCaughtUp())
    return "; this node has not caught up, so it may be final in a later block";
  const kept = keptFrom(api);
  if (kept !== "") return `${kept}, so it may be final in an earlier one`;
  return api.isIndexChecked()
    ? ""
    : "; this node is still checking or repairing its stored blocks, so it may be final in one of them";
}

/** Clients look up the maker of each coin. A payout's index is its place among those of its block. */
function isMadeByLedger(api: NodeApi, txid: Uint8Array): boolean {
  if (equalBytes(txid, api.genesisHash)) return true;
  const payouts = api.consensus().validators.length + PROBED_OUTPUTS;
  for (let index = 0; index < payouts; index++) {
    const coin = api.store.utxo({ txid, index });
    if (coin !== undefined) return equalBytes(payoutIdOf(coin), txid);
  }
  return false;
}

/** The error for a lookup that found nothing. */
export function missingTransaction(api: NodeApi, txid: Uint8Array): CodedError {
  const [name, doubt] = [toHex(txid), uncertainty(api)];
  if (doubt !== "" && isMadeByLedger(api, txid))
    return notFound(`${name} is the id of the genesis or of a payout, and of no transaction`);
  const height = finalHeightOf(api, txid);
  if (height === undefined && doubt === "") return notFound(`no transaction ${name} is known here`);
  const lost = keptFrom(api) || "; this node's disk has lost that block";
  const reason =
    height === undefined
      ? `no transaction ${name} is known here${doubt}`
      : `transaction ${name} is final in block ${height}, but cannot be shown${lost}`;
  return new CodedError("HISTORY_INCOMPLETE", reason);
}
