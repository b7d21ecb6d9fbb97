// The write-ahead log of the current height. It stores each block once, although a locked block is proposed again in
// every round, and holds at most MAX_LOG_BYTES.
//
// A full log accepts nothing until the next height. The node then follows the height without voting: later inputs
// would be missing from a replay, so no signature may depend on them. The log covers all that was signed, so no lock
// is forgotten. After a restart the node resumes where the log ends.

import { toHex } from "@timecoin/protocol/codec/hex";
import type { Block, HashHex } from "@timecoin/protocol/types/chain";
import type { Input, TimedInput } from "../../consensus/api.ts";
import type { Log, Wal } from "../../ports.ts";
import { decodeWalRecord, encodeWalRecord } from "./wal-record.ts";

/**
 * A failed round writes 2 KiB with four validators, 40 KiB with 100 and 100 KiB with 256. So this holds about 2,000
 * rounds or more, and late rounds take 10 s each. A Byzantine leader adds up to two blocks of 1 MiB; if a third of
 * the leaders do, it holds 280 rounds. A replay reads the whole log, so it must fit in memory.
 */
const MAX_LOG_BYTES = 192 * 1024 * 1024;

export interface HeightLogOptions {
  readonly wal: Pick<Wal, "append" | "height">;
  readonly log: Pick<Log, "error">;
  /** For tests: less than MAX_LOG_BYTES. */
  readonly maxLogBytes?: number;
}

export class HeightLog {
  readonly #options: HeightLogOptions;
  readonly #maxBytes: number;
  /** The blocks that it holds. */
  readonly #blocks = new Map<HashHex, Block>();
  #sizeBytes = 0;
  #isFull = false;

  constructor(options: HeightLogOptions) {
    this.#options = options;
    this.#maxBytes = options.maxLogBytes ?? MAX_LOG_BYTES;
  }

  /** An input of this height was not logged, so nothing more may be signed. */
  get isFull(): boolean {
    return this.#isFull;
  }

  /** A height begins, with an empty log or with one that is read next. */
  begin(): void {
    this.#blocks.clear();
    this.#sizeBytes = 0;
    this.#isFull = false;
  }

  append(timed: TimedInput): void {
    if (this.#isFull) return;
    const { wal, log } = this.#options;
    const record = encodeWalRecord(timed, this.#blocks);
    if (record === undefined) return;
    if (this.#sizeBytes + record.length > this.#maxBytes) {
      this.#isFull = true;
      log.error(
        { code: "WAL_TOO_LARGE", height: wal.height, sizeBytes: this.#sizeBytes },
        "the write-ahead log of this height is full: following it without a vote, signing again from the next one on",
      );
      return;
    }
    wal.append(record);
    this.#note(timed.input, record);
  }

  /** The next record of a log that is replayed. */
  read(record: Uint8Array): TimedInput {
    // A copy: what is read from it may be kept, and must not keep the whole file in memory.
    const timed = decodeWalRecord(record.slice(), this.#blocks);
    this.#note(timed.input, record);
    return timed;
  }

  #note(input: Input, record: Uint8Array): void {
    this.#sizeBytes += record.length;
    if (input.type === "proposal")
      this.#blocks.set(toHex(input.message.proposal.blockHash), input.message.block);
    if (input.type === "blockBuilt") this.#blocks.set(toHex(input.blockHash), input.block);
  }
}
