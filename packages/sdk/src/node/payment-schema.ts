// A payment of one address, as `listpayments` and a subscription to the address report it. Every node reports the same
// payment with the same cursor, so a client may continue at another node.

import { CodedError } from "@timecoin/protocol/types/errors";
import { MAX_PARTIES } from "@timecoin/protocol/types/limits";
import { plainHex } from "@timecoin/protocol/types/user-text";
import * as z from "zod";
import { type Head, hasReplaced } from "./chain-head.ts";
import { NETWORK_DIGITS } from "./cursor-network.ts";

const PLACE = "(0|[1-9]\\d{0,14}):(0|[1-9]\\d{0,8})";
const PARTY = ":(0|[1-9]\\d{0,8})";
const NETWORK = `@[0-9a-f]{${NETWORK_DIGITS}}`;
/** Of the block's hash, in a cursor. */
const BLOCK_DIGITS = 16;
/** .HASH.TIME of the payment's block. */
const BLOCK = `\\.[0-9a-f]{${BLOCK_DIGITS}}\\.\\d{1,15}`;
const CHAIN = `${NETWORK}(${BLOCK})?`;

const cursorLike = (pattern: string, hint = "expected a cursor such as 120:3") =>
  z.string().regex(new RegExp(`^${pattern}$`), hint);

/** HEIGHT:POSITION. The position counts the block's transactions, and then its payouts. */
export const Cursor = cursorLike(PLACE);
/** What continues the payments of one address: a cursor, with or without @NETWORK and its block. */
export const AddressCursor = cursorLike(
  `${PLACE}(${CHAIN})?`,
  "expected the cursor of one address, such as 120:3 or 120:3@0123456789abcdef",
);
/** What continues those of a list. :PARTY counts the payment's addresses; without it, the whole payment is behind. */
export const ListCursor = cursorLike(`${PLACE}(${PARTY})?(${CHAIN})?`);

/** No payment has a higher position. A cursor that has this one is behind the whole block. */
export const END_OF_BLOCK = 2 ** 16 - 1;
/** It continues with the next block, for any address or list. */
export const EndCursor = cursorLike(`(0|[1-9]\\d{0,14}):${END_OF_BLOCK}${CHAIN}`);

export const networkCursorOf = (cursor: string, genesisHash: string): string =>
  `${cursor}@${genesisHash.slice(0, NETWORK_DIGITS)}`;

/** A block that a client has seen. A restore can replace it with another block of the same height. */
export interface BlockMark {
  readonly height: number;
  /** Its hash, or the first digits. Empty if only the height is known. */
  readonly hash: string;
  /** The block is not newer than this. */
  readonly timeMs: number;
}

/** The genesis is never replaced, so a cursor of height 0 needs only its network. */
export const blockCursorOf = (
  networkCursor: string,
  { height, hash, timeMs }: BlockMark,
): string =>
  height === 0 ? networkCursor : `${networkCursor}.${hash.slice(0, BLOCK_DIGITS)}.${timeMs}`;

/** What a cursor shows of its block. */
export function markOf(cursor: string): BlockMark {
  const [, hash = "", timeMs = Infinity] = cursor.split(".");
  return { height: partsOf(cursor).height, hash, timeMs: Number(timeMs) };
}

/**
 * @param hash that of the chain's block at the mark's height, if the node has one.
 * @throws CodedError CURSOR_UNDONE; NODE_BEHIND if the chain is shorter, and may still get the block.
 */
export function refuseUndone(mark: BlockMark, head: Head, hash: string | undefined): void {
  const { height } = mark;
  if (hasReplaced(head, mark) || hash?.startsWith(mark.hash) === false) {
    const reason = `block ${height} with the hash ${mark.hash} is not on this chain, which is at block ${head.height}. A restore has undone it`;
    throw new CodedError("CURSOR_UNDONE", reason);
  }
  if (head.height >= height) return;
  const reason = `the cursor is in block ${height}, and the chain ends at block ${head.height}. The node lags, or a restore has undone that block`;
  throw new CodedError("NODE_BEHIND", reason);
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

/** Satoshi as a decimal string. It is no Amount, because that would read it as TIME: convert it with BigInt(). */
export type SatoshiText = string & { readonly unit?: "satoshi" };

const Satoshi: z.ZodType<SatoshiText, string> = z.string().regex(/^-?\d{1,20}$/);

/** A reference as people write it. The output is the 32 hex digits that results have. */
export const ReferenceText = z
  .string("expected 32 hex digits, or a UUID")
  .overwrite((text) => plainHex(text).replace(/^(\w{8})-(\w{4})-(\w{4})-(\w{4})-/, "$1$2$3$4"))
  .regex(/^[0-9a-f]{32}$/, "expected 32 hex digits, or a UUID")
  .refine((text) => !/^(0+|f+)$/.test(text), "32 times 0 or f is reserved, and is no reference");

const PaidReferenceSchema = z.object({
  reference: z
    .string()
    .regex(/^[0-9a-f]{32}$/)
    .describe("32 hex digits"),
  amount: z.string().describe("The sum of the outputs with this reference, in TIME"),
  satoshi: Satoshi.describe("The same in satoshi"),
});

export type PaidReference = z.output<typeof PaidReferenceSchema>;

export const PaymentSchema = z.object({
  cursor: AddressCursor.describe(
    "Its position in the chain. The SDK and time-cli put `blockCursor` here",
  ),
  networkCursor: cursorLike(PLACE + CHAIN).describe(
    "The same with the network. The SDK and time-cli put `blockCursor` here too",
  ),
  blockCursor: cursorLike(PLACE + CHAIN)
    .optional()
    .describe(
      "The same with its block. Store this one, and pass it as `after` to continue: a chain that has lost the block refuses it. Absent if the node cannot read the block",
    ),
  kind: z
    .enum(["transaction", "transfer", "payout", "genesis"])
    .describe(
      "A payout is a reward or a returned bond. A genesis payment is an allocation or an inherited coin. The SDK and time-cli report a transaction as a transfer if `amount` is positive and `receivedFromOthers` is 0",
    ),
  txid: z
    .string()
    .regex(/^[0-9a-f]{64}$/)
    .describe("Transaction id; the id of a payout; for an allocation, the genesis hash"),
  height: z.int().min(0).describe("Its block; 0 is genesis"),
  timeMs: z.int().describe("Time of its block"),
  amount: z
    .string()
    .describe(
      "Change of the address's balance in TIME: negative if it paid, fee included. For an address with a reference, what that reference got",
    ),
  satoshi: Satoshi.describe("The same in satoshi (1 TIME = 100000000)"),
  receivedFromOthers: z
    .string()
    .describe(
      "Income in TIME: `amount` of a transaction that the address has not signed, and otherwise 0",
    ),
  references: z
    .array(PaidReferenceSchema)
    .describe(
      "What a shop credits to its orders: the parts of `receivedFromOthers` that carry a reference, each reference once",
    ),
  from: z
    .array(z.string())
    .max(MAX_PARTIES)
    .describe(`The first ${MAX_PARTIES} addresses whose coins it spends`),
  to: z
    .array(z.string())
    .max(MAX_PARTIES)
    .describe(`The first ${MAX_PARTIES} other addresses that it pays`),
  fee: z
    .object({
      amount: z.string().describe("TIME, decimal"),
      satoshi: Satoshi.describe("The same in satoshi"),
    })
    .describe("The fee of the whole transaction; 0 for the other kinds"),
});

export type Payment = z.output<typeof PaymentSchema>;

/** A node before version 0.4.0 sends neither. */
export const NEW_FIELDS = { receivedFromOthers: true, references: true } as const;
export const AnyNodesPayment = PaymentSchema.partial(NEW_FIELDS);

const PartyCursor = cursorLike(PLACE + PARTY + NETWORK);

/** A payment as one address of a list sees it. No address of the list counts among the others. */
export const ListedPaymentSchema = PaymentSchema.extend({
  address: z.string(),
  cursor: PartyCursor,
  networkCursor: PartyCursor,
  blockCursor: cursorLike(PLACE + PARTY + CHAIN).optional(),
});

export type ListedPayment = z.output<typeof ListedPaymentSchema>;
