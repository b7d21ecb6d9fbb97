// Migrates a kept devnet of the rules-0 build before its nodes start (docs/guides/standalone/migrating.md).

import { existsSync } from "node:fs";
import { readGenesis } from "../daemon/genesis-file.ts";
import {
  describeMigration,
  migrateDataDir,
  nameGenesisFormat,
  wasMigrated,
} from "../daemon/migration/migrate.ts";
import { type DevnetPlan, devnetPaths } from "./devnet-plan.ts";

/** @throws as migrateDataDir, and CodedError GENESIS_INVALID. */
export async function migrateDevnet(
  directory: string,
  { nodes }: DevnetPlan,
  out: (text: string) => void,
): Promise<void> {
  const paths = devnetPaths(directory);
  const readings = readGenesis(paths.genesis);
  if (!readings.all.some(({ genesis }) => genesis.parameters.rulesVersion === 0)) return;
  let named: string | undefined;
  for (const dataDir of nodes.map(({ name }) => paths.dataDirectory(name)).filter(existsSync)) {
    const found = await migrateDataDir(dataDir, readings);
    if (wasMigrated(found)) out(`==> ${describeMigration(dataDir, found)}\n`);
    named ??= nameGenesisFormat(paths.genesis, readings, { found, mayWrite: true });
  }
  if (named !== undefined) out(`==> ${named}\n`);
}
