// Copies a chain's new blocks to the bucket (docs/design/backups.md#continuous-backup).
// - It keeps no state outside the bucket, and holds one response of a node in memory.
// - No failure of a node or of the bucket ends it.
// - If no node can continue the bucket's chain, it makes a backup. Meanwhile it ships the blocks after that backup, or
//   they could be pruned before a long backup ends.

import { setTimeout as pause } from "node:timers/promises";
import { CodedError } from "@timecoin/protocol/types/errors";
import type { Backup, LastBlock, ShippingStatus } from "@timecoin/sdk/node/backup";
import { BEHIND_ACTION, FRESH_MS, whyBehind } from "../behind.ts";
import { type CreateOptions, createBackup } from "../create.ts";
import { BlockLog } from "../log/block-log.ts";
import { deleteMerged, mergeSmall } from "../log/merge.ts";
import { lastBlockOf } from "../log/range.ts";
import { writeRange } from "../log/write-ranges.ts";
import type { Repository } from "../repository.ts";
import { blocksAfter, type SentBlocks, type SourceOptions } from "../source.ts";
import {
  continuationOf,
  hasLostBackup,
  NO_BACKUP,
  type NoPosition,
  type Position,
  positionOf,
} from "./position.ts";

/** How often small ranges are merged, and the position is checked, which finds a deleted range. */
const UPKEEP_MS = 3_600_000;
/** After this silence, the next node is asked. */
const IDLE_MS = 5_000;
/** How often the backup below the shipped blocks is looked for, which finds an emptied bucket. */
const FIND_BACKUP_MS = 30_000;
/** A backup loads its node, so the next one begins only this many intervals after its end. */
const INTERVALS_BEFORE_NEXT_FULL = 12;

type Source = Omit<SourceOptions, "signal">;

export interface ShipperOptions
  extends Pick<
    CreateOptions,
    "series" | "keep" | "keepForMs" | "discardOldBlocks" | "signal" | "rangeBytes"
  > {
  readonly repository: Repository;
  /** At least one. */
  readonly sources: readonly Source[];
  readonly intervalMs: number;
  /** Called for each object, because the note may change. */
  readonly note: () => string | undefined;
  /** Gets a line for each event that a person should know of. */
  readonly log: (line: string) => void;
}

/** A node whose last block is in the bucket. */
interface Level {
  readonly source: Source;
  readonly last: LastBlock;
}

/** A node that can continue the bucket's chain only with a backup. */
interface Gap extends Pick<SentBlocks, "about"> {
  readonly source: Source;
  readonly reason: string;
}

export class Shipper {
  readonly #options: ShipperOptions;
  /** The next to ask comes first. */
  #sources: readonly Source[];
  #position: Position | NoPosition | undefined;
  #checkedAtMs = 0;
  #foundBackupAtMs = 0;
  #completeAtMs = performance.now();
  #shipped: LastBlock | undefined;
  #full: { readonly reason: string; readonly ended: Promise<void> } | undefined;
  #lastFull: Backup | undefined;
  #fullEndedAtMs = Number.NEGATIVE_INFINITY;
  readonly #startedAtMs = performance.now();
  #fullFailure: CodedError | undefined;
  #failure: CodedError | undefined;
  /** Aborted by an error of the backup that has no code. */
  readonly #broken = new AbortController();

  constructor(options: ShipperOptions) {
    this.#options = options;
    this.#sources = options.sources;
  }

  status(): ShippingStatus {
    const failure = this.#failure ?? this.#fullFailure;
    return {
      shipped: this.#shipped,
      lagSeconds: Math.round(performance.now() - this.#completeAtMs) / 1_000,
      fullBackupReason: this.#full?.reason,
      fullBackup: this.#lastFull,
      failure: failure && { code: failure.code, message: failure.message },
    };
  }

  /** Returns after the signal, once an unfinished backup has removed its objects. */
  async run(): Promise<void> {
    const { intervalMs } = this.#options;
    const signal = AbortSignal.any([this.#options.signal, this.#broken.signal]);
    const rest = (ms: number) => pause(ms, undefined, { signal }).catch(() => undefined);
    const upkeep = (async () => {
      for (await rest(UPKEEP_MS); !signal.aborted; await rest(UPKEEP_MS)) await this.upkeep();
    })().catch((error: unknown) => this.#broken.abort(error));
    while (!signal.aborted) {
      const dueAtMs = performance.now() + intervalMs;
      const hasMore = await this.step();
      await rest(hasMore ? 0 : Math.max(0, dueAtMs - performance.now()));
    }
    await Promise.all([upkeep, this.fullBackupEnded()]);
    this.#broken.signal.throwIfAborted();
  }

  /** Runs beside step(). A failure changes nothing that the next run or backup would not repair. */
  async upkeep(): Promise<void> {
    const { repository, series, rangeBytes, signal } = this.#options;
    const shipped = this.#shipped;
    if (shipped === undefined || this.#full !== undefined) return;
    try {
      const log = await BlockLog.open(repository, { series: series ?? "" });
      await mergeSmall(log, shipped, rangeBytes);
      const found = await positionOf(repository, series);
      const isShort = "reason" in found || found.last.blockTime < shipped.blockTime;
      if (isShort && this.#full === undefined) this.#position = undefined;
      await deleteMerged(log);
    } catch (error) {
      if (!(error instanceof CodedError)) throw error;
      if (!signal.aborted) this.#warn(error);
    }
  }

  async fullBackupEnded(): Promise<void> {
    await this.#full?.ended;
  }

  /** Ships at most one object, or begins a backup. Returns whether the node has further blocks. */
  async step(): Promise<boolean> {
    try {
      const startedAtMs = performance.now();
      const hasMore = await this.#ship(await this.#currentPosition(), startedAtMs);
      if (this.#failure !== undefined) this.#options.log("shipping works again");
      this.#failure = undefined;
      return hasMore;
    } catch (error) {
      if (this.#options.signal.aborted) return false;
      if (!(error instanceof CodedError)) throw error;
      if (error.code !== this.#failure?.code) this.#warn(error);
      this.#failure = error;
      return false;
    }
  }

  async #currentPosition(): Promise<Position | NoPosition> {
    const { repository, series, log } = this.#options;
    if (
      this.#position !== undefined &&
      performance.now() - this.#foundBackupAtMs > FIND_BACKUP_MS
    ) {
      if (await hasLostBackup(repository, this.#position)) this.#position = undefined;
      this.#foundBackupAtMs = performance.now();
    }
    if (this.#position !== undefined) return this.#position;
    const position = await positionOf(repository, series);
    const last = "last" in position ? position.last : undefined;
    if (last !== undefined && last.blockHash !== this.#shipped?.blockHash)
      log(`shipping the blocks after ${last.height}`);
    [this.#position, this.#shipped, this.#checkedAtMs] = [position, last, performance.now()];
    this.#foundBackupAtMs = this.#checkedAtMs;
    return position;
  }

  /** Asks the nodes in turn, until one has the next block. */
  async #ship(position: Position | NoPosition, startedAtMs: number): Promise<boolean> {
    const errors: CodedError[] = [];
    const gaps: Gap[] = [];
    const level: Level[] = [];
    for (const source of this.#sources) {
      const received = await this.#receive(source, position).catch((error: unknown) => {
        if (!(error instanceof CodedError)) throw error;
        errors.push(error);
      });
      const found = received && continuationOf(position, received);
      if (received !== undefined && found === "Follows" && "last" in position) {
        const hasMore = await this.#write(position, received);
        // Another node may be further ahead.
        if (Date.now() - Date.parse(received.about.blockTime) > FRESH_MS) this.#askLast(source);
        if (!hasMore) await this.#completeBy([{ source, last: received.about }], startedAtMs);
        if (!hasMore) this.#beginOwnSeries(source, startedAtMs);
        return hasMore;
      }
      this.#askLast(source);
      if (received === undefined) continue;
      if (typeof found === "object") gaps.push({ source, ...found, about: received.about });
      if (found === "Same") level.push({ source, last: received.about });
    }
    // A backup can add only the blocks that its node keeps.
    const [gap] = gaps.toSorted((a, b) => a.about.firstHeight - b.about.firstHeight);
    if (gap !== undefined) return await this.#closeGap(position, gap, startedAtMs);
    if (level[0] === undefined)
      throw errors[0] ?? new CodedError("BACKUP_SOURCE_FAILED", "every node is behind the bucket");
    await this.#completeBy(level, startedAtMs);
    this.#beginOwnSeries(level[0].source, startedAtMs);
    return false;
  }

  /** @throws CodedError BACKUP_SOURCE_*, BACKUP_FOREIGN. */
  async #receive(source: Source, position: Position | NoPosition): Promise<SentBlocks> {
    const { repository, signal } = this.#options;
    const after = "last" in position ? position.last.height : Number.MAX_SAFE_INTEGER;
    const sent = await blocksAfter({ ...source, signal, idleMs: IDLE_MS }, after);
    if (sent.about.genesisHash === repository.genesisHash) return sent;
    throw new CodedError("BACKUP_FOREIGN", `node ${source.from.origin} has another genesis hash`);
  }

  /** Returns whether the node has further blocks. */
  async #write(position: Position, { about, blocks }: SentBlocks): Promise<boolean> {
    const { repository, series = "" } = this.#options;
    const [{ backup, isAfterGap = false }, note] = [position, this.#options.note()];
    const noted = blocks.map((block) => ({ ...block, note }));
    const range = await writeRange(repository, noted, { series, kind: "small", isAfterGap });
    // A backup that has begun or failed meanwhile has replaced the position.
    if (this.#position === position) {
      this.#position = { last: lastBlockOf(range), ...(backup && { backup }) };
      if (backup !== undefined) this.#shipped = this.#position.last;
    }
    return range.height < about.height;
  }

  /** @throws CodedError BACKUP_SOURCE_* unless one of these nodes is known to have the chain's last block. */
  async #completeBy(nodes: readonly Level[], atMs: number): Promise<void> {
    const { signal } = this.#options;
    const reasons: string[] = [];
    for (const { source, last } of nodes) {
      const reason = await whyBehind({ ...source, signal, idleMs: IDLE_MS }, last);
      if (reason === undefined) return this.#completeAt(atMs);
      reasons.push(reason);
    }
    throw new CodedError("BACKUP_SOURCE_FAILED", reasons.join("; "), { action: BEHIND_ACTION });
  }

  /** The blocks after an unfinished backup cannot be restored yet. */
  #completeAt(atMs: number): void {
    if (this.#position === undefined || !("backup" in this.#position)) return;
    [this.#completeAtMs, this.#fullFailure] = [atMs, undefined];
  }

  #askLast(source: Source): void {
    this.#sources = [...this.#sources.filter((other) => other !== source), source];
  }

  /** Returns whether the next step can follow at once. */
  async #closeGap(
    position: Position | NoPosition,
    { source, reason }: Gap,
    startedAtMs: number,
  ): Promise<boolean> {
    const { intervalMs, log } = this.#options;
    if ("last" in position && position.earlier !== undefined) {
      log(`shipping the blocks after ${position.earlier.last.height}, where a restore has ended`);
      this.#position = position.earlier;
      return await this.#ship(position.earlier, startedAtMs);
    }
    const isTooSoon = startedAtMs - this.#fullEndedAtMs < INTERVALS_BEFORE_NEXT_FULL * intervalMs;
    if (this.#full !== undefined || isTooSoon) return false;
    // A scheduled backup may have closed the gap since the position was read, or a restore may have recorded its end.
    if (this.#checkedAtMs < startedAtMs) {
      this.#position = undefined;
      return true;
    }
    this.#beginFull(source, reason, ({ height, blockHash, blockTime }) => {
      this.#position = { last: { height, blockHash, blockTime }, isAfterGap: true };
    });
    return false;
  }

  /** A series that continues another's backup gets its own, unless a scheduled backup comes first. */
  #beginOwnSeries(source: Source, startedAtMs: number): void {
    const { series, intervalMs } = this.#options;
    const position = this.#position;
    const backup = position !== undefined && "last" in position ? position.backup : undefined;
    const waitedMs = startedAtMs - Math.max(this.#startedAtMs, this.#fullEndedAtMs);
    const isDue = this.#full === undefined && waitedMs >= INTERVALS_BEFORE_NEXT_FULL * intervalMs;
    if (backup === undefined || backup.series === series || !isDue) return;
    if (this.#checkedAtMs < startedAtMs) this.#position = undefined;
    else this.#beginFull(source, NO_BACKUP);
  }

  #beginFull(source: Source, reason: string, onBegin?: CreateOptions["onBegin"]): void {
    this.#options.log(`making a backup, because ${reason}`);
    const ended = this.#makeFull({ ...source, onBegin }).finally(() => {
      // The bucket knows which backup is the newest now.
      [this.#full, this.#position, this.#fullEndedAtMs] = [undefined, undefined, performance.now()];
    });
    this.#full = { reason, ended };
  }

  /** Never rejects. */
  async #makeFull(source: Source & Pick<CreateOptions, "onBegin">): Promise<void> {
    const { repository, signal, note, log } = this.#options;
    try {
      const options = { ...this.#options, ...source, note: note() };
      const { backup, pruned, missing } = await createBackup(repository, options);
      [this.#lastFull, this.#fullFailure] = [backup, undefined];
      log(`verified ${backup.id}: blocks ${backup.firstHeight} to ${backup.height}`);
      if (missing !== undefined) this.#warn(new CodedError("BACKUP_BLOCKS_LOST", missing.message));
      if (pruned?.failure !== undefined)
        this.#warn(new CodedError("BACKUP_DELETE_FAILED", pruned.failure.message));
    } catch (error) {
      if (!(error instanceof CodedError)) this.#broken.abort(error);
      else if (!signal.aborted) {
        this.#fullFailure = error;
        this.#warn(error);
      }
    }
  }

  #warn({ code, message, action }: CodedError): void {
    this.#options.log(`warning ${code}: ${message}. ${action}`);
  }
}
