// The checks' own count of the votes on members in decided blocks. A change in block h needs the standing approvals of
// more than two thirds of the set of h + 1. The count ignores that approvals end, so it is an upper bound, and the
// second ledger has the exact one. Shares no rule with the product.

import { hexOf } from "@timecoin/protocol/test/naive/naive-bytes";
import type { Motion, Wish } from "@timecoin/protocol/test/naive/naive-wishes";
import type { ValidatorSet } from "@timecoin/protocol/types/chain";

const idOf = ({ kind, node, key }: Motion): string => `${kind}/${node}/${key}`;

export class MemberBallots {
  /** By motion: the keys whose last vote approves it. */
  readonly #keys = new Map<string, Set<string>>();

  /** Call it after the block's changes were judged, because a vote counts from the next block on. */
  add(wishes: readonly Wish[]): void {
    for (const { key, motion, revokes } of wishes) {
      if (motion === undefined) continue;
      const keys = this.#keys.get(idOf(motion)) ?? new Set();
      this.#keys.set(idOf(motion), keys);
      if (revokes === true) keys.delete(key);
      else keys.add(key);
    }
  }

  hasQuorum(motion: Motion, voters: ValidatorSet): boolean {
    const keys = this.#keys.get(idOf(motion));
    const approving = voters.filter(({ publicKey }) => keys?.has(hexOf(publicKey)));
    return 3 * approving.length > 2 * voters.length;
  }
}
