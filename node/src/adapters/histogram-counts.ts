// A histogram that prom-client's registry exposes exactly as it does its own. The library's Histogram builds a key from
// the labels, and another from the bucket's bound, for each value: 4 µs in a daemon, for each payment and each RPC call.

import { invariant } from "@timecoin/protocol/types/errors";

type Labels = Readonly<Record<string, string>>;

interface Counts {
  /** Values by the first bound that they do not exceed. The last element counts the rest. */
  readonly inBucket: number[];
  sum: number;
}

interface Sample {
  readonly metricName: string;
  readonly labels: Readonly<Record<string, string | number>>;
  readonly value: number;
}

export class HistogramCounts {
  readonly name: string;
  readonly #help: string;
  readonly #bounds: readonly number[];
  readonly #series = new Map<Labels, Counts>();

  /** @param bounds ascending. */
  constructor(name: string, help: string, bounds: readonly number[]) {
    this.name = name;
    this.#help = help;
    this.#bounds = bounds;
  }

  /** Makes a series visible. Its labels must be the same object at each call. */
  show(labels: Labels): Counts {
    const known = this.#series.get(labels);
    if (known !== undefined) return known;
    const counts = { inBucket: Array<number>(this.#bounds.length + 1).fill(0), sum: 0 };
    this.#series.set(labels, counts);
    return counts;
  }

  observe(labels: Labels, value: number): void {
    invariant(Number.isFinite(value), "what is observed is a finite number");
    const counts = this.show(labels);
    let bucket = 0;
    while (value > (this.#bounds[bucket] ?? Infinity)) bucket++;
    counts.inBucket[bucket] = (counts.inBucket[bucket] ?? 0) + 1;
    counts.sum += value;
  }

  /** The registry calls it for each scrape. */
  get() {
    const { name } = this;
    const values: Sample[] = [];
    for (const [labels, { inBucket, sum }] of this.#series) {
      let count = 0;
      for (const [bucket, added] of inBucket.entries()) {
        count += added;
        const le = this.#bounds[bucket] ?? "+Inf";
        values.push({ metricName: `${name}_bucket`, labels: { le, ...labels }, value: count });
      }
      values.push({ metricName: `${name}_sum`, labels, value: sum });
      values.push({ metricName: `${name}_count`, labels, value: count });
    }
    return { name, help: this.#help, type: "histogram", values };
  }
}
