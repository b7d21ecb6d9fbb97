// Network faults between real transports on loopback: that they take effect, and that they end.

import { lookup } from "node:dns";
import { decodeFrame, encodeFrame } from "@timecoin/protocol/codec/frames";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import {
  RecordedEvents,
  transportConformance,
} from "../../test/conformance/transport-conformance.ts";
import { conformanceWorld } from "../../test/memory/memory-world.ts";
import { RecordedMetrics } from "../../test/recorded-metrics.ts";
import { until, WsNodes, type WsTestNode } from "../../test/ws-nodes.ts";
import { systemClock } from "../adapters/system-clock.ts";
import type { Log, Peer, Transport } from "../ports.ts";
import { FaultyTransport } from "./faulty-transport.ts";
import { Hits } from "./hits.ts";
import { Faults } from "./open-faults.ts";

transportConformance("without faults", async () =>
  conformanceWorld(
    (transport, clock) =>
      new FaultyTransport({ transport, clock, hits: new Hits(), chance: () => 0 }),
  ),
);

transportConformance("with a delay", async () =>
  conformanceWorld((transport, clock) => {
    const faulty = new FaultyTransport({ transport, clock, hits: new Hits(), chance: () => 0.5 });
    faulty.follow({ network: [{ direction: "Both", delayMs: 20 }], partition: [] });
    return faulty;
  }),
);

const silent = (): void => {};
const log: Log = { debug: silent, info: silent, warn: silent, error: silent };

/** Replies to pings, as the driver does. */
class AnsweringEvents extends RecordedEvents {
  readonly #transport: Transport;

  constructor(transport: Transport) {
    super();
    this.#transport = transport;
  }

  override frame(peer: Peer, frame: Uint8Array): void {
    super.frame(peer, frame);
    const message = decodeFrame(frame);
    if (message.type !== "ping") return;
    this.#transport.send(peer.id, encodeFrame({ type: "pong", nonce: message.nonce, nowMs: 0 }));
  }
}

describe("faults between two real transports", () => {
  const LONG_MS = 600_000;
  let nodes: WsNodes;
  let faults: Faults;
  let a: WsTestNode;
  let b: WsTestNode;
  let events: AnsweringEvents;
  let answering: AnsweringEvents;
  let transport: Transport;

  beforeEach(async () => {
    nodes = new WsNodes();
    faults = new Faults({
      clock: systemClock,
      log,
      metrics: new RecordedMetrics(),
      genesisHash: new Uint8Array(32),
      key: undefined,
    });
    a = await nodes.node(1, { isCutOff: (peerId) => faults.isPartitioned(peerId) });
    b = await nodes.node(2, { peers: [a.address] });
    transport = faults.transport(a.transport);
    events = new AnsweringEvents(transport);
    answering = new AnsweringEvents(b.transport);
    transport.start(events);
    b.transport.start(answering);
    await until(() => events.lines.length === 1 && answering.lines.length === 1, "linked");
  });
  afterEach(async () => {
    faults.active.endAll();
    await nodes.closeAll();
  });

  const rttMs = async (): Promise<number> => (await faults.measure())[0]?.rttMs ?? Infinity;
  const ping = (nonce: number): Uint8Array => encodeFrame({ type: "ping", nonce });

  it("delay what is sent, what is received, or both", async () => {
    faults.active.begin("slow", {
      ttlMs: LONG_MS,
      fault: { network: { direction: "Egress", delayMs: 150 } },
    });
    expect(await rttMs()).toBeGreaterThanOrEqual(149);
    faults.active.begin("slow", {
      ttlMs: LONG_MS,
      fault: { network: { direction: "Both", delayMs: 150 } },
    });
    expect(await rttMs()).toBeGreaterThanOrEqual(298);
  });

  it("count each effect by itself, and the frames that came by", async () => {
    const network = {
      direction: "Egress",
      delayMs: 5,
      jitterMs: 1,
      duplicatePermille: 1_000,
    } as const;
    faults.active.begin("bad", { ttlMs: LONG_MS, fault: { network } });
    await faults.measure();
    const counts = { frames: 5, delayMs: 5, jitterMs: 5, duplicatePermille: 5 };
    expect(faults.active.list()[0]?.counts).toEqual(counts);
  });

  it("end when their time is over", async () => {
    const undisturbedMs = await rttMs();
    const network = { direction: "Both", delayMs: 1_000 } as const;
    faults.active.begin("slow", { ttlMs: 300, fault: { network } });
    expect(faults.shown()).toMatchObject([{ id: "slow", kind: "network" }]);
    expect(await rttMs()).toBeGreaterThan(undisturbedMs);
    await until(() => faults.shown().length === 0, "the fault is over");
    expect(await rttMs()).toBeLessThan(1_000);
  });

  it("hold everything during a partition, and let it arrive afterwards", async () => {
    faults.active.begin("cut", { ttlMs: LONG_MS, fault: { partition: { direction: "Egress" } } });
    expect(transport.send(b.id, ping(7))).toBe(true);
    // One way only: what b sends is heard.
    b.transport.send(a.id, ping(8));
    await until(() => events.frames.length === 1, "a hears b");
    expect(answering.frames).toEqual([]);
    expect(await faults.measure()).toMatchObject([{ id: b.id, rttMs: null, heard: false }]);
    expect(faults.active.list()[0]?.hits).toBeGreaterThanOrEqual(6);
    faults.active.endAll();
    await until(() => answering.frames.length > 2, "what was held arrives");
    expect(answering.frames.slice(0, 1).map(({ frame }) => frame)).toEqual([ping(7)]);
  });

  it("leave names without an address", async () => {
    const byName = a.address.replace("127.0.0.1", "localhost");
    faults.active.begin("nameless", { ttlMs: LONG_MS, fault: { dns: { action: "Fail" } } });
    const c = await nodes.node(3, { peers: [byName], lookup: faults.lookup(lookup) });
    c.start();
    const failed = () => c.log.some(({ detail }) => detail?.includes("EAI_AGAIN") === true);
    await until(failed, "the name has no address");
    expect(c.transport.peers()).toEqual([]);
    faults.active.endAll();
    await until(() => c.transport.peers().length === 1, "linked");
  });

  it("let no new link be made during a partition, whoever dials", async () => {
    faults.active.begin("cut", { ttlMs: LONG_MS, fault: { partition: { direction: "Both" } } });
    transport.disconnect(b.id, "a test", 0);
    const refused = () => b.log.filter(({ code }) => code === "PEER_DISCONNECTED").length >= 2;
    await until(refused, "b is refused when it dials again");
    expect(transport.peers()).toEqual([]);
    faults.active.endAll();
    await until(() => transport.peers().length === 1, "linked again");
  });
});
