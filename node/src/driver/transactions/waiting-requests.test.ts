import { compareBytes } from "@timecoin/protocol/codec/bytes";
import { exitPayload, readyPayload } from "@timecoin/protocol/crypto/member-request";
import { outPointKey } from "@timecoin/protocol/ledger/utxo-view";
import { identify } from "@timecoin/protocol/ledger/validate-transaction";
import {
  GENESIS_HASH,
  ledgerWorld,
  transfer,
  walletOf,
} from "@timecoin/protocol/test/ledger-fixtures";
import type { OutPoint, Transaction } from "@timecoin/protocol/types/chain";
import type { Utxo } from "@timecoin/protocol/types/ledger";
import { NEVER } from "@timecoin/protocol/types/validator-state";
import { expect, it } from "vitest";
import { VirtualClock } from "../../../test/memory/virtual-clock.ts";
import { RecordedMetrics } from "../../../test/recorded-metrics.ts";
import { Mempool } from "../../mempool/mempool.ts";
import type { Store } from "../../ports.ts";
import { waitingTransactions } from "./waiting-transactions.ts";

/** A pool on a chain whose members 20 and 21 are registered and not ready. */
function poolWithTwoRegistered() {
  const { head, utxos, params, rules } = ledgerWorld();
  const registered = [20, 21].map((i) => ({
    validator: { publicKey: walletOf(i).key.publicKey, nodeKey: walletOf(i + 9).key.publicKey },
    from: NEVER,
    until: NEVER,
    leadsFrom: 0,
    convictedAt: 0,
    bond: params.validatorBond,
    owner: walletOf(i).address,
  }));
  const members = [
    ...head.validatorState.members,
    ...registered.map((one) => ({ ...one, validator: { ...one.validator, power: 1 } })),
  ].sort((a, b) => compareBytes(a.validator.publicKey, b.validator.publicKey));
  const chain = { head: { ...head, validatorState: { ...head.validatorState, members } } };
  const coins = new Map(utxos.map((utxo) => [outPointKey(utxo.outPoint), utxo]));
  const store = {
    head: () => chain.head,
    utxo: (outPoint: OutPoint) => coins.get(outPointKey(outPoint)),
  } as unknown as Store;
  const mempool = new Mempool(rules);
  const clock = new VirtualClock();
  const pool = waitingTransactions({
    mempool,
    store,
    params,
    verify: rules.verify,
    clock,
    metrics: new RecordedMetrics(),
  });
  const admit = (tx: Transaction) => pool.admit(identify(tx));
  /** Wallet `i` pays itself, with the payload. */
  const asking = (i: number, payloadFor: (firstInput: OutPoint) => Uint8Array) => {
    const coin = utxos[i] as Utxo;
    const outputs = [{ value: coin.value - 20_000n, address: coin.address }];
    return transfer([coin], outputs, { payload: payloadFor(coin.outPoint) });
  };
  return { pool, admit, chain, asking };
}

it("takes one request of a key, so that nobody fills the pool with what no block can hold", () => {
  const { pool, admit, asking } = poolWithTwoRegistered();
  const exit = (wallet: number, who: number) =>
    asking(wallet, (firstInput) => exitPayload(walletOf(who).key, GENESIS_HASH, firstInput));
  const first = exit(0, 20);
  expect(admit(first)).toMatchObject({ ok: true });
  expect(admit(exit(1, 20))).toMatchObject({ ok: false, code: "TX_MEMBERSHIP" });
  // Whoever sends the very same again learns that it waits.
  expect(admit(first)).toMatchObject({ ok: false, code: "TX_KNOWN" });
  expect(admit(exit(1, 21))).toMatchObject({ ok: true });
  expect(pool.size).toBe(2);
});

it("drops what the next block would refuse, and nothing else", () => {
  const { pool, admit, chain, asking } = poolWithTwoRegistered();
  const { blockHash } = chain.head;
  for (const who of [20, 21]) {
    const ready = asking(who - 20, (firstInput) =>
      readyPayload(walletOf(who).key, { genesisHash: GENESIS_HASH, firstInput, blockHash }),
    );
    expect(admit(ready)).toMatchObject({ ok: true });
  }
  expect(admit(asking(2, () => new Uint8Array(0)))).toMatchObject({ ok: true });
  const commit = () => {
    const transactions: [] = [];
    pool.committed({ created: [], head: chain.head } as never, { transactions } as never);
  };
  commit();
  expect(pool.size).toBe(3);
  // Somebody else has joined: the epoch has had its one change.
  const { validatorState } = chain.head;
  chain.head = { ...chain.head, height: 9, validatorState: { ...validatorState, setChanges: 1 } };
  commit();
  expect(pool.size).toBe(1);
});
