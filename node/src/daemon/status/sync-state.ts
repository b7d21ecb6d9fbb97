// Decides whether the node has caught up, for readiness and status. One peer's claim changes
// nothing: the target is the height that at least f + 1 validators claim, so that one of them is
// honest. Readiness must not depend on peers, so a caught-up node that loses them stays caught up.
//
// A full node in a large network has fewer than f + 1 links. Its own head is the target while that
// block is recent, since a quorum signed its time. With an old head it follows the majority of its
// linked validators. A validator with that few links relies on a recent head only once it may sign.

import { faultyPower, totalPowerOf } from "@timecoin/protocol/crypto/certificate";
import type { Height, ValidatorSet } from "@timecoin/protocol/types/chain";
import type { NodeStatus } from "@timecoin/sdk/node/status-schema";
import type { PeerState } from "../../driver/peers/peer-book.ts";
import type { Metrics } from "../../ports.ts";

/** How many blocks behind the target still count as caught up: one may be in flight. */
const SLACK = 1;
/** The fewest linked validators among which one Byzantine validator is not a majority. */
const FEW_VALIDATORS = 3;

/** In the order of the metric's values. */
const STATES = ["starting", "catchingUp", "caughtUp"] as const;

export class SyncState {
  readonly #chain: { readonly validators: ValidatorSet };
  readonly #isHeadNew: () => boolean;
  readonly #maySign: () => boolean;
  readonly #leastHeight: Height;
  #wasCaughtUp = false;

  /** `chain.validators`: the set of the current height. */
  constructor(
    chain: { readonly validators: ValidatorSet },
    isHeadNew: () => boolean,
    maySign = () => false,
    leastHeight: Height = 0,
  ) {
    this.#leastHeight = leastHeight;
    this.#maySign = maySign;
    this.#isHeadNew = isHeadNew;
    this.#chain = chain;
  }

  /** Undefined until enough validators have reported their height. */
  targetHeight(
    peers: readonly PeerState[],
    self: number | undefined,
    head: Height,
  ): Height | undefined {
    const { validators } = this.#chain;
    const claims = peers.flatMap(({ validatorIndex, height, claimed }) =>
      validatorIndex === undefined || !claimed
        ? []
        : [{ height, power: validators[validatorIndex]?.power ?? 0 }],
    );
    if (self !== undefined) claims.push({ height: head, power: validators[self]?.power ?? 0 });
    const needed = faultyPower(totalPowerOf(validators)) + 1;
    let power = 0;
    for (const claim of claims.sort((a, b) => b.height - a.height)) {
      power += claim.power;
      if (power >= needed) return Math.max(claim.height, head);
    }
    const isCurrent = head > 0 && this.#isHeadNew();
    if (self !== undefined) return isCurrent && this.#maySign() ? head : undefined;
    if (isCurrent) return head;
    const middle = claims.length < FEW_VALIDATORS ? undefined : claims[claims.length >> 1];
    return middle && Math.max(head, middle.height);
  }

  state(target: Height | undefined, head: Height): "starting" | "catchingUp" | "caughtUp" {
    // Below the trusted block, blocks and validators may be those of a fork that never reaches it. Below the
    // last block of an inherited state, balances are incomplete.
    if (head < this.#leastHeight) return target === undefined ? "starting" : "catchingUp";
    if (target === undefined) return this.#wasCaughtUp ? "caughtUp" : "starting";
    this.#wasCaughtUp = head + SLACK >= target;
    return this.#wasCaughtUp ? "caughtUp" : "catchingUp";
  }
}

/**
 * Updates the sync gauges at scrape time, because they change with peers' claims as well as with
 * blocks.
 */
export function measureSync(
  metrics: Metrics,
  { state, targetHeight }: Pick<NodeStatus["sync"], "state" | "targetHeight">,
): void {
  metrics.gauge("sync_state", STATES.indexOf(state));
  metrics.gauge("sync_target_height", targetHeight);
}
