// Systematic twins runs: four validators, one of whose keys runs twice, so that unmodified nodes are the Byzantine
// ones. In each round of the scenario a process reaches only its own group until it rebroadcasts. So a partition
// shapes the round but cannot last forever. After the scenario's last round, and above height 1, there are no
// partitions. The scenario also sets the leaders of height 1. A run is stuck if the three honest validators do not
// decide in time.

import { rebroadcastMs } from "../../src/consensus/timeouts.ts";
import type { ConsensusNode } from "../../src/daemon/consensus-node.ts";
import type { RunReport } from "../command/run-report.ts";
import { chainOf } from "../world/chain.ts";
import { type Machine, type MachineOptions, newTransport } from "../world/machine.ts";
import { newRng, type Rng } from "../world/rng.ts";
import { type ProcessLinks, TwinLinks } from "../world/twin-links.ts";
import { CheckedRun, type End, OK, type SeedOptions } from "./checked-run.ts";
import { NODE_CONFIG } from "./node-config.ts";
import { showTwins, TWINS_ROUNDS, TWINS_VALIDATORS, twinsScenario } from "./twins-scenario.ts";

/** The key that runs twice, and the process that is its copy. */
const TWIN = 0;
const COPY = TWINS_VALIDATORS;
const LEAST_DELAY_MS = 8;
const JITTER_MS = 4;
const DEADLINE_MS = 30_000;
const WAITS = { timeoutProposeMs: 100, timeoutVoteMs: 50, timeoutGrowth: 1.2, maxTimeoutMs: 1_000 };
const CONFIG: MachineOptions["config"] = {
  ...NODE_CONFIG,
  consensus: { ...NODE_CONFIG.consensus, ...WAITS, adaptive: false },
};

/** Runs the scenario of a seed until the honest three have decided a height. */
export const simulateTwins = (options: SeedOptions): RunReport => new TwinsRun(options).run();

class TwinsRun extends CheckedRun {
  readonly #rng: Rng;
  readonly #scenario;
  readonly #twins: TwinLinks;
  /** By process: its round, and until when its messages stay within its group. */
  readonly #rounds = Array.from({ length: COPY + 1 }, () => ({ round: 0, apartUntilMs: 0 }));
  /** By sender: for each frame in flight to the twins, which of the two receives it. */
  readonly #inFlight = new Map<string, (readonly boolean[])[]>();
  /** This run does not check received messages. */
  override received = undefined;

  constructor(options: SeedOptions) {
    super({ ...options, chain: chainOf(TWINS_VALIDATORS), culprits: new Set([TWIN]) });
    this.#rng = newRng(options.seed);
    this.#scenario = twinsScenario(options.seed);
    this.#twins = new TwinLinks(
      () => newTransport({ chain: this.chain, index: TWIN, hub: this.hub }),
      (twin, peer) => this.#receives(twin, peer.id),
    );
    for (let process = 0; process <= COPY; process++) {
      const isTwin = process === TWIN || process === COPY;
      this.addMachine(process % TWINS_VALIDATORS, {
        config: CONFIG,
        prepare: (node) => this.#lead(node),
        openLinks: isTwin ? () => this.#linksOf(process) : undefined,
      });
    }
  }

  run(): RunReport {
    for (const machine of this.machines) machine.start();
    return this.report(this.play(), `0 and its twin; ${showTwins(this.#scenario)}`);
  }

  protected end(): End | undefined {
    const ms = this.time.monotonicMs();
    if (ms > DEADLINE_MS)
      return { outcome: "stuck", reason: `nothing decided after ${Math.round(ms)} ms` };
    return this.honest.every(({ height }) => height > 0) ? OK : undefined;
  }

  override logged(machine: Machine, message: string, fields: object): void {
    super.logged(machine, message, fields);
    if (message !== "newRound") return;
    const { round } = fields as { round: number };
    const params = { ...WAITS, precisionMs: 0, messageDelayMs: 0 };
    const untilRebroadcastMs = rebroadcastMs({ params, context: {} }, round);
    const apartUntilMs =
      round < TWINS_ROUNDS && machine.height === 0
        ? this.time.monotonicMs() + untilRebroadcastMs
        : 0;
    this.#rounds[this.machines.indexOf(machine)] = { round, apartUntilMs };
  }

  protected delayMs(fromId: string, toId: string, frame?: Uint8Array): number | undefined {
    const delayMs = LEAST_DELAY_MS + this.#rng.int(JITTER_MS + 1);
    if (frame === undefined) return delayMs;
    const from = this.chain.nodeIds.indexOf(fromId);
    const to = this.chain.nodeIds.indexOf(toId);
    if (to === TWIN) {
      const receivers = [!this.#isApart(from, TWIN), !this.#isApart(from, COPY)];
      this.#inFlight.set(fromId, [...(this.#inFlight.get(fromId) ?? []), receivers]);
      return delayMs;
    }
    const sender = from === TWIN ? this.#sendingTwin : from;
    return this.#isApart(sender, to) ? undefined : delayMs;
  }

  /** Which of the twins sends now. */
  #sendingTwin = TWIN;

  /** Links are FIFO and none breaks, so the arriving frame is the oldest one in flight. */
  #receives(twin: number, peerId: string): boolean {
    const [receivers = [], ...rest] = this.#inFlight.get(peerId) ?? [];
    // Called for each twin in turn. The second call removes the frame.
    if (twin === 1) this.#inFlight.set(peerId, rest);
    return receivers[twin] === true;
  }

  #isApart(from: number, to: number): boolean {
    const sender = this.#rounds[from];
    if (sender === undefined || this.time.monotonicMs() >= sender.apartUntilMs) return false;
    const groups = this.#scenario.groups[sender.round];
    return groups !== undefined && groups[from] !== groups[to];
  }

  #linksOf(process: number): ProcessLinks {
    const links = this.#twins.open(process === TWIN ? 0 : 1);
    return {
      ...links,
      send: (peerId, frame) => {
        this.#sendingTwin = process;
        return links.send(peerId, frame);
      },
    };
  }

  /** Makes the node use the scenario's leaders at the first height. */
  #lead({ chain }: ConsensusNode): void {
    const { leaders } = this.#scenario;
    // leaderOrder[(height + round) mod 7] leads, and the height is 1.
    const leaderOrder = leaders.map((_, i) => leaders.at(i - 1) ?? 0);
    const nextContext = chain.nextContext.bind(chain);
    chain.nextContext = () => {
      const context = nextContext();
      return context.height === 1 ? { ...context, leaderOrder } : context;
    };
  }
}
