// What faults cost where there are none, and how exact a delay is: `node e2e/bench/parts/faults.ts`. It prints one
// JSON line; docs/adr/0039-faults-inside-the-node.md holds the figures.

import { setTimeout as sleep } from "node:timers/promises";
import { systemClock } from "@timecoin/node/internal/adapters/system-clock";
import { FaultyTransport } from "@timecoin/node/internal/faults/faulty-transport";
import { Hits } from "@timecoin/node/internal/faults/hits";
import type { Peer, Transport, TransportEvents } from "@timecoin/node/internal/ports";
import { WsNodes } from "@timecoin/node/test/ws-nodes";
import { decodeFrame, encodeFrame } from "@timecoin/protocol/codec/frames";

const FRAMES = 5_000_000;
const DELAYS_MS = [50, 125, 250];
/** Those of a validator in a set of fifty. */
const PEERS = 49;
const PEER: Peer = {
  id: "ab".repeat(20),
  nodeKey: new Uint8Array(32),
  role: "validator",
  address: "",
  outbound: true,
  connectedAtMs: 0,
  version: 1,
};

const nothing = (): void => {};
const chance = (): number => 0.5;

/** Takes frames and does nothing with them. */
function sink(): Transport & { events: TransportEvents | undefined } {
  const transport = {
    events: undefined as TransportEvents | undefined,
    start: (events: TransportEvents): void => {
      transport.events = events;
    },
    send: () => true,
    peers: () => [PEER],
    disconnect: nothing,
    queuedBytes: () => 0,
    workWaitMs: () => 0,
    worked: nothing,
    penalize: nothing,
    learn: nothing,
    known: () => [],
    stop: (done: () => void) => done(),
  };
  return transport;
}

/** Nanoseconds for a frame out and one in. */
function costNs(transport: Transport, inner: ReturnType<typeof sink>): number {
  const frame = encodeFrame({ type: "ping", nonce: 1 });
  transport.start({ connected: nothing, disconnected: nothing, frame: nothing });
  const startMs = performance.now();
  for (let i = 0; i < FRAMES; i++) {
    transport.send(PEER.id, frame);
    inner.events?.frame(PEER, frame);
  }
  return Math.round(((performance.now() - startMs) * 1e6) / FRAMES);
}

/** Replies to pings, as the driver does. */
const answering = (transport: Transport): TransportEvents => ({
  connected: nothing,
  disconnected: nothing,
  frame: (peer, frame) => {
    const message = decodeFrame(frame);
    if (message.type !== "ping") return;
    transport.send(peer.id, encodeFrame({ type: "pong", nonce: message.nonce, nowMs: 0 }));
  },
});

/** Round trips in ms from one node to all others over real links, by the delay that was asked for. */
async function roundTrips(): Promise<object> {
  const nodes = new WsNodes();
  const center = await nodes.node(1, { limits: { maxPerNetwork: 256 } });
  const parts = { clock: systemClock, chance, hits: new Hits() };
  const faulty = new FaultyTransport({ ...parts, transport: center.transport });
  faulty.start(answering(faulty));
  for (let seed = 2; seed < 2 + PEERS; seed++) {
    const { transport } = await nodes.node(seed, { peers: [center.address] });
    transport.start(answering(transport));
  }
  while (faulty.peers().length < PEERS) await sleep(10);
  const result: Record<string, object> = {};
  for (const delayMs of [0, ...DELAYS_MS]) {
    const network = delayMs === 0 ? [] : [{ direction: "Both", delayMs } as const];
    faulty.follow({ network, partition: [] });
    const links = await faulty.measure();
    const sorted = links.map(({ rttMs }) => rttMs ?? Infinity).toSorted((a, b) => a - b);
    result[2 * delayMs] = { least: sorted[0], median: sorted[PEERS >> 1], most: sorted.at(-1) };
  }
  await nodes.closeAll();
  return result;
}

const [plain, inside] = [sink(), sink()];
const without = costNs(plain, plain);
const withFaults = costNs(
  new FaultyTransport({ transport: inside, clock: systemClock, chance, hits: new Hits() }),
  inside,
);
console.log(JSON.stringify({ frameNs: { without, withFaults }, rttMs: await roundTrips() }));
