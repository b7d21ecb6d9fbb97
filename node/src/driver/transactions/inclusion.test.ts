// What a node admits becomes final while blocks stay full, and what no block takes expires everywhere.

import { toHex } from "@timecoin/protocol/codec/hex";
import { txidOf } from "@timecoin/protocol/crypto/ids";
import { approvePayload, exitPayload } from "@timecoin/protocol/crypto/member-request";
import type { Transaction } from "@timecoin/protocol/types/chain";
import { describe, expect, it } from "vitest";
import { DriverNetwork, type DriverNetworkOptions } from "../../../test/driver-network.ts";
import type { TestNode } from "../../../test/driver-node.ts";
import { allocation, intercept, outputOf, spend } from "../../../test/faulty-validators.ts";

const PARAMETERS = { rulesVersion: 2, minBlockMs: 200, maxBlockTxs: 6, minValidators: 3 };
/** Those of wallets 0 to 9 are kept for the transactions under test. */
const FIRST_FILLER = 10;

const networkOf = (options: DriverNetworkOptions = {}) =>
  new DriverNetwork({ coins: 1_000, parameters: PARAMETERS, ...options });

/** Keeps the windows of these nodes full of payments that pay more than the required fee. */
function keepFull(network: DriverNetwork, entries: readonly TestNode[]): void {
  let next = 0;
  const offer = (): void => {
    for (const { node } of entries) {
      while (node.driver.admission.isOpen()) {
        if (++next % 200 < FIRST_FILLER) continue;
        const tx = spend(network, next % 200, [allocation(network, next)], { fee: 1_900n });
        expect(node.driver.submit(tx).ok).toBe(true);
      }
    }
    network.clock.startTimer(20, offer);
  };
  offer();
}

/** How many blocks pass until all of them are final. */
function blocksUntilFinal(network: DriverNetwork, entry: TestNode, txs: readonly Transaction[]) {
  const { height, node, store } = entry;
  for (const tx of txs) expect(node.driver.submit(tx)).toMatchObject({ ok: true });
  const isFinal = ({ body }: Transaction) => store.transaction(txidOf(body)) !== undefined;
  network.until("they are final", () => txs.every(isFinal) || entry.height > height + 24);
  return entry.height - height;
}

/** Each pays only the required fee. */
function cheapOnes(network: DriverNetwork): Record<string, readonly Transaction[]> {
  const { genesisHash } = network;
  const coin = (index: number) => allocation(network, index);
  const change = { version: 2, activationHeight: 0, parameters: { minFee: 5_000n } };
  const firstInput = coin(2).outPoint;
  const approval = approvePayload(network.keyOf(0), change, { genesisHash, firstInput });
  const exit = exitPayload(network.keyOf(1), genesisHash, coin(3).outPoint);
  const parent = spend(network, 4, [coin(4)]);
  const child = spend(network, 4, [outputOf(parent)]);
  return {
    "five inputs": [spend(network, 0, [0, 200, 400, 600, 800].map(coin), { outputs: 2 })],
    "larger than a block of the others": [
      spend(network, 1, [coin(1)], { outputs: 100, fee: 101_000n }),
    ],
    approval: [spend(network, 2, [coin(2)], { payload: approval })],
    chain: [parent, child, spend(network, 4, [outputOf(child)])],
    exit: [spend(network, 3, [coin(3)], { payload: exit })],
  };
}

describe("while blocks are full of payments with higher fees", () => {
  it("transactions of every kind become final", () => {
    const network = networkOf();
    network.start();
    keepFull(network, network.nodes);
    network.untilHeight(4);
    for (const [kind, txs] of Object.entries(cheapOnes(network)))
      expect(blocksUntilFinal(network, network.at(0), txs), kind).toBeLessThanOrEqual(8);
  });

  it("a validator's own blocks take what no other leader receives", () => {
    const network = networkOf();
    const entry = network.at(0);
    intercept(entry, (message, _to, send) => {
      if (message.type !== "forwardedTxs" && message.type !== "txIds") send(message);
    });
    network.start();
    keepFull(network, network.nodes);
    network.untilHeight(4);
    const payment = spend(network, 0, [allocation(network, 0)]);
    // Two turns of four leaders.
    expect(blocksUntilFinal(network, entry, [payment])).toBeLessThanOrEqual(9);
  });

  it("a full node's payment becomes final although a leader leaves it out", () => {
    const network = networkOf({ fullNodes: 1 });
    network.start();
    network.at(3).node.mempool.select = () => [];
    keepFull(network, network.validators.slice(0, 3));
    network.untilHeight(4);
    const payment = spend(network, 0, [allocation(network, 0)]);
    expect(blocksUntilFinal(network, network.at(4), [payment])).toBeLessThanOrEqual(8);
  });
});

it.each([
  ["a validator", 0],
  ["a full node", 4],
])("a payment that no block takes expires everywhere, and %s can send it again", (_, index) => {
  const ttlBlocks = 12;
  const parameters = { rulesVersion: 2, minBlockMs: 2_000, emptyBlockIntervalMs: 2_000 };
  const network = networkOf({ coins: 8, fullNodes: 2, parameters });
  for (const { options } of network.nodes)
    Object.assign(options.config, { mempool: { ...options.config.mempool, ttlBlocks } });
  const [entry, late] = [network.at(index), network.at(5)];
  network.start(...network.nodes.filter((node) => node !== late));
  for (const { node } of network.validators) node.mempool.select = () => [];
  network.untilHeight(1);
  const payment = spend(network, 0, [allocation(network, 0)]);
  const txid = toHex(txidOf(payment.body));
  const holders = () => network.nodes.filter(({ node }) => node.mempool.getByTxid(txid)).length;
  entry.node.driver.submit(payment);
  // This node admits it while it catches up, so it expires there at another height.
  network.untilHeight(5);
  network.start(late);
  network.untilHeight(10);
  expect(holders()).toBe(6);
  network.untilHeight(2 * ttlBlocks + 5);
  expect(holders()).toBe(0);
  Reflect.deleteProperty(network.at(2).node.mempool, "select");
  expect(blocksUntilFinal(network, entry, [payment])).toBeLessThanOrEqual(8);
});

it("the admission window also closes on a chain without fees", () => {
  const network = networkOf({ parameters: { ...PARAMETERS, minFee: 0n, maxBlockTxs: 20 } });
  network.start();
  network.untilHeight(3);
  const { driver } = network.at(0).node;
  const { admission } = driver;
  for (let i = 0; i < 50; i++) {
    const tx = spend(network, i, [allocation(network, i)], { fee: 0n, outputs: 2 });
    if (admission.isOpen() || admission.skipsQueue(tx)) driver.submit(tx);
  }
  expect(admission.pendingBytes).toBeLessThan(2 * admission.windowBytes);
  expect(admission.skipsQueue(network.payment(99, 0, 1n))).toBe(true);
});
