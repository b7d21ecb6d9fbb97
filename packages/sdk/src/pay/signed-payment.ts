// A signed payment, and the pending transactions that it depends on. Nodes forget a transaction that loses a coin, and
// with it all that spend its change. So a payment keeps the bytes of those ancestors: to submit them again, and to
// prove that it can never be final if one of them cannot.

import { decodeTransaction } from "@timecoin/protocol/codec/chain";
import { fromHex, toHex } from "@timecoin/protocol/codec/hex";
import { txSignBytes } from "@timecoin/protocol/codec/sign-bytes";
import { txidOf } from "@timecoin/protocol/crypto/ids";
import { verifyPure } from "@timecoin/protocol/crypto/pure-keys";
import type { OutPoint, Transaction, Witness } from "@timecoin/protocol/types/chain";
import { CodedError } from "@timecoin/protocol/types/errors";
import * as z from "zod";
import { isNotShown } from "../client/error-code.ts";
import { ask, type RpcClient } from "../client/rpc-client.ts";
import type { DraftInput } from "../draft/draft-transfer.ts";
import { decodeShown } from "../prove/follow-chain.ts";

export interface SignedPayment {
  readonly txid: string;
  readonly hex: string;
  /** The fee in TIME that its payer has accepted. Without it, a node's default limit applies. */
  readonly fee?: string | undefined;
  /** The hex of the transactions that were pending when it was built and whose change it spends, the oldest first. */
  readonly ancestors?: readonly string[] | undefined;
}

export interface DecodedPayment extends Transaction {
  readonly txid: string;
  readonly hex: string;
}

/** A node admits no longer chain of pending transactions. */
export const MAX_ANCESTORS = 64;

/** @throws CodedError CODEC_MALFORMED */
export function decodePayment(hex: string): DecodedPayment {
  const transaction = decodeTransaction(fromHex(hex));
  return { ...transaction, txid: toHex(txidOf(transaction.body)), hex };
}

export const isSignedFor = (genesisHash: string, txid: string, witness: Witness): boolean =>
  verifyPure(
    witness.signature,
    txSignBytes(fromHex(genesisHash), fromHex(txid)),
    witness.publicKey,
  );

/**
 * Checks bytes that a caller has stored.
 * @throws CodedError CODEC_MALFORMED, TX_WITNESS_COUNT or TX_SIGNATURE: no node of this network can accept them.
 */
export function checkSigned(
  genesisHash: string,
  { hex, fee, ancestors = [] }: Omit<SignedPayment, "txid">,
): SignedPayment {
  const { txid, body, witnesses } = decodePayment(hex);
  if (witnesses.length === 0 || witnesses.length !== body.inputs.length)
    throw new CodedError("TX_WITNESS_COUNT", `transaction ${txid} is not signed`);
  const distinct = new Map(witnesses.map((one) => [toHex(one.signature), one]));
  if (![...distinct.values()].every((witness) => isSignedFor(genesisHash, txid, witness))) {
    const reason = `transaction ${txid} is not signed for the network with genesis ${genesisHash}. It may be open on another network`;
    const action =
      "Do not pay again yet. Check that the node is one of the payment's network, and that the hex is whole.";
    throw new CodedError("TX_SIGNATURE", reason, { action });
  }
  for (const ancestor of ancestors) decodePayment(ancestor);
  return { txid, hex, fee, ancestors };
}

/** The payment after its ancestors, parents first. A listed transaction that it does not descend from is left out. */
export function lineageOf({ hex, ancestors = [] }: SignedPayment): readonly DecodedPayment[] {
  const unvisited = new Map(ancestors.map(decodePayment).map((one) => [one.txid, one]));
  const lineage: DecodedPayment[] = [];
  const visit = (child: DecodedPayment): void => {
    for (const { txid } of child.body.inputs) {
      const parent = unvisited.get(toHex(txid));
      if (parent === undefined) continue;
      unvisited.delete(parent.txid);
      visit(parent);
    }
    lineage.push(child);
  };
  visit(decodePayment(hex));
  return lineage;
}

const Found = z.object({ status: z.enum(["pending", "final"]), hex: z.string() });

/** Undefined if the node does not know it, as with the id of the genesis or of a payout. */
async function lookUp(
  client: RpcClient,
  txid: string,
): Promise<z.output<typeof Found> | undefined> {
  const found = await ask(client, "gettransaction", { txid }, Found).catch((error: unknown) => {
    if (!isNotShown(error)) throw error;
  });
  if (found === undefined) return undefined;
  if (toHex(txidOf(decodeShown(client, found.hex, decodeTransaction).body)) === txid) return found;
  throw new CodedError("RPC_BAD_ANSWER", `${client.url} shows another transaction than ${txid}`);
}

/**
 * The pending transaction that created a coin of `child`. Undefined if the coin is final.
 * @throws CodedError NODE_BEHIND if the node knows neither, so that an ancestor could be missed.
 */
async function pendingMakerOf(
  client: RpcClient,
  outPoint: OutPoint,
  child: string,
): Promise<string | undefined> {
  const [txid, n] = [toHex(outPoint.txid), outPoint.index];
  const maker = await lookUp(client, txid);
  if (maker !== undefined) return maker.status === "pending" ? maker.hex : undefined;
  if ((await client.call("gettxout", { txid, n, includeMempool: false })) !== null)
    return undefined;
  if ((await lookUp(client, child))?.status === "final") return undefined;
  throw new CodedError("NODE_BEHIND", `${client.url} lacks a coin of the pending payment ${child}`);
}

/**
 * The pending ancestors of a draft.
 * @param own finds an earlier payment of this process by its txid, which saves requests.
 */
export async function ancestorsOf(
  client: RpcClient,
  inputs: readonly DraftInput[],
  own: (txid: string) => SignedPayment | undefined = () => undefined,
): Promise<readonly string[]> {
  const ancestors = new Set<string>();
  const asked = new Set<string>();
  const add = async (hex: string): Promise<void> => {
    const { body } = decodeShown(client, hex, decodeTransaction);
    for (const input of body.inputs) {
      const parent = toHex(input.txid);
      if (asked.has(parent) || ancestors.size >= MAX_ANCESTORS) continue;
      asked.add(parent);
      const pending =
        own(parent)?.hex ?? (await pendingMakerOf(client, input, toHex(txidOf(body))));
      if (pending !== undefined) await add(pending);
    }
    ancestors.add(hex);
  };
  // A final coin has the height of its block. A genesis coin has height 0 too, but no transaction.
  for (const { maker, height } of inputs)
    if (height === 0 && maker !== undefined && !ancestors.has(maker)) await add(maker);
  return [...ancestors].slice(-MAX_ANCESTORS);
}
