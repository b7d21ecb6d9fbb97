// The genesis of the ledger application, and the vectors for its Go tests. Ids, signed bytes and digests come from the
// code that our node runs.

import { coinsOf, payCoin } from "@timecoin/chaos/load/signed-payment";
import { decodeTransaction, encodeTransaction } from "@timecoin/protocol/codec/chain";
import { toHex } from "@timecoin/protocol/codec/hex";
import { txSignBytes } from "@timecoin/protocol/codec/sign-bytes";
import { sha256 } from "@timecoin/protocol/crypto/hash";
import { txidOf } from "@timecoin/protocol/crypto/ids";
import { LtHash } from "@timecoin/protocol/crypto/lthash";
import { VERIFY_VECTORS } from "@timecoin/protocol/crypto/verify/verify-vectors";
import { utxoElement } from "@timecoin/protocol/ledger/state-root";
import type { OutPoint, Transaction } from "@timecoin/protocol/types/chain";
import type { Utxo } from "@timecoin/protocol/types/ledger";
import { accountAt, type OwnedCoin, paymentMaker } from "./signed-payments.ts";

const GENESIS_HASH = sha256(Buffer.from("the genesis of the ledger application"));
/** A million TIME, as in a devnet. */
const VALUE = 10n ** 14n;
const COINS = 150;
/** Payments of each block. The last spends outputs that it creates; the others leave one to three over from fours. */
const BLOCKS = [1, 6, 143, 2 * COINS + 1];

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
  return { appState, genesisHash: GENESIS_HASH, coin: coinAt(0) };
}

const hexOf = (tx: Transaction): string => toHex(encodeTransaction(tx));
const nameOf = ({ txid, index }: OutPoint): string => `${toHex(txid)}:${index}`;

function digestOf(utxos: ReadonlyMap<string, Utxo>): string {
  const sum = LtHash.empty();
  for (const utxo of utxos.values()) sum.add(utxoElement(utxo));
  return toHex(sum.digest());
}

function chainVectors() {
  const coins = Array.from({ length: COINS }, (_, index) => coinAt(index));
  const utxos = new Map<string, Utxo>();
  const create = (utxo: Utxo): unknown => utxos.set(nameOf(utxo.outPoint), utxo);
  for (const { owner, ...coin } of coins) create({ ...coin, address: owner.address, height: 0 });
  const genesisDigest = digestOf(utxos);
  const make = paymentMaker(coins, GENESIS_HASH);
  let made = 0;
  const blocks = BLOCKS.map((length, below) => {
    const payments = Array.from({ length }, () => {
      const tx = decodeTransaction(make(made++).bytes);
      const txid = txidOf(tx.body);
      for (const input of tx.body.inputs) utxos.delete(nameOf(input));
      for (const [index, output] of tx.body.outputs.entries()) {
        create({ ...output, outPoint: { txid, index }, height: below + 1 });
      }
      const signBytes = toHex(txSignBytes(GENESIS_HASH, txid));
      return { bytes: hexOf(tx), txid: toHex(txid), signBytes };
    });
    return { payments, digest: digestOf(utxos) };
  });
  const byAddress = Map.groupBy(utxos.values(), ({ address }) => toHex(address));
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
  const pay = (...values: readonly bigint[]): Transaction =>
    payCoin(
      coin,
      values.map((value) => ({ value, address })),
      key,
      GENESIS_HASH,
    );
  const valid = pay(VALUE / 2n);
  const { body, witnesses } = valid;
  const [unconfirmed = coin] = coinsOf(valid);
  const invalid: Readonly<Record<string, Transaction>> = {
    TX_VERSION: { body: { ...body, version: 2 }, witnesses },
    TX_STRUCTURE: pay(),
    TX_PAYLOAD: { body: { ...body, payload: Uint8Array.of(0) }, witnesses },
    TX_WITNESS_COUNT: { body, witnesses: [] },
    TX_DUPLICATE_INPUT: {
      body: { ...body, inputs: [coin.outPoint, coin.outPoint] },
      witnesses: [...witnesses, ...witnesses],
    },
    TX_DUST: pay(545n),
    TX_AMOUNT_OVERFLOW: pay(2n ** 63n, 2n ** 63n),
    TX_INPUT_MISSING: payCoin(unconfirmed, [{ value: 1_000n, address }], key, GENESIS_HASH),
    TX_INSUFFICIENT: pay(VALUE + 1n),
    TX_FEE_TOO_LOW: pay(VALUE - VALUE / 1_002n),
    TX_WITNESS_KEY: payCoin(coin, body.outputs, accountAt(1).key, GENESIS_HASH),
    TX_SIGNATURE: payCoin(coin, body.outputs, key, new Uint8Array(32)),
  };
  return {
    invalid: Object.entries(invalid).map(([code, tx]) => ({ code, bytes: hexOf(tx) })),
    rival: hexOf(valid),
  };
}

/** The file `vectors.json`. It is the same each time. */
export const ledgerVectors = (): string =>
  JSON.stringify({
    appState: ledgerGenesis(COINS).appState,
    ...chainVectors(),
    ...invalidVectors(),
    signatures: VERIFY_VECTORS,
  });
