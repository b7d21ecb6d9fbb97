// docs/reference/test-vectors.json: inputs and results for the authors of other clients.
// e2e/harness/python/check-vectors.py reproduces all of them without this code.

import { encodeTransaction } from "@timecoin/protocol/codec/chain";
import { encodeTransactionBody } from "@timecoin/protocol/codec/encode-transaction";
import { toHex } from "@timecoin/protocol/codec/hex";
import { txSignBytes } from "@timecoin/protocol/codec/sign-bytes";
import {
  CANCELLATION_REFERENCE,
  decodeReceiver,
  encodeAddress,
} from "@timecoin/protocol/crypto/address";
import { txidOf } from "@timecoin/protocol/crypto/ids";
import { formatSeed } from "@timecoin/protocol/crypto/key-file";
import {
  type OrderLine,
  orderHashOf,
  paymentIdOf,
  UNNAMED,
} from "@timecoin/protocol/crypto/payment-id";
import {
  generateKeyPair,
  type KeyPair,
  keyHashOf,
  signWithSeed,
} from "@timecoin/protocol/crypto/pure-keys";
import type { PaymentTerms, TransactionBody } from "@timecoin/protocol/types/chain";
import { keyFromPhrase } from "@timecoin/sdk/keys/phrase";
import { IdempotencyKey } from "@timecoin/sdk/records/payment-store";

const counting = (length: number, first: number): Uint8Array =>
  Uint8Array.from({ length }, (_, i) => first + i);
const keyOf = (byte: number): KeyPair => generateKeyPair(new Uint8Array(32).fill(byte));
const hashOf = ({ publicKey }: KeyPair): Uint8Array => keyHashOf(publicKey);

const [PAYER, SHOP, PARTNER] = [keyOf(1), keyOf(2), keyOf(3)];
const GENESIS_HASH = counting(32, 0x10);
const REFERENCE = counting(16, 0xa0);
const SALE = { address: hashOf(SHOP), value: 150_000_000n };
const CHANGE = { address: hashOf(PAYER), value: 49_999_000n };
const ORDER = [{ ...SALE, reference: REFERENCE }];

function address(name: string, key: KeyPair, reference?: Uint8Array) {
  const keyHash = hashOf(key);
  const [testnet, mainnet] = (["testnet", "mainnet"] as const).map((one) =>
    encodeAddress(keyHash, one, reference),
  );
  return { name, publicKey: key.publicKey, keyHash, reference, testnet, mainnet };
}

function invalidAddresses() {
  const valid = encodeAddress(hashOf(keyOf(44)), "testnet");
  const texts = {
    "a wrong digit": `${valid.slice(0, -1)}${valid.endsWith("2") ? "3" : "2"}`,
    "without its padding": valid.replace("TIME01", "TIME0"),
    "of Mainnet": valid.replace("TIME0", "TIME1"),
    "with a reference of zeros": encodeAddress(hashOf(SHOP), "testnet", new Uint8Array(16)),
    "with the reference of a cancellation": encodeAddress(
      hashOf(SHOP),
      "testnet",
      CANCELLATION_REFERENCE,
    ),
  };
  return Object.entries(texts).map(([name, text]) => {
    const decoded = decodeReceiver(text, "testnet");
    if (decoded.ok) throw new Error(`the address ${name} is valid`);
    return { name, network: "testnet", text, code: decoded.code };
  });
}

function phrase(words: string, index: number) {
  const key = keyFromPhrase(words, index);
  const testnet = encodeAddress(hashOf(key), "testnet");
  return { phrase: words, index, seed: key.seed, publicKey: key.publicKey, testnet };
}

function paymentId(idempotencyKey: string) {
  const [payer, normalized] = [hashOf(PAYER), IdempotencyKey.parse(idempotencyKey)];
  return { payer, idempotencyKey, normalized, paymentId: paymentIdOf(payer, normalized) };
}

const order = (name: string, lines: readonly OrderLine[]) => ({
  name,
  lines,
  orderHash: orderHashOf(lines),
});

/** @param signers in the order of the witnesses. */
function transaction(
  name: string,
  signers: readonly KeyPair[],
  coins: number,
  terms?: PaymentTerms,
) {
  const inputs = Array.from({ length: coins }, (_, i) => ({
    txid: counting(32, 0x40 + i),
    index: 5 + i,
  }));
  const fields = { version: terms === undefined ? 1 : 2, inputs, outputs: [SALE, CHANGE], terms };
  const body: TransactionBody = { ...fields, payload: new Uint8Array() };
  const txid = txidOf(body);
  const signBytes = txSignBytes(GENESIS_HASH, txid);
  const witnesses = signers.map(({ seed, publicKey }) => ({
    publicKey,
    signature: signWithSeed(seed, signBytes),
  }));
  const given = {
    name,
    genesisHash: GENESIS_HASH,
    ...fields,
    seeds: signers.map(({ seed }) => seed),
  };
  return {
    ...given,
    body: encodeTransactionBody(body),
    txid,
    signBytes,
    witnesses,
    hex: encodeTransaction({ body, witnesses }),
  };
}

function transactions() {
  const payer = hashOf(PAYER);
  const named = {
    payer,
    paymentId: paymentIdOf(payer, "invoice-17"),
    expiresAtMs: 1_800_000_000_000,
    fee: 1_000n,
    orderHash: orderHashOf(ORDER),
    references: [{ index: 0, reference: REFERENCE }],
  };
  const unnamed = { ...named, paymentId: counting(16, 0xc0), orderHash: UNNAMED, references: [] };
  return [
    transaction("version 1 with two coins of one key", [PAYER, PAYER], 2),
    transaction(
      "version 2 with two coins of the payer, the idempotency key invoice-17 and a reference",
      [PAYER],
      2,
      named,
    ),
    transaction(
      "version 2, unnamed, with one coin of another key than the payer's",
      [PAYER, PARTNER],
      1,
      unnamed,
    ),
  ];
}

export function testVectors(): string {
  const vectors = {
    about:
      "Generated by `npm run gen`. rpc.md describes the formats. Bytes are hex, and `value` and `fee` are satoshi as text. In a transaction, an address is its 20-byte key hash. These keys are public: never send coins to them.",
    addresses: [
      address("plain", PAYER),
      address("needs padding", keyOf(44)),
      address("with a reference", SHOP, REFERENCE),
      address("with a reference, needs padding", keyOf(44), REFERENCE),
    ],
    invalidAddresses: invalidAddresses(),
    phrases: [
      phrase(`${"abandon ".repeat(11)}about`, 0),
      phrase(`${"zoo ".repeat(23)}vote`, 0),
      phrase(`${"zoo ".repeat(23)}vote`, 1_000),
    ],
    keyFiles: [{ text: formatSeed(PAYER.seed), seed: PAYER.seed, publicKey: PAYER.publicKey }],
    paymentIds: ["invoice-17", " cafe\u0301 17 "].map(paymentId),
    orderHashes: [
      order("one receiver with a reference", ORDER),
      order("two receivers", [SALE, CHANGE]),
      order("the same in another order", [CHANGE, SALE]),
      order("a cancellation", []),
    ],
    transactions: transactions(),
  };
  // toJSON of a Buffer runs before the replacer, so this reads the value from its parent.
  function asText(this: Record<string, unknown>, key: string, value: unknown): unknown {
    const own = this[key];
    if (own instanceof Uint8Array) return toHex(own);
    return typeof value === "bigint" ? String(value) : value;
  }
  return `${JSON.stringify(vectors, asText, 2)}\n`;
}
