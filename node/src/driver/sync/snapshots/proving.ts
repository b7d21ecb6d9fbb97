// Joining by snapshot, second: the snapshot's block is proven from the trusted one down (trusted-links.ts). With
// its header each offered manifest is either true or false. The choice is not final until then: a validator's newer snapshot
// replaces it, and one whose blocks do not come is given up.

import { toHex } from "@timecoin/protocol/codec/hex";
import { headOfSnapshot } from "@timecoin/protocol/ledger/snapshot";
import type { BlockHeader, CertifiedBlock, Height } from "@timecoin/protocol/types/chain";
import { CodedError } from "@timecoin/protocol/types/errors";
import type { ChainHead } from "@timecoin/protocol/types/ledger";
import { violation } from "../../peers/penalties.ts";
import { DownloadingChunks } from "./downloading.ts";
import type { JoinedPeer, Offer, PeerRequest } from "./joined-peers.ts";
import { type JoinTools, MAX_WRITES, type Phase, RACE_MS } from "./phase.ts";
import { TrustedLinks } from "./trusted-links.ts";

const REQUEST_MS = 5_000;
/** So long blocks below the snapshot's are waited for that no peer brings. */
const OLDER_BLOCKS_MS = 10_000;
/** A snapshot is given up if no block on the way down to it has come for so long. */
const UNREACHABLE_MS = 30_000;
/** Where peers have another block than the trusted one, and none has that one for so long, it is the wrong one. */
const MISMATCH_MS = 20_000;

/** A snapshot that is true, and the head that it gives. */
export interface Chosen {
  readonly offer: Offer;
  readonly head: ChainHead;
}

export class ProvingBlock implements Phase {
  readonly #height: Height;
  readonly #tools: JoinTools;
  readonly #links: TrustedLinks;
  /** When the last block was linked. */
  #linkedAtMs: number;
  /** What a peer has at the trusted height instead of the trusted block. */
  #theirHash: string | undefined;

  constructor(tools: JoinTools, snapshotHeight: Height) {
    const { trust, keepBlocks, clock } = tools;
    this.#height = snapshotHeight;
    this.#tools = tools;
    this.#links = new TrustedLinks({ trust, snapshotHeight, keepBlocks });
    this.#linkedAtMs = clock.monotonicMs();
  }

  get maxHeight(): Height {
    return this.#links.snapshotHeader === undefined ? this.#tools.trust.height - 1 : this.#height;
  }

  get state(): string {
    const { trust, peers } = this.#tools;
    const { wanted } = this.#links;
    const what = `proving block ${this.#height} from block ${trust.height} down`;
    if (wanted === undefined) return what;
    const next = wanted.fromHeight + wanted.count - 1;
    if (this.#links.trustedHeader === undefined && this.#theirHash !== undefined)
      return `${what}; peers have ${this.#theirHash} there, and none has the trusted block so far`;
    const isThere = peers.all().some((peer) => mayHave(peer, next));
    return `${what}; ${isThere ? `block ${next} is next` : `no peer has block ${next}`}`;
  }

  advance(): void {
    const { peers, writes, clock } = this.#tools;
    this.#doWithoutOlder();
    const { wanted } = this.#links;
    if (wanted === undefined) {
      this.#proven();
      return;
    }
    this.#refuseMismatch();
    if (this.#chooseAgain()) return;
    const nowMs = clock.monotonicMs();
    const isAsked = peers
      .all()
      .some(({ open }) => open?.request.kind === "blocks" && nowMs - open.askedAtMs < RACE_MS);
    if (isAsked || writes() >= MAX_WRITES) return;
    const { next } = this.#links;
    const from = peers.free().find((peer) => mayHave(peer, next));
    if (from === undefined) return;
    // As many of them as it says that it keeps.
    const fromHeight = Math.max(wanted.fromHeight, from.claim?.baseHeight ?? 1);
    peers.ask(from, { kind: "blocks", fromHeight, count: next - fromHeight + 1 }, REQUEST_MS);
  }

  onBlocks(
    from: JoinedPeer,
    { fromHeight, count }: Extract<PeerRequest, { readonly kind: "blocks" }>,
    blocks: readonly CertifiedBlock[],
  ): void {
    const { penalize, peers, clock, sink, write, restart } = this.#tools;
    const fits = blocks.every(({ block }, i) => block.header.height === fromHeight + i);
    if (blocks.length > count || !fits) {
      penalize(from.peer, violation("blocks of other heights than asked for"));
      return;
    }
    if (blocks.length === 0) {
      peers.failed(from);
      return;
    }
    const links = this.#links;
    // Another peer that was asked for the same has been quicker.
    if (fromHeight + count - 1 !== links.next) return;
    const wasProven = links.snapshotHeader !== undefined;
    const outcome = links.take(blocks);
    if (outcome.kind === "otherTrusted") this.#otherTrusted(from, outcome.hash);
    if (outcome.kind === "otherTrusted" || outcome.kind === "short") return;
    // Also those above a false one: they are proven, and not asked for again.
    for (const block of outcome.kept) write((done) => sink.block(block, done));
    if (outcome.kind === "false") {
      penalize(from.peer, violation(outcome.reason));
      return;
    }
    from.failures = 0;
    this.#linkedAtMs = clock.monotonicMs();
    const { trustedHeader, snapshotHeader } = links;
    if (trustedHeader !== undefined) peers.learnValidators(trustedHeader);
    if (!wasProven && snapshotHeader !== undefined && this.#best(snapshotHeader) === undefined)
      restart("none of the snapshots offered is true");
  }

  /** True if this snapshot is given up. Nothing is written before its block is proven. */
  #chooseAgain(): boolean {
    const { peers, clock, log, enter, restart } = this.#tools;
    const { trustedHeader, snapshotHeader, next } = this.#links;
    if (snapshotHeader !== undefined) return false;
    const height = peers.overbid(this.#height);
    if (height !== undefined) {
      log.info({ height }, "joining by snapshot: a validator offers a newer one");
      enter(new ProvingBlock(this.#tools, height));
      return true;
    }
    // Every snapshot needs the trusted block, so no other choice would help without it.
    if (trustedHeader === undefined) return false;
    if (clock.monotonicMs() - this.#linkedAtMs < UNREACHABLE_MS) return false;
    const offering = peers
      .all()
      .filter(({ offer }) => typeof offer === "object" && offer.manifest.height === this.#height);
    peers.setAside(offering.map(({ peer }) => peer.id));
    restart(`no peer has block ${next}, on the way down to snapshot ${this.#height}`);
    return true;
  }

  /** Peers that keep them may come yet; what peers claim to keep and do not bring is not waited for. */
  #doWithoutOlder(): void {
    const waitedMs = this.#tools.clock.monotonicMs() - this.#linkedAtMs;
    if (waitedMs >= OLDER_BLOCKS_MS) this.#links.doWithoutOlder();
  }

  #proven(): void {
    const { log, enter, restart } = this.#tools;
    const { snapshotHeader } = this.#links;
    const best = snapshotHeader === undefined ? undefined : this.#best(snapshotHeader);
    if (best === undefined) {
      restart("the peers that offered the snapshot are gone");
      return;
    }
    const { chunks, height } = best.offer.manifest;
    log.info({ height, chunks: chunks.length }, "joining by snapshot: taking its chunks");
    enter(new DownloadingChunks(this.#tools, best));
  }

  /**
   * The true snapshot that most of the preferred peers offer; a peer that offers a false one pays for it. How a true one
   * is cut up stands under no hash, so there may be several (ledger/snapshot.ts).
   */
  #best(header: BlockHeader): Chosen | undefined {
    const { peers, penalize } = this.#tools;
    const known = new Map<string, Chosen>();
    const offering: JoinedPeer[] = [];
    for (const one of peers.all()) {
      const { peer, offer } = one;
      if (typeof offer !== "object" || offer.manifest.height !== header.height) continue;
      if (!known.has(offer.key)) {
        const head = headOfSnapshot(offer.manifest, header);
        if (head.ok) known.set(offer.key, { offer, head: head.value });
        else penalize(peer, violation(`snapshot ${header.height}: ${head.reason}`));
      }
      if (known.has(offer.key)) offering.push(one);
    }
    const counts = new Map<string, number>();
    for (const { offer } of peers.preferred(offering))
      if (typeof offer === "object") counts.set(offer.key, (counts.get(offer.key) ?? 0) + 1);
    const [most] = [...counts].sort((a, b) => b[1] - a[1]);
    return most && known.get(most[0]);
  }

  /** Who is right, the peer or the operator? Others are asked. */
  #otherTrusted(from: JoinedPeer, hash: Uint8Array): void {
    const { log, trust } = this.#tools;
    const [trusted, theirs] = [toHex(trust.hash), toHex(hash)];
    from.disagrees = true;
    this.#theirHash = theirs;
    log.warn(
      { code: "TRUST_MISMATCH", peer: from.peer.id, height: trust.height, trusted, theirs },
      "a peer has another block at the trusted height",
    );
  }

  /** @throws CodedError TRUST_MISMATCH where peers have another block at the trusted height, and none has that one. */
  #refuseMismatch(): void {
    const { clock, trust, peers } = this.#tools;
    const theirs = this.#theirHash;
    const isReported = peers.all().some(({ disagrees }) => disagrees);
    if (theirs === undefined || !isReported || this.#links.trustedHeader !== undefined) return;
    if (clock.monotonicMs() - this.#linkedAtMs < MISMATCH_MS) return;
    throw new CodedError(
      "TRUST_MISMATCH",
      `no peer has the trusted block ${toHex(trust.hash)} at height ${trust.height}; they have ${theirs}`,
    );
  }
}

const mayHave = ({ claim, disagrees }: JoinedPeer, height: Height): boolean =>
  !disagrees && claim !== undefined && claim.baseHeight <= height && height <= claim.height;
