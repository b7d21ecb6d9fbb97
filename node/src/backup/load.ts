// `timed backup load`: sends old blocks from the log to running nodes, the newest first
// (docs/design/backups.md#the-chain-returns-first). The nodes hold its only state, so it can be killed at any moment.

import type { Height } from "@timecoin/protocol/types/chain";
import { CodedError } from "@timecoin/protocol/types/errors";
import type { BlocksLoaded } from "@timecoin/sdk/node/backup";
import { BLOCKS_AT_ONCE_BYTES } from "../daemon/backup/chain-stream.ts";
import { type Contents, readContents } from "./contents.ts";
import type { BlockId, LoggedBlock } from "./log/range.ts";
import { blocksDownFrom, lossBelow, REPAIR_ACTION } from "./log/read-blocks.ts";
import type { Repository } from "./repository.ts";
import { type SourceOptions, sendOldBlocks } from "./source.ts";

export interface LoadOptions {
  /** At least one. */
  readonly nodes: readonly SourceOptions[];
  /** Gets the lowest block that was sent so far. */
  readonly onProgress?: (height: Height) => void;
}

interface Receiver {
  readonly node: SourceOptions;
  /** The parent of its lowest block. */
  wanted: BlockId;
}

async function send(node: SourceOptions, blocks: readonly LoggedBlock[]): Promise<BlockId> {
  const { firstHeight, parentHash } = await sendOldBlocks(node, blocks);
  return { height: firstHeight - 1, blockHash: parentHash };
}

/**
 * Ends when each node has block 1, or the bucket lacks the node's next block.
 * @throws CodedError BACKUP_*, BUCKET_*, FORMAT_VERSION.
 */
export async function loadOldBlocks(
  repository: Repository,
  options: LoadOptions,
): Promise<BlocksLoaded> {
  const receivers: Receiver[] = await Promise.all(
    options.nodes.map(async (node) => ({ node, wanted: await send(node, []) })),
  );
  const contents = await readContents(repository);
  const newest = repository.choose(contents.folders, undefined);
  // One pass serves all nodes, unless the log has a gap between two of them.
  let stopHeight = Number.POSITIVE_INFINITY;
  for (const { wanted } of receivers.toSorted((a, b) => b.wanted.height - a.wanted.height))
    if (wanted.height < stopHeight)
      stopHeight = await sendFrom(contents, wanted, receivers, options);
  const height = Math.max(...receivers.map(({ wanted }) => wanted.height));
  const fault = contents.log.faultAt(height);
  if (fault !== undefined)
    throw new CodedError(fault.code, fault.message, { action: REPAIR_ACTION });
  if (height === 0) return { firstHeight: 1 };
  const { manifest } = await repository.open(newest);
  // The log never had the blocks of an earlier release's backup.
  return { firstHeight: height + 1, ...(manifest.proofSha256 && lossBelow(height + 1, manifest)) };
}

/** Returns the height of the first block that it could not send. */
async function sendFrom(
  { log }: Contents,
  top: BlockId,
  receivers: readonly Receiver[],
  { onProgress }: LoadOptions,
): Promise<Height> {
  let [batch, sizeBytes, next] = [[] as LoggedBlock[], 0, top.height];
  let sending: Promise<unknown> = Promise.resolve();
  // The next batch is read while the nodes store this one.
  const flush = async (): Promise<void> => {
    const [blocks, highest, lowest] = [batch, next, next + 1 - batch.length];
    [batch, sizeBytes, next] = [[], 0, lowest - 1];
    await sending;
    const due = receivers.filter(
      ({ wanted }) => lowest <= wanted.height && wanted.height <= highest,
    );
    sending = Promise.all(
      due.map(async (receiver) => {
        receiver.wanted = await send(receiver.node, blocks);
      }),
    ).then(() => onProgress?.(lowest));
    sending.catch(() => undefined);
  };
  for await (const { logged } of blocksDownFrom(log, top, 1)) {
    batch.push(logged);
    sizeBytes += logged.bytes.length;
    if (sizeBytes >= BLOCKS_AT_ONCE_BYTES) await flush();
  }
  if (batch.length > 0) await flush();
  await sending;
  return next;
}
