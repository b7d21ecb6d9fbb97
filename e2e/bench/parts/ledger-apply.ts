// Prints, as one line of JSON, the microseconds of CPU time that a payment of a full block takes: to apply it with its
// signatures, to apply it after the mempool has checked it, and to write it. All threads count, and the coins are read from
// a store on disk. Each is the least of some rounds. Started by the benchmark ledger.apply.

import { nextCommit } from "@timecoin/node/test/store-commits";
import { applyBlock } from "@timecoin/protocol/ledger/apply-block";
import type { TxRules } from "@timecoin/protocol/ledger/validate-transaction";
import { checkedOf } from "@timecoin/protocol/test/ledger-fixtures";
import { orThrow } from "@timecoin/protocol/types/errors";
import { cpuUsOf } from "./costs/stopwatch.ts";
import { PAYMENTS, payments, withStore, world, writeUsOf } from "./full-block.ts";

const ROUNDS = 10;

const { full, ...applied } = await withStore(async (store) => {
  const commit = nextCommit(store, payments());
  const { block } = commit.certified;
  const checked = checkedOf(block.transactions, store, world.rules);
  const pool = new Set(checked.map(({ id }) => id));
  const known: TxRules = { ...world.rules, isVerified: (id) => pool.has(id) };
  const usOf = async (rules: TxRules): Promise<number> => {
    const apply = () => orThrow(applyBlock({ view: store, head: world.head, block }, rules));
    return (await cpuUsOf(1, apply, ROUNDS)) / PAYMENTS;
  };
  return { full: commit, signedUs: await usOf(world.rules), checkedUs: await usOf(known) };
});
console.log(JSON.stringify({ ...applied, writeUs: (await writeUsOf(full, ROUNDS)) / PAYMENTS }));
