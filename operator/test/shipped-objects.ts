/** The shipped blocks in the fake bucket, with the rules of node/src/backup. */
import type { Backup, BackupChecked, BackupFailed } from "@timecoin/sdk/node/backup";

/** What a backup records of the node that it is made from. */
export type BackupSource = Omit<Backup, "id" | "series" | "createdAt" | "sizeBytes">;

interface ShippedObject {
  /** Its last block. */
  readonly last: BackupSource;
  readonly note: string;
  isDamaged?: true;
}

interface Timeline {
  readonly full: Backup;
  readonly objects: ShippedObject[];
}

/** The blocks after a restored backup, whose newest ones a series without a backup has shipped. */
interface Continuation extends Timeline {
  readonly series: string;
}

/** Where a restore has ended. */
export interface RestoredEnd {
  readonly full: Backup;
  readonly last: BackupSource;
}

type RestorePoint = Pick<BackupChecked, "backup" | "leftOut"> & { readonly note?: string };

export class ShippedObjects {
  /** The oldest first. */
  readonly timelines: Timeline[] = [];

  /** The oldest first. */
  readonly continuations: Continuation[] = [];

  /** Later restores from that backup follow this series, and no longer the blocks that the restore has left out. */
  continuationOf({ full, last }: RestoredEnd, series: string): Continuation {
    const known = this.continuations.find((each) => each.series === series);
    if (known !== undefined) return known;
    const objects = this.after(full).filter((each) => each.last.height <= last.height);
    const continuation = { full, series, objects };
    this.continuations.push(continuation);
    return continuation;
  }

  beginTimeline(full: Backup): Timeline {
    const timeline = { full, objects: [] };
    this.timelines.push(timeline);
    return timeline;
  }

  add(full: Backup, last: BackupSource, note: string): void {
    (this.#timelineOf(full) ?? this.beginTimeline(full)).objects.push({ last, note });
  }

  after(backup: Backup): readonly ShippedObject[] {
    const continuation = this.continuations.findLast(({ full }) => full.id === backup.id);
    return ((continuation ?? this.#timelineOf(backup))?.objects ?? []).filter(
      ({ last }) => last.height > backup.height && last.blockTime > backup.blockTime,
    );
  }

  /** The last block that can be restored from this backup. */
  intactEndOf(backup: Backup): BackupSource {
    const objects = this.after(backup);
    const damaged = objects.findIndex(({ isDamaged }) => isDamaged);
    const { last = backup } = objects[(damaged < 0 ? objects.length : damaged) - 1] ?? {};
    return { ...last, firstHeight: backup.firstHeight };
  }

  /**
   * It ends only with an object. `genesis` reads only that one.
   * @param cut the height above which a restore has given up the blocks.
   */
  pointOf(
    backup: Backup,
    command: string,
    { "until-height": until, "last-hash": hash }: Readonly<Record<string, string | undefined>>,
    cut?: number,
  ): RestorePoint | BackupFailed {
    const objects = this.after(backup);
    const ends = [backup, ...objects.map(({ last }) => last)];
    const newest = ends.findLast(({ height }) => height <= (cut ?? height)) ?? backup;
    const end =
      until === undefined
        ? (ends.find(({ blockHash }) => blockHash === hash) ?? newest)
        : ends.find(({ height }) => height === Number(until));
    if (end === undefined) return { error: { code: "BACKUP_NOT_FOUND", message: "no such block" } };
    const read = objects.slice(0, ends.indexOf(end));
    const damaged = (command === "genesis" ? read.slice(-1) : read).find((each) => each.isDamaged);
    if (damaged !== undefined) {
      const message = `an object is damaged. This fault does not affect the blocks up to ${ends[objects.indexOf(damaged)]?.height}`;
      return { error: { code: "BACKUP_DAMAGED", message } };
    }
    const { height, blockHash, blockTime } = end;
    const leftOut = end === newest ? {} : { leftOut: newest };
    const { note } = read.at(-1) ?? {};
    if (note === undefined) return { backup, ...leftOut };
    const shipped = { ...backup, height, blockHash, blockTime, fullHeight: backup.height };
    return { backup: shipped, note, ...leftOut };
  }

  #timelineOf({ id, series }: Backup): Timeline | undefined {
    return this.timelines.findLast(({ full }) => full.series === series && full.id <= id);
  }
}
