// Takes a stopped devnet back to an earlier block, as a restore from a backup would. Every node also forgets what it
// has signed since. That is safe only here, where no other node can have seen those signatures.

import { cpSync } from "node:fs";
import { join } from "node:path";
import { type Genesis, genesisHashOf } from "@timecoin/protocol/genesis";
import { genesisState, ledgerParamsOf } from "@timecoin/protocol/genesis/ledger-start";
import type { CertifiedBlock, Height } from "@timecoin/protocol/types/chain";
import { CodedError } from "@timecoin/protocol/types/errors";
import type { LevelStore } from "../adapters/level-store/level-store.ts";
import { openLevelStore } from "../adapters/level-store/open.ts";
import { initSignState } from "../adapters/signer/init-sign-state.ts";
import { signStatePath } from "../adapters/signer/sign-state-file.ts";
import { appendBlocks } from "../backup/append-blocks.ts";
import { chainDirectory, finished } from "../daemon/open-chain.ts";
import { devnetPaths } from "./devnet-plan.ts";
import { replaceData } from "./replace-data.ts";

// oxlint-disable-next-line require-await -- appendBlocks takes an asynchronous source
async function* blocksUpTo(store: LevelStore, last: Height): AsyncGenerator<CertifiedBlock> {
  for (let height = 1; height <= last; height++) {
    const certified = store.block(height);
    if (certified === undefined)
      throw new CodedError("DEVNET_FAULT", `the devnet has no block ${height}`);
    yield certified;
  }
}

/** Executes the blocks again, because a store keeps only the newest state. */
async function writeChain(from: string, to: string, genesis: Genesis, last: Height): Promise<void> {
  const genesisHash = genesisHashOf(genesis);
  await using stores = new AsyncDisposableStack();
  const open = async (directory: string): Promise<LevelStore> =>
    stores.adopt(await openLevelStore({ directory, genesisHash }), (store) =>
      finished((done) => store.close(done)),
    );
  const [source, target] = [await open(from), await open(to)];
  const { utxos, head } = genesisState(genesis, genesisHash);
  await finished((done) => target.initialise(genesisHash, utxos, head, done));
  const params = ledgerParamsOf(genesis, genesisHash);
  await appendBlocks(target, blocksUpTo(source, last), { params, prunedHeight: 0 });
}

/**
 * No node changes unless the new chain is complete.
 * @param source the node whose blocks are kept.
 * @throws CodedError DEVNET_FAULT, STORE_*.
 */
export async function undoBlocks(
  directory: string,
  genesis: Genesis,
  { source, height }: { readonly source: string; readonly height: Height },
): Promise<void> {
  const from = chainDirectory(devnetPaths(directory).dataDirectory(source));
  const signed = { genesisHash: genesisHashOf(genesis), seenHeight: height, signedUpTo: height };
  await replaceData(directory, async (folder) => {
    const chain = chainDirectory(join(folder, source));
    await writeChain(from, chain, genesis, height);
    for (const { name, publicKey } of genesis.validators) {
      const dataDir = join(folder, name);
      if (name !== source) cpSync(chain, chainDirectory(dataDir), { recursive: true });
      initSignState({ statePath: signStatePath(dataDir), publicKey, ...signed });
    }
  });
}
