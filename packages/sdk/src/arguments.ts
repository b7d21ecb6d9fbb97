// Checks what an application passes to the SDK. Many callers are JavaScript, so the types guarantee nothing. No message
// quotes a value that could be a key.

import { formatTime, MAX_SATOSHI, parseTime } from "@timecoin/protocol/codec/amount";
import type { KeyPair } from "@timecoin/protocol/crypto/pure-keys";
import type { Satoshi } from "@timecoin/protocol/types/chain";
import { CodedError, faultsOf, orThrow } from "@timecoin/protocol/types/errors";
import { plainHex } from "@timecoin/protocol/types/user-text";
import * as z from "zod/mini";
import type { PayingKey, Signer } from "./keys/signer.ts";
import { advised, withAdvice } from "./pay/advice.ts";
import { type Schema, validate } from "./validate.ts";

/** TIME as a decimal string, such as "1.5", or satoshi as a bigint. */
export type Amount = (string & { readonly unit?: "TIME" }) | bigint;

/** @throws CodedError AMOUNT_INVALID */
export function satoshiOf(amount: Amount): Satoshi {
  if (typeof amount === "string")
    return withAdvice(() => orThrow(parseTime(amount), `amount ${JSON.stringify(amount)} `));
  if (typeof amount === "bigint" && amount >= 0n && amount <= MAX_SATOSHI) return amount;
  throw advised(
    new CodedError(
      "AMOUNT_INVALID",
      'an amount is TIME as a string, such as "1.5", or satoshi as a bigint that is not negative. A number could be rounded',
    ),
  );
}

/** An amount in TIME, also a negative one. */
export const timeOf = (satoshi: bigint): string =>
  satoshi < 0n ? `-${formatTime(-satoshi)}` : formatTime(satoshi);

const isBytes32 = (value: unknown): boolean => value instanceof Uint8Array && value.length === 32;

/** It is passed on as it is: a copy would lose a seed that is not enumerable. */
export const KeyArgument = z.custom<PayingKey>((value) => {
  const { seed, publicKey, sign } = (value ?? {}) as Partial<KeyPair & Signer>;
  return (
    isBytes32(publicKey) && (sign === undefined ? isBytes32(seed) : typeof sign === "function")
  );
}, "expected a key from generateKey() or parseKey(), or a signer with publicKey and sign()");

export const AmountArgument = z.pipe(
  z.custom<Amount>((value) => value !== undefined, "an amount is missing"),
  z.transform(satoshiOf),
);

export const HashArgument = z
  .string()
  .check(z.overwrite(plainHex), z.regex(/^[0-9a-f]{64}$/, "expected 64 hex digits"));

export const UrlArgument = z.string("expected a URL as a string").check(
  z.trim(),
  z.refine((text) => !/,\s*https?:/i.test(text), {
    error: "give several URLs as a list",
    abort: true,
  }),
  z.refine((text) => /^https?:\/\//i.test(text) && URL.canParse(text), {
    error: "expected an http:// or https:// URL",
    abort: true,
  }),
  z.refine((text) => {
    const { username, password } = new URL(text);
    return username === "" && password === "";
  }, "must not hold a user name or password"),
);

export const AddressArgument = z
  .string("expected an address; addressOf() gives that of a key")
  .check(z.trim());

export const TimeoutArgument = z.union(
  [z.number().check(z.gte(0)), z.literal(Infinity)],
  "expected milliseconds",
);

export const WAIT_FIELDS = {
  timeoutMs: z.optional(TimeoutArgument),
  signal: z.optional(
    z.custom<AbortSignal>((value) => value instanceof AbortSignal, "expected an AbortSignal"),
  ),
};

export const WaitArgument = z.strictObject(WAIT_FIELDS);

/** @throws CodedError SDK_USAGE, or AMOUNT_INVALID. */
export function checked<T>(what: string, schema: Schema<T>, value: unknown): T {
  const parsed = validate(schema, value);
  if (parsed.success) return parsed.data;
  throw new CodedError("SDK_USAGE", `${what}: ${faultsOf(parsed.error)}`);
}
