// The genesis of the ledger application, and the vectors for its Go tests. Ids, signed bytes and digests come from the
// code that our node runs.

import {
  coinsOf,
  payAsClient,
  payCoin,
  type Signing,
  signBody,
} from "@timecoin/chaos/load/signed-payment";
import { decodeTransaction, encodeTransaction } from "@timecoin/protocol/codec/chain";
import { toHex } from "@timecoin/protocol/codec/hex";
import { isMarkerRow } from "@timecoin/protocol/codec/out-point";
import { txSignBytes } from "@timecoin/protocol/codec/sign-bytes";
import { sha256 } from "@timecoin/protocol/crypto/hash";
import { idsOf, txidOf } from "@timecoin/protocol/crypto/ids";
import { LtHash } from "@timecoin/protocol/crypto/lthash";
import { isNamed } from "@timecoin/protocol/crypto/payment-id";
import { VERIFY_VECTORS } from "@timecoin/protocol/crypto/verify/verify-vectors";
import { BlockMarkers, type MarkerRows, markerEndOf } from "@timecoin/protocol/ledger/markers";
import { utxoElement } from "@timecoin/protocol/ledger/state-root";
import type { OutPoint, PaymentTerms, Transaction } from "@timecoin/protocol/types/chain";
import type { Utxo } from "@timecoin/protocol/types/ledger";
import { PAYMENT_ID_RULES } from "@timecoin/protocol/types/rules";
import { accountAt, type OwnedCoin, paymentMaker } from "./signed-payments.ts";

const GENESIS_HASH = sha256(Buffer.from("the genesis of the ledger application"));
/** A million TIME, as in a devnet. */
const VALUE = 10n ** 14n;
const COINS = 150;
const GENESIS_COINS = COINS + 2;
const GENESIS_MS = 1_000_000_500;
const DAY_MS = 86_400_000;
/**
 * The payments of each block, and its time after the genesis. The second block adds to the first one's list of markers,
 * the third deletes that list, the fourth spends outputs that it creates, the fifth deletes only ended markers, and the last uses all its steps.
 */
const BLOCKS = [
  [1, 0],
  [6, 100],
  [143, 75_000],
  [2 * COINS + 1, 76_000],
  [0, 145_600],
  [0, DAY_MS],
] as const;

const signingAt = (timeMs: number): Signing => ({
  genesisHash: GENESIS_HASH,
  rulesVersion: PAYMENT_ID_RULES,
  expiresAtMs: timeMs + 10_000,
});

const coinAt = (index: number): OwnedCoin => ({
  outPoint: { txid: GENESIS_HASH, index },
  value: VALUE,
  owner: accountAt(index),
});

/** A genesis with this number of coins, and the first of them. */
export function ledgerGenesis(coins: number) {
  const outputs = Array.from({ length: coins }, (_, index) => ({
    value: `${VALUE}`,
    address: toHex(accountAt(index).address),
  }));
  const appState = { genesisHash: toHex(GENESIS_HASH), outputs };
  return { appState, genesisHash: GENESIS_HASH, rulesVersion: PAYMENT_ID_RULES, coin: coinAt(0) };
}

const hexOf = (tx: Transaction): string => toHex(encodeTransaction(tx));
const nameOf = ({ txid, index }: OutPoint): string => `${toHex(txid)}:${index}`;

/** Pays a coin of the genesis to its owner, with other terms than a load's. */
function payWith(
  index: number,
  changed: Partial<PaymentTerms>,
  values = [VALUE / 2n],
): Transaction {
  const coin = coinAt(index);
  const { key, address } = coin.owner;
  const outputs = values.map((value) => ({ value, address }));
  const { body } = payAsClient(coin, outputs, key, signingAt(GENESIS_MS));
  return signBody(
    { ...body, terms: body.terms && { ...body.terms, ...changed } },
    key,
    GENESIS_HASH,
  );
}

/** For the second block, from the two coins that no chain of the load spends: one of version 1, and a named one. */
function otherPayments(): Transaction[] {
  const { owner, ...coin } = coinAt(COINS);
  const references = [{ index: 0, reference: new Uint8Array(16).fill(1) }];
  return [
    payCoin(coin, [{ value: 1_000n, address: owner.address }], owner.key, GENESIS_HASH),
    payWith(COINS + 1, { orderHash: new Uint8Array(8).fill(1), references }),
  ];
}

function applyPayments(
  rows: MarkerRows,
  txs: readonly Transaction[],
  height: number,
  timeMs: number,
): void {
  const markers = new BlockMarkers(rows, height);
  for (const [position, tx] of txs.entries()) {
    const [{ txid, marker }, { inputs, outputs, terms }] = [idsOf(tx), tx.body];
    for (const coin of inputs.flatMap((input) => rows.utxo(input) ?? [])) rows.delete(coin);
    for (const [index, output] of outputs.entries())
      rows.put({ ...output, outPoint: { txid, index }, height });
    if (marker === undefined || terms === undefined) continue;
    const named = isNamed(terms) ? { txid, orderHash: terms.orderHash } : undefined;
    markers.add(marker, { height, position, named }, markerEndOf(terms));
  }
  markers.finish(timeMs);
}

function chainVectors() {
  const coins = Array.from({ length: GENESIS_COINS }, (_, index) => coinAt(index));
  const [utxos, sum] = [new Map<string, Utxo>(), LtHash.empty()];
  const rows: MarkerRows = {
    utxo: (outPoint) => utxos.get(nameOf(outPoint)),
    put(row) {
      utxos.set(nameOf(row.outPoint), row);
      sum.add(utxoElement(row));
    },
    delete(row) {
      utxos.delete(nameOf(row.outPoint));
      sum.remove(utxoElement(row));
    },
  };
  for (const { owner, ...coin } of coins) rows.put({ ...coin, address: owner.address, height: 0 });
  const genesisDigest = toHex(sum.digest());
  let [made, timeMs] = [0, GENESIS_MS];
  const make = paymentMaker(coins.slice(0, COINS), () => signingAt(timeMs));
  const blocks = BLOCKS.map(([length, afterMs], below) => {
    timeMs = GENESIS_MS + afterMs;
    const txs = Array.from({ length }, (): Transaction => decodeTransaction(make(made++).bytes));
    if (below === 1) txs.push(...otherPayments());
    applyPayments(rows, txs, below + 1, timeMs);
    const payments = txs.map((tx) => {
      const txid = txidOf(tx.body);
      const signBytes = toHex(txSignBytes(GENESIS_HASH, txid));
      return { bytes: hexOf(tx), txid: toHex(txid), signBytes };
    });
    return { payments, timeMs, digest: toHex(sum.digest()) };
  });
  const unspent = [...utxos.values()].filter(({ outPoint }) => !isMarkerRow(outPoint));
  const byAddress = Map.groupBy(unspent, ({ address }) => toHex(address));
  const balances = [...byAddress].map(([address, owned]) => ({
    address,
    satoshi: `${owned.reduce((sum, { value }) => sum + value, 0n)}`,
    outputs: owned.length,
  }));
  return { genesisDigest, blocks, balances };
}

function invalidVectors() {
  const coin = coinAt(0);
  const { key, address } = coin.owner;
  const pay = (...values: bigint[]): Transaction => payWith(0, {}, values);
  const valid = pay(VALUE / 2n);
  const { body, witnesses } = valid;
  const first = decodeTransaction(paymentMaker([coin], () => signingAt(GENESIS_MS))(0).bytes);
  // Account 1 signs for its coin, and account 0 as the payer.
  const other = payWith(1, {
    payer: address,
    paymentId: first.body.terms?.paymentId ?? new Uint8Array(),
  });
  const payerWitnesses = signBody(other.body, key, GENESIS_HASH).witnesses;
  const repeated = { ...other, witnesses: [...payerWitnesses, ...other.witnesses] };
  const [unconfirmed = coin] = coinsOf(valid);
  const invalid: Readonly<Record<string, Transaction>> = {
    TX_VERSION: { body: { ...body, version: 1 }, witnesses },
    TX_STRUCTURE: pay(),
    TX_PAYLOAD: { body: { ...body, payload: Uint8Array.of(0) }, witnesses },
    TX_WITNESS_COUNT: { body, witnesses: [] },
    TX_DUPLICATE_INPUT: {
      body: { ...body, inputs: [coin.outPoint, coin.outPoint] },
      witnesses: [...witnesses, ...witnesses],
    },
    TX_DUST: pay(545n),
    TX_AMOUNT_OVERFLOW: payWith(0, { fee: 0n }, [2n ** 63n, 2n ** 63n]),
    TX_INPUT_MISSING: payCoin(unconfirmed, [{ value: 1_000n, address }], key, GENESIS_HASH),
    TX_INSUFFICIENT: payWith(0, { fee: 0n }, [VALUE + 1n]),
    TX_FEE_TOO_LOW: pay(VALUE - 999n),
    TX_FEE_MISMATCH: payWith(0, { fee: 1_000n }),
    TX_EXPIRED: payWith(0, { expiresAtMs: GENESIS_MS - 1 }),
    TX_EXPIRY_TOO_LATE: payWith(0, { expiresAtMs: 2 ** 52 }),
    TX_WITNESS_KEY: payCoin(coin, body.outputs, accountAt(1).key, GENESIS_HASH),
    TX_SIGNATURE: payCoin(coin, body.outputs, key, new Uint8Array(32)),
  };
  return {
    invalid: Object.entries(invalid).map(([code, tx]) => ({ code, bytes: hexOf(tx) })),
    rival: hexOf(valid),
    repeated: hexOf(repeated),
  };
}

/** The file `vectors.json`. It is the same each time. */
export const ledgerVectors = (): string =>
  JSON.stringify({
    appState: ledgerGenesis(GENESIS_COINS).appState,
    genesisMs: GENESIS_MS,
    ...chainVectors(),
    ...invalidVectors(),
    signatures: VERIFY_VECTORS,
  });
