// A restore can undo the transaction that created a payment's coin. The payment then waits until someone repeats that
// transaction, or until the chain proves that it can never be final. The payment never submits it, because it may be the
// mistake that the chain was restored for.

import { toHex } from "@timecoin/protocol/codec/hex";
import type { OutPoint } from "@timecoin/protocol/types/chain";
import * as z from "zod";
import { ask, type RpcClient } from "../client/rpc-client.ts";
import { unlessNotFound } from "../prove/check-block.ts";
import {
  type DecodedPayment,
  decodePayment,
  lineageOf,
  MAX_ANCESTORS,
  type SignedPayment,
} from "./signed-payment.ts";

/** What a payer has recorded of other transactions. */
export interface Ancestry {
  /** The hex of this transaction and of those that created its coins, as far as they are recorded. */
  recorded(txid: string): Promise<readonly string[]>;
  /**
   * The transactions that must be final before this one is submitted, because they exclude the other transactions of
   * its payment. Undefined if it must not be submitted, because its payment has replaced or cancelled it.
   */
  conditionsOf(txid: string): Promise<readonly string[] | undefined>;
}

const State = z.object({ status: z.string() });

async function isFinal(client: RpcClient, txid: string): Promise<boolean> {
  const found = await ask(client, "gettransactionfinality", { txid }, State).catch(unlessNotFound);
  return found?.status === "final";
}

async function wasCreated(client: RpcClient, { txid: id, index: n }: OutPoint): Promise<boolean> {
  const txid = toHex(id);
  const coin = await client.call("gettxout", { txid, n, includeMempool: false });
  return coin !== null || (await isFinal(client, txid));
}

/** The same object if it finds none. It adds a bounded number, and the next call continues. */
export async function withLostAncestors(
  client: RpcClient,
  payment: SignedPayment,
  ancestry: Ancestry,
): Promise<SignedPayment> {
  const lineage = [...lineageOf(payment)];
  const asked = new Set(lineage.map(({ txid }) => txid));
  const recorded = new Map<string, DecodedPayment>();
  const found: string[] = [];
  // The loop also visits what it appends.
  for (const child of lineage) {
    for (const input of child.body.inputs) {
      const txid = toHex(input.txid);
      if (asked.has(txid) || found.length >= MAX_ANCESTORS) continue;
      asked.add(txid);
      if (await wasCreated(client, input)) continue;
      for (const subject of [child.txid, txid])
        for (const one of (await ancestry.recorded(subject)).map(decodePayment))
          recorded.set(one.txid, one);
      const maker = recorded.get(txid);
      if (maker === undefined) continue;
      lineage.push(maker);
      found.unshift(maker.hex);
    }
  }
  if (found.length === 0) return payment;
  return { ...payment, ancestors: [...found, ...(payment.ancestors ?? [])] };
}

/** False if submitting this ancestor could make its own payment pay twice, or pay although it was cancelled. */
export async function maySubmit(
  client: RpcClient,
  txid: string,
  ancestry: Ancestry,
): Promise<boolean> {
  const conditions = await ancestry.conditionsOf(txid);
  for (const condition of conditions ?? []) if (!(await isFinal(client, condition))) return false;
  return conditions !== undefined;
}
