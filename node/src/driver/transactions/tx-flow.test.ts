// Load through a network of drivers: forwarding to leaders, its fallbacks, and the admission window.

import { frameTypeOf } from "@timecoin/protocol/codec/frames";
import { txidOf } from "@timecoin/protocol/crypto/ids";
import { leaderOf } from "@timecoin/protocol/ledger/proposer";
import type { Transaction } from "@timecoin/protocol/types/chain";
import type { CounterName } from "@timecoin/protocol/types/metrics";
import { describe, expect, it } from "vitest";
import { DriverNetwork, type DriverNetworkOptions } from "../../../test/driver-network.ts";
import type { TestNode } from "../../../test/driver-node.ts";

const PAYMENTS = 200;
const BLOCK_TXS = 20;

function scene(options: DriverNetworkOptions = {}) {
  const parameters = { maxBlockTxs: BLOCK_TXS, minBlockMs: 1, emptyBlockIntervalMs: 30_000 };
  const network = new DriverNetwork({ validators: 7, coins: PAYMENTS, parameters, ...options });
  network.start();
  network.run(2_000);
  const payments = Array.from({ length: PAYMENTS }, (_, i) => network.payment(i, (i + 1) % 200));
  return { network, payments };
}

const heightOf = ({ store }: TestNode, tx: Transaction) =>
  store.transaction(txidOf(tx.body))?.height;

/** Submits the payments as fast as the windows admit them. Returns how many blocks each waited. */
function flood({ network, payments }: ReturnType<typeof scene>, entries: readonly TestNode[]) {
  const admittedAt: number[] = [];
  const [watched = network.at(0)] = entries;
  network.until("all are admitted", () => {
    for (const { node, height } of entries) {
      for (const tx of payments.slice(admittedAt.length)) {
        if (!node.driver.admission.isOpen()) break;
        expect(node.driver.submit(tx).ok).toBe(true);
        admittedAt.push(height);
      }
    }
    return admittedAt.length === payments.length;
  });
  network.until("all are final", () => entries.every(({ node }) => node.mempool.size === 0));
  network.run(100);
  network.checkSafety();
  return payments.map((tx, i) => (heightOf(watched, tx) ?? Infinity) - (admittedAt[i] ?? 0));
}

const total = (
  { nodes }: DriverNetwork,
  name: CounterName,
  labels: Record<string, string>,
): number => nodes.reduce((sum, { metrics }) => sum + metrics.value(name, labels), 0);

describe("under a flood", () => {
  it("one entry node fills the blocks, and its payments go to leaders instead of to all", () => {
    const world = scene();
    const { network } = world;
    const before = network.at(0).height;
    const waits = flood(world, [network.at(0)]);
    expect(Math.max(...waits)).toBeLessThanOrEqual(3);
    expect(network.at(0).height - before).toBeLessThanOrEqual(PAYMENTS / BLOCK_TXS + 3);
    // Gossip would admit each at six more nodes.
    expect(total(network, "mempool_admitted_total", { source: "peer" })).toBeLessThan(2 * PAYMENTS);
    expect(total(network, "p2p_messages_total", { type: "getBlockTxs", direction: "out" })).toBe(0);
  });

  it("payments that a full block leaves out go before newer ones, even those of a distant node", () => {
    let distant = "";
    const world = scene({ delayMs: (from) => (from === distant ? 8 : 2) });
    distant = world.network.at(6).options.id;
    // Blocks are limited by count here, so a leader has no margin for more. Without passing on, the longest wait is 9.
    expect(Math.max(...flood(world, world.network.nodes))).toBeLessThanOrEqual(7);
  });

  it("a full node's payments are pulled within the validators' windows", () => {
    const world = scene({ fullNodes: 1 });
    expect(Math.max(...flood(world, [world.network.at(7)]))).toBeLessThanOrEqual(6);
  });

  it("a higher fee overtakes a backlog of many windows", () => {
    const { network, payments } = scene();
    const entry = network.at(0);
    const urgent = network.payment(199, 0, 200_000n);
    const before = entry.height;
    for (const tx of [...payments.slice(0, 199), urgent]) entry.node.driver.submit(tx);
    network.until("it is final", () => heightOf(entry, urgent) !== undefined);
    expect(entry.height - before).toBeLessThanOrEqual(2);
  });

  it("a leader that stores the previous block three times slower than the others keeps its round", () => {
    const world = scene({ writeMs: 250 });
    const { network } = world;
    const { store } = network.at(3);
    const commit = store.commit.bind(store);
    store.commit = (blocks, done) => {
      const { context } = network.at(3).node.driver.core;
      const leadsNext = leaderOf({ ...context, height: context.height + 1 }, 0) === context.self;
      network.clock.startTimer(leadsNext ? 500 : 0, () => commit(blocks, done));
    };
    const before = network.at(0).commits.length;
    flood(world, network.nodes);
    const rounds = network
      .at(0)
      .commits.slice(before)
      .map(({ certificate }) => certificate.round);
    expect(new Set(rounds)).toEqual(new Set([0]));
  });

  it("dead leaders are left out", () => {
    const world = scene();
    for (const index of [5, 6]) world.network.at(index).crash();
    expect(Math.max(...flood(world, [world.network.at(0)]))).toBeLessThanOrEqual(4);
  });

  it("a leader that drops forwarded payments only delays them", () => {
    let censor = "";
    const world = scene({
      delayMs: (_from, to, frame) =>
        to === censor && frame !== undefined && frameTypeOf(frame) === "forwardedTxs"
          ? undefined
          : 2,
    });
    censor = world.network.at(3).options.id;
    expect(Math.max(...flood(world, [world.network.at(0)]))).toBeLessThanOrEqual(4);
  });

  it("gossip takes over if no forwarded payment arrives", () => {
    const { network, payments } = scene({
      delayMs: (_from, _to, frame) =>
        frame !== undefined && frameTypeOf(frame) === "forwardedTxs" ? undefined : 2,
    });
    const entry = network.at(0);
    const some = payments.slice(0, 3 * BLOCK_TXS);
    for (const tx of some) entry.node.driver.submit(tx);
    network.until(
      "all are final",
      () => some.every((tx) => heightOf(entry, tx) !== undefined),
      15_000,
    );
    const own = network.keyOf(0).publicKey.join();
    const byOthers = entry.commits.filter(({ block }) => block.header.proposer.join() !== own);
    expect(byOthers.flatMap(({ block }) => block.transactions).length).toBeGreaterThan(BLOCK_TXS);
  });
});

it("gossip shows a single payment on an idle chain at every node, but not a burst", () => {
  const { network, payments } = scene({
    parameters: { minBlockMs: 5_000, emptyBlockIntervalMs: 30_000 },
  });
  const sizes = () => network.nodes.map(({ node }) => node.mempool.size).toSorted((a, b) => a - b);
  const submit = (some: readonly Transaction[]): void => {
    for (const tx of some) network.at(0).node.driver.submit(tx);
    network.run(500);
  };
  submit(payments.slice(0, 1));
  expect(sizes()).toEqual(Array(7).fill(1));
  submit(payments.slice(1, 100));
  expect(sizes().slice(0, 5)).toEqual(Array(5).fill(10));
  expect(sizes().at(-1)).toBe(100);
});

it("a halted chain closes the window, and spreads what is pending to every node", () => {
  const { network, payments } = scene();
  for (const index of [4, 5, 6]) network.at(index).crash();
  const { driver } = network.at(0).node;
  const admitted = payments.filter((tx) => driver.admission.isOpen() && driver.submit(tx).ok);
  expect(admitted.length).toBeLessThan(BLOCK_TXS);
  const [next = payments[0]] = payments.slice(admitted.length);
  expect(next && driver.admission.skipsQueue(next)).toBe(false);
  expect(driver.admission.skipsQueue(network.payment(199, 0, 60_000n))).toBe(true);
  network.run(10_000);
  expect([1, 2, 3].map((index) => network.at(index).node.mempool.size)).toEqual(
    Array(3).fill(admitted.length),
  );
});
