// A payout service. Each job pays 1 TIME to a new receiver, under an idempotency key. The store of the keys is outside
// the cluster, so it outlives the chain's loss.

import { setTimeout as pause } from "node:timers/promises";
import { addressOf } from "@timecoin/protocol/crypto/address";
import { connect, generateKey, type KeyPair, type Network, satoshiOf } from "@timecoin/sdk";
import { fileStore } from "@timecoin/sdk/file-store";
import { disposableFolder } from "../../../tools/cluster/cache.ts";
import { Faucet } from "../../../tools/network/faucet.ts";
import { waitFor } from "../../../tools/programs/wait-for.ts";
import { WAIT_MS } from "./steps.ts";

const WORKERS = 2;
const ORDER = { amount: "1", maxFee: "10" };

interface Job {
  readonly from: KeyPair;
  readonly to: string;
  /** Of the block that its first run has reported. */
  height?: number;
}

const repeated = <T>(what: string, attempt: () => Promise<T>): Promise<T> =>
  waitFor(what, WAIT_MS, async () => ({ done: await attempt() }), 1_000);

const pay = (network: Network, { from, to }: Job, signal?: AbortSignal) =>
  network.send({ from, to, ...ORDER, idempotencyKey: `pay ${to}`, signal });

export class KeyedJobs implements Disposable {
  readonly #keys = Array.from({ length: WORKERS }, () => generateKey());
  readonly #folder = disposableFolder("keyed-jobs");
  readonly #jobs: Job[] = [];

  get allocations(): readonly object[] {
    return this.#keys.map(({ publicKey }) => ({
      address: addressOf(publicKey, "testnet"),
      amount: "5000",
      coins: 8,
    }));
  }

  get count(): number {
    return this.#jobs.length;
  }

  /** The jobs that were reported as final in a later block. */
  countAbove(height: number): number {
    return this.#jobs.filter((job) => (job.height ?? 0) > height).length;
  }

  /** Each worker begins a job when its last one has ended. A job that fails is left to `runAgain`. */
  async run(rpcUrl: string, stop: AbortSignal): Promise<void> {
    const network = await this.#connect(rpcUrl);
    const work = async (from: KeyPair): Promise<void> => {
      while (!stop.aborted) {
        const job: Job = { from, to: Faucet.newAddress() };
        this.#jobs.push(job);
        const receipt = await pay(network, job, stop).catch(() => pause(1_000));
        if (receipt !== undefined) job.height = receipt.height;
      }
    };
    await Promise.all(this.#keys.map(work));
  }

  /** Runs every job again, in its order, as a new process would. */
  async runAgain(rpcUrl: string): Promise<void> {
    const network = await this.#connect(rpcUrl);
    const work = async (from: KeyPair): Promise<void> => {
      for (const job of this.#jobs.filter((each) => each.from === from))
        await repeated(`${job.to} is paid`, () => pay(network, job));
    };
    await Promise.all(this.#keys.map(work));
  }

  /** The receivers that do not have exactly one payment. Every member must have the last payment. */
  async countWrongBalances(rpcUrl: string): Promise<number> {
    const network = await this.#connect(rpcUrl);
    let wrong = 0;
    for (const { to } of this.#jobs)
      wrong += Number(satoshiOf(await network.balance(to)) !== satoshiOf(ORDER.amount));
    return wrong;
  }

  [Symbol.dispose](): void {
    this.#folder[Symbol.dispose]();
  }

  #connect(rpcUrl: string): Promise<Network> {
    const options = { store: fileStore(this.#folder.path), trustNode: true };
    return repeated("RPC is served", () => connect(rpcUrl, options));
  }
}
