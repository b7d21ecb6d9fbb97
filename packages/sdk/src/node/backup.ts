// What a program needs to run `timed backup`: the token of a node, and the commands' results
// (docs/reference/bucket-backups.md).

import { hmac } from "@noble/hashes/hmac.js";
import { sha256 } from "@noble/hashes/sha2.js";
import { toHex } from "@timecoin/protocol/codec/hex";
import * as z from "zod";

/** On the operations port. */
export const BACKUP_PATH = "/backup";
/** GET returns the blocks above the height in the query parameter `after`. POST adds old blocks. */
export const BACKUP_BLOCKS_PATH = "/backup/blocks";

/** Lets its holder read the node's chain, and give the node its old blocks. It does not reveal the node key. */
export const backupToken = (nodeSeed: Uint8Array): string =>
  toHex(hmac(sha256, nodeSeed, new TextEncoder().encode("timecoin/backup-token")));

export const BACKUP_SERIES = /^[a-z0-9][a-z0-9-]{0,62}$/;
/** The time and height of the last block, a unique part that grows with time, and the series if there is one. */
export const BACKUP_ID = /^(\d{8}T\d{6}Z)-(\d{12})-[0-9a-f]{20}(?:-([a-z0-9][a-z0-9-]{0,62}))?$/;
export const MAX_NOTE_BYTES = 32 * 1024;

const Hash = z.string().regex(/^[0-9a-f]{64}$/);
const Failure = z.object({ code: z.string(), message: z.string() });

export const Backup = z.object({
  id: z.string().regex(BACKUP_ID),
  series: z.string().optional(),
  genesisHash: Hash,
  /** 1 if the bucket has all blocks up to the backup's last. */
  firstHeight: z.int().min(1),
  height: z.int().min(1),
  blockHash: Hash,
  blockTime: z.iso.datetime(),
  createdAt: z.iso.datetime(),
  /** Of its snapshot and its blocks. Backups share their blocks. */
  sizeBytes: z.int().min(0),
  /** The id of the node that it was made from. */
  signer: z.string(),
  /**
   * Set if the result includes shipped blocks: the height of the snapshot. `height`, `blockHash` and
   * `blockTime` are then those of the last shipped block.
   */
  fullHeight: z.int().min(1).optional(),
});
export type Backup = z.infer<typeof Backup>;

/** The last block of a backup, or of a node's chain. */
export const LastBlock = Backup.pick({ height: true, blockHash: true, blockTime: true });
export type LastBlock = z.infer<typeof LastBlock>;

/** Orders the blocks of all branches of a chain, because block times increase across a restore too. */
export const BlockPosition = LastBlock.omit({ blockHash: true });
export type BlockPosition = z.infer<typeof BlockPosition>;

/** The report of `timed chain save --report-format json`. */
export const ChainSaved = z.object({
  firstHeight: z.int().min(0),
  height: z.int().min(1),
  blockHash: Hash,
});
export type ChainSaved = z.infer<typeof ChainSaved>;

/** Counts backups of one series. Leftovers count as deleted, but never as kept. */
export const Pruned = z.object({ kept: z.int(), deleted: z.int(), failure: Failure.optional() });
export type Pruned = z.infer<typeof Pruned>;

export const MAX_LISTED_PAYMENTS = 20;

/** What the blocks after a restore's last one contain. */
export const GivenUp = z.object({
  /** The newest of those blocks. */
  until: LastBlock,
  paymentCount: z.int().min(0),
  /** The first of those payments. An amount is in TIME. */
  payments: z
    .array(
      z.object({
        height: z.int().min(1),
        blockTime: z.iso.datetime(),
        txid: Hash,
        outputCount: z.int().min(0),
        /** Its first five. */
        outputs: z.array(z.object({ address: z.string(), amount: z.string() })),
      }),
    )
    .max(MAX_LISTED_PAYMENTS),
  /** Each change to the validators, as a line of text. */
  validatorChanges: z.array(z.string()),
  /** Some of the blocks cannot be read, so they may contain more. */
  isIncomplete: z.literal(true).optional(),
});
export type GivenUp = z.infer<typeof GivenUp>;

/** The lines that show people what a restore that ends with `last` gives up. */
export function describeGivenUp(last: BlockPosition, givenUp: GivenUp): string[] {
  const { until, paymentCount, payments, validatorChanges, isIncomplete } = givenUp;
  const count = `${isIncomplete ? "at least " : ""}${paymentCount} payment${paymentCount === 1 ? "" : "s"}`;
  const lines = payments.map(({ height, blockTime, txid, outputs, outputCount }) => {
    const paid = outputs.map(({ address, amount }) => `${amount} TIME to ${address}`);
    const more = outputCount > outputs.length ? [`${outputCount - outputs.length} more`] : [];
    return `  block ${height} of ${blockTime}: ${txid} pays ${[...paid, ...more].join(", ")}`;
  });
  return [
    `The restore gives up the blocks ${last.height + 1} to ${until.height}, which end at ${until.blockTime} and have ${count}.`,
    ...lines,
    ...(paymentCount > payments.length ? [`  and ${paymentCount - payments.length} more`] : []),
    ...(isIncomplete
      ? ["Some of those blocks cannot be read from the bucket, so their payments are not listed."]
      : []),
    ...(validatorChanges.length > 0 ? ["It undoes these changes to the validators:"] : []),
    ...validatorChanges.map((change) => `  ${change}`),
  ];
}

/** The result of `check`. */
export const BackupChecked = z.object({
  backup: Backup,
  provenBy: z.enum(["Genesis", "LastHash", "Signer"]),
  /** Set if the bucket has later blocks: the last of them. */
  leftOut: LastBlock.optional(),
  /** Set if it ends where an earlier restore has given up the later shipped blocks: the last of them. */
  abandoned: LastBlock.optional(),
  /** Set if old blocks were skipped: the lowest block that was read. */
  lowestRead: z.int().min(1).optional(),
  /** The bucket has lost old blocks, which the node of the backup could not supply. */
  missing: Failure.optional(),
});
export type BackupChecked = z.infer<typeof BackupChecked>;

export const BackupCreated = BackupChecked.extend({
  pruned: Pruned.optional(),
  /** The last block of the oldest backup that remains in the series. No restore of the series can end earlier. */
  oldest: BlockPosition.optional(),
});
export type BackupCreated = z.infer<typeof BackupCreated>;

export const BackupRestored = BackupChecked.extend({ oldChain: z.string().optional() });
export type BackupRestored = z.infer<typeof BackupRestored>;

/** The result of `load`: the lowest block that all of the nodes have. */
export const BlocksLoaded = z.object({ firstHeight: z.int().min(1), missing: Failure.optional() });
export type BlocksLoaded = z.infer<typeof BlocksLoaded>;

/** What `timed backup ship` serves at /status, and its result. */
export const ShippingStatus = z.object({
  /** The last block that a restore would reach. Absent while that is unknown. */
  shipped: LastBlock.optional(),
  /** The time since the bucket was last known to have every block of the chain, or since the command started. */
  lagSeconds: z.number().min(0),
  /** Why the command is making a backup, while it does. */
  fullBackupReason: z.string().optional(),
  /** The last backup that the command has made. */
  fullBackup: Backup.optional(),
  /** Why the last attempt failed. The command keeps trying. */
  failure: Failure.optional(),
});
export type ShippingStatus = z.infer<typeof ShippingStatus>;

export const MAX_REPORTED_SERIES = 100;

/** A summary of one series, from which a reader can find out who writes it. */
export const BackupSeries = z.object({
  /** "" for the backups without a series. */
  name: z.string().max(63),
  /** Of its backups in any state, and of its shipped blocks. To the second. */
  newestBlockTime: z.iso.datetime(),
  /**
   * The backup of this series with which a restore to the same height or time would begin. It is marked as verified, but
   * may be damaged.
   */
  newestVerifiedId: z.string().optional(),
  /** The newest backup that can be opened, and its note. A verified backup is preferred. */
  backup: Backup.optional(),
  note: z.string().optional(),
});
export type BackupSeries = z.infer<typeof BackupSeries>;

/** Only the genesis is checked. The rest is what the bucket says. */
export const BackupGenesis = z.object({
  backup: Backup,
  genesis: z.string(),
  note: z.string().optional(),
  /** Of all backups and shipped blocks of the chain, in any state and series. To the second. */
  newestBlockTime: z.iso.datetime(),
  /** The series with the newest blocks first. */
  series: z.array(BackupSeries).max(MAX_REPORTED_SERIES),
  /** Set if an earlier restore left out the last block of `backup`, and may have given it up: where that restore ended. */
  earlierEnd: BlockPosition.optional(),
  /** The bucket has blocks from after that restore, so only its hash selects the last block of `backup`. */
  needsLastHash: z.literal(true).optional(),
  /** Set with --to-time, if the bucket has later blocks. */
  givenUp: GivenUp.optional(),
});
export type BackupGenesis = z.infer<typeof BackupGenesis>;

/** Without a readable manifest, it has only what its id and the sizes of its objects show. */
export const ListedBackup = Backup.partial()
  .required({ id: true, height: true, blockTime: true, sizeBytes: true })
  .extend({
    state: z.enum([
      "Verified",
      "Unverified",
      "Incomplete",
      "Damaged",
      "Foreign",
      "Unsupported",
      "Unreadable",
    ]),
    problem: Failure.optional(),
    /** The last shipped block that follows a verified backup. */
    shipped: LastBlock.optional(),
    /** A restore has given up its last block. It is restored only if it is named. */
    isAbandoned: z.literal(true).optional(),
    /** A restore has given up its blocks, or its shipped blocks, above this height. */
    abandonedAfter: z.int().min(1).optional(),
    /** A restore has left out its last block, and the chain may have continued without it. */
    isLeftOut: z.literal(true).optional(),
    /** A restore has left out its blocks, or its shipped blocks, above this height. */
    leftOutAfter: z.int().min(1).optional(),
  });
export type ListedBackup = z.infer<typeof ListedBackup>;

/** The state that a listing shows to people. */
export function shownStateOf({ state, isAbandoned, isLeftOut }: ListedBackup): string {
  if (state !== "Verified") return state;
  if (isAbandoned === true) return "Abandoned";
  return isLeftOut === true ? "LeftOut" : state;
}

/** The lines that a listing adds to a backup. They may quote the bucket's content. */
export const remarksOn = ({
  problem,
  shipped,
  abandonedAfter,
  leftOutAfter,
}: ListedBackup): string[] => [
  ...(problem ? [problem.message] : []),
  ...(shipped ? [`shipped blocks follow, up to ${shipped.height} of ${shipped.blockTime}`] : []),
  ...(abandonedAfter ? [`a restore gave up the blocks after ${abandonedAfter}`] : []),
  ...(leftOutAfter ? [`a restore left out the blocks after ${leftOutAfter}`] : []),
];

/** The newest first. */
export const BackupList = z.object({ backups: z.array(ListedBackup) });
export type BackupList = z.infer<typeof BackupList>;

/** This many fit into a pod's termination message. */
export const MAX_FOUND_CHAINS = 10;

/** The result of `find-chain`, the newest first. It is what the bucket says. */
export const ChainsFound = z.object({
  chains: z
    .array(
      z.object({
        genesisHash: Hash,
        /** Absent if its genesis cannot be read. */
        chainId: z.string().optional(),
        /** Of the last block of its newest backup. */
        blockTime: z.iso.datetime(),
      }),
    )
    .max(MAX_FOUND_CHAINS),
});
export type ChainsFound = z.infer<typeof ChainsFound>;

export const BackupFailed = z.object({ error: Failure });
export type BackupFailed = z.infer<typeof BackupFailed>;
