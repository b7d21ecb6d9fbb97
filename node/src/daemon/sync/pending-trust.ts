// Persists the trusted height and hash until that block is written (docs/design/storage.md#trust).
// The blocks below it may belong to a fork, so a restart without --trust must not forget it.

import { rmSync } from "node:fs";
import { join } from "node:path";
import { toHex } from "@timecoin/protocol/codec/hex";
import { CodedError, reasonOf } from "@timecoin/protocol/types/errors";
import { STORED_FORMATS } from "@timecoin/protocol/types/stored-formats";
import type { NodeConfig } from "@timecoin/runtime/daemon/config";
import * as z from "zod";
import { replaceDurably, systemDisk } from "../../adapters/disk.ts";
import type { TrustedBlock } from "../../driver/sync/snapshots/trusted-links.ts";
import type { Log, Store } from "../../ports.ts";
import { checkTrust, parseTrust } from "./trusted-block.ts";

const Pending = z.object({
  genesisHash: z.string(),
  trust: z.string().regex(/^\d+:[0-9a-f]{64}$/i),
  oldTrust: z.boolean(),
});

const pathIn = (dataDir: string): string => join(dataDir, "pending-trust.json");

export interface OpenTrust {
  /** The sync settings, including the trust saved by an earlier start. */
  readonly sync: NodeConfig["sync"];
  readonly trust: TrustedBlock | undefined;
}

interface Chain {
  readonly genesisHash: Uint8Array;
  readonly store: Pick<Store, "head" | "header">;
}

/**
 * Determines the trusted block for this start, and persists it if it is not yet written.
 * @throws CodedError TRUST_MISMATCH, TRUST_FILE.
 */
export function openTrust(
  { dataDir, sync: given }: Pick<NodeConfig, "dataDir" | "sync">,
  chain: Chain,
  log: Pick<Log, "info">,
): OpenTrust {
  const genesisHash = toHex(chain.genesisHash);
  const sync = given.trust === undefined ? withKept(given, dataDir, genesisHash) : given;
  if (sync.trust === undefined) return { sync, trust: undefined };
  const trust = parseTrust(sync.trust);
  if (sync !== given)
    log.info({ trust: sync.trust }, "the --trust of an earlier start still applies");
  checkTrust(chain.store, trust);
  if (trust.height <= (chain.store.head()?.height ?? 0)) forgetTrust(dataDir);
  else if (sync === given) {
    const type = STORED_FORMATS.pendingTrust;
    const text = JSON.stringify({
      type,
      genesisHash,
      trust: sync.trust,
      oldTrust: !!sync.oldTrust,
    });
    atFile(dataDir, (path) => replaceDurably(systemDisk, path, Buffer.from(`${text}\n`)));
  }
  return { sync, trust };
}

/** Saved trust only checks blocks; it does not make a node join by snapshot. */
function withKept(sync: NodeConfig["sync"], dataDir: string, genesisHash: string) {
  const kept = atFile(dataDir, (path) => {
    const bytes = systemDisk.read(path);
    return bytes && Pending.parse(JSON.parse(Buffer.from(bytes).toString()));
  });
  if (kept?.genesisHash !== genesisHash) return sync;
  const { startFrom = "Genesis", oldTrust = kept.oldTrust } = sync;
  return { ...sync, trust: kept.trust, oldTrust, startFrom };
}

/** @throws CodedError TRUST_FILE. */
export function forgetTrust(dataDir: string): void {
  atFile(dataDir, (path) => rmSync(path, { force: true }));
}

function atFile<T>(dataDir: string, work: (path: string) => T): T {
  const path = pathIn(dataDir);
  try {
    return work(path);
  } catch (cause) {
    const why = cause instanceof z.ZodError ? "it is damaged" : reasonOf(cause);
    throw new CodedError("TRUST_FILE", `${path}: ${why}`, { cause });
  }
}
