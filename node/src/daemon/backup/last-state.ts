// Reads and proves the last block of a stopped node, for a chain that can never decide again
// (docs/design/backups.md#successors).

import { existsSync, mkdtempSync, readdirSync, rmSync } from "node:fs";
import { join } from "node:path";
import { formatTime } from "@timecoin/protocol/codec/amount";
import { toHex } from "@timecoin/protocol/codec/hex";
import { encodeAddress } from "@timecoin/protocol/crypto/address";
import { type Genesis, genesisHashOf } from "@timecoin/protocol/genesis";
import { addressNetworkOf } from "@timecoin/protocol/genesis/address-network";
import type {
  LastBlockReport,
  LastState,
  LastStateOutput,
} from "@timecoin/protocol/genesis/last-state";
import { ledgerParamsOf } from "@timecoin/protocol/genesis/ledger-start";
import { admitsByVote, paramsAfter } from "@timecoin/protocol/ledger/params";
import type { TxOutput } from "@timecoin/protocol/types/chain";
import { CodedError, invariant, reasonOf } from "@timecoin/protocol/types/errors";
import type { ChainHead } from "@timecoin/protocol/types/ledger";
import { MAX_ALLOCATIONS } from "@timecoin/protocol/types/limits";
import { refuseIfHalted } from "../../adapters/halt-marker.ts";
import { linkOrCopy } from "../../adapters/level-store/file-copies.ts";
import { openLevelStore } from "../../adapters/level-store/open.ts";
import { eachCoin } from "../../adapters/level-store/read-state.ts";
import { refuseUnfinishedMigration } from "../../adapters/level-store/rebuild.ts";
import type { Store } from "../../ports.ts";
import { checkDataFormats } from "../data-formats.ts";
import { type GenesisReadings, hashesOf } from "../genesis-file.ts";
import { chainDirectory, finished } from "../open-chain.ts";
import { proveChain } from "./prove-chain.ts";

/** A node that is at most this many blocks behind can be checked to be on the same chain. */
const MAX_ANCESTORS = 1_000;

const bondsOf = ({ validatorState }: ChainHead): TxOutput[] =>
  validatorState.members.map(({ owner, bond }) => ({ address: owner, value: bond }));

/** Equal shares for the owners of the next block's validators. The first also gets the remainder. */
function feeSharesOf({ feePot, height, validatorState }: ChainHead): TxOutput[] {
  const voters = validatorState.members.filter(
    ({ from, until }) => from <= height + 1 && height + 1 < until,
  );
  invariant(voters.length > 0, "every height has a validator");
  const count = BigInt(voters.length);
  return voters.map(({ owner }, i) => ({
    address: owner,
    value: feePot / count + (i === 0 ? feePot % count : 0n),
  }));
}

/** The coins that are in no output: bonds return to their owners, and unpaid fees are shared. */
export const returnedCoinsOf = (head: ChainHead): TxOutput[] => [
  ...bondsOf(head),
  ...feeSharesOf(head),
];

/** The sums of the unspent outputs and `more`, by address. Owners beyond `maxOwners` are left out. */
async function balancesIn(
  directory: string,
  { profile }: Genesis,
  more: readonly TxOutput[],
  maxOwners: number,
): Promise<LastState["allocations"]> {
  const sums = new Map<string, bigint>();
  const add = ({ address: owner, value }: TxOutput): void => {
    const address = encodeAddress(owner, addressNetworkOf(profile));
    if (value > 0n && (sums.size < maxOwners || sums.has(address)))
      sums.set(address, (sums.get(address) ?? 0n) + value);
  };
  for (const output of more) add(output);
  await eachCoin(directory, add);
  return [...sums]
    .toSorted(([a], [b]) => (a < b ? -1 : 1))
    .map(([address, sum]) => ({ address, amount: formatTime(sum) }));
}

interface Reading {
  readonly report: LastBlockReport;
  /** Absent if the node has no block, or if a genesis cannot hold all owners. */
  readonly output?: LastStateOutput;
}

/**
 * Reads and proves the last state. It writes only below `workDir`, so `dataDir` may be read-only. It
 * takes no lock either: the result is final only if the node is stopped.
 * @throws CodedError BACKUP_REFUSED, BACKUP_UNPROVEN, DATA_DIR_*, NODE_HALTED, GENESIS_INVALID, STORE_*.
 */
export async function readLastState(
  readings: GenesisReadings,
  { dataDir, workDir }: Readonly<Record<"dataDir" | "workDir", string>>,
): Promise<Reading> {
  const work = viewOfNode(dataDir, workDir);
  try {
    const found = await lastBlockIn(work, readings);
    const genesis = found?.genesis ?? readings.choose(undefined).genesis;
    const genesisHash = toHex(genesisHashOf(genesis));
    if (found === undefined)
      return { report: { height: 0, blockHash: genesisHash, isProven: true, owners: 0 } };
    const { head, isProven, ancestors } = found;
    const allocations = await balancesIn(work, genesis, returnedCoinsOf(head), MAX_ALLOCATIONS + 1);
    const block = { height: head.height, blockHash: toHex(head.blockHash) };
    const report = { ...block, isProven, owners: allocations.length };
    if (allocations.length > MAX_ALLOCATIONS) return { report };
    const state = { genesisHash, ...block, ...settingsAfter(head, genesis), allocations };
    return { report, output: { state, ancestors } };
  } finally {
    rmSync(work, { recursive: true, force: true });
  }
}

/** A new directory with the same database, because LevelDB writes to one that it opens. */
export function viewOfNode(dataDir: string, workDir: string): string {
  // An empty directory is a claim on which no node has run.
  if (!existsSync(dataDir)) throw new CodedError("DATA_DIR_MISSING", `${dataDir} does not exist`);
  checkDataFormats(dataDir);
  refuseIfHalted(dataDir);
  const chain = chainDirectory(dataDir);
  refuseUnfinishedMigration(chain);
  try {
    const view = mkdtempSync(join(workDir, "last-state-"));
    for (const file of existsSync(chain) ? readdirSync(chain) : [])
      linkOrCopy(join(chain, file), join(view, file));
    return view;
  } catch (cause) {
    const reason = `cannot copy ${chain} to ${workDir}: ${reasonOf(cause)}`;
    throw new CodedError("BACKUP_REFUSED", reason, { cause });
  }
}

export interface LastBlock {
  readonly genesis: Genesis;
  readonly head: ChainHead;
  readonly isProven: boolean;
  readonly ancestors: string[];
}

/** Audits and proves the chain. Undefined if it has no block. */
export async function lastBlockIn(
  directory: string,
  readings: GenesisReadings,
): Promise<LastBlock | undefined> {
  const store = await openLevelStore({
    directory,
    genesisHash: hashesOf(readings),
    audit: "full",
    refusesDamage: true,
  });
  try {
    const head = store.head();
    if (head === undefined || head.height === 0) return undefined;
    const { genesis } = readings.choose(store.genesisHash());
    const isProven = proveChain(store, head, genesis);
    return { genesis, head, isProven, ancestors: ancestorsOf(store, head) };
  } finally {
    await finished((done) => store.close(done));
  }
}

function ancestorsOf(store: Store, head: ChainHead): string[] {
  const length = Math.min(MAX_ANCESTORS, head.height - store.base() + 1);
  return Array.from({ length }, (_, i) => {
    const certified = store.block(head.height - i);
    invariant(certified !== undefined, "the proof has read every block");
    return toHex(certified.block.header.parentHash);
  });
}

function settingsAfter(
  { validatorState }: ChainHead,
  genesis: Genesis,
): Pick<LastState, "parameters" | "admissionKey"> {
  const params = paramsAfter(validatorState, ledgerParamsOf(genesis, genesisHashOf(genesis)));
  const { minValidators, setChangesPerEpoch, maxSilentBlocks, maxBlockBytes } = params;
  const isVoted = admitsByVote(params) || validatorState.rules?.active.admissionKey !== undefined;
  const admissionKey = params.admissionKey === undefined ? null : toHex(params.admissionKey);
  return {
    parameters: {
      minFee: String(params.minFee),
      dust: String(params.dust),
      slotReward: String(params.slotReward),
      minValidators,
      setChangesPerEpoch,
      maxSilentBlocks,
      maxBlockBytes,
    },
    ...(isVoted ? { admissionKey } : {}),
  };
}
