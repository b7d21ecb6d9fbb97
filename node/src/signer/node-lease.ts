// Gives the signer to one connection at a time: the first that gets a signature, until it closes or
// is silent. That keeps two nodes from taking heights from each other. Safety is signer-guard.ts's.

/** An idle node requests the status every second. */
export const LEASE_MS = 5_000;

export class NodeLease {
  #holder: object | undefined;
  #heardAtMs = 0;

  /** Whether another connection than this one holds it. */
  excludes(connection: object, nowMs: number): boolean {
    return this.isHeld(nowMs) && this.#holder !== connection;
  }

  isHeld(nowMs: number): boolean {
    return this.#holder !== undefined && nowMs - this.#heardAtMs < LEASE_MS;
  }

  take(connection: object, nowMs: number): void {
    this.#holder = connection;
    this.#heardAtMs = nowMs;
  }

  heard(connection: object, nowMs: number): void {
    if (this.#holder === connection) this.#heardAtMs = nowMs;
  }

  closed(connection: object): void {
    if (this.#holder === connection) this.#holder = undefined;
  }
}
