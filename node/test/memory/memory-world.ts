// Numbered nodes on one MemoryHub and a virtual clock. Each records the events of its transport.

import { nodeIdOf, publicKeyOf } from "@timecoin/protocol/crypto/pure-keys";
import { expect } from "vitest";
import type { Transport } from "../../src/ports.ts";
import {
  RecordedEvents,
  type TestNode,
  type TransportWorld,
} from "../conformance/transport-conformance.ts";
import { MemoryHub, type MemoryHubOptions } from "./memory-hub.ts";
import { MemoryTransport } from "./memory-transport.ts";
import { VirtualClock } from "./virtual-clock.ts";

export interface MemoryNode extends TestNode {
  readonly transport: MemoryTransport;
}

export function memoryWorld(options: Omit<MemoryHubOptions, "scheduler"> = {}) {
  const clock = new VirtualClock();
  const hub = new MemoryHub({ scheduler: clock, ...options });
  const node = (seed: number, peers: readonly TestNode[] = []): MemoryNode => {
    const nodeKey = publicKeyOf(new Uint8Array(32).fill(seed));
    const id = nodeIdOf(nodeKey);
    const address = `${id}@memory:${seed}`;
    const transport = new MemoryTransport({
      hub,
      id,
      nodeKey,
      role: "validator",
      address,
      peers: peers.map((peer) => peer.address),
    });
    const events = new RecordedEvents();
    const stop = () =>
      new Promise<void>((resolve) => {
        transport.stop(resolve);
        clock.advance(1);
      });
    return { id, address, transport, events, start: () => transport.start(events), stop };
  };
  return { clock, hub, node };
}

/**
 * The same nodes, for the conformance suite.
 * @param around wraps each node's transport.
 */
export function conformanceWorld(
  around: (transport: Transport, clock: VirtualClock) => Transport = (transport) => transport,
): TransportWorld {
  const { clock, node } = memoryWorld();
  return {
    node: async (seed, peers) => {
      const plain = node(seed, peers);
      const transport = around(plain.transport, clock);
      const stop = () =>
        new Promise<void>((resolve) => {
          transport.stop(resolve);
          clock.advance(1);
        });
      return { ...plain, transport, start: () => transport.start(plain.events), stop };
    },
    until: async (condition, what) => {
      await Promise.resolve();
      for (let steps = 0; !condition() && steps < 100_000; steps++) {
        if (!clock.next()) break;
      }
      expect(condition(), what).toBe(true);
    },
    settle: async () => clock.advance(2_000),
    close: async () => {},
  };
}
