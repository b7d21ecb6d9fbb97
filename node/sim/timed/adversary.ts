// Who is faulty in a timed run, and what stands between such a node and its links: f validators, the most
// that the protocol bears, placed by the seed or one after the other in the order of leaders. Called by
// run.ts.

import { faultyPower } from "../../src/crypto/certificate.ts";
import { leadersOf } from "../../src/ledger/validator-state.ts";
import type { Transport } from "../../src/ports.ts";
import { BEHAVIOURS } from "../faults/behaviours.ts";
import { CulpritAdapter } from "../faults/culprit.ts";
import { type Rng, shuffled } from "../world/rng.ts";
import { collusion, plotOfHalves } from "./collusion.ts";
import { type TimedWorld, timedChain } from "./network.ts";

/**
 * silent: the f say nothing of consensus. equivocating: they are honest until one of them leads; then its
 * two blocks go to two halves of the honest, and all f vote on both sides (collusion.ts).
 */
export type Adversary = "none" | "silent" | "equivocating";

/** Where the f stand in the order of leaders: drawn by the seed, or in a row. */
export type AdversaryPlace = "drawn" | "row";

export interface AdversaryOptions {
  readonly nodes: number;
  readonly adversary: Adversary;
  readonly placement: AdversaryPlace;
  readonly warmUpHeights: number;
  readonly minBlockMs: number;
  readonly emptyBlockIntervalMs: number;
}

export function adversaryOf(options: AdversaryOptions, rng: Rng) {
  const { adversary, nodes, warmUpHeights } = options;
  const indices = adversary === "none" ? [] : indicesOf(options, rng);
  const behaviour = adversary === "silent" ? BEHAVIOURS.silent : collusion(warmUpHeights, rng);
  const plot = plotOfHalves(nodes, indices);
  return {
    indices: new Set(indices),
    corrupt(index: number, { chain, time, reader }: TimedWorld) {
      if (!indices.includes(index)) return undefined;
      const world = {
        chain,
        index,
        time,
        reader,
        rng,
        plot,
        dueMs: () => 0,
        voted: () => undefined,
      };
      const culprit = new CulpritAdapter([behaviour], world);
      return (transport: Transport) => culprit.corrupt(transport);
    },
  };
}

function indicesOf(options: AdversaryOptions, rng: Rng): readonly number[] {
  const { nodes, placement } = options;
  const order = leadersOf(timedChain(nodes, options).state.head.validatorState, 1);
  return (placement === "drawn" ? shuffled(order, rng) : order).slice(0, faultyPower(nodes));
}
