// The processes of a timed run, whose work takes the time given by a table of costs. So frames and timers queue at a
// busy node, under all faults and checks of that run.

import type { NodePorts } from "../../src/daemon/consensus-node.ts";
import type { VirtualClock } from "../../test/memory/virtual-clock.ts";
import type { Chain } from "../world/chain.ts";
import type { FrameReader } from "../world/frame-reader.ts";
import type { Links } from "../world/links.ts";
import type { Machine } from "../world/machine.ts";
import { chargedPorts } from "./charged-ports.ts";
import { type Costs, measuredCosts } from "./costs.ts";
import { Processor, Thread } from "./processor.ts";

const UPKEEP_MS = 100;

export interface Processors {
  /** By default the measured costs, without an idle daemon's upkeep. */
  readonly costs: Costs;
  /** The number of cores that all nodes share, or "own" (the default) for one core per node. */
  readonly cores: "own" | number;
}

interface TimedProcessesOptions extends Partial<Processors> {
  readonly chain: Chain;
  readonly time: VirtualClock;
  readonly reader: FrameReader;
  readonly links: Links;
}

export class TimedProcesses {
  readonly #options: TimedProcessesOptions;
  readonly #costs: Costs;
  readonly #processor: Processor;
  /** By node id, then by machine: twins have one id. */
  readonly #running = new Map<string, Map<Machine, Thread>>();

  constructor(options: TimedProcessesOptions) {
    const { time, costs, cores = "own" } = options;
    this.#options = options;
    this.#costs = costs ?? { ...measuredCosts().costs, upkeepUsPerSecond: 0 };
    this.#processor = new Processor(time, cores === "own" ? Infinity : cores);
  }

  /** A process starts. Returns the ports that it gets instead of its machine's. */
  started(ports: NodePorts, machine: Machine): NodePorts {
    const { chain, time, reader, links } = this.#options;
    const thread = new Thread(this.#processor);
    const own = this.#running.get(machine.id) ?? new Map<Machine, Thread>();
    this.#running.set(machine.id, own.set(machine, thread));
    if (this.#costs.upkeepUsPerSecond > 0) this.#upkeep(thread);
    const receivedMs = (frame: Uint8Array) => links.receivedAtMs(machine.options.index, frame);
    const peers = chain.set.length - 1;
    return chargedPorts(ports, { peers, thread, costs: this.#costs, time, reader, receivedMs });
  }

  /** Drops the tasks that the process had not begun. */
  ended(machine: Machine): void {
    this.threadOf(machine)?.stop();
    this.#running.get(machine.id)?.delete(machine);
  }

  threadOf(machine: Machine): Thread | undefined {
    return this.#running.get(machine.id)?.get(machine);
  }

  /** How much later than now a frame leaves the node with this id, which sends it in the middle of a task. */
  aheadMs(nodeId: string): number {
    let mostMs = 0;
    for (const { aheadMs } of this.#running.get(nodeId)?.values() ?? [])
      mostMs = Math.max(mostMs, aheadMs);
    return mostMs;
  }

  #upkeep(thread: Thread): void {
    const us = (this.#costs.upkeepUsPerSecond * UPKEEP_MS) / 1_000;
    this.#options.time.startTimer(UPKEEP_MS, () => {
      thread.enqueue(() => thread.spend("handle", us));
      this.#upkeep(thread);
    });
  }
}
