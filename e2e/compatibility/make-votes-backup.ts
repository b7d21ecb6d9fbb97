// Makes fixtures/rules-3-backup.tar.gz: two backups of one chain, in the store formats that came with rules version 3.
// The chain adopts admission by vote, admits a validator that its owner withdraws, and ends with an open removal.

import { existsSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { Readable } from "node:stream";
import { lockDataDir } from "@timecoin/node/internal/adapters/data-dir-lock";
import { openLevelStore } from "@timecoin/node/internal/adapters/level-store/open";
import { appendBlocks } from "@timecoin/node/internal/backup/shipped/append-blocks";
import { saveChain } from "@timecoin/node/internal/daemon/backup/chain-copy";
import { chainDirectory, finished } from "@timecoin/node/internal/daemon/open-chain";
import { nodeSeed } from "@timecoin/node/test/driver-network";
import { ADMIT_CANDIDATE, BY_VOTE, VotingNetwork } from "@timecoin/node/test/voting-network";
import { publicKeyOf } from "@timecoin/protocol/crypto/pure-keys";
import { formatGenesis } from "@timecoin/protocol/genesis";
import { genesisState, ledgerParamsOf } from "@timecoin/protocol/genesis/ledger-start";
import { disposableFolder } from "../tools/cluster/cache.ts";
import { fromRoot } from "../tools/network/product-images.ts";
import { run } from "../tools/run-command.ts";

const archive = fromRoot("fixtures", "rules-3-backup.tar.gz");
if (existsSync(archive)) throw new Error(`${archive} exists, and a fixture is never replaced`);

const network = new VotingNetwork({ hasProofs: true, parameters: { rulesVersion: 2 } });
network.start();
network.untilHeight(2);
network.changeRules(BY_VOTE);
network.finalize(network.approvals(ADMIT_CANDIDATE));
network.finalize([network.registration()]);
network.finalize([network.ready()]);
network.untilHeight(network.at(0).height + 2);
network.finalize([network.withdrawal()]);
network.finalize(network.approvals({ kind: "remove", nodeKey: publicKeyOf(nodeSeed(3)) }, [0, 1]));

using folder = disposableFolder("votes");
const { genesis, genesisHash } = network;
const genesisFile = join(folder.path, "genesis.json");
writeFileSync(genesisFile, formatGenesis(genesis));
const source = network.at(0);
const blocks = Array.from({ length: source.height }, (_, i) => source.store.block(i + 1));
const BACKUPS = { backup: true, "two-certificates": false };
for (const [name, singleCertificate] of Object.entries(BACKUPS)) {
  const dataDir = join(folder.path, `data-${name}`);
  const store = await openLevelStore({ directory: chainDirectory(dataDir), singleCertificate });
  const { utxos, head } = genesisState(genesis, genesisHash);
  await finished((done) => store.initialise(genesisHash, utxos, head, done));
  const params = ledgerParamsOf(genesis, genesisHash);
  await appendBlocks(store, Readable.from(blocks), { params, prunedHeight: 0 });
  await finished((done) => store.close(done));
  // As a node's first start does, this marks the folder as a data directory.
  await (await lockDataDir(dataDir)).release();
  await saveChain({ dataDir, genesisFile, backup: join(folder.path, name) });
}
// LevelDB's LOG names paths of this machine.
const files = ["--exclude=LOG", "--exclude=LOG.old", "-C", folder.path, ...Object.keys(BACKUPS)];
await run("tar", ["-czf", archive, ...files], { timeoutMs: 60_000 });
