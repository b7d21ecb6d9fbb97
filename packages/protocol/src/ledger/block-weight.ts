// How much of a batch a block fills. No validity rule reads it.

import { countsOf } from "../codec/transaction.ts";
import type { Block } from "../types/chain.ts";

const OUTPUTS_PER_TX = 8;
/** Inherited markers come in payloads, and take one row for this many bytes. */
const PAYLOAD_BYTES_PER_OUTPUT = 20;

/** Its transactions, or more if they have many outputs, each of which takes memory until the batch is written. */
export function weightOf({ transactions }: Pick<Block, "transactions">): number {
  let outputs = 0;
  for (const tx of transactions) {
    const counts = countsOf(tx);
    outputs += counts.outputs + counts.payloadBytes / PAYLOAD_BYTES_PER_OUTPUT;
  }
  return Math.max(transactions.length, Math.floor(outputs / OUTPUTS_PER_TX));
}
