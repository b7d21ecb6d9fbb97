// Payments without any store, in rounds. In each round new jobs pay through the faults, and are stopped. The chain then
// loses the later half of their blocks, and every job runs again while its old transactions are replayed. The last
// round ends with a successor, and the others with a restore. The blocks judge all results before and after each loss.

import { SeededRandom } from "@timecoin/node/test/memory/seeded-random";
import { encodeAddress } from "@timecoin/protocol/crypto/address";
import { generateKeyPair } from "@timecoin/protocol/crypto/pure-keys";
import type { KeyPair } from "@timecoin/sdk";
import { inParallel } from "../../bench/in-parallel.ts";
import { ChainRecord } from "./chain-record.ts";
import { pick } from "./fault-proxy.ts";
import type { Client } from "./payment-clients.ts";
import { countEvents, Job, judge, replay, type Stage } from "./payment-job.ts";
import { Shop } from "./shop.ts";
import { connectWhenReady, DAY_MS, type TrialNetwork } from "./trial-network.ts";

export interface TrialPlan {
  readonly client: Client;
  readonly restores: number;
  /** In each round. */
  readonly payments: number;
  readonly atOnce: number;
  readonly say?: (line: string) => void;
}

const JOBS_PER_KEY = 4;
/** The clock jumps so often in each half of a round, so that transactions expire and their markers end. */
const JUMPS = 3;
const MAX_JUMP_MS = 90_000;

/** Some keys have one coin, so that payments spend pending change. Every fifth has small coins to tidy up. */
export async function fundKeys(
  network: TrialNetwork,
  random: SeededRandom,
  count: number,
): Promise<KeyPair[]> {
  const keys = Array.from({ length: count }, () => generateKeyPair(random.bytes(32)));
  const coinsOf = (key: KeyPair, length: number, amount: string) =>
    Array.from({ length }, () => ({ to: network.direct.addressOf(key), amount }));
  await network.fund(
    keys.flatMap((key, at) => [
      ...coinsOf(key, 1 + random.below(8), "1000"),
      ...coinsOf(key, at % 5 === 0 ? 150 : 0, "0.7"),
    ]),
  );
  return keys;
}

class Trial {
  readonly jobs: Job[] = [];
  readonly #plan: TrialPlan;
  readonly #random = new SeededRandom(1);
  readonly #shopHash = this.#random.bytes(20);
  readonly #orders = new Set<string>();
  #stage: Stage;
  #chain: ChainRecord;
  #keys: readonly KeyPair[] = [];
  undone = 0;

  constructor(plan: TrialPlan, network: TrialNetwork) {
    [this.#plan, this.#stage] = [plan, { network, client: plan.client }];
    this.#chain = new ChainRecord(network.direct);
  }

  #shuffled(jobs: readonly Job[]): Job[] {
    const ranked = jobs.map((job) => ({ job, rank: this.#random.uint32() }));
    return ranked.toSorted((a, b) => a.rank - b.rank).map(({ job }) => job);
  }

  #newJob(seed: number): Job {
    const random = this.#random;
    const isOrder = random.chance(500);
    const to = isOrder
      ? encodeAddress(this.#shopHash, "testnet", random.bytes(16))
      : encodeAddress(random.bytes(20), "testnet");
    if (isOrder) this.#orders.add(to);
    const [from, createdAtMs] = [pick(random, this.#keys), this.#stage.network.nowMs];
    return new Job({
      seed,
      from,
      to,
      createdAtMs,
      isNamed: random.chance(600),
      proves: random.chance(150),
    });
  }

  /** Runs the jobs side by side, and meanwhile lets the clock jump. */
  async #runAll(
    jobs: readonly Job[],
    work: (job: Job, index: number) => Promise<void>,
  ): Promise<void> {
    const every = Math.ceil(jobs.length / (JUMPS + 1));
    await inParallel([...jobs.entries()], this.#plan.atOnce, async ([index, job]) => {
      if (index > 0 && index % every === 0)
        await this.#stage.network.skipTime(this.#random.below(MAX_JUMP_MS));
      await work(job, index);
    });
  }

  /** Returns the round's jobs, some of which are open. The backup has about half of them. */
  async #payFirst(): Promise<readonly Job[]> {
    const [stage, length] = [this.#stage, this.#plan.payments];
    const jobs = Array.from({ length }, (_, at) => this.#newJob(this.jobs.length + at));
    await this.#runAll(jobs, async (job, index) => {
      if (index === Math.floor(length / 2)) await stage.network.backUp();
      for (let calls = 1 + this.#random.below(3); calls > 0 && !job.isDecided; calls--)
        await job.callWithFaults(stage);
    });
    await stage.network.drain();
    await judge(this.#chain, jobs, false);
    for (const job of jobs) job.forgetResults();
    return jobs;
  }

  #countPaid(jobs: readonly Job[]): number {
    return jobs.filter(({ plan }) => this.#chain.listOutputsTo(plan.to).length > 0).length;
  }

  /** @param older jobs of earlier rounds, which have ended. */
  async #payAgain(jobs: readonly Job[], older: readonly Job[]): Promise<void> {
    const [stage, random, paid] = [this.#stage, this.#random, this.#countPaid(jobs)];
    await this.#chain.update();
    this.undone += paid - this.#countPaid(jobs);
    const old = new Set(older);
    await this.#runAll(this.#shuffled([...jobs, ...older]), async (job) => {
      if (old.has(job)) return await job.repeat(stage);
      await Promise.all([
        job.callWithFaults(stage),
        random.chance(500) && replay(stage.network, [job]),
      ]);
      await job.settle(stage);
    });
    await replay(stage.network, [...jobs, ...older]);
    await stage.network.drain();
  }

  async playRestores(): Promise<void> {
    const [{ network }, { restores, payments, atOnce, say }] = [this.#stage, this.#plan];
    this.#keys = await fundKeys(network, this.#random, Math.ceil(atOnce / JOBS_PER_KEY));
    const connectShop = () => connectWhenReady([network.urls.pruned, network.urls.archive]);
    await using running = new Shop(encodeAddress(this.#shopHash, "testnet"));
    await using restarted = new Shop(encodeAddress(this.#shopHash, "testnet"));
    for (const shop of [running, restarted]) shop.start(await connectShop());
    for (let round = 1; round <= restores; round++) {
      const jobs = await this.#payFirst();
      await restarted.stop();
      await network.restore();
      await this.#payAgain(jobs, this.#shuffled(this.jobs).slice(0, payments / 5));
      restarted.start(await connectShop());
      this.jobs.push(...jobs);
      await judge(this.#chain, this.jobs);
      const sales = this.#chain.outputs.filter(({ to }) => this.#orders.has(to));
      for (const shop of [running, restarted]) await shop.expectSales(network.direct, sales);
      say?.(`${this.jobs.length} payments, of which ${round} restores have undone ${this.undone}`);
      // From here on, only the history has the named payments of the first half of the rounds.
      if (round === Math.floor(restores / 2)) await network.skipTime(36 * DAY_MS);
    }
  }

  /** No old transaction is valid on a successor, so only the named payments are repeated there. */
  async playSuccessor(): Promise<void> {
    const jobs = await this.#payFirst();
    const { next, height } = await this.#stage.network.startSuccessor();
    await using network = next;
    const paid = this.#countPaid(jobs);
    this.#stage = { ...this.#stage, network };
    this.#chain = new ChainRecord(
      network.direct,
      this.#chain.outputs.filter((output) => output.height <= height),
    );
    await this.#chain.update();
    this.undone += paid - this.#countPaid(jobs);
    for (const job of this.jobs) job.forgetResults();
    const [named, older] = [
      jobs.filter(({ plan }) => plan.isNamed),
      this.jobs.filter(({ plan }) => plan.isNamed),
    ];
    await this.#payAgain(named, older);
    this.jobs.push(...jobs);
    await judge(this.#chain, named);
    await judge(this.#chain, this.jobs, false);
  }
}

/**
 * Ends the network's chain. Returns how many payments went through each event.
 * @throws Error at the first round that has a violation.
 */
export async function runTrial(
  network: TrialNetwork,
  plan: TrialPlan,
): Promise<Readonly<Record<string, number>>> {
  const trial = new Trial(plan, network);
  await trial.playRestores();
  await trial.playSuccessor();
  return { payments: trial.jobs.length, undone: trial.undone, ...countEvents(trial.jobs) };
}
