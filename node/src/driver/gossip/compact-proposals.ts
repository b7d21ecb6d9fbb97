// Rebuilds blocks from compact proposals. Transactions come from the pool, and from the parts that follow a proposal
// (block-parts.ts). If no parts follow, or they stop, the missing transactions are requested from a peer that sent the
// proposal. After a deadline the node asks the other senders, and validators that voted for the block.
// A link may work in one direction only, so a peer that cannot hear the request is asked last.
//
// A block is complete when every id has its transaction. The ids match the header's txRoot, so it is the leader's
// block. It is then handled like a whole proposal. An incomplete block is never handed on or voted for, and no peer
// is penalized for it. A peer that sends other transactions than the block's loses its link.
//
// Bounds:
// - Two proposals per round, for rounds near the current one. Two are enough to convict a leader that signs more. The
//   bound is per round, so one leader cannot use up the places of another.
// - MAX_REQUESTS requests per proposal, and MAX_BLOCK_BYTES of transactions per block.
// - A response counts once, and only from the peer that was asked, with the id of the request. It may be late.
// - Parts count as progress at most 64 times for all senders together, and as often for the leader (delivery.ts).

import { equalBytes } from "@timecoin/protocol/codec/bytes";
import type { Round, Transaction } from "@timecoin/protocol/types/chain";
import type { Proposal, ProposalMessage } from "@timecoin/protocol/types/consensus";
import { MAX_BLOCK_BYTES } from "@timecoin/protocol/types/limits";
import type { CoreView } from "../../consensus/core-view.ts";
import type { Clock, Metrics, Peer, Timer } from "../../ports.ts";
import type { MessageOf } from "../feature.ts";
import type { Outbound } from "../peers/outbound.ts";
import type { PeerBook } from "../peers/peer-book.ts";
import { type Penalize, violation } from "../peers/penalties.ts";
import type { Reachability } from "../peers/reachability.ts";
import type { Warnings } from "../peers/warnings.ts";
import type { Progress } from "../timing/earned-time.ts";
import type { TxPool } from "../transactions/waiting-transactions.ts";
import { Delivery } from "./delivery.ts";
import { RECENT_ROUNDS } from "./known-messages.ts";
import { PartialBlock } from "./partial-block.ts";

const MAX_PER_ROUND = 2;
const MAX_REQUESTS = 10;
/** The share of T_propose that a peer has to respond before another one is asked. */
const RESPONSE_SHARE = 1 / 3;
/** The leader's parts count as lost after this pause. On a slow link, an earlier request would queue a second copy. */
const LOST_PARTS_MS = 2_000;

/** What completed a block. */
type Source = "pool" | "parts" | "asked";

interface Pending {
  /** Its block has no transactions yet. */
  readonly message: ProposalMessage;
  readonly body: PartialBlock;
  readonly fromAll: Delivery;
  /** Counted separately, so that no validator can cancel the leader's progress by sending its transactions first. */
  readonly fromLeader: Delivery;
  progressAtMs: number;
  /** The peers that sent it, in order. They are asked first. */
  readonly senders: Set<string>;
  /** The peers asked in this turn. One that sends parts by itself counts as asked. */
  readonly asked: Set<string>;
  asks: number;
  /** By request id: the peer that may respond, and the requested positions. */
  readonly open: Map<number, { readonly peerId: string; readonly indices: readonly number[] }>;
  timer: Timer | undefined;
}

export interface CompactProposalsOptions {
  readonly clock: Clock;
  readonly pool: Pick<TxPool, "get">;
  readonly peers: PeerBook;
  readonly outbound: Pick<Outbound, "to">;
  readonly metrics: Metrics;
  readonly warnings: Warnings;
  readonly core: Pick<
    CoreView,
    "round" | "isDecided" | "keeps" | "blockOf" | "votersFor" | "proposeMs"
  >;
  readonly penalize: Penalize;
  /** Whether this peer hears this node and is heard by it. */
  readonly reach: Pick<Reachability, "isMutual">;
}

/** Receives the outcome of each compact proposal. */
export interface ProposalSink {
  /** `sender` is the peer whose message completed the block, if any. */
  complete(message: ProposalMessage, sender: Peer | undefined): void;
  gaveUp(proposal: Proposal, progressAtMs: number): void;
}

export class CompactProposals {
  readonly #options: CompactProposalsOptions;
  readonly #sink: ProposalSink;
  readonly #pending = new Set<Pending>();
  #requestId = 0;

  constructor(options: CompactProposalsOptions, sink: ProposalSink) {
    this.#sink = sink;
    this.#options = options;
  }

  /** Starts on a verified compact proposal from the round's leader. The caller has checked hasCapacity(). */
  received(peer: Peer, compact: MessageOf<"compactProposal">): void {
    const { proposal: message, witnessIds } = compact;
    const partsFollow = compact.partsFollow === true && this.#isLeader(peer, message);
    const { clock, pool, core } = this.#options;
    for (const old of this.#pending) {
      if (old.message.proposal.round < core.round - RECENT_ROUNDS) this.#drop(old, "late");
    }
    const pending: Pending = {
      message,
      body: new PartialBlock(witnessIds, pool),
      fromAll: new Delivery(),
      fromLeader: new Delivery(),
      progressAtMs: clock.monotonicMs(),
      senders: new Set([peer.id]),
      asked: new Set(partsFollow ? [peer.id] : []),
      asks: 0,
      open: new Map(),
      timer: undefined,
    };
    this.#pending.add(pending);
    if (this.#isHeld(pending, peer) || this.#settle(pending, "pool", peer)) return;
    if (partsFollow) this.#awaitPart(pending);
    else this.#ask(pending, peer);
  }

  /** Of the first proposal of this round that waits for its transactions. */
  progressIn(round: Round): Progress | undefined {
    const [first] = this.#ofRound(round);
    return first && { heldBytes: first.body.heldBytes, atMs: first.progressAtMs };
  }

  /** A part of the current height. It is ignored if no proposal waits for it, as when the pool has completed the block. */
  onPart(peer: Peer, { txRoot, indices, transactions }: MessageOf<"blockPart">): void {
    for (const pending of this.#pending) {
      if (!equalBytes(pending.message.block.header.txRoot, txRoot)) continue;
      if (!pending.body.add(indices, transactions)) {
        this.#options.penalize(
          peer,
          violation("a part with transactions that are not its block's"),
        );
        return;
      }
      const isSettled = this.#settle(pending, pending.asks > 0 ? "asked" : "parts", peer);
      if (!isSettled) this.#countProgress(pending, peer, indices);
    }
  }

  #countProgress(pending: Pending, peer: Peer, indices: readonly number[]): void {
    const { body, message, fromAll, fromLeader } = pending;
    const hasGrown = fromAll.add(body, indices);
    const isLeaderSending = this.#isLeader(peer, message) && fromLeader.add(body, indices);
    if (hasGrown || isLeaderSending) pending.progressAtMs = this.#options.clock.monotonicMs();
    if (isLeaderSending) this.#awaitPart(pending);
  }

  /** A response counts only if its request is open. */
  onTransactions(peer: Peer, requestId: number, transactions: readonly Transaction[]): void {
    const { metrics, penalize } = this.#options;
    const pending = [...this.#pending].find(({ open }) => open.get(requestId)?.peerId === peer.id);
    if (pending === undefined) {
      metrics.count("p2p_dropped_total", { reason: "unsolicited" });
      return;
    }
    const indices = pending.open.get(requestId)?.indices ?? [];
    pending.open.delete(requestId);
    if (pending.body.add(indices, transactions)) {
      this.#settle(pending, "asked", peer);
      return;
    }
    // An empty response is honest: the peer does not hold the block.
    if (transactions.length > 0)
      penalize(peer, violation("other transactions than those asked for"));
    this.#ask(pending, peer);
  }

  disconnected(peerId: string): void {
    for (const pending of this.#pending) {
      const lost = [...pending.open].filter(([, asked]) => asked.peerId === peerId);
      for (const [requestId] of lost) pending.open.delete(requestId);
      const wasSendingParts = pending.asks === 0 && pending.asked.has(peerId);
      if (lost.length > 0 || wasSendingParts) this.#ask(pending);
    }
  }

  /** Drops everything, when the height ends or the node stops. */
  clear(): void {
    for (const pending of this.#pending) this.#drop(pending, "late");
  }

  /** Whether this proposal is already pending. Its new sender is asked at once if no peer asked so far can respond. */
  awaits(peer: Peer, { round, signature }: Proposal): boolean {
    const pending = this.#ofRound(round).find(({ message }) =>
      equalBytes(message.proposal.signature, signature),
    );
    if (pending === undefined) return false;
    const { reach } = this.#options;
    const isAsked = [...pending.asked].some((id) => reach.isMutual(id));
    pending.senders.add(peer.id);
    if (!isAsked && reach.isMutual(peer.id)) this.#ask(pending, peer);
    return true;
  }

  #ofRound(round: Round): readonly Pending[] {
    return [...this.#pending].filter(({ message }) => message.proposal.round === round);
  }

  /** Whether another proposal of this round may wait. */
  hasCapacity({ round }: Proposal): boolean {
    const { core } = this.#options;
    const isWanted = !core.isDecided && core.keeps(round);
    return isWanted && this.#ofRound(round).length < MAX_PER_ROUND;
  }

  /** Only the leader can postpone requests. Any other validator could use that to fail an honest leader's round. */
  #isLeader({ id }: Peer, { proposal }: ProposalMessage): boolean {
    return this.#options.peers.get(id)?.validatorIndex === proposal.proposerIndex;
  }

  #awaitPart(pending: Pending): void {
    const { clock, core } = this.#options;
    const pauseMs = Math.max(core.proposeMs, LOST_PARTS_MS);
    pending.timer?.cancel();
    pending.timer = clock.startTimer(pauseMs, () => this.#ask(pending));
  }

  /** Asks the next peer, and another one later if it does not respond. */
  #ask(pending: Pending, sender?: Peer): void {
    const { clock, outbound, core } = this.#options;
    pending.timer?.cancel();
    if (this.#isHeld(pending, sender)) return;
    if (pending.asks >= MAX_REQUESTS) {
      this.#drop(pending, "incomplete");
      return;
    }
    pending.asks++;
    const peerId = this.#nextPeer(pending);
    if (peerId !== undefined) {
      const requestId = (this.#requestId + 1) % 2 ** 32;
      this.#requestId = requestId;
      const { height, blockHash } = pending.message.proposal;
      const request = { requestId, height, blockHash, indices: pending.body.missing() };
      pending.open.set(requestId, { peerId, indices: request.indices });
      outbound.to(peerId, { type: "getBlockTxs", request });
    }
    pending.timer = clock.startTimer(core.proposeMs * RESPONSE_SHARE, () => this.#ask(pending));
  }

  /** The block came another way: as a whole proposal, or in another round. */
  #isHeld(pending: Pending, sender: Peer | undefined): boolean {
    const { core } = this.#options;
    const { message } = pending;
    const block = core.blockOf(message.proposal.blockHash);
    if (block === undefined) return false;
    this.#drop(pending, "held");
    this.#sink.complete({ ...message, block }, sender);
    return true;
  }

  /** Senders first, then voters for the block, and last the peers that cannot hear this node. Then it starts over. */
  #nextPeer(pending: Pending): string | undefined {
    const { peers, reach } = this.#options;
    const holders = [...pending.senders, ...this.#votersFor(pending)];
    const present = holders.filter((id) => peers.get(id) !== undefined);
    const linked = [
      ...present.filter((id) => reach.isMutual(id)),
      ...present.filter((id) => !reach.isMutual(id)),
    ];
    const next = linked.find((id) => !pending.asked.has(id));
    if (next !== undefined) {
      pending.asked.add(next);
      return next;
    }
    pending.asked.clear();
    const [first] = linked;
    if (first !== undefined) pending.asked.add(first);
    return first;
  }

  #votersFor({ message }: Pending): readonly string[] {
    const { peers, core } = this.#options;
    const voters: ReadonlySet<number | undefined> = core.votersFor(message.proposal.blockHash);
    const linked = peers.validators().filter(({ validatorIndex }) => voters.has(validatorIndex));
    return linked.map(({ peer }) => peer.id);
  }

  /** Hands on a complete block, and drops one that is too large. False if the block still lacks transactions. */
  #settle(pending: Pending, result: Source, sender: Peer): boolean {
    const { message, body } = pending;
    if (body.heldBytes > MAX_BLOCK_BYTES) {
      const [senderId = ""] = pending.senders;
      const { height, round } = message.proposal;
      const fields = { height, round, sizeBytes: body.heldBytes };
      this.#options.warnings.warn(
        senderId,
        fields,
        "compact proposal of more than a block's bytes",
      );
      this.#drop(pending, "incomplete");
      return true;
    }
    if (!body.isComplete) return false;
    this.#drop(pending, result);
    const block = { ...message.block, transactions: body.transactions() };
    this.#sink.complete({ ...message, block }, sender);
    return true;
  }

  #drop(pending: Pending, result: Source | "held" | "late" | "incomplete"): void {
    pending.timer?.cancel();
    if (result === "late" || result === "incomplete")
      this.#sink.gaveUp(pending.message.proposal, pending.progressAtMs);
    this.#pending.delete(pending);
    this.#options.metrics.count("consensus_compact_proposals_total", { result });
  }
}
