// Who gets statuses, pings and addresses, and how often.

import { frameTypeOf } from "@timecoin/protocol/codec/frames";
import { describe, expect, it } from "vitest";
import { DriverNetwork } from "../../../test/driver-network.ts";
import type { TestNode } from "../../../test/driver-node.ts";
import type { Peer } from "../../ports.ts";
import { Heartbeat, type HeartbeatOptions, pingIntervalMs } from "./heartbeat.ts";
import { PeerState } from "./peer-book.ts";

it("sends a new link addresses when it has more, and then every minute", () => {
  const network = new DriverNetwork({ validators: 1 });
  network.start();
  network.untilHeight(2);
  const peer = network.loosePeer();
  network.until("the peer is linked", () => peer.links.length === 1);
  const reported = (): number => peer.heard.filter(({ type }) => type === "peers").length;
  network.run(12_000);
  expect(reported()).toBe(1);
  const other = network.loosePeer();
  network.until("another peer is linked", () => other.links.length === 1);
  network.run(18_000);
  const atFirst = reported();
  expect(atFirst).toBe(2);
  network.run(180_000);
  const later = reported() - atFirst;
  expect(later).toBeGreaterThanOrEqual(2);
  expect(later).toBeLessThanOrEqual(5);
});

it("exchanges addresses on few links of a large set, and with every other peer", () => {
  const network = new DriverNetwork({ validators: 40 });
  network.start();
  network.untilHeight(1);
  const counts = network.nodes.map(({ metrics }) =>
    metrics.value("p2p_messages_total", { direction: "in", type: "peers" }),
  );
  expect(Math.min(...counts)).toBeGreaterThanOrEqual(8);
  expect(counts.reduce((sum, count) => sum + count)).toBeLessThan(0.6 * 40 * 39);
  const peer = network.loosePeer();
  network.until("it has addresses", () => peer.heard.some(({ type }) => type === "peers"));
});

it("pings a validator at least once a minute, in any set", () => {
  expect([3, 15, 49, 255].map(pingIntervalMs)).toEqual([5_000, 15_000, 50_000, 60_000]);
});

/** A validator of a healthy chain. Returns a function that counts the links which it pings up to a time. */
function pingingValidator(validators: number, connected: number, isLinking: boolean) {
  const links = Array.from(
    { length: connected },
    (_, index) => new PeerState({ id: `${index}`, connectedAtMs: 0 } as Peer, index + 1),
  );
  for (const link of links) link.rttSamples = 1;
  let nowMs = 0;
  const pinged: string[] = [];
  const ping = ({ id }: Peer): void => {
    pinged.push(id);
    for (const link of links) if (link.peer.id === id) link.rttSamples++;
  };
  const heartbeat = new Heartbeat({
    clock: { nowMs: () => nowMs },
    store: { base: () => 1 },
    transport: { known: () => [] },
    chain: {
      head: { height: 0 },
      selfIndex: 0,
      validators: { length: validators },
      lastCommit: { round: 0 },
    },
    core: { round: 0 },
    clocks: { isGood: true },
    isHeadRecent: () => true,
    peers: { all: () => links, validators: () => links },
    outbound: { toEach: () => undefined },
    roundTrips: { ping },
    reach: { isLinking },
  } as unknown as HeartbeatOptions);
  heartbeat.announceHeight(true);
  return (endMs: number): number => {
    pinged.length = 0;
    for (; nowMs < endMs; nowMs += 500) heartbeat.onTick();
    return new Set(pinged).size;
  };
}

it("leaves no link silent while the largest set makes its first links", () => {
  const pingedUntil = pingingValidator(256, 200, true);
  expect([50_000, 125_000, 200_000].map(pingedUntil)).toEqual([10, 200, 200]);
});

it("pings a quorum of a large set within 10 s of its first links, and then five at a time", () => {
  const pingedUntil = pingingValidator(50, 49, false);
  expect([10_000, 15_000, 20_000].map(pingedUntil)).toEqual([34, 5, 5]);
});

describe("eleven validators that relay their votes", () => {
  /** Past the greetings, and before the first beat. `isLost` is asked for each frame from then on. */
  function relaying(isLost = (_to: string, _type: string | undefined) => false, fullNodes = 0) {
    let isStarted = false;
    const network = new DriverNetwork({
      validators: 11,
      fullNodes,
      parameters: { emptyBlockIntervalMs: 1_000 },
      consensus: { voteRelay: "leader" },
      delayMs: (_from, to, frame) =>
        isStarted && frame !== undefined && isLost(to, frameTypeOf(frame)) ? undefined : 2,
    });
    network.start();
    network.untilHeight(2);
    isStarted = true;
    return network;
  }
  const sent = ({ metrics }: TestNode, type: string): number =>
    metrics.value("p2p_messages_total", { direction: "out", type });
  const linkOf = (node: TestNode, to: TestNode) => node.node.driver.peers.get(to.options.id);

  it("send status and ping to five at a time, and reach each in turn", () => {
    const network = relaying();
    const node = network.at(0);
    const [statuses, pings] = [sent(node, "status"), sent(node, "ping")];
    network.run(10_000);
    expect([sent(node, "status") - statuses, sent(node, "ping") - pings]).toEqual([10, 10]);
    const samples = node.node.driver.peers.all().map(({ rttSamples }) => rttSamples);
    expect(samples).toEqual(Array(10).fill(9));
  });

  it("ping all once a round has failed", () => {
    const network = relaying((_to, type) => type === "proposal");
    const links = network.at(0).node.driver.peers.all();
    const before = links.map(({ rttSamples }) => rttSamples);
    network.run(5_000);
    const pinged = links.filter(({ rttSamples }, i) => rttSamples !== before[i]);
    expect(pinged).toHaveLength(10);
  });

  it("send each height to a full node, but not to a validator", () => {
    const network = relaying(undefined, 1);
    const [node, validator, full] = [network.at(0), network.at(2), network.at(11)];
    network.untilHeight(4);
    network.run(10);
    expect([validator, full].map((to) => linkOf(to, node)?.namedBlock?.height)).toEqual([0, 4]);
  });

  it("send the next height, once, to a validator that reports an old one", () => {
    const network = relaying();
    const node = network.at(0);
    network.at(1).crash();
    const lagging = network.loosePeer(1);
    network.until("it is linked", () => lagging.links.length === 10);
    const status = { height: 0, baseHeight: 1, blockHash: new Uint8Array(32) };
    lagging.send(node, { type: "status", status });
    const before = sent(node, "status");
    network.untilHeight(4);
    expect(sent(node, "status") - before).toBe(1);
  });

  it("let one that missed a block catch up without any status", () => {
    let leftOut: string | undefined;
    const network = relaying((to, type) => type === "status" || to === leftOut);
    const [next, afterNext] = [0, 1].map((round) => network.leaderKey(network.at(0), round));
    const node = network.at(
      network.nodes.findIndex((_, i) =>
        [next, afterNext].every((key) => String(key) !== String(network.keyOf(i).publicKey)),
      ),
    );
    leftOut = node.options.id;
    network.untilHeight(3, ...network.nodes.filter((other) => other !== node));
    network.run(10);
    leftOut = undefined;
    expect(node.height).toBe(2);
    network.untilHeight(5);
    expect(node.commits[2]?.certificate.height).toBe(3);
    network.checkSafety();
  });
});
