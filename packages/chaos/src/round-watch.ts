// Measures the view changes of one step from the validators' round history. A restart erases that history, so it is
// collected repeatedly during a change. So are the counters of the step's faults.

import { quorumPower } from "@timecoin/protocol/crypto/certificate";
import type { ChaosNetwork, RunClock } from "./chaos-network.ts";
import { type Member, powerOf } from "./plan/member.ts";
import type { Hit } from "./plan/prediction.ts";
import type { StepFacts } from "./verdict/observations.ts";
import { openSinceMs, type RoundEntry, viewChangesOf } from "./verdict/view-changes.ts";
import type { Watcher } from "./watcher.ts";

const COLLECT_MS = 1_000;

export interface RoundWatchOptions {
  readonly network: ChaosNetwork;
  readonly watcher: Watcher;
  readonly clock: RunClock;
  /** These members are not queried. */
  readonly down: readonly Member[];
}

export class RoundWatch {
  readonly #options: RoundWatchOptions;
  readonly #startHeight: number;
  readonly #startPower: number;
  /** By node, height and round. */
  readonly #entries = new Map<string, RoundEntry>();

  /** Construct before the step's faults are injected. */
  constructor(options: RoundWatchOptions) {
    this.#options = options;
    this.#startHeight = options.watcher.headHeight;
    this.#startPower = powerOf(options.network.members);
  }

  /** Collects until `work` settles, and returns its result. */
  async during<T>(work: Promise<T>, hits: readonly Hit[] = []): Promise<T> {
    const { network, clock } = this.#options;
    const over = new AbortController();
    const follow = async (): Promise<void> => {
      while (!over.signal.aborted) {
        await Promise.all([
          this.#collect(),
          ...hits.map(async (hit) => await network.keepCounters?.(hit)),
        ]);
        await clock.sleep(COLLECT_MS, over.signal);
      }
    };
    const [result] = await Promise.all([work.finally(() => over.abort()), follow()]);
    return result;
  }

  /** Call at the end of the step, while its faults are still active. */
  async facts(): Promise<Pick<StepFacts, "viewChangesMs" | "openRoundMs" | "roundsUntold">> {
    const { network, watcher } = this.#options;
    const responses = await this.#collect();
    const entries = [...this.#entries.values()];
    const quorum = quorumPower(Math.min(this.#startPower, powerOf(network.members)));
    const undecided = entries.filter(({ height }) => height === watcher.headHeight + 1);
    const sinceMs = openSinceMs(undecided, quorum);
    const times = responses.flatMap(({ nowMs }) => nowMs ?? []);
    const isOpen = sinceMs !== undefined && times.length > 0;
    return {
      viewChangesMs: viewChangesOf(entries, quorum).map(({ tookMs }) => tookMs),
      openRoundMs: isOpen ? Math.max(0, Math.min(...times) - sinceMs) : 0,
      roundsUntold: responses.filter(({ nowMs }) => nowMs === undefined).map(({ name }) => name),
    };
  }

  /** Queries each validator that should be running. `nowMs` is its clock, or undefined if it did not respond. */
  #collect() {
    const { network, down } = this.#options;
    const running = network.members.filter((member) => member.power > 0 && !down.includes(member));
    const collectFrom = async (member: Member, node: number) => {
      const { rounds = [], nowMs } = (await network.rounds(member)) ?? {};
      for (const note of rounds.filter(({ height }) => height > this.#startHeight)) {
        const key = `${node} ${note.height} ${note.round}`;
        if (!this.#entries.has(key)) this.#entries.set(key, { ...note, node });
      }
      return { name: member.name, nowMs };
    };
    return Promise.all(running.map(collectFrom));
  }
}
