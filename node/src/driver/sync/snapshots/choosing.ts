// Joining by snapshot, step 1: choose the snapshot. The node gives its peers time to respond. Then it takes the highest
// snapshot below the trusted block. If any validator offers one, only validators' offers count. An offer is not checked
// until the header of its block is proven. If no peer offers a snapshot, the node follows the chain from block 1. It
// first waits until a peer has sent that block, because any peer can claim to have it. If no peer has either, the node
// searches among the other nodes that it knows.
//
// A halted chain has no block above the snapshot that its nodes made at their start. So if none is offered below the
// trusted block, the node asks again, and accepts one of that block itself. That one is the second choice, because no
// hash covers its certificate: any peer could send a false one, and make the join begin again.

import type { CertifiedBlock, Height } from "@timecoin/protocol/types/chain";
import { CodedError } from "@timecoin/protocol/types/errors";
import { violation } from "../../peers/penalties.ts";
import type { JoinedPeer } from "./joined-peers.ts";
import type { JoinTools, Phase } from "./phase.ts";
import { ProvingBlock } from "./proving.ts";

interface Range {
  readonly fromHeight: Height;
  readonly count: number;
}

/** How long the choice waits for peers that have not connected or responded yet. */
const OFFERS_MS = 2_000;
/** Peers without a snapshot are asked again after this long. */
const ASK_AGAIN_MS = 5_000;
/** If no peer has a snapshot for this long, those that claim to have all blocks are asked for the first. */
const NO_SNAPSHOT_MS = 10_000;
/** A step of the search reads the whole address book, so it does not run after every input. */
const SEARCH_STEP_MS = 1_000;
const FIRST_BLOCK: Range = { fromHeight: 1, count: 1 };
const FIRST_BLOCK_MS = 5_000;

export class ChoosingSnapshot implements Phase {
  readonly #tools: JoinTools;
  /** Since when there are peers to choose from. */
  #sinceMs: number;
  #askedAtMs: number;
  #hasAskedAgain = false;
  #searchedAtMs = -Infinity;
  #isSearching = false;

  constructor(tools: JoinTools) {
    this.#tools = tools;
    this.#sinceMs = tools.clock.monotonicMs();
    this.#askedAtMs = this.#sinceMs;
  }

  get maxHeight(): number {
    return this.#tools.trust.height - (this.#hasAskedAgain ? 0 : 1);
  }

  get state(): string {
    const { peers, trust } = this.#tools;
    return peers.all().length === 0
      ? "no peer is linked yet"
      : `no peer has offered a snapshot below block ${trust.height} yet: they have made none so far, or only newer ones; then give a newer trusted block`;
  }

  advance(): void {
    const { clock, trust, log, enter } = this.#tools;
    const peers = this.#tools.peers.all();
    const nowMs = clock.monotonicMs();
    if (peers.length === 0) this.#sinceMs = nowMs;
    const waitedMs = nowMs - this.#sinceMs;
    const serving = peers.filter(({ offer, disagrees }) => typeof offer === "object" && !disagrees);
    const heights = this.#tools.peers
      .preferred(serving)
      .flatMap(({ offer }) => (typeof offer === "object" ? [offer.manifest.height] : []));
    if (heights.length === 0) {
      this.#nobody(waitedMs);
    } else if (this.#haveAllResponded(serving) || waitedMs >= OFFERS_MS) {
      const height = Math.max(...heights);
      log.info({ height, trusted: trust.height }, "joining by snapshot: proving its block");
      enter(new ProvingBlock(this.#tools, height));
    }
  }

  onBlocks(from: JoinedPeer, asked: Range, blocks: readonly CertifiedBlock[]): void {
    const { peers, penalize, refuseFirst, log, trust, end } = this.#tools;
    // For an attempt before this one.
    if (asked.fromHeight !== FIRST_BLOCK.fromHeight) return;
    const [first] = blocks;
    if (first === undefined) {
      peers.failed(from);
      return;
    }
    const refusal = blocks.length > 1 ? "more than it was asked for" : refuseFirst(first);
    if (refusal !== undefined) {
      penalize(from.peer, violation(`block 1: ${refusal}`));
      return;
    }
    log.warn(
      { trusted: trust.height, peers: peers.all().length },
      "no peer has a snapshot below the trusted block: following from block 1",
    );
    end("none");
  }

  /** The peers that are linked so far may be the quickest few, so a wait ends early only if one of `deciding` is a validator. */
  #haveAllResponded(deciding: readonly JoinedPeer[]): boolean {
    const { peers } = this.#tools;
    return (
      peers.all().every(({ offer }) => offer !== undefined) &&
      deciding.some(({ peer }) => peers.isValidator(peer))
    );
  }

  /** No peer offers a snapshot. */
  #nobody(waitedMs: number): void {
    const { clock, peers, maxWaitMs = Infinity, maxSearchMs = 0 } = this.#tools;
    const nowMs = clock.monotonicMs();
    if (waitedMs >= NO_SNAPSHOT_MS) {
      this.#askForFirst();
      this.#search(nowMs);
    }
    if (waitedMs >= Math.max(maxWaitMs, this.#isSearching ? maxSearchMs : 0))
      this.#refuseOutdated();
    const isEarly = !this.#hasAskedAgain && this.#haveAllResponded(peers.all());
    if (!isEarly && nowMs - this.#askedAtMs < ASK_AGAIN_MS) return;
    this.#hasAskedAgain = true;
    this.#askedAtMs = nowMs;
    peers.forgetOffers();
  }

  #search(nowMs: number): void {
    if (nowMs - this.#searchedAtMs < SEARCH_STEP_MS) return;
    this.#searchedAtMs = nowMs;
    this.#isSearching = this.#tools.search();
  }

  /** @throws CodedError TRUST_OLD if every peer is past the trusted block, offers nothing, and lacks block 1. */
  #refuseOutdated(): void {
    const { peers, trust } = this.#tools;
    const isUseless = ({ claim, offer }: JoinedPeer): boolean =>
      offer === "none" &&
      claim !== undefined &&
      claim.baseHeight > 1 &&
      claim.height > trust.height;
    // Two new nodes must not wait for each other.
    const hasValidator = peers.all().some(({ peer }) => peers.isValidator(peer));
    const isNew = ({ peer, claim }: JoinedPeer): boolean =>
      hasValidator && !peers.isValidator(peer) && (claim?.height ?? 0) < trust.height;
    if (!peers.all().every((one) => isUseless(one) || isNew(one))) return;
    throw new CodedError(
      "TRUST_OLD",
      `no peer keeps block 1, or offers a snapshot up to the trusted block ${trust.height}`,
    );
  }

  #askForFirst(): void {
    const { peers, trust } = this.#tools;
    for (const from of peers.free()) {
      const { claim } = from;
      if (claim?.baseHeight === 1 && claim.height >= trust.height)
        peers.ask(from, { kind: "blocks", ...FIRST_BLOCK }, FIRST_BLOCK_MS);
    }
  }
}
