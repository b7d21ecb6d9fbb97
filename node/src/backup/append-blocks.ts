// Executes the blocks after a snapshot on top of the restored database.

import { verifySignature as verify } from "@timecoin/protocol/crypto/verify/verify";
import { applyBlock } from "@timecoin/protocol/ledger/apply-block";
import { weightOf } from "@timecoin/protocol/ledger/block-weight";
import { OverlayView } from "@timecoin/protocol/ledger/overlay-view";
import type { LedgerParams } from "@timecoin/protocol/ledger/params";
import type { CertifiedBlock, Height } from "@timecoin/protocol/types/chain";
import { invariant } from "@timecoin/protocol/types/errors";
import type { BlockCommit } from "@timecoin/protocol/types/ledger";
import type { LevelStore } from "../adapters/level-store/level-store.ts";
import { finished } from "../daemon/open-chain.ts";
import { brokenAfter } from "./log/block-log.ts";

/** One write holds this many blocks and transactions together, and the block that exceeds the number. */
const ITEMS_AT_ONCE = 1_000;

export interface AppendOptions {
  readonly params: LedgerParams;
  /** Blocks up to this height are not kept. */
  readonly prunedHeight: Height;
  /** Awaited after each write. */
  readonly onCommitted?: ((commits: readonly BlockCommit[]) => Promise<void>) | undefined;
}

/**
 * @param blocks follow the store's head, and their certificates are verified at the latest when they end.
 * @throws CodedError BACKUP_DAMAGED, STORE_*, and what `blocks` throws.
 */
export async function appendBlocks(
  store: LevelStore,
  blocks: AsyncIterable<CertifiedBlock>,
  { params, prunedHeight, onCommitted }: AppendOptions,
): Promise<void> {
  // A quorum has verified the payments' signatures, as for the blocks before the snapshot.
  const rules = { params, verify, isVerified: () => true };
  let [view, commits, items] = [new OverlayView(store), [] as BlockCommit[], 0];
  const write = async (): Promise<void> => {
    await finished((done) => store.commit(commits, done));
    await onCommitted?.(commits);
    const base = Math.min(prunedHeight + 1, store.head()?.height ?? 0);
    while (store.base() < base) await finished((done) => store.prune(base, done));
    [view, commits, items] = [new OverlayView(store), [], 0];
  };
  for await (const certified of blocks) {
    const head = commits.at(-1)?.head ?? store.head();
    invariant(head !== undefined, "a restored database has a head");
    const applied = applyBlock({ view, head, block: certified.block }, rules);
    if (!applied.ok) {
      const reason = `the shipped block ${head.height + 1} breaks a ledger rule: ${applied.reason}`;
      throw brokenAfter(head.height, "BACKUP_DAMAGED", reason);
    }
    view.apply(applied.value);
    commits.push({ certified, ...applied.value });
    // Even an empty block may delete thousands of markers.
    items += 1 + Math.max(weightOf(certified.block), applied.value.spent.length >> 3);
    if (items >= ITEMS_AT_ONCE) await write();
  }
  if (commits.length > 0) await write();
}
