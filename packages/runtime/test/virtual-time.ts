// Time that moves only when a test or the simulator moves it. Timers fire in time order, ties in the order in which
// they were started, so a run depends only on its inputs. Each program's virtual clock adds its own interface to it.

class Entry {
  readonly atMs: number;
  readonly order: number;
  fire: (() => void) | undefined;

  constructor(atMs: number, order: number, fire: () => void) {
    this.atMs = atMs;
    this.order = order;
    this.fire = fire;
  }

  cancel(): void {
    this.fire = undefined;
  }
}

const before = (a: Entry, b: Entry): boolean =>
  a.atMs < b.atMs || (a.atMs === b.atMs && a.order < b.order);

export class VirtualTime {
  readonly #heap: Entry[] = [];
  #monotonicMs = 0;
  #started = 0;

  monotonicMs(): number {
    return this.#monotonicMs;
  }

  /** The number of timers that have neither fired nor been cancelled. */
  get pending(): number {
    return this.#heap.filter(({ fire }) => fire !== undefined).length;
  }

  startTimer(delayMs: number, fire: () => void): { cancel(): void } {
    const entry = new Entry(this.#monotonicMs + Math.max(0, delayMs), this.#started++, fire);
    this.#push(entry);
    return entry;
  }

  /** Fires the earliest timer and moves the time to it; false if none is due by `limitMs`. */
  next(limitMs = Number.POSITIVE_INFINITY): boolean {
    const entry = this.#top();
    if (entry?.fire === undefined || entry.atMs > limitMs) return false;
    const { fire } = entry;
    this.#pop();
    entry.fire = undefined;
    this.#monotonicMs = entry.atMs;
    fire();
    return true;
  }

  /** Fires all timers up to `atMs`, also those started on the way, and moves the time there. */
  runUntil(atMs: number): void {
    while (this.next(atMs));
    this.#monotonicMs = Math.max(this.#monotonicMs, atMs);
  }

  /** The earliest timer that was not cancelled. */
  #top(): Entry | undefined {
    while (this.#heap[0] !== undefined && this.#heap[0].fire === undefined) this.#pop();
    return this.#heap[0];
  }

  #push(entry: Entry): void {
    const heap = this.#heap;
    let at = heap.push(entry) - 1;
    while (at > 0) {
      const parentAt = (at - 1) >> 1;
      const parent = heap[parentAt];
      if (parent === undefined || !before(entry, parent)) break;
      heap[at] = parent;
      at = parentAt;
    }
    heap[at] = entry;
  }

  #pop(): Entry | undefined {
    const heap = this.#heap;
    const top = heap[0];
    const last = heap.pop();
    if (top === undefined || last === undefined || heap.length === 0) return top;
    let at = 0;
    for (;;) {
      const childAt = this.#earlierChild(at);
      const child = heap[childAt];
      if (child === undefined || !before(child, last)) break;
      heap[at] = child;
      at = childAt;
    }
    heap[at] = last;
    return top;
  }

  #earlierChild(at: number): number {
    const [left, right] = [this.#heap[2 * at + 1], this.#heap[2 * at + 2]];
    const rightIsEarlier = left !== undefined && right !== undefined && before(right, left);
    return 2 * at + (rightIsEarlier ? 2 : 1);
  }
}
