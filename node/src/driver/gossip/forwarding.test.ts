// While q honest validators are connected through each other by links of any shape, the chain goes on,
// and a full mesh does not pay for it. Production drivers on the memory network.

import { toHex } from "@timecoin/protocol/codec/hex";
import type { CounterName } from "@timecoin/protocol/types/metrics";
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { DriverNetwork, type DriverNetworkOptions } from "../../../test/driver-network.ts";
import type { TestNode } from "../../../test/driver-node.ts";
import { Forwarding } from "./forwarding.ts";

/** Whether a frame of validator `from` reaches validator `to`. */
type Shape = (from: number, to: number) => boolean;

const mesh: Shape = () => true;
const bothWays =
  (has: (low: number, high: number) => boolean): Shape =>
  (from, to) =>
    has(Math.min(from, to), Math.max(from, to));
const ringOf = (n: number): Shape =>
  bothWays((low, high) => high - low === 1 || (low === 0 && high === n - 1));
/** A ring of n, and one way from each member to all that are further on. */
const oneWayCutsOf =
  (n: number): Shape =>
  (from, to) =>
    from < to || ringOf(n)(from, to);
const starAround =
  (centre: number): Shape =>
  (from, to) =>
    from === centre || to === centre;

/** A network whose links can change shape while it runs; open links stay, and carry nothing. */
class ShapedNetwork {
  readonly network: DriverNetwork;
  readonly #slots = new Map<string, number>();
  #shape: Shape = mesh;

  constructor(validators: number, more: Partial<DriverNetworkOptions> = {}) {
    this.network = new DriverNetwork({
      validators,
      ...more,
      delayMs: (from, to, frame) => this.#delayMs(from, to, frame),
    });
    for (const [place, { options }] of this.network.nodes.entries()) {
      this.#slots.set(options.id, place);
    }
  }

  reshape(shape: Shape): void {
    this.#shape = shape;
  }

  #delayMs(from: string, to: string, frame: Uint8Array | undefined): number | undefined {
    const [a, b] = [this.#slots.get(from) ?? 0, this.#slots.get(to) ?? 0];
    const isDial = frame === undefined;
    return this.#shape(a, b) || (isDial && this.#shape(b, a)) ? 2 : undefined;
  }
}

/** All start as a mesh; then the last `down` of them die, and links that the shape lacks break permanently. */
function begin(
  n: number,
  { down, shape }: { readonly down: number; readonly shape: Shape },
  more: Partial<DriverNetworkOptions> = {},
) {
  const shaped = new ShapedNetwork(n, more);
  const { network } = shaped;
  network.start();
  network.untilHeight(2);
  for (const node of network.nodes.slice(n - down)) node.crash();
  shaped.reshape(shape);
  for (const [a, node] of network.nodes.entries()) {
    for (const [b, other] of network.nodes.entries()) {
      const isDead = !shape(a, b) && !shape(b, a);
      if (isDead && node.isRunning) node.node.transport.cut(other.options.id);
    }
  }
  return { shaped, network, up: network.nodes.slice(0, n - down) };
}

const counted = (
  nodes: readonly TestNode[],
  name: CounterName,
  labels: Readonly<Record<string, string>> = {},
): number => nodes.reduce((sum, { metrics }) => sum + metrics.value(name, labels), 0);

const forwarded = (nodes: readonly TestNode[]): number =>
  counted(nodes, "consensus_forwarded_total");

const reportsSent = (nodes: readonly TestNode[]): number =>
  counted(nodes, "p2p_messages_total", { direction: "out", type: "heightReports" });

function goesOn(network: DriverNetwork, nodes: readonly TestNode[], heights = 10): void {
  const from = Math.max(...nodes.map(({ height }) => height));
  network.untilHeight(from + heights, ...nodes);
  network.checkSafety();
}

describe("the chain goes on", () => {
  it("with one of four down and one link dead", () => {
    const shape = bothWays((low, high) => low !== 0 || high !== 1);
    const { network, up } = begin(4, { down: 1, shape });
    goesOn(network, up);
  });

  it.each([
    { n: 5, down: 1 },
    { n: 7, down: 2 },
    { n: 10, down: 3 },
  ])("in a ring of those that are up: n = $n, $down down", ({ n, down }) => {
    const { network, up } = begin(n, { down, shape: ringOf(n - down) });
    goesOn(network, up);
  });

  it.each([4, 5, 7])("in a ring of all: n = %i", (n) => {
    // With four, each sees votes of a quorum itself, so no round lasts long enough to be sent again.
    const { network, up } = begin(n, { down: 0, shape: ringOf(n) });
    goesOn(network, up);
  });

  it.each([4, 7, 10])("in a star whose leaves reach nobody else: n = %i", (n) => {
    const down = Math.floor((n - 1) / 3);
    const { network, up } = begin(n, { down, shape: starAround(0) });
    goesOn(network, up);
  });

  it("over any connected graph of those that are up", async () => {
    const graph = fc.record({
      n: fc.integer({ min: 4, max: 13 }),
      /** Of f that may be down. */
      downShare: fc.double({ min: 0, max: 1, noNaN: true }),
      /** Of each member but the first: to which earlier one it is linked. */
      tree: fc.array(fc.nat(), { minLength: 12, maxLength: 12 }),
      more: fc.array(fc.tuple(fc.nat(12), fc.nat(12)), { maxLength: 6 }),
    });
    await fc.assert(
      fc.property(graph, ({ n, downShare, tree, more }) => {
        const links = new Set(more.flatMap(([a, b]) => [`${a}-${b}`, `${b}-${a}`]));
        for (let i = 1; i < n; i++) links.add(`${(tree[i - 1] ?? 0) % i}-${i}`);
        const shape = bothWays((low, high) => links.has(`${low}-${high}`));
        const down = Math.round(downShare * Math.floor((n - 1) / 3));
        const { network, up } = begin(n, { down, shape });
        goesOn(network, up, 4);
      }),
      { numRuns: 10 },
    );
  });

  it("if two large groups have one link between them, and validators share the forwarding", () => {
    const shape = bothWays((low, high) => low >= 9 || high < 9 || (low === 0 && high === 9));
    const { network, up } = begin(18, { down: 0, shape });
    goesOn(network, up, 3);
  });

  it("in a ring that looks dense, because the faulty are linked to all and forward nothing", () => {
    const shape: Shape = (from, to) => Math.max(from, to) >= 21 || ringOf(21)(from, to);
    const { network, up } = begin(31, { down: 10, shape });
    const faulty = Array.from({ length: 10 }, (_, i) => network.loosePeer(21 + i));
    for (let seconds = 0; seconds < 20 && network.at(0).height < 5; seconds++) {
      network.run(1_000);
      for (const peer of faulty) for (const node of up) peer.send(node, { type: "ping", nonce: 1 });
    }
    expect(network.at(0).height).toBeGreaterThanOrEqual(5);
  });

  it("if a link is dead one way only, and one is down", () => {
    const shape: Shape = (from, to) => from !== 0 || to !== 1;
    const { network, up } = begin(4, { down: 1, shape });
    goesOn(network, up);
  });

  it("if each is heard only by the next one, whatever the order of the leaders", () => {
    const shape: Shape = (from, to) => (from + 1) % 4 === to;
    // Each genesis has an order of its own.
    for (let maxBlockTxs = 4_000; maxBlockTxs < 4_024; maxBlockTxs++) {
      const { network, up } = begin(4, { down: 0, shape }, { parameters: { maxBlockTxs } });
      goesOn(network, up, 5);
    }
  });

  it("with votes by way of the leader", () => {
    const more = { consensus: { voteRelay: "leader" } } as const;
    const { network, up } = begin(7, { down: 2, shape: ringOf(5) }, more);
    goesOn(network, up);
  });

  it.each([
    { links: "a ring", n: 7, down: 2, shape: ringOf(5) },
    // The neighbour that shows a proposal first cannot hear a request.
    { links: "a ring and short cuts one way", n: 10, down: 3, shape: oneWayCutsOf(7) },
  ])("with compact blocks of payments that one member was given: $links", ({ n, down, shape }) => {
    const more = { consensus: { compactFromBytes: 1 } };
    const { network, up } = begin(n, { down, shape }, more);
    goesOn(network, up, 2);
    expect(network.at(0).node.driver.submit(network.payment(0, 1)).ok).toBe(true);
    network.until("the payment is final everywhere", () =>
      up.every(({ commits }) => commits.some(({ block }) => block.transactions.length === 1)),
    );
    // If requests go to peers that cannot hear them, it takes 30 heights.
    expect(up[0]?.commits.length).toBeLessThan(12);
    network.checkSafety();
  });
});

describe("a validator with fewer than f + 1 links", () => {
  it.each([
    { links: "a star", n: 4, down: 1, shape: starAround(0) },
    { links: "a star", n: 10, down: 3, shape: starAround(0) },
    { links: "a ring", n: 10, down: 3, shape: ringOf(7) },
  ])("begins a chain in $links of $n with $down down", ({ n, down, shape }) => {
    const shaped = new ShapedNetwork(n);
    shaped.reshape(shape);
    const up = shaped.network.nodes.slice(0, n - down);
    shaped.network.start(...up);
    goesOn(shaped.network, up, 3);
  });

  it("signs again after a restart, and then nobody sends reports any more", () => {
    const { network, up } = begin(4, { down: 1, shape: starAround(2) });
    goesOn(network, up, 2);
    network.at(0).crash();
    network.start(network.at(0));
    goesOn(network, up);
    const before = reportsSent(up);
    goesOn(network, up);
    expect(before).toBeGreaterThan(0);
    expect(reportsSent(up)).toBe(before);
  });

  it("signs again after the loss of its disks, beside a mesh that does not need it", () => {
    const shape = bothWays((low, high) => low > 0 || high === 1);
    const { network, up } = begin(7, { down: 0, shape });
    network.at(0).crash();
    network.at(0).wipe();
    network.start(network.at(0));
    goesOn(network, up, 40);
    for (const node of up.slice(5)) node.crash();
    goesOn(network, up.slice(0, 5), 3);
  });
});

describe("what it costs", () => {
  it("is one response for each rebroadcast, for a dishonest peer that names somebody new in each frame", () => {
    const { network, up } = begin(7, { down: 3, shape: mesh });
    const byzantine = network.loosePeer(6);
    network.run(5_000);
    const before = forwarded(up);
    for (let i = 0; i < 100; i++) {
      const missing = [
        ...network.set.map(({ publicKey }) => publicKey),
        new Uint8Array(32).fill(i),
      ];
      byzantine.send(network.at(0), { type: "reach", missing });
    }
    network.run(10);
    expect(forwarded(up) - before).toBeGreaterThan(0);
    expect(forwarded(up) - before).toBeLessThan(20);
  });

  it("is nothing in a mesh without faults: not one frame", () => {
    const { network } = new ShapedNetwork(7);
    network.start();
    network.untilHeight(20);
    const reach = { direction: "out", type: "reach" };
    expect(counted(network.nodes, "p2p_messages_total", reach)).toBe(0);
    expect(forwarded(network.nodes)).toBe(0);
    expect(reportsSent(network.nodes)).toBe(0);
  });

  it("is a report sent during a stall", () => {
    const { network } = new ShapedNetwork(4);
    const up = network.nodes.slice(0, 2);
    network.start(...up);
    network.run(20_000);
    const reach = { direction: "out", type: "reach" };
    expect(counted(up, "p2p_messages_total", reach)).toBeGreaterThan(0);
  });

  it("is nothing forwarded in a mesh with f down", () => {
    const { network, up } = begin(7, { down: 2, shape: mesh });
    goesOn(network, up, 20);
    expect(forwarded(up)).toBe(0);
  });

  it("ends with the fault: a node that hears everybody again reports it", () => {
    const shape = bothWays((low, high) => low !== 0 || high !== 1);
    const { shaped, network, up } = begin(4, { down: 1, shape });
    goesOn(network, up);
    expect(forwarded(up)).toBeGreaterThan(0);
    shaped.reshape(mesh);
    network.start(network.at(3));
    goesOn(network, network.nodes);
    const before = forwarded(network.nodes);
    goesOn(network, network.nodes);
    expect(forwarded(network.nodes)).toBe(before);
  });

  it("is about four copies of a vote in a large mesh, not one from each member", () => {
    const { network } = new ShapedNetwork(22);
    const up = network.nodes.slice(0, 21);
    network.start(...up);
    const lacking = network.loosePeer(21);
    network.untilHeight(1, ...up);
    const missing = [network.keyOf(0).publicKey];
    for (const node of up) lacking.send(node, { type: "reach", missing });
    goesOn(network, up, 4);
    const signatures = lacking.heard.flatMap((message) =>
      message.type === "vote" ? [toHex(message.vote.signature)] : [],
    );
    const copies = signatures.map((one) => signatures.filter((other) => other === one).length);
    // One of them comes from the signer itself.
    expect(Math.max(...copies)).toBeGreaterThan(3);
    expect(Math.max(...copies)).toBeLessThan(8);
  });

  it("is one copy of each message from each member, for a dishonest peer that says it hears nobody", () => {
    const { network } = new ShapedNetwork(4);
    const up = network.nodes.slice(0, 3);
    network.start(...up);
    network.untilHeight(2, ...up);
    const byzantine = network.loosePeer(3);
    network.until("linked", () => byzantine.links.length === 3);
    const missing = network.set.map(({ publicKey }) => publicKey);
    for (const node of up) byzantine.send(node, { type: "reach", missing });
    goesOn(network, up, 20);
    const copies = new Map<string, number>();
    for (const message of byzantine.heard) {
      if (message.type !== "vote") continue;
      const signature = toHex(message.vote.signature);
      copies.set(signature, (copies.get(signature) ?? 0) + 1);
    }
    expect(Math.max(...copies.values())).toBe(3);
  });
});

it("forwards the certificates of a leader whose votes are relayed to a validator that lacks it", () => {
  const leader = new Uint8Array(32).fill(7);
  const distant = { peer: { id: "distant" } };
  const sent: string[] = [];
  const forwarding = new Forwarding({
    chain: { head: { height: 36 }, selfIndex: 1, validators: [{ publicKey: leader }] },
    outbound: { to: (id: string, { type }: { type: string }) => sent.push(`${type} to ${id}`) },
    metrics: { count: () => undefined },
    reach: {
      isPartial: true,
      served: () => [distant],
      lacks: () => true,
      lackedBy: () => new Set([toHex(leader)]),
    },
    compactFromBytes: 1,
  } as never);
  const message = { proposal: { height: 37, proposerIndex: 0 }, block: { transactions: [] } };
  for (const input of [{ type: "proposal", message }, { type: "certificate" }])
    forwarding.onNewInput(input as never, { id: "leader" } as never);
  expect(sent).toEqual(["proposal to distant", "certificate to distant"]);
});
