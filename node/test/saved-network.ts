// The chain of an in-memory network, as the data directory of a stopped node.

import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { formatGenesis } from "@timecoin/protocol/genesis";
import { genesisState } from "@timecoin/protocol/genesis/ledger-start";
import { openLevelStore } from "../src/adapters/level-store/open.ts";
import { whileDown } from "../src/daemon/backup/chain-copy.ts";
import { chainDirectory, finished } from "../src/daemon/open-chain.ts";
import type { DriverNetwork } from "./driver-network.ts";

/** Writes the blocks of node 0, and genesis.json. The network needs `hasProofs`. Returns `dataDir`. */
export async function saveChainOf(network: DriverNetwork, dataDir: string): Promise<string> {
  const { genesis, genesisHash } = network;
  writeFileSync(join(dataDir, "genesis.json"), formatGenesis(genesis));
  // Its lock makes the folder a data directory.
  await whileDown(dataDir, () => Promise.resolve());
  const store = await openLevelStore({ directory: chainDirectory(dataDir), genesisHash });
  const { utxos, head } = genesisState(genesis, genesisHash);
  await finished((done) => store.initialise(genesisHash, utxos, head, done));
  await finished((done) => store.commit(network.at(0).copyDisks().blocks, done));
  await finished((done) => store.close(done));
  return dataDir;
}
