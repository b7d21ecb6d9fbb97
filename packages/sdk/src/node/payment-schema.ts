// A payment of one address, as `listpayments` and a subscription to the address report it. Every node reports the same
// payment with the same cursor, so a client may continue at another node.

import * as z from "zod";

/** Most addresses in `from`, and in `to`. gettransaction has all of them. */
export const MAX_PARTIES = 16;

/** HEIGHT:POSITION. The position counts the block's transactions, and then its payouts. */
export const Cursor = z
  .string()
  .regex(/^(0|[1-9]\d{0,14}):(0|[1-9]\d{0,8})$/, "expected a cursor such as 120:3");

/** Negative if `a` is the earlier one. */
export function compareCursors(a: string, b: string): number {
  const [heightA = 0, positionA = 0] = a.split(":").map(Number);
  const [heightB = 0, positionB = 0] = b.split(":").map(Number);
  return heightA - heightB || positionA - positionB;
}

export const PaymentSchema = z.object({
  cursor: Cursor.describe("Its position in the chain; pass it as `after` to continue"),
  kind: z
    .enum(["transaction", "payout", "genesis"])
    .describe("A payout is a reward or a returned bond"),
  txid: z
    .string()
    .regex(/^[0-9a-f]{64}$/)
    .describe("Transaction id; the id of a payout; the genesis hash"),
  height: z.int().min(0).describe("Its block; 0 is genesis"),
  timeMs: z.int().describe("Time of its block"),
  amount: z
    .string()
    .describe("Change of the address's balance in TIME: negative if it paid, fee included"),
  satoshi: z
    .string()
    .regex(/^-?\d{1,20}$/)
    .describe("The same in satoshi (1 TIME = 100000000)"),
  from: z
    .array(z.string())
    .max(MAX_PARTIES)
    .describe(`The first ${MAX_PARTIES} addresses whose coins it spends`),
  to: z
    .array(z.string())
    .max(MAX_PARTIES)
    .describe(`The first ${MAX_PARTIES} other addresses that it pays`),
  fee: z
    .object({ amount: z.string(), satoshi: z.string() })
    .describe("The fee of the whole transaction; 0 for the other kinds"),
});

export type Payment = z.output<typeof PaymentSchema>;
