// One payment of an application. It follows the guide after each result, and keeps every result, so that the blocks can
// judge them. Only this job pays its receiver.

import { SeededRandom } from "@timecoin/node/test/memory/seeded-random";
import { type KeyPair, satoshiOf } from "@timecoin/sdk";
import { decodePayment } from "@timecoin/sdk/pay/signed-payment";
import type { ChainRecord } from "./chain-record.ts";
import { forward, pick, Route, type RouteOptions, Traffic } from "./fault-proxy.ts";
import type { Call, Client, Report } from "./payment-clients.ts";
import { type TrialNetwork, WAIT_MS } from "./trial-network.ts";

export type Violation = "paid twice" | "untrue result" | "undecided";

export interface Stage {
  readonly network: TrialNetwork;
  readonly client: Client;
}

export interface JobPlan {
  readonly seed: number;
  readonly from: KeyPair;
  readonly to: string;
  readonly isNamed: boolean;
  /** Whether its client has the genesis, until a result cannot be proven. */
  readonly proves?: boolean;
  readonly createdAtMs?: number;
}

export interface Step
  extends Partial<Pick<Call, "action" | "timeoutMs" | "worker">>,
    Partial<Omit<RouteOptions, "urls" | "traffic" | "random">> {
  readonly order?: Partial<Call["order"]>;
  /** The program is killed, and its result is lost. Otherwise the end of the route only aborts the call. */
  readonly isFatal?: boolean;
}

interface Result {
  readonly call: Call;
  readonly report: Report;
  /** The transactions that the report has declared to be never final. */
  readonly excluded: readonly string[];
}

const AMOUNT = "1";
const WORKERS = 4;
/** Of the open or repeated payments that are cancelled in the next call. */
const CANCEL_PERMILLE = 150;
const SHORT_TIMEOUTS_MS = [500, 2_000, 4_000];
/** On a busy machine, a call with a short timeout often ends before it has signed. */
const LONG_MS = 30_000;
const BATCH = 100;

const listPaying = (hexes: Iterable<string>): string[] =>
  [...hexes]
    .map(decodePayment)
    .filter(({ body }) => body.outputs[0]?.value === satoshiOf(AMOUNT))
    .map(({ txid }) => txid);

export class Job {
  readonly plan: JobPlan;
  readonly traffic = new Traffic();
  readonly #random: SeededRandom;
  #results: Result[] = [];
  /** All that the application keeps, and only of a payment without an idempotency key. */
  #hex: string | undefined;
  #isCancelling = false;
  #proves: boolean;

  constructor(plan: JobPlan) {
    [this.plan, this.#random, this.#proves] = [
      plan,
      new SeededRandom(plan.seed),
      plan.proves === true,
    ];
  }

  /** The statuses that its calls have reported since the last restore. */
  get statuses(): readonly Report["status"][] {
    return this.#results.map(({ report }) => report.status);
  }

  /** After a conflict, a named payment goes on. */
  get isDecided(): boolean {
    const ends = ["final", "cancelled", ...(this.plan.isNamed ? [] : ["conflict"])];
    return this.statuses.some((status) => ends.includes(status));
  }

  /** Before a restore or a successor, after which the application repeats the payment. */
  forgetResults(): void {
    this.traffic.log.push("the chain loses its newest blocks");
    this.#results = [];
    this.traffic.responses.clear();
  }

  get #nextAction(): Call["action"] {
    if (this.#isCancelling) return "cancel";
    return this.plan.isNamed || this.#hex === undefined ? "send" : "submit";
  }

  #callOf({ network }: Stage, step: Step): Call {
    const { from, to, isNamed, seed, createdAtMs } = this.plan;
    return {
      action: step.action ?? this.#nextAction,
      genesisHash: network.direct.genesisHash,
      genesis: this.#proves ? network.main.genesisText : undefined,
      key: { seed: [...from.seed], publicKey: [...from.publicKey] },
      order: { to, amount: AMOUNT, ...(createdAtMs && { createdAtMs }), ...step.order },
      idempotencyKey: isNamed ? `order ${seed}` : undefined,
      hex: this.#hex,
      timeoutMs: step.timeoutMs ?? WAIT_MS,
      worker: step.worker,
    };
  }

  /** One call. By default it is the one that the guide asks for, at the archive, and without faults. */
  async call(stage: Stage, step: Step = {}): Promise<void> {
    const [{ urls }, { traffic }, call] = [stage.network, this, this.#callOf(stage, step)];
    const random = new SeededRandom(this.#random.uint32());
    const route = new Route({ urls, traffic, random, nodes: [urls.archive], ...step });
    traffic.log.push(`${call.action} ${JSON.stringify({ ...step, proves: this.#proves })}`);
    const reported = await stage.client(call, route);
    const report: Report = route.killed.aborted && step.isFatal ? { status: "killed" } : reported;
    route.kill();
    this.#note(call, report, route);
  }

  #note(call: Call, report: Report, route: Route): void {
    const { status, hex, message = "" } = report;
    const { log, events, sent } = this.traffic;
    log.push(`=> ${JSON.stringify(report).replace(/[0-9a-f]{200,}/g, "…")}`);
    events.add(status);
    if (status === "final" && report.height === 0) events.add("paid on the earlier chain");
    else if (status === "final" && hex === "") events.add("paid in a pruned block");
    if (status === "conflict" && !report.conflictTxid) events.add("expired");
    if (route.sent.size > 1) events.add("signed again");
    if (hex && !this.plan.isNamed) sent.add((this.#hex = hex));
    // Another send() would be a new payment, which the conflict allows.
    if (status === "conflict" && !this.plan.isNamed) this.#hex ??= [...route.sent].at(-1);
    if (message.includes("CHAIN_UNPROVEN")) this.#proves = false;
    const isUnpaid = status === "refused" && call.action === "send";
    const excluded = listPaying(status === "conflict" ? sent : isUnpaid ? route.sent : []);
    this.#results.push({ call, report, excluded });
  }

  /** One call through the faults, or several at once. */
  async callWithFaults(stage: Stage): Promise<void> {
    const [random, { isNamed }] = [this.#random, this.plan];
    const isOpen = isNamed ? this.traffic.sent.size > 0 : this.#hex !== undefined;
    this.#isCancelling ||= isOpen && random.chance(CANCEL_PERMILLE);
    const steps: Step[] = [
      { action: !isNamed && !isOpen && random.chance(150) ? "prepare" : this.#nextAction },
    ];
    if (isNamed && random.chance(250))
      steps.push({ action: "send", ...(random.chance(300) && { order: { fee: "0.05" } }) });
    if (isNamed && random.chance(50)) steps.push({ action: pick(random, ["find", "cancel"]) });
    if (!isNamed && isOpen && random.chance(150)) steps.push({ action: "submit" });
    if (steps.length > 1) this.traffic.events.add("two runs at once");
    const { archive, pruned } = stage.network.urls;
    const withFaults = (step: Step): Step => ({
      ...step,
      nodes: random.chance(250) ? [pruned] : [archive, pruned],
      faultPermille: pick(random, [10, 40, 80, 120]),
      timeoutMs:
        step.action === "send" && random.chance(600) ? LONG_MS : pick(random, SHORT_TIMEOUTS_MS),
      worker: random.chance(300) ? undefined : random.below(WORKERS),
      killAtRequest: random.chance(500) ? 2 + random.below(pick(random, [8, 24])) : undefined,
      // A program that is killed in send() without a key has lost its payment, so that is not tried.
      isFatal: (isNamed || isOpen) && random.chance(500),
    });
    await Promise.all(steps.map((step) => this.call(stage, withFaults(step))));
  }

  /** Ends the payment without faults. Signed bytes whose coin a restore has undone can only expire or be cancelled. */
  async settle(stage: Stage): Promise<void> {
    const worker = this.#random.below(WORKERS);
    if (!this.isDecided && this.#nextAction === "submit")
      await this.call(stage, { worker, timeoutMs: 1_000 });
    this.#isCancelling ||= !this.isDecided && this.#nextAction === "submit";
    // The second call is for a client that cannot prove its result.
    for (let calls = 0; calls < 2 && !this.isDecided; calls++) await this.call(stage, { worker });
  }

  /** Repeats a payment that has ended long ago, perhaps with another amount under its key. */
  async repeat(stage: Stage): Promise<void> {
    const [random, { archive, pruned }] = [this.#random, stage.network.urls];
    const order = this.plan.isNamed && random.chance(200) ? { amount: "2" } : {};
    const worker = random.below(WORKERS);
    await this.call(stage, {
      order,
      worker,
      nodes: [pick(random, [archive, pruned])],
      timeoutMs: 2_000,
    });
  }

  #isTrue({ call, report, excluded }: Result, chain: ChainRecord): boolean {
    const paid = chain.listOutputsTo(this.plan.to);
    if (excluded.some((txid) => chain.has(txid))) return false;
    if (report.status === "final")
      return paid.some(
        ({ txid, height, blockhash, value }) =>
          txid === report.txid &&
          height === report.height &&
          [blockhash, ""].includes(report.blockhash) &&
          value === satoshiOf(call.action === "send" ? call.order.amount : AMOUNT),
      );
    if (report.status === "conflict" || report.status === "cancelled") {
      const mayBePaid = report.status === "conflict" && this.plan.isNamed;
      return (
        (mayBePaid || paid.length === 0) && (!report.conflictTxid || chain.has(report.conflictTxid))
      );
    }
    return !report.message?.includes("IDEMPOTENCY_MISMATCH") || call.order.amount !== AMOUNT;
  }

  /** @param isOver whether the payment must have ended. */
  listViolations(chain: ChainRecord, isOver = true): Violation[] {
    const found: [Violation, boolean][] = [
      ["paid twice", chain.listOutputsTo(this.plan.to).length > 1],
      ["untrue result", this.#results.some((result) => !this.#isTrue(result, chain))],
      ["undecided", isOver && !this.isDecided],
    ];
    return found.flatMap(([violation, holds]) => (holds ? [violation] : []));
  }
}

/** Submits again every transaction that has ever left a client of these jobs. */
export async function replay({ urls }: TrialNetwork, jobs: readonly Job[]): Promise<void> {
  const calls = jobs
    .flatMap(({ traffic }) => [...traffic.sent])
    .map((hex, id) => ({ jsonrpc: "2.0", id, method: "sendrawtransaction", params: { hex } }));
  for (let at = 0; at < calls.length; at += BATCH) {
    const url = at % (2 * BATCH) === 0 ? urls.archive : urls.pruned;
    const response = await forward(url, JSON.stringify(calls.slice(at, at + BATCH)));
    if (!response?.startsWith("[")) throw new Error(`${url} has refused a replay: ${response}`);
  }
}

/** @throws Error with the logs of the first jobs that have a violation. */
export async function judge(
  chain: ChainRecord,
  jobs: readonly Job[],
  isOver = true,
): Promise<void> {
  await chain.update();
  const failures = jobs.flatMap((job) => {
    const violations = job.listViolations(chain, isOver);
    if (violations.length === 0) return [];
    const paid = chain
      .listOutputsTo(job.plan.to)
      .map(({ txid, height }) => `block ${height} pays by ${txid}`);
    return [`seed ${job.plan.seed}: ${violations.join()}`, ...job.traffic.log, ...paid].join("\n");
  });
  if (failures.length > 0)
    throw new Error([`${failures.length} payments failed`, ...failures.slice(0, 3)].join("\n\n"));
}

/** How many jobs went through each event. */
export function countEvents(jobs: readonly Job[]): Readonly<Record<string, number>> {
  const events = Map.groupBy(
    jobs.flatMap(({ traffic }) => [...traffic.events]),
    (event) => event,
  );
  return Object.fromEntries([...events].map(([event, all]) => [event, all.length]));
}
