// Byzantine validators that choose to whom they are connected, so that honest nodes disagree on who supports a first
// vote on the rules. They keep links either to the coming leaders only, or to a fixed part of the honest validators.

import { leaderOf } from "@timecoin/protocol/ledger/proposer";
import { type Chain, indexOfKey } from "../world/chain.ts";
import type { Machine } from "../world/machine.ts";
import type { Rng } from "../world/rng.ts";

export interface LinkChooserOptions {
  readonly chain: Chain;
  readonly culprits: readonly Machine[];
  readonly honest: readonly Machine[];
  readonly rng: Rng;
}

export class LinkChooser {
  readonly #options: LinkChooserOptions;
  readonly #followsLeaders: boolean;
  /** The ids of the honest validators that have no link to a culprit. */
  #unlinked: ReadonlySet<string> = new Set();

  constructor(options: LinkChooserOptions) {
    const { honest, rng } = options;
    this.#options = options;
    this.#followsLeaders = rng.chance(0.5);
    if (!this.#followsLeaders) this.#keepOnly(honest.filter((_, i) => i === 0 || rng.chance(0.4)));
  }

  /** Whether neither a frame nor a dial passes between these two. */
  blocks(from: string, to: string): boolean {
    const isCulprit = (id: string): boolean => this.#options.culprits.some((one) => one.id === id);
    return (
      (this.#unlinked.has(from) && isCulprit(to)) || (this.#unlinked.has(to) && isCulprit(from))
    );
  }

  /** An honest validator has entered a round. */
  follow({ node }: Machine): void {
    const { chain, honest } = this.#options;
    if (!this.#followsLeaders || node === undefined) return;
    const { context, round } = node.driver.core;
    const leaders = [round, round + 1].map((one) => {
      const leader = context.validators[leaderOf(context, one)];
      return leader && indexOfKey(chain, leader.publicKey);
    });
    this.#keepOnly(honest.filter(({ options }) => leaders.includes(options.index)));
  }

  #keepOnly(linked: readonly Machine[]): void {
    const { culprits, honest } = this.#options;
    this.#unlinked = new Set(honest.filter((one) => !linked.includes(one)).map(({ id }) => id));
    for (const culprit of culprits) for (const id of this.#unlinked) culprit.cut(id);
  }
}
