// Adds ranges to the log. No object is replaced, and a range counts only once it was read back.

import { CodedError, invariant } from "@timecoin/protocol/types/errors";
import { freeDeadBuffers } from "../dead-buffers.ts";
import { putNew } from "../put-new.ts";
import type { BlockLog } from "./block-log.ts";
import { folderOf, type Place } from "./list-ranges.ts";
import { encodeRange, type LoggedBlock, parseRange, RANGE_BYTES, type Range } from "./range.ts";

export interface NewRange {
  readonly series: string;
  readonly kind: "merged" | "small";
  readonly isAfterGap: boolean;
}

/** @throws CodedError BACKUP_DAMAGED, after it has removed an object that the store returns changed. */
export async function writeRange(
  place: Place,
  blocks: readonly LoggedBlock[],
  { series, kind, isAfterGap }: NewRange,
): Promise<Range> {
  const [{ bucket }, folder] = [place, folderOf(place, series, kind)];
  const { name, bytes } = await encodeRange(blocks, isAfterGap);
  const key = folder.prefix + name;
  await putNew(bucket, key, bytes);
  if ((await bucket.get(key, bytes.length))?.equals(bytes) !== true) {
    await Promise.allSettled([bucket.delete(key)]);
    const reason = "the store returns other bytes than it was given";
    throw new CodedError("BACKUP_DAMAGED", `${bucket.nameOf(key)}: ${reason}`);
  }
  freeDeadBuffers(bytes.length);
  const range = parseRange(folder, key, bytes.length);
  invariant(range !== undefined, "a new range has a valid name");
  return range;
}

/** Cuts consecutive blocks into ranges. Call add() for each block, and then finish(). */
export class RangeWriter {
  readonly #log: BlockLog;
  readonly #rangeBytes: number;
  #isAfterGap: boolean;
  #blocks: LoggedBlock[] = [];
  #sizeBytes = 0;

  /** @param rangeBytes overrides RANGE_BYTES with less, for tests. */
  constructor(log: BlockLog, isAfterGap: boolean, rangeBytes = RANGE_BYTES) {
    [this.#log, this.#isAfterGap, this.#rangeBytes] = [log, isAfterGap, rangeBytes];
  }

  async add(block: LoggedBlock): Promise<void> {
    const isNewNote = block.note !== this.#blocks.at(-1)?.note;
    // JSON may escape each character of a note.
    this.#sizeBytes +=
      block.bytes.length + 8 + (isNewNote ? 100 + 6 * (block.note?.length ?? 0) : 0);
    this.#blocks.push(block);
    if (this.#sizeBytes >= this.#rangeBytes) await this.finish("merged");
  }

  /** @param kind `small` lets a later merge add blocks to the rest. */
  async finish(kind: NewRange["kind"]): Promise<void> {
    if (this.#blocks.length === 0) return;
    const { place, series } = this.#log;
    const range = { series, kind, isAfterGap: this.#isAfterGap };
    this.#log.add(await writeRange(place, this.#blocks, range));
    [this.#blocks, this.#sizeBytes, this.#isAfterGap] = [[], 0, false];
  }
}
