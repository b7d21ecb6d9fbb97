// Exports the balances after a stopped node's last block as the allocations of a new genesis, for a
// chain that can never decide again (docs/adr/0051).

import { formatTime } from "@timecoin/protocol/codec/amount";
import { encodeAddress } from "@timecoin/protocol/crypto/address";
import { addressNetworkOf } from "@timecoin/protocol/genesis";
import { requireDataDir } from "../../adapters/data-dir-lock.ts";
import { eachBatch } from "../../adapters/level-store/audit.ts";
import { openDatabase } from "../../adapters/level-store/reads.ts";
import { UTXO_RANGE, UtxoRecord, unseal } from "../../adapters/level-store/records.ts";
import { chainDirectory, readGenesis } from "../open-chain.ts";
import { audited, type ChainCopyOptions, describeChain, whileDown } from "./chain-copy.ts";

/**
 * Two lines of YAML: a comment that names the block, and the list. Bonds return to their owners.
 * Fees not yet paid out belong to nobody and are left out.
 * @throws CodedError BACKUP_REFUSED, DATA_DIR_*, NODE_HALTED, GENESIS_INVALID, STORE_*.
 */
export async function lastAllocations({
  dataDir,
  genesisFile,
}: Omit<ChainCopyOptions, "backup">): Promise<string> {
  requireDataDir(dataDir);
  const network = addressNetworkOf(readGenesis(genesisFile).profile);
  const sums = new Map<string, bigint>();
  const add = (owner: Uint8Array, value: bigint): void => {
    const address = encodeAddress(owner, network);
    if (value > 0n) sums.set(address, (sums.get(address) ?? 0n) + value);
  };
  return await whileDown(dataDir, async () => {
    const directory = chainDirectory(dataDir);
    const found = await audited(directory, genesisFile);
    for (const { owner, bond } of found.head.validatorState.members) add(owner, bond);
    const db = await openDatabase(directory);
    try {
      await eachBatch(db, UTXO_RANGE, async (records) => {
        for (const [key, record] of records) {
          const { address, value } = UtxoRecord.deserialize(unseal(key, record));
          add(address, value);
        }
      });
    } finally {
      await db.close();
    }
    const allocations = [...sums]
      .toSorted(([a], [b]) => (a < b ? -1 : 1))
      .map(([address, sum]) => ({ address, amount: formatTime(sum) }));
    return `# ${describeChain(found)}\n${JSON.stringify(allocations)}`;
  });
}
