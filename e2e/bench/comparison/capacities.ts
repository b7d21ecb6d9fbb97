// The most that each network sustains. A sweep of windows finds it, once for all trials that need it. The later windows
// of a sweep meet a larger database, and its fastest point is partly luck, so a peak is measured again on a new network.

import { reasonOf } from "../../../tools/programs/coded-error.ts";
import { type Contender, chainsFor, mostPaymentsPerSec } from "./chain.ts";
import { fastestOf, nextWindow, pointsWith } from "./curve.ts";
import { OfferedLoad } from "./offered-load.ts";
import {
  type Failure,
  type LoadPlan,
  type Point,
  type Position,
  paymentsFor,
  type Reading,
  readingOf,
  spanOf,
} from "./point.ts";
import { longestWaitSecondsOf, SETTINGS, type SettingName } from "./settings.ts";
import { total } from "./total.ts";
import { withChain } from "./with-chain.ts";

/** The interval of empty blocks, and CometBFT's pause after each block. */
export const BLOCK_MS = 1_000;
/** The blocks that fund the load follow these. */
const SETTLED_HEIGHT = 5;
/** A sweep continues on a new network after this many payments, so that a large database decides no window. */
const MAX_SWEPT_PAYMENTS = 60_000;
/** The windows that become final after the ramp, at least. */
const WINDOWS = { sweep: 1, peak: 1.5 };
/** A load needs about three of the longest waits. It is given up after this many. */
const MAX_WAITS = 5;
/** What is pending when a load ends has this long to become final, and as long again as the load overran. */
const DRAIN_MS = 60_000;

/** Pools and blocks fill before anything counts. Large networks have longer blocks. */
export const rampSecondsOf = (validators: number): number => Math.ceil(2 + validators / 16);

/** Of a run's seconds, for each window of a sweep: 4.5 s of 30 s with 4 validators, and 10 s with 50. */
const sweepShareOf = (validators: number): number => (32 + validators) / 240;

/**
 * Enough for any window with this wait. Half of `mostPaymentsPerSec` would leave a validator on shared cores 170 µs for
 * a payment. More coins than needed would take a large set a long time to fund.
 */
export const windowCoinsFor = (
  validators: number,
  waitSeconds = longestWaitSecondsOf(validators),
): number =>
  Math.max(chainsFor(validators), Math.ceil(0.5 * mostPaymentsPerSec(validators) * waitSeconds));

export interface CapacityRun {
  readonly contender: Contender;
  readonly validators: number;
  readonly seconds: number;
}

export interface Peak extends Reading, Position {
  /** The cores that the client kept busy meanwhile. */
  readonly clientCores: number;
}

export interface CapacitiesOptions {
  readonly ours: Contender;
  /** What earlier runs of the same build found. */
  readonly knownPoints: (contender: Contender) => readonly Point[];
  readonly log: (line: string) => void;
}

/** A new network, which is funded and has had no load. */
interface Network {
  measure(plan: Omit<LoadPlan, "rampSeconds">): Promise<Reading | Failure>;
  /** Payments so far. */
  sent: number;
  /** During the last load. */
  clientCores: number;
}

/** With coins to spare, no payment spends an output that its entry node has not yet seen. */
const peakCoinsFor = (validators: number, window: number): number =>
  Math.max(chainsFor(validators), Math.min(2 * window, windowCoinsFor(validators)));

const textOf = (found: Reading | Failure): string =>
  "problem" in found
    ? `does not count: ${found.problem}`
    : `${found.txPerSec} a second, median ${found.medianMs} ms, p99 ${found.p99Ms} ms, ${found.cpuUs} µs of CPU`;

/** The result returns the cores that this process has kept busy since the call. */
function startCoreCount(): () => number {
  const [startMs, before] = [performance.now(), process.cpuUsage()];
  return () => {
    const { user, system } = process.cpuUsage(before);
    return (user + system) / 1_000 / (performance.now() - startMs);
  };
}

export class Capacities {
  readonly #options: CapacitiesOptions;
  readonly #points = new Map<Contender, Point[]>();
  readonly #ownRates = new Map<string, number>();

  constructor(options: CapacitiesOptions) {
    this.#options = options;
  }

  /** All points of a program at a size, in the order in which they were measured. */
  pointsOf(contender: Contender, validators: number): readonly Point[] {
    return this.#allOf(contender).filter((point) => point.validators === validators);
  }

  /** Sweeps a setting, unless it has points already. It never throws: a failure is a point that does not count. */
  async sweep(run: CapacityRun, setting: SettingName): Promise<void> {
    const { contender, validators } = run;
    const swept = () =>
      this.pointsOf(contender, validators).filter((one) => one.setting === setting);
    if (swept().length > 0) return;
    const longestWaitSeconds = SETTINGS[setting].longestWaitSeconds(validators);
    const range = {
      firstWindow: SETTINGS[setting].firstWindow(validators),
      longestWaitSeconds,
      coins: windowCoinsFor(validators, longestWaitSeconds),
    };
    const seconds = run.seconds * sweepShareOf(validators);
    const next = (): number | undefined => nextWindow(swept(), range);
    const add = (found: Reading | Failure): void => {
      const window = next();
      if (window === undefined) return;
      this.#allOf(contender).push({ validators, setting, window, ...found });
      this.#log(run, setting, window, found);
    };
    const sweepOn = async (network: Network): Promise<void> => {
      for (let window = next(); window !== undefined; window = next()) {
        const found = await network.measure({ window, seconds, windows: WINDOWS.sweep });
        add(found);
        if ("problem" in found || network.sent >= MAX_SWEPT_PAYMENTS) return;
      }
    };
    const addFailure = (error: unknown): void => add({ problem: reasonOf(error), lost: 0 });
    while (next() !== undefined)
      await this.#onNewNetwork(run, { setting, coins: range.coins }, sweepOn).catch(addFailure);
  }

  /** Measures the fastest point of these settings on a new network. It throws if the rate does not count. */
  async peak(run: CapacityRun, settings: readonly SettingName[]): Promise<Peak> {
    const { contender, validators, seconds } = run;
    for (const setting of settings) await this.sweep(run, setting);
    const best = fastestOf(pointsWith(this.pointsOf(contender, validators), settings));
    if (best === undefined) throw new Error("no point of the sweep counts");
    const { setting, window } = best;
    const coins = peakCoinsFor(validators, window);
    const found = await this.#onNewNetwork(run, { setting, coins }, async (network) => ({
      ...(await network.measure({ window, seconds, windows: WINDOWS.peak })),
      clientCores: network.clientCores,
    }));
    this.#log(run, setting, window, found);
    if ("problem" in found) throw new Error(found.problem);
    return { ...best, ...found };
  }

  /** Our peak with the defaults. A machine's speed drifts, so it is measured again for each pair of runs. */
  async ours(run: CapacityRun, pair: number): Promise<number> {
    const key = `${run.validators} ${pair}`;
    const txPerSec =
      this.#ownRates.get(key) ??
      (await this.peak({ ...run, contender: this.#options.ours }, ["defaults"])).txPerSec;
    this.#ownRates.set(key, txPerSec);
    return txPerSec;
  }

  #allOf(contender: Contender): Point[] {
    const points = this.#points.get(contender) ?? [...this.#options.knownPoints(contender)];
    this.#points.set(contender, points);
    return points;
  }

  #log(run: CapacityRun, setting: SettingName, window: number, found: Reading | Failure): void {
    const network = `${run.validators} validators, ${run.contender.name}, ${SETTINGS[setting].label}`;
    this.#options.log(`${network}, a window of ${window}: ${textOf(found)}`);
  }

  #onNewNetwork<T>(
    run: CapacityRun,
    { setting, coins }: { readonly setting: SettingName; readonly coins: number },
    use: (network: Network) => Promise<T>,
  ): Promise<T> {
    const { contender, validators } = run;
    const pace = { blockMs: BLOCK_MS, settledHeight: SETTLED_HEIGHT };
    const conditions = { validators, ...pace, ...SETTINGS[setting].conditions };
    return withChain(contender, conditions, 0, async (chain) => {
      const load = new OfferedLoad(chain.rpcUrls, await chain.transactions(coins));
      const cpuMs = (): number => total(chain.nodes.map((node) => node.cpuMs())) / validators;
      const network: Network = {
        sent: 0,
        clientCores: 0,
        async measure(wanted) {
          const plan = { ...wanted, rampSeconds: rampSecondsOf(validators) };
          const seconds = plan.rampSeconds + plan.seconds;
          const maxMs = 1_000 * (seconds + MAX_WAITS * longestWaitSecondsOf(validators));
          load.prepare(paymentsFor(plan, contender.mostTxPerSec(validators)));
          const startCpuMs = cpuMs();
          const clientCores = startCoreCount();
          const outcome = await load.send({
            mode: "window",
            size: plan.window,
            seconds,
            continuesWhile: (blocks, nowMs) => nowMs < maxMs && spanOf(blocks, plan) === undefined,
            drainMs: DRAIN_MS,
            resendsInDrain: true,
          });
          network.sent += outcome.sent.length;
          network.clientCores = clientCores();
          return readingOf(outcome, plan, cpuMs() - startCpuMs);
        },
      };
      return await use(network);
    });
  }
}
