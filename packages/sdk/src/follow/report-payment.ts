// A payment as the SDK and time-cli report it. Clients of 0.3.0 refuse a further kind and a longer `cursor`, so a node
// sends both facts in other fields. Here they move into the fields on which programs decide:
// - Coins that the reader moves between its own addresses are a `transfer`, so a shop does not book them as a sale.
// - Every cursor names the network and the block, so no other chain accepts it.

import { CodedError } from "@timecoin/protocol/types/errors";
import { MAX_PARTIES } from "@timecoin/protocol/types/limits";
import * as z from "zod";
import { ask, type RpcClient } from "../client/rpc-client.ts";
import { AnyNodesPayment, Cursor, type Payment } from "../node/payment-schema.ts";

type SentPayment = z.output<typeof AnyNodesPayment>;

function isPaidByOwner(
  { receivedFromOthers, from, to }: SentPayment,
  address: string,
  own: ReadonlySet<string>,
): boolean {
  if (from.some((sender) => own.has(sender))) return true;
  if (receivedFromOthers !== undefined) return receivedFromOthers === "0";
  // `from` may be cut off, but `to` never has a sender.
  return to.length < MAX_PARTIES && !to.includes(address);
}

/** @param own all addresses of the reader, `address` among them. */
export function classifyPayment<Sent extends SentPayment>(
  sent: Sent,
  address: string,
  own: ReadonlySet<string> = new Set([address]),
): Sent & Payment {
  if (sent.kind !== "transaction" || BigInt(sent.satoshi) <= 0n)
    return { ...sent, receivedFromOthers: "0", references: [] };
  return isPaidByOwner(sent, address, own)
    ? { ...sent, kind: "transfer", receivedFromOthers: "0", references: [] }
    : { ...sent, receivedFromOthers: sent.amount, references: sent.references ?? [] };
}

export const withCursor = <Sent extends SentPayment>(sent: Sent, cursor: string): Sent => ({
  ...sent,
  cursor,
  networkCursor: cursor,
});

/**
 * A successor or a copy has the addresses of its original, and counts its blocks from 1 again.
 * @throws CodedError CURSOR_NETWORK if the cursor names no network, and so could be of either chain.
 */
export function refuseAmbiguous(after: unknown, inheritsState: boolean): void {
  if (!inheritsState || !Cursor.safeParse(after).success) return;
  const reason = `the cursor ${String(after)} names no network, and this chain has inherited the coins of another. If the cursor is of this chain, pass that payment's blockCursor from listpayments`;
  throw new CodedError("CURSOR_NETWORK", reason);
}

const Page = z.looseObject({
  payments: z.array(AnyNodesPayment.loose()),
  next: z.string().nullable(),
  completeFrom: z.int(),
  completeTo: z.int(),
  height: z.int(),
});

export type PaymentPage = Pick<z.output<typeof Page>, "completeFrom" | "completeTo" | "height"> & {
  readonly payments: readonly Payment[];
  readonly next: string | null;
};

export async function listPayments(
  client: RpcClient,
  params: Readonly<Record<string, unknown>>,
): Promise<PaymentPage> {
  const page = await ask(client, "listpayments", params, Page);
  const address = String(params["address"]).trim();
  const payments = page.payments.map((sent) =>
    withCursor(classifyPayment(sent, address), sent.blockCursor ?? sent.networkCursor),
  );
  return { ...page, payments, next: page.next && (payments.at(-1)?.cursor ?? page.next) };
}
