// How much of a batch a block fills. No validity rule reads it.

import { countsOf } from "../codec/transaction.ts";
import type { Block } from "../types/chain.ts";

const OUTPUTS_PER_TX = 8;

/** Its transactions, or more if they have many outputs, each of which takes memory until the batch is written. */
export function weightOf({ transactions }: Pick<Block, "transactions">): number {
  const outputs = transactions.reduce((sum, tx) => sum + countsOf(tx).outputs, 0);
  return Math.max(transactions.length, Math.floor(outputs / OUTPUTS_PER_TX));
}
