// Counts how often each fault took effect, as evidence for faults that no round trip shows, such as
// a Byzantine vote or a slow disk. A fault is identified by its spec object.

export class Hits {
  readonly #counts = new WeakMap<object, number>();
  readonly #named = new WeakMap<object, Record<string, number>>();

  /** @param effect the setting that took effect, if a fault can have several. */
  add(specs: readonly object[], effect?: string): void {
    for (const spec of specs) this.#counts.set(spec, this.of(spec) + 1);
    if (effect !== undefined) this.count(specs, effect);
  }

  /** Increments a named counter without counting a hit. */
  count(specs: readonly object[], name: string): void {
    for (const spec of specs) {
      const named = this.#named.get(spec) ?? {};
      named[name] = (named[name] ?? 0) + 1;
      this.#named.set(spec, named);
    }
  }

  of(spec: object): number {
    return this.#counts.get(spec) ?? 0;
  }

  countsOf(spec: object): Readonly<Record<string, number>> {
    return { ...this.#named.get(spec) };
  }
}
