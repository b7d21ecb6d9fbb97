// Large blocks on links that carry little, and validators that hear each other over others only: the
// timeouts follow what is measured, and round 0 decides again. Production drivers on the memory network.

import { txSignBytes } from "@timecoin/protocol/codec/sign-bytes";
import { txidOf } from "@timecoin/protocol/crypto/ids";
import { parametersFor } from "@timecoin/protocol/genesis";
import { walletOf } from "@timecoin/protocol/test/ledger-fixtures";
import type { Transaction } from "@timecoin/protocol/types/chain";
import type { Utxo } from "@timecoin/protocol/types/ledger";
import { describe, expect, it } from "vitest";
import { DriverNetwork } from "../../../test/driver-network.ts";

/** Of each transaction: a block of 256 KiB holds 32 of them. */
const INPUTS = 60;
const WALLETS = 200;
const TRANSACTIONS = 600;

/** What wallet `i` has, in transactions of INPUTS inputs. */
function spendAll(network: DriverNetwork, i: number): readonly Transaction[] {
  const { key, address } = walletOf(i);
  let coins: readonly Utxo[] = [];
  network.at(0).store.utxosOf(address, 1_000, (_error, utxos) => {
    coins = utxos;
  });
  network.run(1);
  const transactions: Transaction[] = [];
  for (let at = 0; at + INPUTS <= coins.length; at += INPUTS) {
    const spent = coins.slice(at, at + INPUTS);
    const value = spent.reduce((sum, coin) => sum + coin.value, 0n);
    const inputs = spent.map(({ outPoint }) => outPoint);
    // A fee of 0.2 %.
    const outputs = [{ value: value - value / 500n, address }];
    const body = { version: 1, inputs, outputs, payload: new Uint8Array(0) };
    const signature = key.sign(txSignBytes(network.genesisHash, txidOf(body)));
    const witnesses = spent.map(() => ({ publicKey: key.publicKey, signature }));
    transactions.push({ body, witnesses });
  }
  return transactions;
}

describe("blocks of up to 256 KiB over links of 0.64 Mbit/s", () => {
  it("shrink to what the links carry, and are then mostly decided in round 0", () => {
    const network = new DriverNetwork({
      coins: TRANSACTIONS * INPUTS,
      parameters: { maxBlockBytes: 256 * 1024, ...parametersFor(4) },
      bytesPerMs: 80,
      delayMs: () => 20,
    });
    network.start();
    network.run(300);
    const transactions = Array.from({ length: WALLETS }, (_, i) => spendAll(network, i)).flat();
    const node = network.at(0);
    const first = node.height + 1;
    network.until(
      "twenty blocks more",
      () => {
        for (const { driver } of network.nodes.map(({ node }) => node))
          while (driver.admission.isOpen() && transactions.length > 0)
            expect(transactions.splice(0, 1).map((tx) => driver.submit(tx).ok)).toEqual([true]);
        return node.height >= first + 19;
      },
      300_000,
    );
    expect(transactions.length).toBeGreaterThan(0);
    const blocks = node.commits.slice(first + 11, first + 19);
    // On a full link, a block still loses its round now and then.
    expect(blocks.filter(({ certificate }) => certificate.round > 0).length).toBeLessThan(2);
    // A full block of 32 would take more than three seconds, and the time budget is about one.
    const mean = blocks.flatMap(({ block }) => block.transactions).length / blocks.length;
    expect(mean).toBeGreaterThan(3);
    expect(mean).toBeLessThan(16);
    network.checkSafety();
  });
});

describe("validators in a ring", () => {
  it("wait for votes as long as they take over others", () => {
    const count = 7;
    const places = new Map<string, number>();
    let isRing = false;
    const network = new DriverNetwork({
      validators: count,
      parameters: { ...parametersFor(count) },
      delayMs: (from, to) => {
        const apart = Math.abs((places.get(from) ?? 0) - (places.get(to) ?? 0));
        return !isRing || apart === 1 || apart === count - 1 ? 150 : undefined;
      },
    });
    for (const [place, { options }] of network.nodes.entries()) places.set(options.id, place);
    network.start();
    network.untilHeight(2);
    isRing = true;
    for (const [a, { node }] of network.nodes.entries())
      for (const [b, { options }] of network.nodes.entries())
        if (![0, 1, count - 1].includes(Math.abs(a - b))) node.transport.cut(options.id);
    network.until("sixty blocks", () => network.at(0).height >= 60, 600_000);
    for (const { metrics } of network.nodes) {
      // A quorum is five: the fourth of the others is two links away.
      expect(metrics.value("consensus_delay_seconds")).toBeGreaterThanOrEqual(0.15);
    }
    const rounds = network.at(0).commits.map(({ certificate }) => certificate.round);
    expect(rounds.slice(20).filter((round) => round > 0)).toEqual([]);
    network.checkSafety();
  });
});
