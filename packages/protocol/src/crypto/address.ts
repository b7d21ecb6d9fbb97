// Addresses: "TIME", the network digit, and 33 base-58 digits of key hash ‖ checksum; always 38
// characters. 24 bytes are below 2^192 < 58^33, and base58.ts pads to the full width, so a key hash
// of zeros is as long as any other. The key hash is the first 20 bytes of SHA-256(public key), the
// checksum the first 4 of SHA-256(SHA-256(key hash)). Pure: wallet, operator and browser use it.
//
// An address with a reference has 16 more bytes after the key hash, which the checksum covers too, and so 55 digits.

import { sha256 } from "@noble/hashes/sha2.js";
import { concatBytes, equalBytes } from "../codec/bytes.ts";
import { fail, invariant, ok, type Result } from "../types/errors.ts";
import { REFERENCE_BYTES } from "../types/limits.ts";
import { fromBase58, toBase58 } from "./base58.ts";
import { KEY_HASH_BYTES, keyHashOf } from "./pure-keys.ts";

export const ADDRESS_CHARACTERS = 38;

export const REFERENCE_ADDRESS_CHARACTERS = 60;

const PREFIX = "TIME";
const CHECKSUM_BYTES = 4;

/** Devnets count as testnets. */
export type AddressNetwork = "testnet" | "mainnet";

export type AddressErrorCode =
  | "ADDRESS_PREFIX"
  | "ADDRESS_LENGTH"
  | "ADDRESS_NETWORK"
  | "ADDRESS_CHECKSUM"
  | "ADDRESS_REFERENCE";

const NETWORK_DIGIT: Readonly<Record<AddressNetwork, string>> = { testnet: "0", mainnet: "1" };

const checksumOf = (content: Uint8Array): Uint8Array =>
  sha256(sha256(content)).subarray(0, CHECKSUM_BYTES);

/** On output 0, it marks the cancellation of an unnamed payment. No address may have it. */
export const CANCELLATION_REFERENCE: Uint8Array = new Uint8Array(REFERENCE_BYTES).fill(0xff);

/** Whom an output pays, and the reference that the output must carry. */
export interface Receiver {
  /** The 20-byte key hash. */
  readonly address: Uint8Array;
  /** 16 bytes. */
  readonly reference?: Uint8Array | undefined;
}

/** The address of a 20-byte key hash: 38 characters, or 60 with a reference. */
export function encodeAddress(
  keyHash: Uint8Array,
  network: AddressNetwork,
  reference?: Uint8Array,
): string {
  invariant(keyHash.length === KEY_HASH_BYTES, "a key hash has 20 bytes");
  invariant((reference?.length ?? REFERENCE_BYTES) === REFERENCE_BYTES, "a reference has 16 bytes");
  const content = reference === undefined ? keyHash : concatBytes(keyHash, reference);
  const characters = reference === undefined ? ADDRESS_CHARACTERS : REFERENCE_ADDRESS_CHARACTERS;
  const digits = toBase58(
    concatBytes(content, checksumOf(content)),
    characters - PREFIX.length - 1,
  );
  return PREFIX + NETWORK_DIGIT[network] + digits;
}

/** The address of a 32-byte public key. */
export const addressOf = (publicKey: Uint8Array, network: AddressNetwork): string =>
  encodeAddress(keyHashOf(publicKey), network);

/** The receiver that an address of this network names, with or without a reference. Each has exactly one address. */
export function decodeReceiver(
  text: string,
  network: AddressNetwork,
): Result<Receiver, AddressErrorCode> {
  if (!text.startsWith(PREFIX)) return fail("ADDRESS_PREFIX", `does not start with ${PREFIX}`);
  const hasReference = text.length === REFERENCE_ADDRESS_CHARACTERS;
  if (text.length !== ADDRESS_CHARACTERS && !hasReference) {
    return fail("ADDRESS_LENGTH", `has ${text.length} characters, not ${ADDRESS_CHARACTERS}`);
  }
  const digit = text.charAt(PREFIX.length);
  if (digit !== NETWORK_DIGIT[network]) {
    const expected = PREFIX + NETWORK_DIGIT[network];
    return fail("ADDRESS_NETWORK", `starts with ${PREFIX}${digit}; ${network} has ${expected}`);
  }
  const contentBytes = KEY_HASH_BYTES + (hasReference ? REFERENCE_BYTES : 0);
  const sizeBytes = contentBytes + CHECKSUM_BYTES;
  const payload = fromBase58(text.slice(PREFIX.length + 1), sizeBytes);
  if (payload === undefined)
    return fail("ADDRESS_CHECKSUM", `is not base 58 of ${sizeBytes} bytes`);
  const content = payload.subarray(0, contentBytes);
  if (!equalBytes(checksumOf(content), payload.subarray(contentBytes))) {
    return fail("ADDRESS_CHECKSUM", "has a wrong checksum");
  }
  const address = content.slice(0, KEY_HASH_BYTES);
  if (!hasReference) return ok({ address });
  const reference = content.slice(KEY_HASH_BYTES);
  // In an order hash, zeros stand for no reference.
  if (reference.every((byte) => byte === 0))
    return fail("ADDRESS_REFERENCE", "has a reference of only zeros");
  return equalBytes(reference, CANCELLATION_REFERENCE)
    ? fail("ADDRESS_REFERENCE", "has the reference that marks a cancellation")
    : ok({ address, reference });
}

/** The 20-byte key hash of an address of this network. It refuses a reference, which the caller would drop. */
export function decodeAddress(
  text: string,
  network: AddressNetwork,
): Result<Uint8Array, AddressErrorCode> {
  const receiver = decodeReceiver(text, network);
  if (!receiver.ok) return receiver;
  const { address, reference } = receiver.value;
  if (reference === undefined) return ok(address);
  const reason = `has a reference, which only the receiver of a payment may have. Without it, the address is ${encodeAddress(address, network)}`;
  return fail("ADDRESS_REFERENCE", reason);
}
