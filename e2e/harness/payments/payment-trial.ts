// One payment under seeded faults. The client follows the guide after each result, until the payment is final or
// cancelled. Then the chain must agree with every result that the client got.

import { setTimeout as sleep } from "node:timers/promises";
import { SeededRandom } from "@timecoin/node/test/memory/seeded-random";
import { encodeAddress } from "@timecoin/protocol/crypto/address";
import { generateKeyPair } from "@timecoin/protocol/crypto/pure-keys";
import type { KeyPair } from "@timecoin/sdk";
import { createRpcClient } from "@timecoin/sdk/client/rpc-client";
import { type FaultProxy, pick, type Route } from "./fault-proxy.ts";
import type { Call, Client, Report } from "./payment-clients.ts";
import {
  CALM_TIMEOUT_MS,
  MAX_CALM_CALLS,
  PaymentHistory,
  type Verdict,
} from "./payment-history.ts";
import type { TrialNetwork } from "./trial-network.ts";

export interface TrialResult extends Verdict {
  readonly seed: number;
}

export interface TrialSetup {
  readonly network: TrialNetwork;
  readonly proxy: FaultProxy;
  readonly client: Client;
}

export const COIN = "10";
const FAULTY_TIMEOUT_MS = 8_000;
/** Of the open payments that are cancelled in the next call. */
const CANCEL_PERMILLE = 300;
const FUNDED_AT_ONCE = 150;

class Trial {
  readonly key: KeyPair;
  readonly coins: number;
  readonly #seed: number;
  readonly #setup: TrialSetup;
  readonly #random: SeededRandom;
  readonly #route: Route;
  readonly #terms: Pick<Call, "pin" | "key" | "order" | "fees" | "idempotencyKey">;
  readonly #history: PaymentHistory;
  readonly #rivals: Promise<unknown>[] = [];
  #isCancelling = false;

  constructor(seed: number, setup: TrialSetup) {
    const random = new SeededRandom(seed);
    const { network, proxy } = setup;
    const [{ genesisHash }] = network.direct;
    [this.#seed, this.#setup, this.#random] = [seed, setup, random];
    this.key = generateKeyPair(random.bytes(32));
    this.coins = 1 + random.below(3);
    const to = encodeAddress(random.bytes(20), "testnet");
    this.#terms = {
      pin: random.chance(250) ? { genesis: network.genesisText } : { genesisHash },
      key: { seed: [...this.key.seed], publicKey: [...this.key.publicKey] },
      order: { to, amount: this.coins === 3 && random.chance(300) ? "12" : "1" },
      fees: random.chance(150) ? { fee: "0.05", maxFee: "0.05" } : {},
      idempotencyKey: random.chance(500) ? `order ${seed}` : undefined,
    };
    this.#history = new PaymentHistory(network, this.#terms.order, (log) =>
      proxy.route(new SeededRandom(random.uint32()), network.urls, log),
    );
    this.#route = this.#history.route;
  }

  async run(): Promise<TrialResult> {
    const random = this.#random;
    await this.#addRival();
    this.#route.faultPermille = pick(random, [40, 80, 120]);
    const faultyCalls = 1 + random.below(4);
    for (let call = 0; call < faultyCalls && !this.#history.isDecided; call++)
      await this.#step(true);
    this.#route.heal();
    let isStuck = false;
    for (let call = 0; call < MAX_CALM_CALLS && !this.#history.isDecided && !isStuck; call++)
      isStuck = (await this.#step(false)).some(({ status }) => status === "open");
    await Promise.all(this.#rivals);
    return { seed: this.#seed, ...(await this.#history.judge()) };
  }

  /** Another process pays from the same key. */
  async #addRival(): Promise<void> {
    const { direct, urls } = this.#setup.network;
    const kind = pick(this.#random, ["none", "none", "races", "races", "loses an ancestor"]);
    const node = pick(this.#random, direct);
    const order = { from: this.key, to: node.addressOf(this.key), amount: "1.5" };
    if (kind === "loses an ancestor" && this.coins === 1) {
      const [lost, winner] = [await node.prepare(order), await node.prepare(order)];
      const lagging = createRpcClient(urls.lagging, { timeoutMs: CALM_TIMEOUT_MS });
      await lagging.call("sendrawtransaction", { hex: lost.hex }).catch(String);
      this.#rivals.push(node.submit(winner).catch(String));
      this.#route.divert(urls.lagging, 12);
    } else if (kind === "races") {
      const moment = pick(this.#random, ["listunspent", "sendrawtransaction"]);
      const leadMs = this.#random.below(150);
      this.#route.beforeRequest = async (method) => {
        if (method !== moment || this.#rivals.length > 0) return;
        this.#rivals.push(node.send(order).catch(String));
        await sleep(leadMs);
      };
    }
  }

  /** One call, or two at once with one idempotency key. */
  async #step(isFaulty: boolean): Promise<readonly Report[]> {
    const isKeyed = this.#terms.idempotencyKey !== undefined;
    this.#isCancelling ||= this.#history.open !== undefined && this.#random.chance(CANCEL_PERMILLE);
    const resume = isKeyed || this.#history.open === undefined ? "send" : "submit";
    const actions: Call["action"][] = [this.#isCancelling ? "cancel" : resume];
    if (isKeyed && isFaulty && this.#random.chance(250)) actions.push("send");
    const reports = await Promise.all(actions.map((action) => this.#call(action, isFaulty)));
    this.#history.add(reports);
    if (this.#history.open === undefined) this.#isCancelling = false;
    return reports;
  }

  async #call(action: Call["action"], isFaulty: boolean): Promise<Report> {
    const random = this.#random;
    // A program that is killed in send() without a key has lost its payment, so that is not tried.
    const mayDie = isFaulty && (action !== "send" || this.#terms.idempotencyKey !== undefined);
    const ends = ["timeout", "abort", ...(mayDie ? ["kill", "kill in store"] : [])];
    const end = isFaulty ? pick(random, ends) : "result";
    // The sixth request of a new payment is its submission.
    const atRequest =
      (action === "send" && this.#history.open === undefined ? 5 : 2) + random.below(8);
    const killAt = end === "kill" ? atRequest : undefined;
    const connection = this.#setup.proxy.connection(this.#route, killAt);
    const call: Call = {
      ...this.#terms,
      action,
      url: connection.url,
      payment: this.#history.open,
      timeoutMs: isFaulty
        ? pick(random, end === "timeout" ? [500, 2_000, FAULTY_TIMEOUT_MS] : [FAULTY_TIMEOUT_MS])
        : CALM_TIMEOUT_MS,
      requestTimeoutMs: isFaulty ? pick(random, [500, 5_000, 5_000]) : CALM_TIMEOUT_MS,
      abortAtRequest: end === "abort" ? atRequest : undefined,
      killAtStoreStep: end === "kill in store" ? 5 + random.below(16) : undefined,
    };
    this.#history.log.push(
      `${action} with key ${call.idempotencyKey}, ${call.timeoutMs} ms, ends by ${end}`,
    );
    const report = await this.#setup.client(call, connection);
    connection.kill();
    return report;
  }
}

export interface TrialRange {
  readonly firstSeed: number;
  readonly count: number;
  readonly atOnce: number;
  readonly onResult?: (result: TrialResult) => void;
}

/** A seed has one key, so it can run only once on a network. */
export async function runTrials(setup: TrialSetup, range: TrialRange): Promise<TrialResult[]> {
  const { firstSeed, count, atOnce, onResult } = range;
  const [node] = setup.network.direct;
  const results: TrialResult[] = [];
  async function* funded(): AsyncGenerator<Trial> {
    for (let done = 0; done < count; done += FUNDED_AT_ONCE) {
      const length = Math.min(FUNDED_AT_ONCE, count - done);
      const trials = Array.from({ length }, (_, at) => new Trial(firstSeed + done + at, setup));
      const owners = trials.flatMap(({ key, coins }) => Array(coins).fill(node.addressOf(key)));
      await setup.network.fund(owners as string[], COIN);
      yield* trials;
    }
  }
  const trials = funded();
  const work = async (): Promise<void> => {
    for await (const trial of trials) {
      const result = await trial.run();
      results.push(result);
      onResult?.(result);
    }
  };
  await Promise.all(Array.from({ length: atOnce }, work));
  return results;
}

/** How often each event occurred. */
export function eventCounts(results: readonly TrialResult[]): Readonly<Record<string, number>> {
  const counts: Record<string, number> = {};
  for (const event of results.flatMap(({ events }) => events))
    counts[event] = (counts[event] ?? 0) + 1;
  return counts;
}

export const describeFailure = ({ seed, violations, log }: TrialResult): string =>
  [`seed ${seed}: ${violations.join(", ")}`, ...log].join("\n");
