// The checks' own derivation of each height's rules from the decided blocks, by the naive ledger's count of the
// approvals. A `Law` is the naive ledger's type for the rules of one height. Shares no rule with the product.

import { ledgerParamsOf } from "@timecoin/protocol/genesis/ledger-start";
import { hexOf } from "@timecoin/protocol/test/naive/naive-bytes";
import { type Law, NaiveLaw } from "@timecoin/protocol/test/naive/naive-law";
import { wishesIn } from "@timecoin/protocol/test/naive/naive-validators";
import type { Block, Height, ValidatorSet } from "@timecoin/protocol/types/chain";
import type { Chain } from "../world/chain.ts";

export class Laws {
  /** The state of the vote as of the last decided block. */
  readonly votes: NaiveLaw;
  /** The heights at which changes became active, ascending. */
  readonly activations: Height[] = [];
  /** By height, up to the one in progress. */
  readonly #laws: Law[] = [];
  #timeMs: number;

  constructor({ genesis, genesisHash }: Chain) {
    this.votes = new NaiveLaw(ledgerParamsOf(genesis, genesisHash));
    this.#laws[1] = this.votes.next();
    this.#timeMs = genesis.timeMs;
  }

  /** The rules of a height. Later heights get those of the height in progress. */
  at(height: Height): Law {
    return this.#laws[Math.min(height, this.#laws.length - 1)] ?? this.votes.next();
  }

  /** The next block is decided. `voters` is the set of the height after it. */
  move(block: Block, voters: ValidatorSet): void {
    const { height, parentHash, timestampMs: timeMs } = block.header;
    this.votes.end({
      parent: { height: height - 1, timeMs: this.#timeMs, hash: hexOf(parentHash) },
      timeMs,
      wishes: wishesIn(block),
      voters: voters.map(({ publicKey }) => hexOf(publicKey)),
    });
    this.#timeMs = timeMs;
    const next = this.votes.next();
    this.#laws[height + 1] = next;
    if (next.isNew) this.activations.push(height + 1);
  }
}
