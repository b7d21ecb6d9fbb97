// What a client has sent and reported during one payment, and the check of those reports against the chain.

import { fromHex } from "@timecoin/protocol/codec/hex";
import { txSignBytes } from "@timecoin/protocol/codec/sign-bytes";
import { verifySignature } from "@timecoin/protocol/crypto/verify/verify";
import { type OpenPayment, satoshiOf } from "@timecoin/sdk";
import { decodePayment } from "@timecoin/sdk/pay/signed-payment";
import { waitFor } from "../../../tools/programs/wait-for.ts";
import type { Route } from "./fault-proxy.ts";
import type { Call, Report } from "./payment-clients.ts";
import type { TrialNetwork } from "./trial-network.ts";

export const VIOLATIONS = ["paid twice", "untrue result", "undecided", "wrong network"] as const;
export type Violation = (typeof VIOLATIONS)[number];

export interface Verdict {
  readonly violations: readonly Violation[];
  /** The faults, the statuses that the client reported, and what else the payment went through. */
  readonly events: readonly string[];
  readonly log: readonly string[];
}

/** For a call without faults. It is long enough to detect only a hang. */
export const CALM_TIMEOUT_MS = 120_000;
/** After the faults: one call to learn that the payment is excluded, and one to pay. A rival may cost a third. */
export const MAX_CALM_CALLS = 3;

export class PaymentHistory {
  readonly route: Route;
  readonly log: string[] = [];
  readonly #network: TrialNetwork;
  readonly #order: Call["order"];
  readonly #events: string[] = [];
  readonly #reports: Report[] = [];
  /** Transactions that had left the client when a result reported that nothing is paid. */
  readonly #declaredUnpaid = new Set<string>();
  #open: OpenPayment | undefined;

  constructor(
    network: TrialNetwork,
    order: Call["order"],
    openRoute: (log: (line: string) => void) => Route,
  ) {
    [this.#network, this.#order] = [network, order];
    this.route = openRoute((line) => void this.log.push(`  ${line}`));
  }

  /** The payment that the client must resume or cancel. */
  get open(): OpenPayment | undefined {
    return this.#open;
  }

  get isDecided(): boolean {
    return this.#reports.some(({ status }) => status === "final" || status === "cancelled");
  }

  /** Adds the result of one call, or of two calls that ran at once. */
  add(reports: readonly Report[]): void {
    if (reports.length > 1) this.#events.push("two runs at once");
    for (const report of reports) {
      this.#reports.push(report);
      this.#events.push(report.status);
      this.log.push(`=> ${JSON.stringify(report).replace(/[0-9a-f]{200,}/g, "…")}`);
      if (report.status === "open") this.#open = report.payment;
      if (report.status !== "unpaid" && report.status !== "conflict") continue;
      // The other run may still be paying.
      if (reports.length > 1) continue;
      this.#open = undefined;
      for (const hex of this.route.seen) this.#declaredUnpaid.add(decodePayment(hex).txid);
    }
  }

  /** Submits every transaction that ever left the client, and waits until none is pending. */
  async replay(): Promise<void> {
    const { direct } = this.#network;
    await this.route.drain();
    const [node] = direct;
    for (const hex of this.route.seen) await node.call("sendrawtransaction", { hex }).catch(String);
    const txids = [...this.route.seen].map((hex) => decodePayment(hex).txid);
    await waitFor("no transaction is pending", CALM_TIMEOUT_MS, async () => {
      const states = await Promise.all(txids.map((txid) => this.#stateOf(txid)));
      return states.includes("pending") ? { waiting: states.join() } : { done: undefined };
    });
  }

  #stateOf(txid: string): Promise<string> {
    const found = this.#network.direct[0].call("gettransactionfinality", { txid });
    return found.then(({ status }) => status, String);
  }

  async #isTrue(report: Report, paid: readonly string[]): Promise<boolean> {
    if (report.status === "final") return paid.includes(report.txid);
    if (!("conflictTxid" in report)) return true;
    const { conflictTxid: txid } = report;
    const wait = this.#network.direct[0].call("waitfortransaction", {
      txid,
      timeoutMs: 5_000,
    });
    const isFinal = await wait.then(Boolean, () => false);
    return isFinal && !paid.includes(txid) && (report.status === "conflict" || paid.length === 0);
  }

  async judge(): Promise<Verdict> {
    await this.replay();
    const [node, other] = this.#network.direct;
    // The other validator may have reported a block first.
    const top = await other.call("getblockcount");
    await waitFor("both validators have the block", CALM_TIMEOUT_MS, async () =>
      (await node.call("getblockcount")) >= top ? { done: undefined } : { waiting: `${top}` },
    );
    const { to } = this.#order;
    const paid = (await node.call("listunspent", { address: to })).map(({ txid }) => txid);
    this.log.push(`the receiver has the coins of: ${paid.join(", ")}`);
    const seen = [...this.route.seen].map(decodePayment);
    const truths = await Promise.all(this.#reports.map((report) => this.#isTrue(report, paid)));
    const paying = seen.filter(
      ({ body }) => body.outputs[0]?.value === satoshiOf(this.#order.amount),
    );
    if (paying.length > 1) this.#events.push("built again");
    if (this.#reports.some((one) => one.status === "open" && one.payment.ancestors !== undefined))
      this.#events.push("spent pending change");
    const found: Record<Violation, boolean> = {
      "paid twice": paid.length > 1,
      "untrue result":
        truths.includes(false) || paid.some((txid) => this.#declaredUnpaid.has(txid)),
      undecided: !this.isDecided,
      "wrong network": seen.some(
        ({ txid, witnesses: [witness] }) =>
          !witness ||
          !verifySignature(
            witness.signature,
            txSignBytes(fromHex(node.genesisHash), fromHex(txid)),
            witness.publicKey,
          ),
      ),
    };
    const violations = VIOLATIONS.filter((violation) => found[violation]);
    const events = [...this.#events, ...this.route.faults];
    return { violations, events, log: this.log };
  }
}
