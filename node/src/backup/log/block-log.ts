// The blocks of one chain in a bucket (docs/design/backups.md#the-log).
// - A reader names a block by its hash, and gets that block's ancestors. Names only suggest what to read.
// - A range that cannot be read counts as missing from then on, and another range with its blocks takes its place.
// - Everything in the bucket is untrusted, and every read has a size limit.

import type { Height } from "@timecoin/protocol/types/chain";
import { CodedError, type ErrorCode, reasonOf } from "@timecoin/protocol/types/errors";
import { isRefused } from "../../adapters/s3/refusals.ts";
import type { IdFacts } from "../layout.ts";
import { listOldRanges, listRanges, type Place } from "./list-ranges.ts";
import {
  type BlockAt,
  type BlockId,
  decodeRange,
  hasHashInName,
  isSameBlock,
  keyOf,
  type LoggedBlock,
  MAX_RANGE_BYTES,
  parentOf,
  type Range,
} from "./range.ts";

/** A restore would otherwise spend most of its time waiting. */
const READ_AHEAD = { count: 16, sizeBytes: 8 * 1024 * 1024 };

export interface LogOptions {
  /** Its ranges are preferred. "" is the group without a series. */
  readonly series: string;
  /** The verified backups, the newest first. If set, the log includes the shipped blocks of earlier releases. */
  readonly backups?: readonly IdFacts[] | undefined;
  /** Also lists the ranges that only an old backup or another branch can need. */
  readonly isWhole?: boolean | undefined;
}

/** The blocks of a range up to a height. Its later blocks may be of another branch. */
export interface Step {
  readonly range: Range;
  readonly to: Height;
}

/** A block and its ancestors, as far as the log has them. */
export interface Route {
  readonly top: BlockId;
  /** The newest first. */
  readonly steps: readonly Step[];
  /** The parent of the lowest block; `top` if there is no step. */
  readonly below: BlockId;
}

/** An error that names the way to restore the blocks before the fault. */
export function brokenAfter(intact: Height, code: ErrorCode, reason: string): CodedError {
  // The operator shows only the message.
  return new CodedError(code, `${reason}. This fault does not affect the blocks up to ${intact}`, {
    action: `Put the object back, for example from a copy of the bucket. To give up all later blocks instead, pass --until-height ${intact}.`,
  });
}

export const latestOf = <T extends BlockAt>(blocks: readonly T[]): T | undefined =>
  blocks.reduce<T | undefined>((a, b) => (b.timeMs > (a?.timeMs ?? 0) ? b : a), undefined);

/** Every method throws what the bucket does. */
export class BlockLog {
  readonly place: Place;
  /** As in LogOptions. A restore sets it once it has chosen its backup. */
  series: string;
  readonly #options: LogOptions;
  /** By key. */
  readonly #faults = new Map<string, { readonly range: Range; readonly error: CodedError }>();
  /** Other series, of which the store refuses an object. */
  readonly #refused = new Set<string>();
  /** The highest last block first. */
  #ranges: Range[] = [];
  #lastRead: { readonly key: string; readonly blocks: readonly LoggedBlock[] } | undefined;

  private constructor(place: Place, options: LogOptions) {
    [this.place, this.series, this.#options] = [place, options.series, options];
  }

  static async open(place: Place, options: LogOptions): Promise<BlockLog> {
    const log = new BlockLog(place, options);
    await log.#list();
    return log;
  }

  get ranges(): readonly Range[] {
    return this.#ranges;
  }

  /** The ranges that exist, but could not be used. */
  get faulty(): readonly Range[] {
    const faults = [...this.#faults.values()];
    return faults.flatMap(({ range, error }) => (error.code === "BACKUP_INCOMPLETE" ? [] : range));
  }

  get faultCount(): number {
    return this.#faults.size;
  }

  /** Records a range that this process has written. */
  add(range: Range): void {
    const index = this.#ranges.findIndex(({ height }) => height < range.height);
    this.#ranges.splice(index < 0 ? this.#ranges.length : index, 0, range);
  }

  /** From `top` down to the range that has the height `lowest`, or down to a gap. */
  async route(top: BlockId, lowest: Height = 1, only?: Range["folder"]["kind"]): Promise<Route> {
    const steps: Step[] = [];
    const faults = this.#faults.size;
    let [below, next, open] = [top, 0, [] as Range[]];
    while (below.height >= lowest) {
      const { height } = below;
      for (let range; (range = this.#ranges[next]) && range.height >= height; next++)
        if (range.folder.kind === (only ?? range.folder.kind)) open.push(range);
      open = open.filter(({ firstHeight }) => firstHeight <= height);
      const found = await this.#firstWith(below, open);
      if (this.#faults.size > faults) return await this.route(top, lowest, only);
      if (found === undefined) break;
      steps.push({ range: found.range, to: height });
      below = found.parent;
    }
    return { top, steps, below };
  }

  /**
   * The route from `top`, and then one below each gap. No hash links those to `top`: each begins with the latest block
   * that fits below the gap.
   */
  async *routes(top: BlockId, lowest: Height = 1): AsyncGenerator<Route> {
    for (let next: BlockId | undefined = top; next !== undefined;) {
      const route: Route = await this.route(next, lowest);
      yield route;
      const { height } = route.below;
      if (height < lowest) return;
      const limitMs = route.steps.at(-1)?.range.timeMs ?? Number.POSITIVE_INFINITY;
      next = latestOf(this.#ranges.filter((each) => each.height < height && each.timeMs < limitMs));
    }
  }

  /** The ancestor of `top` at this height, if the log links the two. Its hash may be only a beginning. */
  async ancestor(top: BlockId, height: Height): Promise<BlockId | undefined> {
    const { below } = await this.route(top, height + 1);
    if (below.height >= height) return below.height === height ? below : undefined;
    return await this.blockAt(top, height);
  }

  /** The same, read from its range. */
  async blockAt(top: BlockId, height: Height): Promise<LoggedBlock | undefined> {
    for (;;) {
      const { steps, below } = await this.route(top, height);
      const range = steps.at(-1)?.range;
      if (range === undefined || below.height >= height) return undefined;
      const blocks = await this.read(range);
      if (blocks !== undefined) return blocks[height - range.firstHeight];
    }
  }

  /** The blocks of each step, in the order of `steps`; undefined for a range that cannot be used. */
  async *readAll(
    steps: readonly Step[],
  ): AsyncGenerator<readonly [Range, readonly LoggedBlock[] | undefined]> {
    const queue: Promise<readonly LoggedBlock[] | CodedError>[] = [];
    let [next, queuedBytes] = [0, 0];
    for (const { range, to } of steps) {
      const isFull = (): boolean =>
        queue.length >= READ_AHEAD.count ||
        (queue.length > 1 && queuedBytes > READ_AHEAD.sizeBytes);
      for (let step; !isFull() && (step = steps[next]); next++) {
        const reading = this.#fetch(step.range);
        // It is awaited below, unless the caller stops first.
        reading.catch(() => undefined);
        queue.push(reading);
        queuedBytes += step.range.sizeBytes;
      }
      const blocks = await this.#settle(range, await queue.shift());
      queuedBytes -= range.sizeBytes;
      yield [range, blocks?.slice(0, to + 1 - range.firstHeight)];
    }
  }

  /** Undefined if the range cannot be used. */
  async read(range: Range): Promise<readonly LoggedBlock[] | undefined> {
    return await this.#settle(range, await this.#fetch(range));
  }

  /** Compares the object with the hash in its name, without decoding it. */
  async check(range: Range): Promise<void> {
    const bytes = await this.#download(range);
    if (bytes instanceof CodedError) await this.#drop(range, bytes);
  }

  /** Stops using a range in which the caller has found a fault. */
  async reject(range: Range, cause: unknown): Promise<void> {
    await this.#drop(range, this.#damaged(range, cause));
  }

  /** Why the log has no usable range with this height. */
  faultAt(height: Height): CodedError | undefined {
    const has = ({ firstHeight, height: last }: Range) => firstHeight <= height && height <= last;
    return [...this.#faults.values()].findLast(({ range }) => has(range))?.error;
  }

  async #firstWith(wanted: BlockId, ranges: readonly Range[]) {
    const ownFirst = ({ folder }: Range): number => Number(folder.series !== this.series);
    // Any other range must be read, to see whether it is of this branch.
    const namedFirst = ({ height }: Range): number => Number(height !== wanted.height);
    const ranked = ranges.toSorted(
      (a, b) =>
        ownFirst(a) - ownFirst(b) ||
        namedFirst(a) - namedFirst(b) ||
        a.firstHeight - b.firstHeight ||
        // Of two ranges with the same blocks, the later one may repair the other.
        (a.name < b.name ? 1 : -1),
    );
    for (const range of ranked) {
      const { height, firstHeight, parentHash: blockHash } = range;
      if (height === wanted.height && !isSameBlock(range, wanted)) continue;
      if (height === wanted.height && blockHash !== undefined)
        return { range, parent: { height: firstHeight - 1, blockHash } };
      const blocks = await this.read(range);
      if (blocks === undefined) return undefined;
      const [first, block] = [blocks[0], blocks[wanted.height - firstHeight]];
      if (first && block && isSameBlock(block, wanted)) return { range, parent: parentOf(first) };
    }
    return undefined;
  }

  async #list(): Promise<void> {
    const { backups, isWhole = false } = this.#options;
    const isUsable = (range: Range): boolean => this.#isUsable(range);
    const current = await listRanges(this.place, isUsable, isWhole);
    const old = backups ? await listOldRanges(this.place, isWhole ? [] : backups) : [];
    this.#ranges = [...current, ...old.filter(isUsable)].sort((a, b) => b.height - a.height);
  }

  #isUsable(range: Range): boolean {
    const isFaulty = this.#faults.size > 0 && this.#faults.has(keyOf(range));
    return !isFaulty && !this.#refused.has(range.folder.series);
  }

  async #settle(range: Range, result: readonly LoggedBlock[] | CodedError | undefined) {
    if (result instanceof CodedError) return void (await this.#drop(range, result));
    this.#lastRead = result && { key: keyOf(range), blocks: result };
    return result;
  }

  /** Lists again, because a merge may have replaced the range, or small ranges may still have its blocks. */
  async #drop(range: Range, error: CodedError): Promise<void> {
    this.#faults.set(keyOf(range), { range, error });
    const { series } = range.folder;
    if (error.code === "BACKUP_UNREADABLE" && series !== this.series) this.#refused.add(series);
    await this.#list();
  }

  async #fetch(range: Range): Promise<readonly LoggedBlock[] | CodedError> {
    if (this.#lastRead?.key === keyOf(range)) return this.#lastRead.blocks;
    const bytes = await this.#download(range);
    if (bytes instanceof CodedError) return bytes;
    return await decodeRange(bytes, range, this.#urlOf(range)).catch((cause: unknown) => {
      if (cause instanceof CodedError && cause.code === "FORMAT_VERSION") throw cause;
      return this.#damaged(range, cause);
    });
  }

  async #download(range: Range): Promise<Buffer | CodedError> {
    try {
      const bytes = await this.place.bucket.get(keyOf(range), MAX_RANGE_BYTES);
      if (bytes === undefined)
        return new CodedError("BACKUP_INCOMPLETE", `${this.#urlOf(range)} is missing`);
      return hasHashInName(range, bytes)
        ? bytes
        : this.#damaged(range, "it does not have the hash in its name");
    } catch (cause) {
      if (cause instanceof CodedError && cause.code === "BACKUP_DAMAGED") return cause;
      if (isRefused(cause)) return new CodedError("BACKUP_UNREADABLE", cause.message, { cause });
      throw cause;
    }
  }

  #damaged(range: Range, cause: unknown): CodedError {
    return new CodedError("BACKUP_DAMAGED", `${this.#urlOf(range)}: ${reasonOf(cause)}`);
  }

  #urlOf(range: Range): string {
    return this.place.bucket.nameOf(keyOf(range));
  }
}
