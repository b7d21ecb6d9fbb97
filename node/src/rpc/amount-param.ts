// An amount in TIME as a parameter: a decimal string, or a JSON number as Bitcoin's clients send it. A number is
// converted exactly or refused.

import { parseTime } from "@timecoin/protocol/codec/amount";
import type { Satoshi } from "@timecoin/protocol/types/chain";
import { CodedError, orThrow } from "@timecoin/protocol/types/errors";
import * as z from "zod";

/** Below this, an amount has at most 15 digits, and a double keeps all of them. */
const EXACT_BELOW = 10_000_000;

export const amountParam = z.union(
  [z.string().trim().max(64), z.number()],
  "expected an amount in TIME, as a string or a number",
);

/** @throws CodedError AMOUNT_INVALID, whose message starts with `name`. */
export function satoshiIn(amount: string | number, name: string): Satoshi {
  const prefix = `${name}: ${JSON.stringify(amount)} `;
  if (typeof amount === "string") return orThrow(parseTime(amount), prefix);
  if (amount >= EXACT_BELOW) {
    const reason = `may have lost digits as a JSON number; from ${EXACT_BELOW} TIME on, send a string`;
    throw new CodedError("AMOUNT_INVALID", prefix + reason);
  }
  const text = amount.toFixed(8);
  if (Number(text) === amount) return orThrow(parseTime(text), prefix);
  throw new CodedError("AMOUNT_INVALID", `${prefix}has more than 8 digits after the point`);
}
