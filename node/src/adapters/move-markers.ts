// The files that record a move of a data directory (docs/design/backups.md#moves). Only their names
// count, so most file systems need no free block for one. Each name ends with the id of its move.

import { readdirSync } from "node:fs";
import { CodedError } from "@timecoin/protocol/types/errors";

export const MOVE_MARKERS = {
  /** In the source, once the data belongs to the target. A validator's sign state gets this name. */
  out: "moved-out-",
  /** In the target, until the move is complete. */
  arriving: "moving-in-",
  /** In the target afterwards. */
  arrived: "moved-in-",
} as const;

/** The id of the move whose marker of this kind the directory has. */
export const moveIdIn = (directory: string, kind: keyof typeof MOVE_MARKERS): string | undefined =>
  readdirSync(directory)
    .find((name) => name.startsWith(MOVE_MARKERS[kind]))
    ?.slice(MOVE_MARKERS[kind].length);

/** Call it under the directory's lock. @throws CodedError DATA_DIR_MOVED. */
export function refuseIfMoved(dataDir: string): void {
  const refused = (reason: string): CodedError =>
    new CodedError("DATA_DIR_MOVED", `${dataDir} ${reason}`, { details: { path: dataDir } });
  if (moveIdIn(dataDir, "out") !== undefined) throw refused("was moved to another directory");
  if (moveIdIn(dataDir, "arriving") !== undefined)
    throw refused("is the target of an unfinished move");
}
