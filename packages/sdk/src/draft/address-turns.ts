// Lets the payments of one address choose their coins one at a time, in the order of the calls. Payments that share no
// address do not wait for each other.

export interface Turn {
  /** Resolves when every earlier turn of these addresses has ended. */
  readonly ready: Promise<unknown>;
  /** Ends the turn, or gives it up before it has come. It may be called again. */
  readonly end: () => void;
}

export class AddressTurns {
  /** For each address with a payment under way: when its last turn will have ended. */
  readonly #last = new Map<string, Promise<unknown>>();

  take(addresses: readonly string[]): Turn {
    const ready = Promise.all(addresses.flatMap((address) => this.#last.get(address) ?? []));
    const own = Promise.withResolvers<void>();
    const ended: Promise<unknown> = Promise.all([ready, own.promise]).then(() => {
      for (const address of addresses)
        if (this.#last.get(address) === ended) this.#last.delete(address);
    });
    for (const address of addresses) this.#last.set(address, ended);
    return { ready, end: () => own.resolve() };
  }
}
