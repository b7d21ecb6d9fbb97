// The advice of STORE_DISK_FULL is meant for a running node. A command that writes a copy has other remedies.

import { CodedError } from "@timecoin/protocol/types/errors";
import { isCausedByFullDisk } from "../../adapters/disk-full.ts";

/**
 * Runs `work`, which writes below `directory`.
 * @param remedy what the user can do besides freeing space.
 * @throws CodedError STORE_DISK_FULL that names `directory`, and what else `work` throws.
 */
export async function writingTo<T>(
  directory: string,
  remedy: string,
  work: () => Promise<T> | T,
): Promise<T> {
  try {
    return await work();
  } catch (cause) {
    if (!isCausedByFullDisk(cause)) throw cause;
    throw new CodedError("STORE_DISK_FULL", `the disk of ${directory} is full`, {
      cause,
      action: `Free space on that disk or enlarge it, and run the command again. ${remedy}`,
    });
  }
}
