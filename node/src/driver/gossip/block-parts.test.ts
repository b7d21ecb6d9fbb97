// Large blocks in parts, through whole nodes: a leader keeps its round by delivering, and loses it soon after it stops.

import { transactionSizeBytes } from "@timecoin/protocol/codec/chain";
import { encodeFrame, type Message } from "@timecoin/protocol/codec/frames";
import { BLOCK_PART_BYTES } from "@timecoin/protocol/types/limits";
import { describe, expect, it } from "vitest";
import { DriverNetwork } from "../../../test/driver-network.ts";
import type { TestNode } from "../../../test/driver-node.ts";
import { allocation, intercept, leaderAt, spend } from "../../../test/faulty-validators.ts";
import type { MessageOf } from "../feature.ts";
import { partsOf } from "./block-parts.ts";

/** They make a block of PARTS parts. Gossip announces only the first 16, so the leader sends the transactions. */
const PAYMENTS = 40;
const OUTPUTS = 115;
const PARTS = 8;
const PAYMENTS_PER_PART = PAYMENTS / PARTS;

type Part = MessageOf<"blockPart">;
type Send = (message: Message, delayMs?: number) => void;

interface SceneOptions {
  readonly delayMs?: number;
  readonly payments?: number;
  /** Sends part number `nth` of the leader to `others[to]`, or does not. */
  readonly onPart?: (part: Part, send: Send, at: { nth: number; to: number }) => void;
}

/** Four validators that begin a height. Only its leader has payments, and the others get them only with its block. */
function scene({ delayMs = 2, payments = PAYMENTS, onPart }: SceneOptions = {}) {
  const network = new DriverNetwork({
    coins: PAYMENTS,
    parameters: { emptyBlockIntervalMs: 2_000, minBlockMs: 2_000, messageDelayMs: 5_000 },
    delayMs: () => delayMs,
  });
  const sent: { readonly message: Message; readonly to: string; readonly atMs: number }[] = [];
  for (const node of network.nodes) {
    intercept(node, (message, id, send) => {
      if (message.type === "txIds" || message.type === "forwardedTxs") return;
      sent.push({ message, to: id, atMs: network.clock.monotonicMs() });
      if (message.type !== "blockPart" || node !== leader || !onPart) return send(message);
      const nth = (message.indices[0] ?? 0) / PAYMENTS_PER_PART;
      const to = others.findIndex(({ options }) => options.id === id);
      onPart(message, (one, ms = 0) => void network.clock.startTimer(ms, () => send(one)), {
        nth,
        to,
      });
    });
  }
  network.start();
  network.untilHeight(2);
  const leader: TestNode = leaderAt(network, network.at(0), 3);
  const others: readonly TestNode[] = network.nodes.filter((node) => node !== leader);
  const pay = (node: TestNode): void => {
    for (let i = 0; i < payments; i++) {
      const tx = spend(network, i, [allocation(network, i)], { fee: 500_000n, outputs: OUTPUTS });
      expect(node.node.driver.submit(tx).ok).toBe(true);
    }
  };
  pay(leader);
  const sentOf = (type: Message["type"]) => sent.filter(({ message }) => message.type === type);
  const decide = () => {
    network.untilHeight(3, ...others);
    network.checkSafety();
    const decided = others[0]?.commits[2];
    return { round: decided?.certificate.round, payments: decided?.block.transactions.length };
  };
  /** From the sending of the proposal until all others have left its round. */
  const replaceMs = (): number => {
    network.until("round 1", () => others.every(({ node }) => node.driver.core.round > 0));
    return network.clock.monotonicMs() - (sentOf("compactProposal")[0]?.atMs ?? NaN);
  };
  return { network, leader, others, pay, sentOf, decide, replaceMs };
}

const IN_ROUND_0 = { round: 0, payments: PAYMENTS };

const results = (nodes: readonly TestNode[], result: string): readonly number[] =>
  nodes.map(({ metrics }) => metrics.value("consensus_compact_proposals_total", { result }));

describe("a large block", () => {
  it("is decided in round 0 without a request, although its parts take three times T_propose", () => {
    const { others, sentOf, decide } = scene({
      onPart: (part, send, { nth }) => send(part, 120 * (nth + 1)),
    });
    expect(decide()).toEqual(IN_ROUND_0);
    expect(results(others, "parts")).toEqual([1, 1, 1]);
    expect(sentOf("blockPart")).toHaveLength(3 * PARTS);
    expect(sentOf("getBlockTxs")).toEqual([]);
  });

  it("is split as soon as a part is full", () => {
    const { others, decide } = scene();
    decide();
    const parts = others[0]?.commits.slice(2).flatMap(({ block }) => partsOf(block)) ?? [];
    expect(parts.flatMap(({ indices }) => indices)).toEqual([...Array(PAYMENTS).keys()]);
    for (const { transactions } of parts) {
      const sizes = transactions.map(transactionSizeBytes);
      const sizeBytes = sizes.reduce((a, b) => a + b);
      expect(sizeBytes).toBeGreaterThanOrEqual(BLOCK_PART_BYTES);
      expect(sizeBytes - (sizes.at(-1) ?? 0)).toBeLessThan(BLOCK_PART_BYTES);
    }
  });

  it("needs no part if the pool has its transactions", () => {
    const { others, pay, decide } = scene({ onPart: () => undefined });
    for (const node of others) pay(node);
    expect(decide()).toEqual(IN_ROUND_0);
    expect(results(others, "pool")).toEqual([1, 1, 1]);
  });

  it("comes in parts on request, if its leader took the transactions for known", () => {
    const { others, sentOf, decide } = scene({ payments: 2 * PAYMENTS_PER_PART });
    expect(decide().round).toBe(0);
    expect(results(others, "asked")).toEqual([1, 1, 1]);
    expect([sentOf("blockPart").length, sentOf("blockTxs").length]).toEqual([6, 0]);
  });
});

describe("a leader", () => {
  it.each([0, PARTS - 1])("that stops after %i parts is replaced within 1 s at 100 ms", (parts) => {
    const { replaceMs } = scene({
      delayMs: 100,
      onPart: (part, send, { nth }) => (nth < parts ? send(part) : undefined),
    });
    expect(replaceMs()).toBeLessThan(1_000);
  });

  it("that delivers at half of the minimum rate is replaced after its first part", () => {
    const { replaceMs } = scene({ onPart: (part, send, { nth }) => send(part, 250 * (nth + 1)) });
    expect(replaceMs()).toBeCloseTo(430, -2);
  });

  it("earns nothing by repeating parts, or by sending single transactions", () => {
    const { replaceMs } = scene({
      onPart: (part, send, { nth }) => {
        const [indices, transactions] = [part.indices.slice(0, 1), part.transactions.slice(0, 1)];
        if (nth < PARTS - 1) for (const delayMs of [0, 200]) send(part, delayMs);
        else send({ ...part, indices, transactions }, 250);
      },
    });
    expect(replaceMs()).toBeCloseTo(300, -2);
  });

  it.each([1, PAYMENTS_PER_PART - 1])(
    "keeps its round if another validator sends %i transactions of each part first",
    (count) => {
      const { others, decide } = scene({
        onPart: (part, send, { nth, to }) => {
          send(part, 120 * (nth + 1));
          const indices = part.indices.slice(0, count);
          const early = { ...part, indices, transactions: part.transactions.slice(0, count) };
          const [faulty, receiver] = [others[0], others[to]];
          if (to > 0) faulty?.node.transport.send(receiver?.options.id ?? "", encodeFrame(early));
        },
      });
      expect(decide()).toEqual(IN_ROUND_0);
    },
  );

  it.each([
    ["other transactions", (part: Part) => ({ transactions: part.transactions.toReversed() })],
    ["positions outside the block", (part: Part) => ({ indices: part.indices.map((i) => i + 99) })],
  ])("that sends %s loses its link, and others supply the block", (_, change) => {
    const { leader, others, decide } = scene({
      onPart: (part, send, { to }) => send(to === 0 ? { ...part, ...change(part) } : part),
    });
    expect(decide()).toEqual(IN_ROUND_0);
    const isLinked = ({ node }: TestNode) => node.driver.peers.get(leader.options.id) !== undefined;
    expect(others.map(isLinked)).toEqual([false, true, true]);
  });

  it("that leaves out a part is asked for only that part, after a pause of 2 s", () => {
    const { network, leader, sentOf } = scene({
      onPart: (part, send, { nth }) => (nth === 1 ? undefined : send(part)),
    });
    network.until("the parts are sent", () => sentOf("blockPart").length > 0);
    // Without a quorum, the height lasts.
    for (const round of [1, 2]) leaderAt(network, leader, 3, round).crash();
    network.run(1_900);
    expect(sentOf("getBlockTxs")).toEqual([]);
    network.run(200);
    expect(sentOf("getBlockTxs")[0]?.message).toMatchObject({
      request: { indices: [5, 6, 7, 8, 9] },
    });
  });
});
