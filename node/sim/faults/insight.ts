// What the adversary of a fair run knows: the round and the timeouts of every node, the delay of every link, and each
// decision as it is made. A real one must estimate these.

import { leaderOf } from "@timecoin/protocol/ledger/proposer";
import type { CertifiedBlock, Height, Round } from "@timecoin/protocol/types/chain";
import type { CoreView } from "../../src/consensus/core-view.ts";
import { indexOfKey } from "../world/chain.ts";
import type { Machine } from "../world/machine.ts";

export interface InsightOptions {
  /** The adversary acts above this height. */
  readonly fromHeight: Height;
  /** The honest validator that it works against; undefined: whoever leads next. */
  readonly victim: number | undefined;
  /** Whether its leaders announce large blocks, and take seconds for them. */
  readonly announces: boolean;
  /** The longest one-way delay between two validators. */
  readonly delayMs: (from: number, to: number) => number;
}

interface EnteredRound {
  readonly height: Height;
  readonly round: Round;
  readonly atMs: number;
}

export class Insight {
  readonly options: InsightOptions;
  /** Called with each block that a validator has written. */
  readonly listeners: ((index: number, certified: CertifiedBlock) => void)[] = [];
  readonly #machines = new Map<number, Machine>();
  readonly #entered = new Map<number, EnteredRound>();

  constructor(options: InsightOptions) {
    this.options = options;
  }

  enters(machine: Machine, { height, round }: Omit<EnteredRound, "atMs">): void {
    const { index, time } = machine.options;
    this.#machines.set(index, machine);
    this.#entered.set(index, { height, round, atMs: time.monotonicMs() });
  }

  commits({ options }: Machine, certified: CertifiedBlock): void {
    for (const listener of this.listeners) listener(options.index, certified);
  }

  /** The last round that this validator has entered. */
  roundOf(index: number): EnteredRound | undefined {
    return this.#entered.get(index);
  }

  coreOf(index: number): CoreView | undefined {
    return this.#machines.get(index)?.node?.driver.core;
  }

  /** The validator that a culprit works against at this height. */
  victimAt(culprit: number, height: Height): number | undefined {
    const next = this.leaderAfter(culprit, height);
    return next === undefined ? undefined : (this.options.victim ?? next);
  }

  /** Who leads after this height, by the order that a culprit's node has; undefined until the adversary acts. */
  leaderAfter(culprit: number, height: Height): number | undefined {
    const machine = this.#machines.get(culprit);
    const context = machine?.node?.driver.core.context;
    if (height <= this.options.fromHeight || machine === undefined || context === undefined)
      return undefined;
    const next = context.validators[leaderOf({ ...context, height: height + 1 }, 0)];
    return next && indexOfKey(machine.options.chain, next.publicKey);
  }
}
