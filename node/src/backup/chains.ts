// Finds the chains that have backups below a prefix, for a caller that knows no genesis hash. Nothing in the result is
// verified, so it may only prevent something, such as the start of a second chain with the same id.

import { type ChainsFound, MAX_FOUND_CHAINS } from "@timecoin/sdk/node/backup";
import type { Command } from "commander";
import type { Bucket } from "../adapters/s3/bucket.ts";
import { addStoreOptions, openBucket, type StoreFlags } from "./bucket-options.ts";
import { GENESIS } from "./layout.ts";
import { reporting } from "./reporting.ts";
import { type Folder, isFaultOfBackup, Repository } from "./repository.ts";

/** How many backups of a chain are tried for its genesis. */
const MAX_TRIED = 5;

export function addFindChainCommand(backup: Command): void {
  addStoreOptions(backup.command("find-chain"))
    .description("list the chains in a bucket, the newest first")
    .option("--chain-id <id>", "list only the chains with this id, or whose genesis cannot be read")
    .action((flags: StoreFlags & { readonly chainId?: string }) =>
      reporting(flags, async (signal) => {
        const { bucket, root } = openBucket(flags, signal);
        const result = await findChains(bucket, root, flags.chainId?.trim());
        const lines = result.chains.map(
          ({ genesisHash, chainId = "unreadable", blockTime }) =>
            `${genesisHash}  ${chainId}  ${blockTime}\n`,
        );
        return { result, text: lines.join("") || `${bucket.nameOf(root)} has no such chain\n` };
      }),
    );
}

/**
 * The chains that have this id, or whose id cannot be read. Without an id, all.
 * @param root is empty, or ends with a slash.
 * @throws what the bucket does.
 */
export async function findChains(bucket: Bucket, root: string, id?: string): Promise<ChainsFound> {
  const chains: ChainsFound["chains"] = [];
  for (const genesisHash of await bucket.folderNames(root)) {
    if (!/^[0-9a-f]{64}$/.test(genesisHash)) continue;
    const repository = new Repository(bucket, root, genesisHash);
    const folders = (await repository.folders()).filter(({ names }) => names.has(GENESIS));
    const [newest] = folders;
    if (newest === undefined) continue;
    const chainId = await chainIdIn(repository, folders);
    if (id === undefined || (chainId ?? id) === id)
      chains.push({ genesisHash, chainId, blockTime: newest.blockTime });
  }
  const newestFirst = chains.toSorted((a, b) => Date.parse(b.blockTime) - Date.parse(a.blockTime));
  return { chains: newestFirst.slice(0, MAX_FOUND_CHAINS) };
}

async function chainIdIn(
  repository: Repository,
  folders: readonly Folder[],
): Promise<string | undefined> {
  for (const { id } of folders.slice(0, MAX_TRIED)) {
    try {
      return (await repository.genesis(id)).genesis.chainId;
    } catch (error) {
      if (!isFaultOfBackup(error)) throw error;
    }
  }
  return undefined;
}
