// Payers and shops across restores, on two real validators of which one prunes. In each round the chain loses its
// newest blocks, and the applications follow docs/incidents/applications.md. Then the chain must agree with them.

import { cpSync, rmSync } from "node:fs";
import { join } from "node:path";
import { isDeepStrictEqual } from "node:util";
import { SeededRandom } from "@timecoin/node/test/memory/seeded-random";
import {
  connect,
  generateKey,
  isTimeCoinError,
  type KeyPair,
  type ListedPayment,
  type Network,
  parseKey,
  type Receipt,
} from "@timecoin/sdk";
import { codeOf } from "@timecoin/sdk/client/error-code";
import { fileStore } from "@timecoin/sdk/file-store";
import { waitFor } from "../../../tools/programs/wait-for.ts";
import { type LocalNetwork, withNetwork } from "../processes/local-network.ts";
import { plainFetch } from "./trial-network.ts";

export const RESTORE_VIOLATIONS = [
  "paid twice",
  "untrue result",
  "undecided",
  "silent gap",
] as const;

/** How often each violation occurred, and what the rounds went through. */
export type RestoreCounts = Record<
  | (typeof RESTORE_VIOLATIONS)[number]
  | "restores"
  | "undone payments"
  | "built again"
  | "sent to an archive"
  | "failed streams",
  number
>;

export interface RestorePlan {
  readonly rounds: number;
  /** Each makes JOBS keyed payments in a round. */
  readonly wallets: number;
  readonly say: (line: string) => void;
}

export const JOBS = 5;
const PACE = { minBlockMs: 20, emptyBlockIntervalMs: 40 };
const RPC_LIMITS = ["--rpc-max-per-address=1000", "--rpc-max-connections=1000"];
const PRUNING = [
  "--store-snapshot-every-blocks=10",
  "--store-retain-blocks=30",
  "--store-keep-headers=false",
];
const WAIT_MS = 120_000;
/** A job waits this long if its coin comes from a payment that is not repeated yet. */
const JOB_MS = 500;
/** Each of the last passes gives a job JOB_MS more, so that a slow machine leaves none undecided. */
const MAX_PASSES = 4 * JOBS;

interface Job {
  readonly from: KeyPair;
  /** Only this job pays the address. It is the idempotency key too. */
  readonly to: string;
  isCancelling: boolean;
  lastError?: string;
  /** What its calls have reported since the restore: the receipts, and undefined for a cancellation. */
  readonly results: (Pick<Receipt, "txid" | "height" | "blockhash"> | undefined)[];
}

class Shop {
  readonly sales: ListedPayment[] = [];
  failures = 0;
  readonly #addresses: readonly string[];
  readonly #fromHeight: number;
  #stop = new AbortController();
  #running: Promise<void> = Promise.resolve();

  constructor(addresses: readonly string[], fromHeight: number) {
    [this.#addresses, this.#fromHeight] = [addresses, fromHeight];
  }

  start(network: Network): void {
    this.#stop = new AbortController();
    this.#running = this.#follow(network, { signal: this.#stop.signal, timeoutMs: Infinity });
    // stop() reports the error.
    this.#running.catch(() => undefined);
  }

  async stop(): Promise<void> {
    this.#stop.abort();
    await this.#running;
  }

  async #follow(network: Network, wait: { signal: AbortSignal; timeoutMs: number }): Promise<void> {
    const cursor = () => this.sales.at(-1)?.networkCursor;
    while (!wait.signal.aborted) {
      const start =
        this.sales.length === 0 ? { fromHeight: this.#fromHeight } : { after: cursor() };
      try {
        for await (const sale of network.payments(this.#addresses, { ...start, ...wait }))
          this.sales.push(sale);
      } catch (error) {
        if (codeOf(error) !== "CURSOR_UNDONE") throw error;
        this.failures++;
        while (this.sales.length > 0 && (await network.isUndone(cursor() ?? "", wait)))
          this.sales.pop();
      }
    }
  }
}

class Round {
  readonly #nodes: LocalNetwork;
  readonly #random: SeededRandom;
  readonly #counts: RestoreCounts;
  /** Every transaction that has left a client. */
  readonly #sent = new Set<string>();
  /** The payments without an idempotency key, the oldest first. */
  readonly #keyless: string[] = [];

  constructor(nodes: LocalNetwork, seed: number, counts: RestoreCounts) {
    [this.#nodes, this.#random, this.#counts] = [nodes, new SeededRandom(seed), counts];
  }

  #connect(...which: readonly ("archive" | "pruned")[]): Promise<Network> {
    const urls = which.map((name) => this.#nodes.rpcUrls[name === "archive" ? 0 : 1] ?? "");
    const fetch: typeof plainFetch = (url, request) => {
      const hex = /"hex":"(\w+)"/.exec(String(request.body))?.[1];
      if (hex !== undefined) this.#sent.add(hex);
      return plainFetch(url, request);
    };
    const store = fileStore(join(this.#nodes.directory, "payments"));
    return waitFor("a node has caught up", WAIT_MS, async () => ({
      done: await connect(urls, { fetch, store, timeoutMs: WAIT_MS }),
    }));
  }

  /** Stops both nodes, copies their data directories to the backup or back, and starts them. */
  async #copy(direction: "back up" | "restore"): Promise<void> {
    await Promise.all(this.#nodes.nodes.map((node) => node.end("SIGTERM")));
    for (const { dataDirectory: data } of this.#nodes.nodes) {
      const backup = `${data}.backup`;
      const [from, to] = direction === "restore" ? [backup, data] : [data, backup];
      rmSync(to, { recursive: true, force: true });
      cpSync(from, to, { recursive: true });
    }
    start(this.#nodes);
  }

  async #run(network: Network, job: Job, timeoutMs: number): Promise<void> {
    const order = { from: job.from, idempotencyKey: job.to, timeoutMs };
    try {
      const result = job.isCancelling
        ? await network.cancel(order)
        : await network.send({ ...order, to: job.to, amount: "1" });
      job.results.push("height" in result ? result : undefined);
    } catch (error) {
      if (!isTimeCoinError(error)) throw error;
      job.lastError = error.message;
      if (error.details?.["prunedBelow"] !== undefined) this.#counts["sent to an archive"]++;
    }
  }

  /** The wallets run side by side, and each runs its jobs in a new order. */
  async #pass(
    network: Network,
    wallets: readonly (readonly Job[])[],
    timeoutMs = JOB_MS,
  ): Promise<void> {
    const work = async (jobs: readonly Job[]): Promise<void> => {
      const ranked = jobs.map((job) => ({ job, rank: this.#random.uint32() }));
      for (const { job } of ranked.toSorted((a, b) => a.rank - b.rank))
        await this.#run(network, job, timeoutMs);
    };
    await Promise.all(wallets.map(work));
  }

  /** Some jobs race with a payment of another process, so that they are built twice. */
  async #payFirst(network: Network, rival: Network, jobs: readonly Job[]): Promise<void> {
    for (const job of jobs) {
      const order = { from: job.from, to: rival.addressOf(generateKey()), amount: "1" };
      const racing = this.#random.chance(300) ? rival.send(order) : undefined;
      const [other] = await Promise.all([racing, this.#run(network, job, WAIT_MS)]);
      if (other !== undefined) this.#keyless.push(other.hex);
    }
  }

  async #repeat(
    old: Network,
    wallets: readonly (readonly Job[])[],
    lostHeight: number,
  ): Promise<void> {
    const [archive, pruned] = [await this.#connect("archive"), await this.#connect("pruned")];
    const some = () => wallets.map((jobs) => jobs.filter(() => this.#random.chance(400)));
    const takeCoin = async ([job]: readonly Job[]): Promise<void> => {
      if (job === undefined || this.#random.chance(500)) return;
      await archive.send({ from: job.from, to: archive.addressOf(generateKey()), amount: "1" });
    };
    await Promise.all(wallets.map(takeCoin));
    await this.#pass(old, some());
    await waitFor("a node has pruned the lost heights", WAIT_MS, async () => {
      const { baseHeight } = await pruned.call("getblockchaininfo");
      return baseHeight > lostHeight ? { done: undefined } : { waiting: `base ${baseHeight}` };
    });
    await this.#pass(pruned, some());
    await this.#pass(old, wallets);
    const isUndecided = ({ results }: Job): boolean => results.length === 0;
    for (let pass = 1; pass <= MAX_PASSES && wallets.flat().some(isUndecided); pass++) {
      for (const hex of this.#keyless) await archive.submit(hex, { timeoutMs: 0 }).catch(String);
      const repeatInOrder = async (jobs: readonly Job[]): Promise<void> => {
        for (const job of jobs.filter(isUndecided)) {
          await this.#run(archive, job, pass * JOB_MS);
          if (isUndecided(job)) return;
        }
      };
      await Promise.all(wallets.map(repeatInOrder));
    }
  }

  async #judge(jobs: readonly Job[], shops: readonly Shop[], last: string): Promise<void> {
    const [archive, counts] = [await this.#connect("archive"), this.#counts];
    for (const hex of this.#sent) await archive.call("sendrawtransaction", { hex }).catch(String);
    await waitFor("no transaction is pending", WAIT_MS, async () => {
      const { size } = await archive.call("getmempoolinfo");
      return size === 0 ? { done: undefined } : { waiting: `${size}` };
    });
    await archive.send({ from: parseKey(this.#nodes.payerKeyText), to: last, amount: "1" });
    await waitFor("the shops have the last payment", WAIT_MS, () =>
      Promise.resolve(
        shops.every(({ sales }) => sales.at(-1)?.address === last)
          ? { done: undefined }
          : { waiting: "a shop" },
      ),
    );
    for (const { to: address, results } of jobs) {
      const { payments } = await archive.call("listpayments", { address });
      const places = payments.map(({ txid, height }) => ({ txid, height }));
      if (payments.length > 1) counts["paid twice"]++;
      if (results.length === 0) counts.undecided++;
      for (const result of results) {
        const claimed = result === undefined ? [] : [{ txid: result.txid, height: result.height }];
        const hash =
          result?.blockhash && (await archive.call("getblockhash", { height: result.height }));
        if (!isDeepStrictEqual(claimed, places) || hash !== result?.blockhash)
          counts["untrue result"]++;
      }
      for (const { sales } of shops) {
        const own = sales
          .filter((sale) => sale.address === address)
          .map(({ txid, height }) => ({ txid, height }));
        if (!isDeepStrictEqual(own, places)) counts["silent gap"]++;
      }
    }
  }

  async play({ wallets: walletCount, say }: RestorePlan): Promise<void> {
    const [network, rival] = [
      await this.#connect("pruned", "archive"),
      await this.#connect("archive"),
    ];
    const newAddress = (): string => network.addressOf(generateKey());
    const keys = Array.from({ length: walletCount }, generateKey);
    const wallets = keys.map((from) =>
      Array.from(
        { length: JOBS },
        (): Job => ({ from, to: newAddress(), isCancelling: false, results: [] }),
      ),
    );
    const receivers = keys.flatMap((key) =>
      Array.from({ length: 1 + this.#random.below(3) }, () => ({
        to: network.addressOf(key),
        amount: "50",
      })),
    );
    const { height } = await network.send({ from: parseKey(this.#nodes.payerKeyText), receivers });
    await this.#copy("back up");

    const [jobs, last] = [wallets.flat(), newAddress()];
    const newShop = () => new Shop([...jobs.map(({ to }) => to), last], height);
    const shops = [newShop(), newShop()] as const;
    const [, restarted] = shops;
    try {
      for (const shop of shops) shop.start(network);
      await Promise.all(wallets.map((own) => this.#payFirst(network, rival, own)));
      await restarted.stop();
      const lostHeight = await network.call("getblockcount");
      await this.#copy("restore");
      const lost = jobs.map(({ results }) => results.splice(0)[0]?.txid);
      for (const job of jobs) job.isCancelling = this.#random.chance(100);
      await this.#repeat(network, wallets, lostHeight);
      restarted.start(await this.#connect("pruned", "archive"));
      await this.#judge(jobs, shops, last);
      for (const { results, lastError } of jobs)
        if (results.length === 0) say(`undecided: ${lastError}`);
      this.#counts.restores++;
      this.#counts["undone payments"] += lost.filter(Boolean).length;
      this.#counts["built again"] += jobs.filter(
        ({ results: [one] }, at) => one && one.txid !== lost[at],
      ).length;
      for (const { failures } of shops) this.#counts["failed streams"] += failures;
    } finally {
      await Promise.all(shops.map((shop) => shop.stop()));
    }
  }
}

function start(nodes: LocalNetwork): void {
  nodes.node(0).start(...RPC_LIMITS);
  nodes.node(1).start(...RPC_LIMITS, ...PRUNING);
}

export function runRestores(plan: RestorePlan): Promise<RestoreCounts> {
  const { rounds, say } = plan;
  return withNetwork({ validators: 2, ...PACE }, async (nodes) => {
    const counts: RestoreCounts = {
      "paid twice": 0,
      "untrue result": 0,
      undecided: 0,
      "silent gap": 0,
      restores: 0,
      "undone payments": 0,
      "built again": 0,
      "sent to an archive": 0,
      "failed streams": 0,
    };
    start(nodes);
    for (let seed = 1; seed <= rounds; seed++) {
      await new Round(nodes, seed, counts).play(plan);
      say(`${seed} of ${rounds} restores: ${JSON.stringify(counts)}`);
    }
    return counts;
  });
}
