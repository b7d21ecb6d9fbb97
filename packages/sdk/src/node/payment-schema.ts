// A payment of one address, as `listpayments` and a subscription to the address report it. Every node reports the same
// payment with the same cursor, so a client may continue at another node.

import { CodedError } from "@timecoin/protocol/types/errors";
import * as z from "zod";

/** Most addresses in `from`, and in `to`. gettransaction has all of them. */
export const MAX_PARTIES = 16;

/** Of the genesis hash, in a cursor. They tell networks apart, and prove nothing. */
const NETWORK_DIGITS = 16;
const PLACE = "(0|[1-9]\\d{0,14}):(0|[1-9]\\d{0,8})";
const PARTY = ":(0|[1-9]\\d{0,8})";
const NETWORK = `@[0-9a-f]{${NETWORK_DIGITS}}`;

const cursorLike = (pattern: string, hint = "expected a cursor such as 120:3") =>
  z.string().regex(new RegExp(`^${pattern}$`), hint);

/** HEIGHT:POSITION. The position counts the block's transactions, and then its payouts. */
export const Cursor = cursorLike(PLACE);
/** What continues the payments of one address: a cursor, with or without @NETWORK. */
export const AddressCursor = cursorLike(
  `${PLACE}(${NETWORK})?`,
  "expected the cursor of one address, such as 120:3 or 120:3@0123456789abcdef",
);
/** What continues those of a list. :PARTY counts the payment's addresses; without it, the whole payment is behind. */
export const ListCursor = cursorLike(`${PLACE}(${PARTY})?(${NETWORK})?`);

export const networkCursorOf = (cursor: string, genesisHash: string): string =>
  `${cursor}@${genesisHash.slice(0, NETWORK_DIGITS)}`;

/** The cursor without its network, as nodes of every version take it. @throws CodedError CURSOR_NETWORK. */
export function cursorOn(cursor: string, genesisHash: string): string {
  const [place = "", network = ""] = cursor.split("@");
  if (genesisHash.startsWith(network)) return place;
  const own = genesisHash.slice(0, NETWORK_DIGITS);
  throw new CodedError("CURSOR_NETWORK", `the cursor ${cursor} is not of this network, ${own}`);
}

export interface CursorParts {
  readonly height: number;
  readonly position: number;
  readonly party: number | undefined;
}

export function partsOf(cursor: string): CursorParts {
  const [height = 0, position = 0, party] = cursor.replace(/@.*/, "").split(":").map(Number);
  return { height, position, party };
}

/** Negative if `first` is the earlier one. */
export function compareCursors(first: string, second: string): number {
  const [a, b, whole] = [partsOf(first), partsOf(second), Number.MAX_SAFE_INTEGER];
  return a.height - b.height || a.position - b.position || (a.party ?? whole) - (b.party ?? whole);
}

export const PaymentSchema = z.object({
  cursor: Cursor.describe("Its position in the chain; pass it as `after` to continue"),
  networkCursor: cursorLike(PLACE + NETWORK).describe(
    "The same with the network. Store this one: another network refuses it",
  ),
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

/** A node before version 0.2.0 has no `networkCursor`. */
export const AnyNodesPayment = PaymentSchema.partial({ networkCursor: true });

const PartyCursor = cursorLike(PLACE + PARTY + NETWORK);

/** A payment as one address of a list sees it. Both cursors are the same. */
export const ListedPaymentSchema = PaymentSchema.extend({
  address: z.string(),
  cursor: PartyCursor,
  networkCursor: PartyCursor,
});

export type ListedPayment = z.output<typeof ListedPaymentSchema>;
