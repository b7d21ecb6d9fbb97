// A node gets a signature only if it has got all earlier ones of its validator at that height. Otherwise it may lack a
// lock. Two nodes of one validator seldom go on to break that lock, so this check does not wait for it.
// Bound: one entry per signature.

import type { SignPosition } from "../../src/ports.ts";

/** The part of a machine that this check reads. */
interface ObservedMachine {
  readonly options: { readonly index: number };
}

export class WholeHeights {
  readonly #report: (what: string) => void;
  /** By validator and height, then by round and step as one rising number: the nodes that got that signature. */
  readonly #receivers = new Map<string, Map<number, Set<ObservedMachine>>>();

  constructor(report: (what: string) => void) {
    this.#report = report;
  }

  gets(machine: ObservedMachine, { height, round, step }: SignPosition): void {
    const { index } = machine.options;
    const key = `${index}/${height}`;
    const signed = this.#receivers.get(key) ?? new Map<number, Set<ObservedMachine>>();
    const position = 3 * round + step;
    signed.set(position, (signed.get(position) ?? new Set<ObservedMachine>()).add(machine));
    this.#receivers.set(key, signed);
    if ([...signed].some(([earlier, nodes]) => earlier < position && !nodes.has(machine)))
      this.#report(`history: a node of validator ${index} takes over in ${height}/${round}`);
  }
}
