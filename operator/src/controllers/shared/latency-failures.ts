/**
 * Failures of the latency controller. The network controller reports them, because only it writes the status. A
 * restarting member fails for some seconds, so a failure is reported after a minute. Bound: the networks that are
 * served.
 */
import type { ConditionState } from "../../api/condition.ts";
import type { Clock } from "../../kube/clock.ts";

const GRACE_MS = 60_000;

export class LatencyFailures {
  readonly #clock: Clock;
  readonly #failures = new Map<string, { readonly message: string; readonly sinceMs: number }>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  note(network: string, message: string): void {
    const sinceMs = this.#failures.get(network)?.sinceMs ?? this.#clock.monotonicMs();
    this.#failures.set(network, { message, sinceMs });
  }

  forget(network: string): void {
    this.#failures.delete(network);
  }

  /** Undefined until the failure has lasted for a minute. */
  stateOf(network: string): ConditionState | undefined {
    const failure = this.#failures.get(network);
    if (failure === undefined || this.#clock.monotonicMs() - failure.sinceMs < GRACE_MS)
      return undefined;
    return { status: "False", reason: "LatencyNotSet", message: failure.message };
  }
}
