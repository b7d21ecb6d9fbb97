// `timed chain prune`: prunes the chain of a stopped node, also on a full disk.

import { existsSync, writeFileSync } from "node:fs";
import { CodedError } from "@timecoin/protocol/types/errors";
import { ARCHIVED_HEIGHT_FILE } from "@timecoin/runtime/daemon/archived-height";
import { wholeNumber } from "@timecoin/runtime/whole-number";
import type { Command } from "commander";
import { requireDataDir } from "../../adapters/data-dir-lock.ts";
import { diskSpaceAt } from "../../adapters/disk-reserve.ts";
import { whileDown } from "../backup/chain-copy.ts";
import { reportFileOption } from "../backup/report-file.ts";
import { readGenesis } from "../genesis-file.ts";
import { chainDirectory } from "../open-chain.ts";
import { ArchivedHeight } from "./archived-height.ts";
import { pruneStopped } from "./free-space.ts";
import type { Retention } from "./retention.ts";

/** A validator searches its last blocks for its own signatures, and a joining node fetches some below a snapshot. */
const LEAST_BLOCKS = 16;

interface PruneOptions extends Retention {
  readonly dataDir: string;
  readonly genesisFile: string;
  readonly dropHistory: boolean;
  readonly reportFile?: string;
}

export function addPruneCommand(chain: Command): void {
  chain
    .command("prune")
    .description("delete old blocks permanently, and give their space back; works on a full disk")
    .requiredOption("-d, --data-dir <directory>", "the node's dataDir")
    .requiredOption("--genesis-file <file>", "the network's genesis.json")
    .requiredOption(
      "--retain-blocks <count>",
      `how many of the newest blocks stay, at least ${LEAST_BLOCKS}`,
      wholeNumber(LEAST_BLOCKS, Number.MAX_SAFE_INTEGER),
    )
    .option("--no-keep-headers", "also delete the headers that evidence and light clients need")
    .option(
      "--drop-history",
      "first delete the history of payments, for a full disk without a reserve. It begins again with the next block",
      false,
    )
    .addOption(reportFileOption())
    .action(async (options: PruneOptions) => {
      const text = `${await pruneChain(options)}\n`;
      process.stdout.write(text);
      if (options.reportFile !== undefined) writeFileSync(options.reportFile, text);
    });
}

/** @throws CodedError DATA_DIR_*, FORMAT_VERSION, NODE_HALTED, GENESIS_INVALID, STORE_*. */
async function pruneChain(options: PruneOptions): Promise<string> {
  const { dataDir, genesisFile, dropHistory } = options;
  requireDataDir(dataDir);
  if (!existsSync(chainDirectory(dataDir)))
    throw new CodedError("DATA_DIR_MISSING", `${dataDir} has no chain`);
  const readings = readGenesis(genesisFile);
  const archivedHeight = new ArchivedHeight(genesisFile).read();
  return await whileDown(dataDir, async () => {
    const { base, headerBase, height } = await pruneStopped({
      dataDir,
      readings,
      retention: options,
      archivedHeight,
      dropHistory,
    });
    const freeMiB = (diskSpaceAt(dataDir).freeBytes / 2 ** 20).toFixed(1);
    const kept = `kept blocks ${base} to ${height}, and headers from ${headerBase} on; ${freeMiB} MiB are free`;
    return archivedHeight < height - options.retainBlocks
      ? `${kept}\nThe archive may lack the blocks above ${archivedHeight}. To prune them too, pass a copy of the genesis file that has no ${ARCHIVED_HEIGHT_FILE} beside it.`
      : kept;
  });
}
