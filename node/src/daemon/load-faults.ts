// Fault injection (docs/design/experiments.md#faults) is enabled only if the genesis allows it and
// the admin API is configured. Otherwise its code is not even loaded.

import { existsSync } from "node:fs";
import { join } from "node:path";
import type { DiskState } from "@timecoin/chaos/plan/fault-spec";
import type { NodeConfig } from "@timecoin/runtime/daemon/config";
import { openValidatorKey, readKeyReference } from "../adapters/signer/seed-file.ts";
import { signStatePath } from "../adapters/signer/sign-state-file.ts";
import { systemClock } from "../adapters/system-clock.ts";
import type { DataFiles } from "../faults/disk-harm.ts";
import type { Faults } from "../faults/open-faults.ts";
import type { Log, Metrics } from "../ports.ts";
import { readGenesis } from "./genesis-file.ts";
import { chainDirectory, type OpenChain, walPath } from "./open-chain.ts";

export interface LoadFaultsOptions {
  readonly config: Pick<NodeConfig, "admin" | "keys" | "dataDir" | "genesisFile">;
  readonly log: Log;
  readonly metrics: Metrics;
  readonly sharesProcess?: boolean;
}

const filesIn = (dataDir: string): DataFiles => ({
  order: join(dataDir, "disk-fault.json"),
  chain: chainDirectory(dataDir),
  wal: walPath(dataDir),
  signState: signStatePath(dataDir),
});

/**
 * Wipes or damages the data if the previous process left a disk fault. Call before opening the
 * chain.
 */
export async function harmDiskAsOrdered({
  config,
  log,
}: Omit<LoadFaultsOptions, "metrics">): Promise<void> {
  const files = filesIn(config.dataDir);
  if (!existsSync(files.order)) return;
  const { all } = readGenesis(config.genesisFile);
  if (!all.every(({ genesis }) => genesis.parameters.faultInjection)) return;
  const { harmDisk } = await import("../faults/disk-harm.ts");
  const action = await harmDisk(files, systemClock.nowMs());
  if (action !== undefined) log.warn({ action }, "a fault has changed the data directory");
}

/** Based on what opening the chain found, not on what a fault claims to have done. */
function diskStateOf({ store, wal }: OpenChain, isValidator: boolean): () => DiskState {
  // Only a validator writes a log.
  const isDamaged = store.damage !== undefined && (wal.damage !== undefined || !isValidator);
  const found = store.head()?.height === 0 ? "Empty" : isDamaged ? "Damaged" : "Whole";
  return () => ({ found, lostBlocks: store.holes().size });
}

export async function loadFaults(
  { config, log, metrics, sharesProcess = false }: LoadFaultsOptions,
  chain: OpenChain,
): Promise<Faults | undefined> {
  const { genesis, genesisHash } = chain;
  if (!genesis.parameters.faultInjection || config.admin.tokenFile === undefined) return undefined;
  const { Faults: Loaded } = await import("../faults/open-faults.ts");
  const keyFile = config.keys.validatorKeyFile;
  const isLocal = keyFile !== undefined && readKeyReference(keyFile) === undefined;
  const key = isLocal ? openValidatorKey(keyFile) : undefined;
  const disk = { files: filesIn(config.dataDir), state: diskStateOf(chain, keyFile !== undefined) };
  return new Loaded({ clock: systemClock, log, metrics, genesisHash, key, disk, sharesProcess });
}
