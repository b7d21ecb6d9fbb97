// The positions of the payments of many addresses up to a height, in the order of the chain. It reads the history's
// index of each address, so its cost does not depend on the payments of others. After a short gap, it is cheaper to scan
// the gap for the addresses that were paid, so a long list tries that first, at a fraction of the other cost.

import type { Height } from "@timecoin/protocol/types/chain";
import { addressNamed, type ChainPosition, type PaymentHistory } from "../../history/api.ts";

/** Most addresses have few payments, so only one that has proven busy gets a long page. */
const FIRST_PAGE = 4;
const LATER_PAGE = 32;
/** One call of read() ends at either bound. */
const READS = 64;
const LOOKUPS = 1_024;
/** To read the index of one address costs several times as much as to scan this many coins. */
const SCANNED_PER_ADDRESS = 16;
/** A position has two bytes in the history. As one number, it takes a fifth of the memory. */
const POSITIONS = 2 ** 16;

/** What is known of one address. */
interface Run {
  readonly name: string;
  /** The next one is last. */
  readonly keys: number[];
  readonly hasMore: boolean;
}

interface Scan {
  readonly names: ReadonlySet<string>;
  readonly paid: Set<string>;
  next: ChainPosition | undefined;
  coinsLeft: number;
}

const keyOf = (run: Run | undefined): number => run?.keys.at(-1) ?? Infinity;

export class PositionMerge {
  readonly to: Height;
  readonly #history: PaymentHistory;
  #scan: Scan | undefined;
  #unread: Iterator<string> | undefined;
  /** Addresses whose page is used up. */
  readonly #exhausted: string[] = [];
  /** A binary heap by the next position. */
  readonly #heap: Run[] = [];
  #lastKey = -1;

  /** @param arePaid whether each address is known to have a payment. */
  constructor(history: PaymentHistory, names: ReadonlySet<string>, to: Height, arePaid: boolean) {
    this.#history = history;
    this.#unread = names.values();
    this.to = to;
    const coinsLeft = SCANNED_PER_ADDRESS * names.size;
    if (!arePaid && names.size > READS)
      this.#scan = { names, paid: new Set(), next: undefined, coinsLeft };
  }

  /** Whether an address that is not in the heap may have the next payment. */
  get mustRead(): boolean {
    if (this.#unread !== undefined) return true;
    return this.#exhausted.length > 0 && keyOf(this.#heap[0]) > this.#lastKey;
  }

  /** Reads pages from `start` on, side by side. Returns the share of its bounds that it used. @throws as the history. */
  async read(start: ChainPosition): Promise<number> {
    if (this.#scan !== undefined) {
      await this.#scanFurther(this.#scan, start);
      return 1;
    }
    const isFirst = this.#unread !== undefined;
    const names = isFirst ? this.#takeUnread(start.height) : this.#exhausted.splice(-READS);
    const limit = isFirst ? FIRST_PAGE : LATER_PAGE;
    const readOne = async (name: string): Promise<void> => {
      const found = await this.#history.positions(addressNamed(name), start, this.to, limit);
      const keys = found.map(({ height, position }) => height * POSITIONS + position).reverse();
      if (keys.length > 0) this.#push({ name, keys, hasMore: keys.length === limit });
    };
    await Promise.all(names.map(readOne));
    return this.#unread === undefined ? names.length / READS : 1;
  }

  /** Undefined at the end. A payment comes once for each of its addresses. Call it only while mustRead is false. */
  next(): ChainPosition | undefined {
    const run = this.#pop();
    const key = run?.keys.pop();
    if (run === undefined || key === undefined) return undefined;
    if (run.keys.length > 0) this.#push(run);
    else if (run.hasMore) this.#exhausted.push(run.name);
    this.#lastKey = key;
    return { height: Math.floor(key / POSITIONS), position: key % POSITIONS };
  }

  async #scanFurther(scan: Scan, start: ChainPosition): Promise<void> {
    const { names, next } = await this.#history.scan(scan.next ?? start, this.to);
    for (const name of names) if (scan.names.has(name)) scan.paid.add(name);
    scan.next = next;
    scan.coinsLeft -= names.length;
    if (next === undefined) this.#unread = scan.paid.values();
    if (next === undefined || scan.coinsLeft < 0) this.#scan = undefined;
  }

  #takeUnread(fromHeight: Height): string[] {
    const names: string[] = [];
    for (let lookups = 0; lookups < LOOKUPS && names.length < READS; lookups++) {
      const next = this.#unread?.next();
      if (next === undefined || next.done === true) {
        this.#unread = undefined;
        break;
      }
      if (!this.#history.isQuiet(addressNamed(next.value), fromHeight)) names.push(next.value);
    }
    return names;
  }

  #push(run: Run): void {
    const heap = this.#heap;
    let at = heap.length;
    for (let parent = (at - 1) >> 1; at > 0 && keyOf(heap[parent]) > keyOf(run);) {
      heap[at] = heap[parent] ?? run;
      [at, parent] = [parent, (parent - 1) >> 1];
    }
    heap[at] = run;
  }

  #pop(): Run | undefined {
    const heap = this.#heap;
    const [first, last] = [heap[0], heap.pop()];
    if (last === undefined || last === first) return first;
    let at = 0;
    for (;;) {
      const left = 2 * at + 1;
      const child = keyOf(heap[left + 1]) < keyOf(heap[left]) ? left + 1 : left;
      if (keyOf(heap[child]) >= keyOf(last)) break;
      heap[at] = heap[child] ?? last;
      at = child;
    }
    heap[at] = last;
    return first;
  }
}
