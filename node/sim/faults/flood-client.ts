// A client that offers all of its payments to one node at once. It keeps to the node's admission window as the RPC
// does: a payment waits while the window is closed, unless it outbids those in it.

import type { Transaction } from "@timecoin/protocol/types/chain";
import type { VirtualClock } from "../../test/memory/virtual-clock.ts";
import type { Coverage } from "../checks/coverage.ts";
import { type Chain, payment } from "../world/chain.ts";
import { paymentsOf, walletsIn } from "../world/flood-payments.ts";
import type { Machine } from "../world/machine.ts";
import type { Flood } from "./plan.ts";

/** More than twice the fee of any other payment. */
const HIGH_FEE = 200_000n;
/** How often it tries a node that is down. */
const DOWN_RETRY_MS = 100;

export interface FloodClientOptions {
  readonly chain: Chain;
  readonly time: VirtualClock;
  readonly machine: Machine;
  readonly coverage: Coverage;
  /**
   * Returns whether the node admits the payment.
   * @param isInWindow false if it passes a closed window.
   */
  readonly submit: (tx: Transaction, isInWindow: boolean) => boolean;
}

export class FloodClient {
  readonly #options: FloodClientOptions;
  readonly #waiting: Transaction[];
  /** Offered once the window has closed. */
  #urgent: Transaction | undefined;
  #timer: { cancel(): void };
  #isStarted = false;

  constructor({ atMs, wallets, depth, outputs, outbids }: Flood, options: FloodClientOptions) {
    this.#options = options;
    const { chain, time } = options;
    const [first = 0, ...others] = walletsIn(wallets);
    const usual = outbids ? others : [first, ...others];
    this.#waiting = usual.flatMap((from) =>
      outputs === 1 ? paymentsOf(chain, from, depth) : payment(chain, { from, to: from, outputs }),
    );
    if (outbids) this.#urgent = payment(chain, { from: first, to: 0, outputs: 1, fee: HIGH_FEE });
    this.#timer = time.startTimer(atMs, () => this.#offer());
  }

  get waiting(): number {
    return this.#waiting.length;
  }

  /** A commit of its node may have opened the window. */
  committed(machine: Machine): void {
    if (machine === this.#options.machine && this.#isStarted) this.#offerIn(0);
  }

  #offerIn(delayMs: number): void {
    this.#timer.cancel();
    if (this.waiting > 0) this.#timer = this.#options.time.startTimer(delayMs, () => this.#offer());
  }

  #offer(): void {
    const { machine, coverage, submit } = this.#options;
    this.#isStarted = true;
    // The process may die at any submission.
    while (machine.node?.driver.admission.isOpen() === true) {
      const tx = this.#waiting.shift();
      if (tx === undefined) return;
      submit(tx, true);
    }
    const admission = machine.node?.driver.admission;
    this.#offerIn(admission?.retryAfterMs() ?? DOWN_RETRY_MS);
    if (admission === undefined) return;
    coverage.count("closedWindows");
    const urgent = this.#urgent;
    if (urgent === undefined || !admission.skipsQueue(urgent)) return;
    coverage.count("outbids");
    this.#urgent = undefined;
    submit(urgent, false);
  }
}
