// The shipped blocks of one chain in a bucket (docs/design/backups.md#continuous-backup).
// - Blocks are shipped into a timeline: a folder that is named after the full backup where its blocks begin. A gap or
//   another branch of the chain starts a new timeline, so the blocks in a timeline follow each other.
// - Of the timelines of its series that began no later than a backup, the one with the latest block continues it. Their
//   names do not decide, because a full backup that fails leaves its timeline behind.
// - Everything in the bucket is untrusted, and a block that should be there but is not is an error.

import { toHex } from "@timecoin/protocol/codec/hex";
import type { CertifiedBlock, Height } from "@timecoin/protocol/types/chain";
import { CodedError, type ErrorCode, reasonOf } from "@timecoin/protocol/types/errors";
import type { LastBlock } from "@timecoin/sdk/node/backup";
import type { Bucket } from "../../adapters/s3/bucket.ts";
import { isRefused } from "../../adapters/s3/refusals.ts";
import { deleteAll } from "../delete-all.ts";
import { type IdFacts, parseId } from "../layout.ts";
import {
  type BlockRange,
  decodeObject,
  MAX_OBJECT_BYTES,
  nameOf,
  namesFrom,
  type ObjectContent,
  parseName,
} from "./shipped-object.ts";

/** Holds the name of a timeline's last object. A listing alone could not show that this object is missing. */
const NEWEST = "newest";
const MAX_NEWEST_BYTES = 1_024;
/** A restore would otherwise spend most of its time waiting for small objects. */
const READS_AT_ONCE = 8;
const UNREADABLE: readonly ErrorCode[] = ["BACKUP_INCOMPLETE", "BACKUP_DAMAGED", "FORMAT_VERSION"];

export type Timeline = Pick<IdFacts, "id" | "series">;
export type FullBackup = Timeline & Pick<IdFacts, "height" | "blockTime">;

export interface ShippedObject extends BlockRange {
  readonly timeline: Timeline;
  readonly key: string;
  /** Known from a listing. */
  readonly sizeBytes?: number;
}

/** An error that names the way to restore the blocks before the fault. */
export function brokenAfter(intact: Height, code: ErrorCode, reason: string): CodedError {
  // The operator shows only the message.
  return new CodedError(code, `${reason}. This fault does not affect the blocks up to ${intact}`, {
    action: `Put the object back, for example from a copy of the bucket. To give up all later blocks instead, pass --until-height ${intact}.`,
  });
}

const isTooLarge = (error: unknown): error is CodedError =>
  error instanceof CodedError && error.code === "BACKUP_DAMAGED";

const latestFirst = (a: LastBlock, b: LastBlock): number =>
  Date.parse(b.blockTime) - Date.parse(a.blockTime);

/**
 * Undefined if no shipped block follows the backup.
 * @param ends as ShippedBlocks.ends() returns them.
 */
export function lastAfter(
  ends: readonly ShippedObject[],
  backup: FullBackup,
): ShippedObject | undefined {
  const last = ends.find(({ timeline }) => mayContinue(timeline, backup));
  // Blocks that are higher but older belong to a branch that a restore has given up.
  const isLater =
    last !== undefined && last.height > backup.height && last.blockTime > backup.blockTime;
  return isLater ? last : undefined;
}

const mayContinue = (timeline: Timeline, { id, series }: FullBackup): boolean =>
  timeline.series === series && timeline.id <= id;

/** Every method throws what the bucket does. */
export class ShippedBlocks {
  readonly #bucket: Bucket;
  readonly #prefix: string;

  constructor(bucket: Bucket, prefix: string) {
    this.#bucket = bucket;
    this.#prefix = prefix;
  }

  /** The last object of each timeline, the latest first. With `backup`, only of those that may continue it. */
  async ends(backup?: FullBackup): Promise<ShippedObject[]> {
    const ends: ShippedObject[] = [];
    for (const timeline of await this.#timelines(backup)) {
      const last = await this.#lastIn(timeline);
      if (last !== undefined) ends.push(last);
    }
    return ends.toSorted(latestFirst);
  }

  /**
   * The objects with the blocks from `after` + 1 up to `until`, in order. It reads only their names.
   * @throws CodedError BACKUP_INCOMPLETE at a gap.
   */
  async *objectsTo(
    last: ShippedObject,
    after: Height,
    until = last.height,
  ): AsyncGenerator<ShippedObject> {
    const missing = (height: Height, what: string): CodedError =>
      brokenAfter(height, "BACKUP_INCOMPLETE", what);
    let reached = after;
    // Two commands may have shipped at once, so a later object may begin earlier.
    let beyondGap: ShippedObject | undefined;
    for await (const object of this.#listed(last.timeline, after + 1)) {
      if (object.firstHeight > reached + 1) beyondGap ??= object;
      else if (object.height > reached) {
        yield object;
        [reached, beyondGap] = [object.height, undefined];
        if (reached >= until) return;
      }
    }
    const next = beyondGap ?? last;
    if (next.firstHeight <= reached + 1) throw missing(reached, `${this.urlOf(last)} is missing`);
    const lost = `${this.#folderOf(last.timeline)}${namesFrom(next.firstHeight - 1)}-*`;
    const blocks = `blocks ${reached + 1} to ${next.firstHeight - 1}`;
    throw missing(reached, `${blocks} are missing: there is no ${this.#bucket.nameOf(lost)}`);
  }

  /**
   * The blocks that follow `after`, up to `until`, each with its object.
   * @throws CodedError BACKUP_INCOMPLETE, BACKUP_DAMAGED, FORMAT_VERSION.
   */
  async *blocksTo(
    last: ShippedObject,
    after: Pick<LastBlock, "height" | "blockHash">,
    until: Height,
  ): AsyncGenerator<readonly [CertifiedBlock, ShippedObject]> {
    let parent = after;
    const objects = this.objectsTo(last, after.height, until);
    for await (const [object, reading] of this.#readAhead(objects, after.height)) {
      const { blocks } = await reading;
      const fresh = blocks.slice(
        parent.height + 1 - object.firstHeight,
        until + 1 - object.firstHeight,
      );
      if (toHex(fresh[0]?.block.header.parentHash ?? new Uint8Array()) !== parent.blockHash) {
        const reason = `${this.urlOf(object)}: its block ${parent.height + 1} is of another branch of the chain`;
        throw brokenAfter(parent.height, "BACKUP_DAMAGED", reason);
      }
      for (const certified of fresh) yield [certified, object];
      parent = object;
    }
  }

  /** The blocks of every timeline that are later than `after`, unverified. It skips objects that it cannot read. */
  async *readableAfter(after: LastBlock): AsyncGenerator<CertifiedBlock> {
    const afterMs = Date.parse(after.blockTime);
    for (const { timeline, blockTime } of await this.ends()) {
      if (blockTime <= after.blockTime) return;
      const objects = this.#listed(timeline, after.height + 1);
      for await (const [, reading] of this.#readAhead(objects, after.height)) {
        const content = await reading.catch((error: unknown) => {
          if (!(error instanceof CodedError && UNREADABLE.includes(error.code))) throw error;
        });
        yield* content?.blocks.filter(
          ({ block: { header } }) => header.height > after.height && header.timestampMs > afterMs,
        ) ?? [];
      }
    }
  }

  /**
   * @param fullHeight the last height of the full backup that the object continues.
   * @throws CodedError BACKUP_INCOMPLETE, BACKUP_DAMAGED, FORMAT_VERSION.
   */
  async read(object: ShippedObject, fullHeight: Height): Promise<ObjectContent> {
    const [url, before] = [this.urlOf(object), Math.max(fullHeight, object.firstHeight - 1)];
    const limit = Math.min(object.sizeBytes ?? MAX_OBJECT_BYTES, MAX_OBJECT_BYTES);
    const bytes = await this.#bucket.get(object.key, limit).catch((error: unknown) => {
      throw isTooLarge(error) ? brokenAfter(before, error.code, error.message) : error;
    });
    if (bytes === undefined) throw brokenAfter(before, "BACKUP_INCOMPLETE", `${url} is missing`);
    return await decodeObject(bytes, object, url).catch((error: unknown) => {
      if (error instanceof CodedError && error.code === "FORMAT_VERSION") throw error;
      throw brokenAfter(before, "BACKUP_DAMAGED", `${url}: ${reasonOf(error)}`);
    });
  }

  /** @throws CodedError BACKUP_DAMAGED, after it has removed an object that the store returns changed. */
  async write(timeline: Timeline, range: BlockRange, bytes: Buffer): Promise<void> {
    const [folder, name] = [this.#folderOf(timeline), nameOf(range)];
    await this.#bucket.put(folder + name, bytes);
    if ((await this.#bucket.get(folder + name, bytes.length))?.equals(bytes) !== true) {
      await this.#bucket.delete(folder + name);
      const reason = "the store returns other bytes than it was given";
      throw new CodedError("BACKUP_DAMAGED", `${this.#bucket.nameOf(folder + name)}: ${reason}`);
    }
    await this.#bucket.put(folder + NEWEST, Buffer.from(`${name}\n`));
  }

  /**
   * Deletes the blocks of its series that neither `backup` nor a later backup needs. A later block stays in every
   * timeline, because a running command may still write to any of them.
   */
  async deleteUpTo(backup: FullBackup): Promise<void> {
    const isNeeded = ({ blockTime }: LastBlock): boolean => blockTime > backup.blockTime;
    for (const timeline of await this.#timelines(backup)) {
      await this.#deleteBefore(timeline, isNeeded);
      const last = await this.#lastIn(timeline);
      if (last === undefined || !isNeeded(last))
        await this.#bucket.delete(this.#folderOf(timeline) + NEWEST);
    }
  }

  urlOf({ key }: ShippedObject): string {
    return this.#bucket.nameOf(key);
  }

  async #deleteBefore(timeline: Timeline, isNeeded: (last: LastBlock) => boolean): Promise<void> {
    const folder = this.#folderOf(timeline);
    for await (const page of this.#bucket.list(folder)) {
      const objects = page.flatMap((listed) => this.#objectAt(timeline, listed.key) ?? []);
      const keys = objects.filter((object) => !isNeeded(object)).map(({ key }) => key);
      await deleteAll(keys, (key) => this.#bucket.delete(key));
      if (keys.length < objects.length) return;
    }
  }

  /** A gap is reported only after the objects before it, so that an error names the first fault. */
  async *#readAhead(
    objects: AsyncIterable<ShippedObject>,
    fullHeight: Height,
  ): AsyncGenerator<readonly [ShippedObject, Promise<ObjectContent>]> {
    const queue: (readonly [ShippedObject, Promise<ObjectContent>])[] = [];
    try {
      for await (const object of objects) {
        const reading = this.read(object, fullHeight);
        // The caller awaits it later, unless an earlier object fails.
        reading.catch(() => undefined);
        queue.push([object, reading]);
        if (queue.length >= READS_AT_ONCE) yield* queue.splice(0, 1);
      }
    } catch (error) {
      yield* queue;
      throw error;
    }
    yield* queue;
  }

  /** The newest first. With `backup`, only those that may continue it. */
  async #timelines(backup: FullBackup | undefined): Promise<Timeline[]> {
    const names = await this.#bucket.folderNames(this.#prefix);
    return names
      .toSorted()
      .toReversed()
      .flatMap((name) => parseId(name) ?? [])
      .filter((timeline) => backup === undefined || mayContinue(timeline, backup));
  }

  /**
   * NEWEST is only a lower limit, because a crash may come before its write. The object that it names may be missing.
   * If it cannot be read, the listing decides.
   */
  async #lastIn(timeline: Timeline): Promise<ShippedObject | undefined> {
    const folder = this.#folderOf(timeline);
    const name = await this.#bucket
      .get(folder + NEWEST, MAX_NEWEST_BYTES)
      .catch((error: unknown) => {
        if (!isTooLarge(error) && !isRefused(error)) throw error;
      });
    let last = this.#objectAt(timeline, folder + String(name).trim());
    for await (const object of this.#listed(timeline, last?.height ?? 0)) last = object;
    return last;
  }

  /** Those whose last block has at least this height. */
  async *#listed(timeline: Timeline, height: Height): AsyncGenerator<ShippedObject> {
    const folder = this.#folderOf(timeline);
    for await (const page of this.#bucket.list(folder, folder + namesFrom(height)))
      for (const { key, sizeBytes } of page) {
        const object = this.#objectAt(timeline, key);
        if (object !== undefined) yield { ...object, sizeBytes };
      }
  }

  #objectAt(timeline: Timeline, key: string): ShippedObject | undefined {
    const range = parseName(key.slice(this.#folderOf(timeline).length));
    return range && { ...range, timeline, key };
  }

  #folderOf({ id }: Timeline): string {
    return `${this.#prefix}${id}/`;
  }
}
