// Rebuilds blocks from compact proposals. Transactions come from the pool. Missing ones are requested from a peer
// that sent the proposal. After a deadline the node asks the other senders, and validators that voted for the block.
// A link may work in one direction only, so a peer that cannot hear the request is asked last.
//
// A block is complete when every id has its transaction. The ids match the header's txRoot, so it is the leader's
// block. It is then handled like a whole proposal. An incomplete block is never handed on or voted for, and no peer
// is penalized for it. A peer that sends other transactions than those requested loses its link.
//
// Bounds:
// - Two proposals per round, for rounds near the current one. Two are enough to convict a leader that signs more. The
//   bound is per round, so one leader cannot use up the places of another.
// - MAX_REQUESTS requests per proposal, and MAX_BLOCK_BYTES of transactions per block.
// - A response counts once, and only from the peer that was asked, with the id of the request. It may be late.

import { equalBytes } from "@timecoin/protocol/codec/bytes";
import { transactionSizeBytes } from "@timecoin/protocol/codec/chain";
import { toHex } from "@timecoin/protocol/codec/hex";
import { witnessIdOf } from "@timecoin/protocol/crypto/ids";
import type { Round, Transaction } from "@timecoin/protocol/types/chain";
import type { Proposal, ProposalMessage } from "@timecoin/protocol/types/consensus";
import { MAX_BLOCK_BYTES } from "@timecoin/protocol/types/limits";
import type { CoreView } from "../../consensus/core-view.ts";
import type { Clock, Metrics, Peer, Timer } from "../../ports.ts";
import type { Outbound } from "../peers/outbound.ts";
import type { PeerBook } from "../peers/peer-book.ts";
import { type Penalize, violation } from "../peers/penalties.ts";
import type { Reachability } from "../peers/reachability.ts";
import type { Warnings } from "../peers/warnings.ts";
import type { TxPool } from "../transactions/waiting-transactions.ts";
import { RECENT_ROUNDS } from "./known-messages.ts";

const MAX_PER_ROUND = 2;
const MAX_REQUESTS = 10;
/** The share of T_propose that a peer has to respond before another one is asked. */
const RESPONSE_SHARE = 1 / 3;

interface Pending {
  /** Its block has no transactions yet. */
  readonly message: ProposalMessage;
  readonly witnessIds: readonly Uint8Array[];
  readonly found: (Transaction | undefined)[];
  /** The positions in `found` that the pool could not fill. */
  readonly missing: readonly number[];
  /** The peers that sent it, in order. They are asked first. */
  readonly senders: Set<string>;
  /** The peers asked in this turn. */
  readonly asked: Set<string>;
  asks: number;
  /** The peer that may respond, by request id. */
  readonly open: Map<number, string>;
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
  gaveUp(proposal: Proposal): void;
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
  received(peer: Peer, message: ProposalMessage, witnessIds: readonly Uint8Array[]): void {
    const { pool, core } = this.#options;
    for (const old of this.#pending) {
      if (old.message.proposal.round < core.round - RECENT_ROUNDS) this.#drop(old, "late");
    }
    const found = witnessIds.map((id) => pool.get(toHex(id))?.tx);
    const missing = [...found.keys()].filter((index) => found[index] === undefined);
    const pending: Pending = {
      message,
      witnessIds,
      found,
      missing,
      senders: new Set([peer.id]),
      asked: new Set(),
      asks: 0,
      open: new Map(),
      timer: undefined,
    };
    this.#pending.add(pending);
    if (this.#isHeld(pending, peer)) return;
    if (missing.length === 0) this.#finish(pending, "pool", peer);
    else this.#ask(pending, peer);
  }

  /** Whether a proposal of this round waits for its transactions. */
  hasRound(round: number): boolean {
    return [...this.#pending].some(({ message }) => message.proposal.round === round);
  }

  /** A response counts only if its request is open. */
  onTransactions(peer: Peer, requestId: number, transactions: readonly Transaction[]): void {
    const { metrics, penalize } = this.#options;
    const pending = [...this.#pending].find(({ open }) => open.get(requestId) === peer.id);
    if (pending === undefined) {
      metrics.count("p2p_dropped_total", { reason: "unsolicited" });
      return;
    }
    pending.open.delete(requestId);
    const { missing, found } = pending;
    const isWhole = transactions.length === missing.length;
    if (isWhole && transactions.every((tx, i) => isThatOf(pending, missing[i], tx))) {
      for (const [i, index] of missing.entries()) found[index] = transactions[i];
      this.#finish(pending, "asked", peer);
      return;
    }
    // An empty response is honest: the peer does not hold the block.
    if (transactions.length > 0)
      penalize(peer, violation("other transactions than those asked for"));
    this.#ask(pending, peer);
  }

  disconnected(peerId: string): void {
    for (const pending of this.#pending) {
      const lost = [...pending.open].filter(([, asked]) => asked === peerId);
      for (const [requestId] of lost) pending.open.delete(requestId);
      if (lost.length > 0) this.#ask(pending);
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
      const request = { requestId, height, blockHash, indices: pending.missing };
      pending.open.set(requestId, peerId);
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

  #finish(pending: Pending, result: "pool" | "asked", sender: Peer): void {
    const { warnings } = this.#options;
    const [senderId = ""] = pending.senders;
    const transactions = pending.found.filter((tx) => tx !== undefined);
    const sizeBytes = transactions.reduce((sum, tx) => sum + transactionSizeBytes(tx), 0);
    const { height, round } = pending.message.proposal;
    if (sizeBytes > MAX_BLOCK_BYTES) {
      const fields = { height, round, sizeBytes };
      warnings.warn(senderId, fields, "compact proposal of more than a block's bytes");
      this.#drop(pending, "incomplete");
      return;
    }
    this.#drop(pending, result);
    const { message } = pending;
    this.#sink.complete({ ...message, block: { ...message.block, transactions } }, sender);
  }

  #drop(pending: Pending, result: "pool" | "asked" | "held" | "late" | "incomplete"): void {
    pending.timer?.cancel();
    if (result === "late" || result === "incomplete") this.#sink.gaveUp(pending.message.proposal);
    this.#pending.delete(pending);
    this.#options.metrics.count("consensus_compact_proposals_total", { result });
  }
}

const isThatOf = ({ witnessIds }: Pending, index: number | undefined, tx: Transaction): boolean => {
  const expected = index === undefined ? undefined : witnessIds[index];
  return expected !== undefined && equalBytes(witnessIdOf(tx), expected);
};
