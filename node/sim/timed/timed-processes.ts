// The processes of a run by seed, each on a core of its own: their work takes the time that costs.json says. So
// frames and timers queue before a busy node, under all faults and checks of that run. Called by modes/simulation.ts.

import type { NodePorts } from "../../src/daemon/consensus-node.ts";
import type { VirtualClock } from "../../test/memory/virtual-clock.ts";
import type { Chain } from "../world/chain.ts";
import type { FrameReader } from "../world/frame-reader.ts";
import { chargedPorts } from "./charged-ports.ts";
import { measuredCosts } from "./costs.ts";
import { Processor, Thread } from "./processor.ts";

interface World {
  readonly chain: Chain;
  readonly time: VirtualClock;
  readonly reader: FrameReader;
}

export class TimedProcesses {
  readonly #world: World;
  readonly #costs = measuredCosts().costs;
  readonly #processor: Processor;
  /** By the place of the machine in its run. Twins have one node id and two places. */
  readonly #running = new Map<number, { readonly id: string; readonly thread: Thread }>();

  constructor(world: World) {
    this.#world = world;
    this.#processor = new Processor(world.time, Infinity);
  }

  /** A process starts: the ports that it gets in place of its machine's. */
  started(place: number, id: string, ports: NodePorts): NodePorts {
    const { chain, time, reader } = this.#world;
    const thread = new Thread(this.#processor);
    this.#running.set(place, { id, thread });
    // The run's own links have made the frame wait for their bandwidth already.
    const receivedMs = () => time.monotonicMs();
    const peers = chain.set.length - 1;
    return chargedPorts(ports, { peers, thread, costs: this.#costs, time, reader, receivedMs });
  }

  /** What the process had not begun is never done. */
  ended(place: number): void {
    this.#running.get(place)?.thread.stop();
    this.#running.delete(place);
  }

  /** How much later than now a frame leaves the node with this id, which sends it in the middle of a task. */
  aheadMs(nodeId: string): number {
    const own = [...this.#running.values()].filter(({ id }) => id === nodeId);
    return Math.max(0, ...own.map(({ thread }) => thread.aheadMs));
  }
}
