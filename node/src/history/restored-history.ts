// Indexes the blocks that a restore executes, so that their payments can be listed as soon as the node starts. The
// history begins after the restore's snapshot.

import { existsSync } from "node:fs";
import type { Genesis } from "@timecoin/protocol/genesis";
import type { BlockCommit, ChainHead } from "@timecoin/protocol/types/ledger";
import type { Store } from "../ports.ts";
import { blockPayments, unspentRewards } from "./block-payments.ts";
import { HistoryDatabase } from "./history-database.ts";

export interface RestoredHistory extends AsyncDisposable {
  /** The next blocks, once they are in the store. */
  add(commits: readonly BlockCommit[]): Promise<void>;
}

/** Whether the directory has a history that the node can continue on this chain. */
export async function historyFits(
  directory: string,
  store: Pick<Store, "heightOf">,
): Promise<boolean> {
  if (!existsSync(directory)) return false;
  const db = await HistoryDatabase.open(directory, false).catch(() => undefined);
  const checkpoint = await db?.readCheckpoint().catch(() => undefined);
  await db?.close();
  return (
    checkpoint !== undefined && store.heightOf(checkpoint.head.blockHash) === checkpoint.head.height
  );
}

/** @param start the store's head. */
export async function beginHistory(
  directory: string,
  { parameters }: Genesis,
  store: Pick<Store, "utxo">,
  start: ChainHead,
): Promise<RestoredHistory> {
  const db = await HistoryDatabase.open(directory, true);
  const from = start.height + 1;
  let head = start;
  let unwritten = [unspentRewards(store, start)];
  return {
    async add(commits) {
      for (const commit of commits) {
        unwritten.push(blockPayments(head, commit, parameters.validatorBond));
        ({ head } = commit);
      }
      await db.add(unwritten, { from, head });
      unwritten = [];
    },
    [Symbol.asyncDispose]: () => db.close(),
  };
}
