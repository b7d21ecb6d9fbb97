// Copies a chain's new blocks to the bucket (docs/design/backups.md#continuous-backup).
// - It keeps no state outside the bucket, and holds one response of a node in memory.
// - No failure of a node or of the bucket ends it.
// - If no node can continue the bucket's chain, it makes a full backup. Meanwhile it ships the blocks after that
//   backup, or they could be pruned before a long backup ends.

import { setTimeout as pause } from "node:timers/promises";
import { decodeCertifiedBlock } from "@timecoin/protocol/codec/chain";
import type { BlockHeader } from "@timecoin/protocol/types/chain";
import { CodedError, reasonOf } from "@timecoin/protocol/types/errors";
import type { Backup, LastBlock, ShippingStatus } from "@timecoin/sdk/node/backup";
import { BEHIND_ACTION, FRESH_MS, whyBehind } from "../behind.ts";
import { type CreateOptions, createBackup } from "../create.ts";
import { freeDeadBuffers } from "../dead-buffers.ts";
import type { Repository } from "../repository.ts";
import { blocksAfter, type SentBlocks, type SourceOptions } from "../source.ts";
import {
  continuationOf,
  hasLostBackup,
  type NoPosition,
  type Position,
  positionOf,
} from "./position.ts";
import { type BlockRange, encodeObject, lastBlockOf, rangeOf } from "./shipped-object.ts";

/** How often the position is read from the bucket again, which finds a deleted object. */
const RECHECK_MS = 3_600_000;
/** How often the backup below the shipped blocks is looked for, which finds an emptied bucket. */
const FIND_BACKUP_MS = 30_000;
/** A full backup loads its node, so the next one begins only this many intervals after its end. */
const INTERVALS_BEFORE_NEXT_FULL = 12;

type Source = Omit<SourceOptions, "signal">;

export interface ShipperOptions
  extends Pick<CreateOptions, "series" | "keep" | "discardOldBlocks" | "signal"> {
  readonly repository: Repository;
  /** At least one. */
  readonly sources: readonly Source[];
  readonly intervalMs: number;
  /** Called for each object, because the note may change. */
  readonly note: () => string | undefined;
  /** Gets a line for each event that a person should know of. */
  readonly log: (line: string) => void;
}

interface Received extends SentBlocks {
  readonly batch?: {
    readonly range: BlockRange;
    readonly first: BlockHeader;
    readonly last: BlockHeader;
  };
}

/** A node whose last block is in the bucket. */
interface Level {
  readonly source: Source;
  readonly last: LastBlock;
}

/** A node that can continue the bucket's chain only with a full backup. */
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
  #fullFailure: CodedError | undefined;
  #failure: CodedError | undefined;
  /** Aborted by an error of the full backup that has no code. */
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

  /** Returns after the signal, once an unfinished full backup has removed its objects. */
  async run(): Promise<void> {
    const { intervalMs } = this.#options;
    const signal = AbortSignal.any([this.#options.signal, this.#broken.signal]);
    while (!signal.aborted) {
      const dueAtMs = performance.now() + intervalMs;
      const hasMore = await this.step();
      const restMs = hasMore ? 0 : Math.max(0, dueAtMs - performance.now());
      await pause(restMs, undefined, { signal }).catch(() => undefined);
    }
    await this.fullBackupEnded();
    this.#broken.signal.throwIfAborted();
  }

  async fullBackupEnded(): Promise<void> {
    await this.#full?.ended;
  }

  /** Ships at most one object, or begins a full backup. Returns whether the node has further blocks. */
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
    const isDue = this.#full === undefined && performance.now() - this.#checkedAtMs > RECHECK_MS;
    if (this.#position !== undefined && !isDue) return this.#position;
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
      const found = received && continuationOf(position, received.about, received.batch?.first);
      if (received !== undefined && found === "Follows" && "last" in position) {
        const hasMore = await this.#write(position, received);
        // Another node may be further ahead.
        if (Date.now() - Date.parse(received.about.blockTime) > FRESH_MS) this.#askLast(source);
        if (!hasMore) await this.#completeBy([{ source, last: received.about }], startedAtMs);
        return hasMore;
      }
      this.#askLast(source);
      if (received === undefined) continue;
      if (typeof found === "object") gaps.push({ source, ...found, about: received.about });
      if (found === "Same") level.push({ source, last: received.about });
    }
    // A full backup has only the blocks that its node keeps.
    const [gap] = gaps.toSorted((a, b) => a.about.firstHeight - b.about.firstHeight);
    if (gap !== undefined) this.#closeGap(gap.source, gap.reason, startedAtMs);
    else if (level.length > 0) await this.#completeBy(level, startedAtMs);
    else
      throw errors[0] ?? new CodedError("BACKUP_SOURCE_FAILED", "every node is behind the bucket");
    return false;
  }

  /** @throws CodedError BACKUP_SOURCE_*, BACKUP_FOREIGN. */
  async #receive(source: Source, position: Position | NoPosition): Promise<Received> {
    const { repository, signal } = this.#options;
    const after = "last" in position ? position.last.height : Number.MAX_SAFE_INTEGER;
    const sent = await blocksAfter({ ...source, signal }, after);
    const node = `node ${source.from.origin}`;
    if (sent.about.genesisHash !== repository.genesisHash)
      throw new CodedError("BACKUP_FOREIGN", `${node} has another genesis hash`);
    try {
      const blocks = sent.blocks.map((bytes) => decodeCertifiedBlock(bytes));
      const [first, last] = [blocks[0]?.block.header, blocks.at(-1)?.block.header];
      return first && last ? { ...sent, batch: { range: rangeOf(blocks), first, last } } : sent;
    } catch (cause) {
      throw new CodedError("BACKUP_SOURCE_FAILED", `${node}: ${reasonOf(cause)}`, { cause });
    }
  }

  /** Returns whether the node has further blocks. */
  async #write(position: Position, { about, blocks, batch }: Received): Promise<boolean> {
    if (batch === undefined) return false;
    const { repository, note } = this.#options;
    const bytes = encodeObject(blocks, batch.last, note());
    await repository.shipped.write(position.timeline, batch.range, bytes);
    freeDeadBuffers(bytes.length);
    // A full backup that has begun or failed meanwhile has replaced the position.
    if (this.#position === position) {
      this.#position = { ...position, last: lastBlockOf(batch.range) };
      if (this.#full === undefined) this.#shipped = this.#position.last;
    }
    return batch.range.height < about.height;
  }

  /** @throws CodedError BACKUP_SOURCE_* unless one of these nodes is known to have the chain's last block. */
  async #completeBy(nodes: readonly Level[], atMs: number): Promise<void> {
    const { signal } = this.#options;
    const reasons: string[] = [];
    for (const { source, last } of nodes) {
      const reason = await whyBehind({ ...source, signal }, last);
      if (reason === undefined) return this.#completeAt(atMs);
      reasons.push(reason);
    }
    throw new CodedError("BACKUP_SOURCE_FAILED", reasons.join("; "), { action: BEHIND_ACTION });
  }

  /** The blocks after an unfinished full backup cannot be restored yet. */
  #completeAt(atMs: number): void {
    if (this.#full !== undefined || this.#position === undefined) return;
    [this.#completeAtMs, this.#fullFailure] = [atMs, undefined];
  }

  #askLast(source: Source): void {
    this.#sources = [...this.#sources.filter((other) => other !== source), source];
  }

  #closeGap(source: Source, reason: string, startedAtMs: number): void {
    const { intervalMs, log } = this.#options;
    const isTooSoon = startedAtMs - this.#fullEndedAtMs < INTERVALS_BEFORE_NEXT_FULL * intervalMs;
    if (this.#full !== undefined || isTooSoon) return;
    // A scheduled backup may have closed the gap since the position was read.
    if (this.#checkedAtMs < startedAtMs) {
      this.#position = undefined;
      return;
    }
    log(`making a full backup, because ${reason}`);
    const ended = this.#makeFull(source).finally(() => {
      // The bucket knows which backup is the newest now.
      [this.#full, this.#position, this.#fullEndedAtMs] = [undefined, undefined, performance.now()];
    });
    this.#full = { reason, ended };
  }

  /** Never rejects. */
  async #makeFull(source: Source): Promise<void> {
    const { repository, series, keep, discardOldBlocks, signal, note, log } = this.#options;
    const onBegin = (id: string, last: LastBlock): void => {
      this.#position = { timeline: { id, series }, last: lastBlockOf(last) };
    };
    try {
      const options = { ...source, signal, series, keep, discardOldBlocks, note: note(), onBegin };
      const { backup, pruned } = await createBackup(repository, options);
      [this.#lastFull, this.#fullFailure] = [backup, undefined];
      log(`verified ${backup.id}: blocks ${backup.firstHeight} to ${backup.height}`);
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
