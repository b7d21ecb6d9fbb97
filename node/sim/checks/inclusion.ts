// Checks the bound on inclusion (docs/guides/applications/own-client.md#how-long-a-transaction-waits), which holds whatever
// the other validators and the links do:
// - Each block that a validator builds takes half a block of what it has admitted, oldest first. So the transactions
//   ahead of a new one at its admission determine the last of that validator's blocks that may include it.
// - Nothing passes a closed window for free, and twice the highest fee rate passes it with any number of inputs.
// The limits are stated here, and not imported: the product's may be the bug.

import { toHex } from "@timecoin/protocol/codec/hex";
import { txidOf } from "@timecoin/protocol/crypto/ids";
import type { BlockHeader, Height, Transaction } from "@timecoin/protocol/types/chain";
import type { Chain } from "../world/chain.ts";
import type { Machine } from "../world/machine.ts";
import type { Coverage } from "./coverage.ts";

/** A lower bound on the block target, unless a full block of the smallest payments is smaller still. */
const LEAST_TARGET_BYTES = 8 * 1024;
const SMALLEST_PAYMENT_BYTES = 182;
/** Blocks of later rounds are smaller. */
const LAST_FULL_ROUND = 1;

/** By when an admitted transaction must be final. */
export interface Deadline {
  /** The first height whose block the node builds after the admission. */
  readonly fromHeight: Height;
  /** How many of those blocks may leave the transaction out. */
  readonly turns: number;
  missedTurns: number;
}

export interface InclusionOptions {
  readonly chain: Chain;
  readonly coverage: Coverage;
  readonly report: (what: string) => void;
}

export class Inclusion {
  readonly #options: InclusionOptions;
  /** By txid: the nodes that have admitted it from a client. */
  readonly #entries = new Map<string, Machine[]>();

  constructor(options: InclusionOptions) {
    this.#options = options;
  }

  /**
   * The node has just admitted this transaction from a client.
   * @param builtHeight the highest height whose block the node may have built already.
   */
  deadlineOf(machine: Machine, txid: string, builtHeight: Height): Deadline {
    const { maxBlockTxs } = this.#options.chain.genesis.parameters;
    const blockBytes = Math.min(LEAST_TARGET_BYTES, maxBlockTxs * SMALLEST_PAYMENT_BYTES);
    let blocks = 0;
    for (const { txidHex, sizeBytes } of machine.node?.mempool.entries() ?? []) {
      // One whose origin is unknown may have come from an untrusted peer, and so be ahead too.
      const isAhead = txidHex !== txid && this.#entries.get(txidHex)?.includes(machine) !== false;
      if (isAhead) blocks += Math.max(1 / maxBlockTxs, sizeBytes / blockBytes);
    }
    this.#entries.set(txid, [...(this.#entries.get(txid) ?? []), machine]);
    return { fromHeight: builtHeight + 1, turns: Math.floor(2 * blocks + 1e-9), missedTurns: 0 };
  }

  /** This block is final, and the transaction is still pending. */
  leftOut(
    { proposer, height, round }: BlockHeader,
    { machine, txid, deadline }: { machine: Machine; txid: string; deadline: Deadline },
  ): void {
    const { chain, coverage, report } = this.#options;
    const { index } = machine.options;
    if (height < deadline.fromHeight || round > LAST_FULL_ROUND) return;
    if (toHex(proposer) !== toHex(chain.set[index]?.publicKey ?? new Uint8Array(0))) return;
    coverage.count("missedTurns");
    if (++deadline.missedTurns <= deadline.turns) return;
    const blocks = `${deadline.missedTurns} of its blocks, the last at ${height}`;
    report(`inclusion: validator ${index} leaves ${txid} out of ${blocks}`);
  }

  /** A closed window has admitted this transaction (`passes`), or has held back one with twice the highest fee rate. */
  bids(machine: Machine, { body }: Transaction, passes: boolean): void {
    const { report } = this.#options;
    const txid = toHex(txidOf(body));
    const who = `window: validator ${machine.options.index}`;
    if (!passes) report(`${who} holds back ${txid}, which pays twice as much as any other`);
    else if (machine.node?.mempool.getByTxid(txid)?.fee === 0n)
      report(`${who} lets ${txid} pass without a fee`);
  }
}
