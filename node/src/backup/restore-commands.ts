// `timed backup check|genesis|restore|load`.

import { createInterface } from "node:readline/promises";
import { CodedError } from "@timecoin/protocol/types/errors";
import { printable } from "@timecoin/runtime/pure/print";
import { wholeNumber } from "@timecoin/runtime/whole-number";
import { type BackupChecked, type BackupGenesis, describeGivenUp } from "@timecoin/sdk/node/backup";
import { type Command, Option } from "commander";
import { signStateWarning } from "../daemon/backup/chain-copy.ts";
import { addOldChainOptions, type OldChainOptions } from "../daemon/backup/old-chain.ts";
import { UndoneChanges } from "../daemon/backup/undone-changes.ts";
import { type BucketFlags, firstConnectionOf, hexOf } from "./bucket-options.ts";
import { addChoiceOptions, addTrustOptions, type ChoiceFlags, choiceOf } from "./choice-options.ts";
import { readGivenUp } from "./given-up.ts";
import { summarizeSeries } from "./listing.ts";
import { loadOldBlocks } from "./load.ts";
import type { Outcome } from "./reporting.ts";
import type { Repository } from "./repository.ts";
import { type Chosen, checkInBucket, recordLeftOut, restoreFromBucket } from "./restore.ts";
import { choosePoint, noteAt } from "./restore-point.ts";
import {
  addTokenOptions,
  collect,
  lowerPriority,
  type NodesFlags,
  nodesOf,
  usage,
} from "./source-options.ts";

const PROGRESS_MS = 10_000;

interface Flags extends BucketFlags, ChoiceFlags, OldChainOptions, NodesFlags {
  readonly dataDir: string;
  readonly genesisFile?: string;
  readonly publicKey?: string;
  readonly retainBlocks?: number;
  readonly skipOldBlocks?: boolean;
  readonly history?: boolean;
  readonly chainContinues?: boolean;
  readonly yes?: boolean;
  readonly to: readonly string[];
}

type Add = (
  name: string,
  description: string,
  action: (repository: Repository, flags: Flags, signal: AbortSignal) => Promise<Outcome>,
) => Command;

export function addRestoreCommands(add: Add): void {
  const checking = add("check", "read and verify a whole backup, without changing anything", check);
  const printing = add(
    "genesis",
    "print the genesis in a backup, checked against its hash",
    genesis,
  );
  const restoring = add(
    "restore",
    "replace the chain of a stopped node with a verified backup",
    restore,
  );
  addOldChainOptions(addRestoreOptions(restoring));
  for (const command of [checking, printing, restoring]) addChoiceOptions(command);
  for (const command of [checking, restoring]) {
    addTrustOptions(command);
    command.addOption(
      new Option(
        "--skip-old-blocks",
        "read only the snapshot and the blocks around it. `timed backup load` adds the others later. Also set by TIMED_SKIP_OLD_BLOCKS",
      ).env("TIMED_SKIP_OLD_BLOCKS"),
    );
  }
  const loading = add(
    "load",
    "send the old blocks in the bucket to running nodes that lack them",
    load,
  );
  addTokenOptions(
    loading.requiredOption(
      "--to <url>",
      "a node's operations port, such as http://127.0.0.1:24103; can be repeated",
      collect,
    ),
    "--to",
  );
}

const addRestoreOptions = (command: Command): Command =>
  command
    .requiredOption("-d, --data-dir <directory>", "the node's dataDir")
    .option("--genesis-file <file>", "write the genesis to this file, or check it if it exists")
    .option(
      "--public-key <hex>",
      "the validator's public key. Pass it if the dataDir has no sign state; the validator then waits before it signs",
    )
    .addOption(
      new Option(
        "--chain-continues",
        "other nodes have the later blocks, so do not record in the bucket that the restore left them out. Also set by TIMED_CHAIN_CONTINUES",
      ).env("TIMED_CHAIN_CONTINUES"),
    )
    .option(
      "--retain-blocks <count>",
      "store only this many of the newest blocks; pass the node's store.retainBlocks",
      wholeNumber(0, Number.MAX_SAFE_INTEGER),
    )
    .addOption(
      new Option(
        "--no-history",
        "for a node that keeps no history of payments. Also set by TIMED_NO_HISTORY",
      ).env("TIMED_NO_HISTORY"),
    )
    .option("--yes", "do not ask before --to-time gives up blocks");

const PROOFS = {
  Genesis: "",
  LastHash: "; only --last-hash proves it",
  Signer: "; only the signature of the node SIGNER proves it",
} as const;

export function describe(
  verb: string,
  { backup, provenBy, leftOut, abandoned, lowestRead }: BackupChecked,
): string {
  const { id, firstHeight, height, fullHeight } = backup;
  const what = fullHeight === undefined ? id : `${id} and ${height - fullHeight} shipped blocks`;
  const line = `${verb} ${what}: blocks ${lowestRead ?? firstHeight} to ${height}; the last has the hash ${backup.blockHash}${PROOFS[provenBy].replace("SIGNER", backup.signer)}\n`;
  if (abandoned !== undefined)
    return `${line}an earlier restore gave up the shipped blocks ${height + 1} to ${abandoned.height}\n`;
  if (leftOut === undefined) return line;
  return `${line}left out the shipped blocks ${height + 1} to ${leftOut.height}\n`;
}

export const lossIn = ({ missing }: Pick<BackupChecked, "missing">): CodedError | undefined =>
  missing && new CodedError("BACKUP_BLOCKS_LOST", missing.message);

async function check(repository: Repository, flags: Flags): Promise<Outcome> {
  lowerPriority();
  const { skipOldBlocks } = flags;
  const result = await checkInBucket(repository, { ...choiceOf(flags), skipOldBlocks });
  return { result, text: describe("checked", result), failure: lossIn(result) };
}

async function genesis(repository: Repository, flags: Flags): Promise<Outcome> {
  const choice = choiceOf(flags);
  const point = await choosePoint(repository, {
    ...choice,
    needsOldBlocks: choice.id === undefined,
  });
  const { contents, manifest, backup, earlierEnd, needsLastHash } = point;
  const reading = await repository.genesis(manifest.id);
  const isNamed = (flags.untilHeight ?? flags.toTime) !== undefined;
  const series = await summarizeSeries(contents, manifest, isNamed ? backup : undefined);
  const report = { backup, newestBlockTime: series[0]?.newestBlockTime ?? backup.blockTime };
  const result: BackupGenesis = {
    ...report,
    genesis: reading.text,
    note: await noteAt(point),
    series,
    earlierEnd,
    ...(needsLastHash && { needsLastHash }),
    givenUp: flags.toTime === undefined ? undefined : await readGivenUp(point, reading.genesis),
  };
  return { result, report, text: reading.text };
}

/** @throws CodedError CLI_USAGE unless the user agrees. */
async function confirm(signal: AbortSignal): Promise<void> {
  if (!process.stdin.isTTY) throw usage("nothing was changed. To give up those blocks, pass --yes");
  using reader = createInterface({ input: process.stdin, output: process.stderr });
  // Ctrl-C and Ctrl-D reject the question.
  const answer = await reader
    .question("Give up those blocks? Type yes: ", { signal })
    .catch(() => "");
  if (answer.trim().toLowerCase() !== "yes") throw usage("nothing was changed");
}

async function restore(
  repository: Repository,
  flags: Flags,
  signal: AbortSignal,
): Promise<Outcome> {
  const publicKey =
    flags.publicKey === undefined ? undefined : hexOf("--public-key", flags.publicKey, 32);
  const choice = choiceOf(flags);
  const isNamed = (flags.id ?? flags.untilHeight ?? flags.toTime ?? choice.lastHash) !== undefined;
  const undone = flags.chainContinues === true ? undefined : new UndoneChanges();
  const onChosen = async (chosen: Chosen): Promise<void> => {
    const isListed = flags.toTime !== undefined || (isNamed && undone !== undefined);
    const givenUp = isListed && (await readGivenUp(chosen, chosen.genesis, undone));
    if (!givenUp || flags.toTime === undefined) return;
    const { backup } = chosen;
    const last = `The restore ends with block ${backup.height} of ${backup.blockTime}.`;
    process.stderr.write(`${[last, ...describeGivenUp(backup, givenUp)].join("\n")}\n`);
    if (flags.yes !== true && flags.chainContinues !== true) await confirm(signal);
  };
  const options = { ...flags, ...choice, publicKey, undone, onChosen };
  const result = await restoreFromBucket(repository, options);
  process.stderr.write(signStateWarning(flags) + missingBlocksWarning(result.backup, flags));
  if (isNamed && undone !== undefined)
    await recordLeftOut(repository, result.backup).catch((error: unknown) => {
      // The chain is restored, and credentials that only read are enough for that.
      if (!(error instanceof CodedError)) throw error;
      process.stderr.write(
        `warning: the bucket has no record of where this restore ended, so the next one may bring back later blocks: ${printable(error.message)}\n`,
      );
    });
  process.stderr.write(undone?.warning() ?? "");
  const skips = flags.skipOldBlocks === true && result.lowestRead !== undefined;
  const keep =
    "\nit may have the only copy of some blocks. Keep it until the node gets new blocks, and has the old ones that you need";
  const aside =
    result.oldChain === undefined ? "" : `the old chain is in ${result.oldChain}${keep}\n`;
  const rest = skips
    ? "the old blocks were skipped. Once the node runs, `timed backup load` adds them\n"
    : "";
  return { result, text: `${describe("restored", result)}${rest}${aside}` };
}

/** For a restore that leaves a node without block 1, although it is not meant to prune; otherwise "". */
const missingBlocksWarning = (
  { firstHeight }: BackupChecked["backup"],
  { retainBlocks = 0 }: Flags,
): string =>
  firstHeight === 1 || retainBlocks > 0
    ? ""
    : `warning: the bucket lacks block ${firstHeight - 1}, so the node has no blocks below ${firstHeight}, and will not fetch them from its peers. To add them, run \`timed backup create\` on a node that has block 1, and then \`timed backup load\`. Until then, do not delete an old chain.\n`;

async function load(repository: Repository, flags: Flags, signal: AbortSignal): Promise<Outcome> {
  const nodes = nodesOf("--to", flags.to, flags).map((node) => ({
    ...node,
    signal,
    firstConnection: firstConnectionOf(flags),
  }));
  lowerPriority();
  let shownAtMs = performance.now();
  const onProgress = (height: number): void => {
    if (performance.now() - shownAtMs < PROGRESS_MS) return;
    shownAtMs = performance.now();
    process.stderr.write(`loaded the blocks down to ${height}\n`);
  };
  const result = await loadOldBlocks(repository, { nodes, onProgress });
  const rest = result.firstHeight === 1 ? "" : `; the bucket lacks block ${result.firstHeight - 1}`;
  return {
    result,
    text: `each node has the blocks from ${result.firstHeight} on${rest}\n`,
    failure: lossIn(result),
  };
}
