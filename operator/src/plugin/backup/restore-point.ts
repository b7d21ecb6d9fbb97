/** Reads from the bucket with which block a restore ends, and what it gives up. */
import { BackupChecked, BackupGenesis, type GivenUp } from "@timecoin/sdk/node/backup";
import { rfc3339 } from "../../api/rfc3339.ts";
import { seriesOfOthers } from "../../plan/backup/choice.ts";
import type { Dialog } from "../dialog.ts";
import { PluginError } from "../errors.ts";
import type { NetworkSource } from "../manifest-file.ts";
import { readBucket } from "./read-bucket.ts";
import type { RestoreFlags } from "./restore-flags.ts";

/** These commands read the state, or all later blocks. The user can stop them. */
const LONG_READ_SECONDS = 24 * 3_600;

export interface PointSearch {
  readonly reader: NetworkSource;
  /** With the spec that will be restored. */
  readonly network: NetworkSource["network"];
  readonly genesisHash: string;
  /** Those of the network's own keys. */
  readonly nodeIDs: readonly string[];
  readonly dialog: Dialog;
}

type End = Pick<RestoreFlags, "toTime" | "untilHeight" | "backupId">;

/** It is what the bucket says. */
export interface RestorePoint extends Pick<BackupGenesis, "backup" | "note" | "givenUp"> {
  /** The time of the network's newest block in the bucket, as spec.restore.giveUpBlocksUntil must name it. */
  readonly newestTime: string;
}

const flagsOf = ({ toTime, untilHeight, backupId }: End): string[] =>
  Object.entries({ "to-time": toTime, "until-height": untilHeight, id: backupId }).flatMap(
    ([flag, value]) => (value === undefined ? [] : `--${flag}=${value}`),
  );

function readGenesis(
  { reader, genesisHash: hash, dialog }: PointSearch,
  end: End,
): Promise<BackupGenesis> {
  const limit = end.toTime === undefined ? {} : { timeoutSeconds: LONG_READ_SECONDS };
  return readBucket(
    reader,
    { command: "genesis", flags: flagsOf(end), hash, ...limit },
    BackupGenesis,
    dialog,
  );
}

/** As the operator does, it takes only the network's own backups from a shared bucket. */
export async function findPoint(search: PointSearch, end: End): Promise<RestorePoint> {
  const found = await readGenesis(search, end);
  const facts = { network: search.network, genesis: { state: "Missing" } } as const;
  const others = seriesOfOthers({ facts, request: end, found, nodeIDs: new Set(search.nodeIDs) });
  const own = found.series.filter((each) => !others.includes(each));
  const ownId = own
    .flatMap((each) => each.newestVerifiedId ?? [])
    .toSorted()
    .at(-1);
  const isOfOthers = others.some(({ name }) => name === (found.backup.series ?? ""));
  if (isOfOthers && (ownId === undefined || end.backupId !== undefined))
    throw new PluginError(
      "PLUGIN_BUCKET",
      `backup ${found.backup.id} belongs to another network of this chain, or this network's keys are missing`,
    );
  const untilHeight = end.toTime === undefined ? end.untilHeight : found.backup.height;
  const { backup, note } = isOfOthers
    ? await readGenesis(search, { untilHeight, backupId: ownId })
    : found;
  const times = [backup.blockTime, ...own.map((each) => each.newestBlockTime)].map(Date.parse);
  return { backup, note, givenUp: found.givenUp, newestTime: rfc3339(Math.max(...times)) };
}

export const hasLaterBlocks = ({ backup, newestTime, givenUp }: RestorePoint): boolean =>
  givenUp !== undefined || Date.parse(newestTime) > Date.parse(backup.blockTime);

/**
 * For a point that was not chosen by its time. Undefined if the point is not on the current branch, or if the image
 * cannot list the blocks: a restore must not depend on the list.
 */
export async function listGivenUp(
  search: PointSearch,
  { backup }: RestorePoint,
): Promise<GivenUp | undefined> {
  try {
    const found = await readGenesis(search, { toTime: backup.blockTime });
    return found.backup.blockHash === backup.blockHash ? found.givenUp : undefined;
  } catch (error) {
    if (error instanceof PluginError && error.code === "PLUGIN_BUCKET") return undefined;
    throw error;
  }
}

/**
 * The operator takes spec.restore.lastHash as a proof. So the plugin writes only a hash that the genesis, a node key of
 * the network or the user's --last-hash has proven. Returns the lowest block that the bucket has.
 */
export async function verifyPoint(
  { reader, genesisHash: hash, nodeIDs, dialog }: PointSearch,
  { backup }: RestorePoint,
  { lastHash, readsOldBlocks }: { lastHash: string | undefined; readsOldBlocks: boolean },
): Promise<number> {
  const flags = [
    ...flagsOf({ backupId: backup.id, untilHeight: backup.height }),
    ...(lastHash === undefined ? [] : [`--last-hash=${lastHash}`]),
    ...nodeIDs.map((nodeID) => `--signer=${nodeID}`),
  ];
  // An older image would refuse the flag.
  const env = readsOldBlocks ? [] : [{ name: "TIMED_SKIP_OLD_BLOCKS", value: "true" }];
  const doing = `checking that block ${backup.height} can be restored`;
  const read = {
    command: "check",
    flags,
    env,
    hash,
    doing,
    timeoutSeconds: LONG_READ_SECONDS,
  } as const;
  const checked = await readBucket(reader, read, BackupChecked, dialog);
  if (checked.backup.blockHash !== backup.blockHash)
    throw new PluginError("PLUGIN_BUCKET", `the bucket has two different blocks ${backup.height}`);
  return checked.backup.firstHeight;
}
