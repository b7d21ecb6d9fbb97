// A backup has the layout of a data directory, so a mistaken path would let a node or a command change it.

import { existsSync } from "node:fs";
import { join } from "node:path";
import { CodedError } from "@timecoin/protocol/types/errors";
import { signStatePath } from "../../adapters/signer/sign-state-file.ts";
import { BACKUP_MANIFEST } from "../data-formats.ts";
import { historyDirectory, walPath } from "../open-chain.ts";

/**
 * Call it before the directory is locked, because the lock writes to it. A copy of a backup in which an earlier release
 * has run a node is a data directory.
 * @throws CodedError DATA_DIR_MISSING
 */
export function refuseBackup(dataDir: string): void {
  if (!existsSync(join(dataDir, BACKUP_MANIFEST))) return;
  const ofNode = [walPath, signStatePath, historyDirectory].map((pathIn) => pathIn(dataDir));
  if ([...ofNode, join(dataDir, "peers.json")].some((path) => existsSync(path))) return;
  throw new CodedError("DATA_DIR_MISSING", `${dataDir} is a backup, not a node's data directory`, {
    action:
      "Name the node's own data directory. To start a node from this backup, copy it into a new directory with `timed chain restore`.",
  });
}
