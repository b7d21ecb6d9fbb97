// The transactions feature: it admits what clients submit and validators forward, requests what peers announce, and
// responds to their requests (docs/reference/protocol.md#transactions-between-nodes). tx-flow.ts decides how much it
// takes, and where an admitted transaction goes next.
//
// Bounds: a quota of announced ids per peer (tx-wants.ts). A response holds at most MAX_SYNC_ANSWER_BYTES, and is
// sent only if the link has capacity.

import { transactionSizeBytes } from "@timecoin/protocol/codec/chain";
import { transactionCostMs } from "@timecoin/protocol/codec/frame-costs";
import { fromHex, toHex } from "@timecoin/protocol/codec/hex";
import type { AppliedBlock } from "@timecoin/protocol/ledger/apply-block";
import { type IdentifiedTx, identify } from "@timecoin/protocol/ledger/validate-transaction";
import type { HashHex, Transaction } from "@timecoin/protocol/types/chain";
import { ok, type Result } from "@timecoin/protocol/types/errors";
import type { ChainHead } from "@timecoin/protocol/types/ledger";
import { MAX_SYNC_ANSWER_BYTES, MAX_TX_IDS } from "@timecoin/protocol/types/limits";
import type { CoreView } from "../../consensus/core-view.ts";
import { EarlyTransactions } from "../../mempool/early-transactions.ts";
import type { Clock, Metrics, Peer, Transport } from "../../ports.ts";
import type { RuleWatch } from "../chain/rule-watch.ts";
import type { Feature, MessageOf, Work } from "../feature.ts";
import { isLargeSet } from "../peers/all-to-all.ts";
import { hasSendCapacity, type Outbound } from "../peers/outbound.ts";
import type { PeerBook } from "../peers/peer-book.ts";
import { type Penalize, violation } from "../peers/penalties.ts";
import { LateResponses } from "./late-responses.ts";
import { RecentIds } from "./recent-ids.ts";
import type { Arrival, TxFlow } from "./tx-flow.ts";
import { RESPONSE_MS, TxWants, type WantLimits } from "./tx-wants.ts";
import type { TxPool } from "./waiting-transactions.ts";

/** Committed ids are bounded in blocks too, or on a quiet chain their number would grow for weeks. */
const FINAL_IDS = 10_000;
const FINAL_BLOCKS = 1_000;
/** A request and its response both wait behind consensus, each for up to two T_propose. */
const GRACE_PROPOSALS = 4;

/** A peer's own requests wait while its response is checked. With 1,000 per response they waited too long. */
const VALIDATOR_WANTS: WantLimits = { perRequest: 250, offers: 20_000 };
const UNTRUSTED_WANTS: WantLimits = { perRequest: 100, offers: 1_000 };

/** One penalty point for this many consecutive ids that a peer announced and did not deliver. */
const IDS_PER_POINT = 4;
/** Forgiven after each delivery: an honest mempool drops announced transactions when it is full. */
const FORGIVEN_IDS = UNTRUSTED_WANTS.perRequest;
/** Transactions per peer that may wait for their parents without a penalty. */
const FREE_EARLY = 50;
/** A peer's work is delayed this long per undelivered id, up to MAX_HOLD_MS. */
const HOLD_MS_PER_ID = 5;
const MAX_HOLD_MS = 1_000;

/** Errors that do not depend on the chain's state. A peer that relays such a transaction has not checked it. */
const FAULTS: ReadonlySet<string> = new Set([
  "TX_STRUCTURE",
  "TX_TOO_LARGE",
  "TX_DUPLICATE_INPUT",
  "TX_AMOUNT_OVERFLOW",
  "TX_INSUFFICIENT",
  "TX_FEE_MISMATCH",
  "TX_WITNESS_COUNT",
  "TX_WITNESS_KEY",
  "TX_SIGNATURE",
]);
/** Errors that a vote on the rules can remove or cause. */
const FAULTS_BY_RULES: ReadonlySet<string> = new Set([
  "TX_VERSION",
  "TX_PAYLOAD",
  "TX_DUST",
  "TX_FEE_TOO_LOW",
]);
/** Errors for a transaction that an honest peer may hold, together with its children (lapsed-transactions.ts). */
const LAPSES: ReadonlySet<string> = new Set([
  "TX_EXPIRED",
  "TX_EXPIRY_TOO_LATE",
  "TX_PAYMENT_ID_USED",
  "TX_PAYMENT_PENDING",
]);

export interface TxRelayOptions {
  readonly ruleWatch: Pick<RuleWatch, "areRulesSettled">;
  readonly chain: {
    readonly head: Pick<ChainHead, "height">;
    readonly validators: { readonly length: number };
  };
  readonly clock: Clock;
  readonly transport: Pick<Transport, "queuedBytes">;
  readonly outbound: Pick<Outbound, "to">;
  readonly peers: PeerBook;
  readonly pool: TxPool;
  readonly core: Pick<CoreView, "proposeMs">;
  readonly metrics: Metrics;
  readonly penalize: Penalize;
  /** Delays the queued work of a peer that has wasted this node's time. */
  readonly delayWork: (peer: Peer, ms: number) => void;
  /** Whether a transaction of this id is in the chain. */
  readonly isFinal: (txid: Uint8Array) => boolean;
  /** Whether this node is near the tip. A lagging node cannot judge which transactions are useful. */
  readonly isHeadRecent: () => boolean;
  readonly flow: Pick<TxFlow, "admitted" | "pullLimit" | "takesForwarded" | "refusedForwarded">;
}

type TxType = "txIds" | "getTxs" | "txs" | "forwardedTxs";

export class TxRelay implements Feature<TxType> {
  readonly #options: TxRelayOptions;
  readonly #wants = new TxWants();
  readonly #late = new LateResponses();
  readonly #early = new EarlyTransactions();
  /** The transaction ids of the last blocks: peers may still announce them. */
  readonly #final = new RecentIds(FINAL_IDS, FINAL_BLOCKS);
  /** By peer: ids that it did not deliver since it last brought something, less what is forgiven. */
  readonly #undelivered = new Map<string, number>();

  constructor(options: TxRelayOptions) {
    this.#options = options;
  }

  onMessage(sender: Peer, message: MessageOf<TxType>): Work | undefined {
    if (message.type === "txs") return this.received(sender, message.transactions);
    if (message.type === "forwardedTxs") return this.forwarded(sender, message.transactions);
    if (message.type === "txIds") this.announced(sender, message.witnessIds);
    else this.requested(sender, message.witnessIds);
    return undefined;
  }

  /** Admits a client's transaction, whether or not the admission window is open. The value is its txid. */
  submit(tx: Transaction): Result<Uint8Array> {
    return this.#take(identify(tx), { by: "rpc" });
  }

  #take(tx: IdentifiedTx, arrival: Arrival): Result<Uint8Array> {
    const { pool, flow, metrics } = this.#options;
    const admitted = pool.admit(tx);
    if (!admitted.ok) {
      if (admitted.code === "TX_KNOWN") metrics.count("mempool_duplicate_total");
      else metrics.count("mempool_rejected_total", { reason: admitted.code });
      if (arrival.by !== "rpc" && this.#isLapse(tx, admitted.code)) pool.lapsed.note(tx.txidHex);
      return admitted;
    }
    metrics.count("mempool_admitted_total", { source: arrival.by === "rpc" ? "rpc" : "peer" });
    flow.admitted(admitted.value, arrival);
    const { txid, txidHex } = admitted.value;
    if (this.#early.size > 0) this.#admitChildren(txidHex);
    return ok(txid);
  }

  /** Requests the announced transactions that are neither known nor already requested. */
  announced(peer: Peer, witnessIds: readonly Uint8Array[]): void {
    const { metrics, clock } = this.#options;
    const limits = this.#isValidator(peer.id) ? VALIDATOR_WANTS : UNTRUSTED_WANTS;
    this.#late.heard(peer.id, clock.monotonicMs());
    let refused = 0;
    for (const id of witnessIds) {
      const hex = toHex(id);
      if (!this.#isKnown(hex) && !this.#wants.offered(peer.id, hex, { id, limits })) refused++;
    }
    if (refused > 0) metrics.count("p2p_dropped_total", { reason: "txIdsQuota" }, refused);
    this.#ask(peer.id);
  }

  /** Responds with the requested transactions that are in the mempool or have just lapsed, as far as they fit. */
  requested(peer: Peer, witnessIds: readonly Uint8Array[]): void {
    if (!hasSendCapacity(this.#options, peer.id)) return;
    const transactions: Transaction[] = [];
    let sizeBytes = 0;
    const { pool } = this.#options;
    for (const witnessId of witnessIds.map(toHex)) {
      const held = pool.get(witnessId) ?? pool.lapsed.get(witnessId);
      if (held === undefined) continue;
      sizeBytes += held.sizeBytes;
      if (sizeBytes > MAX_SYNC_ANSWER_BYTES) break;
      transactions.push(held.tx);
    }
    if (transactions.length > 0) this.#options.outbound.to(peer.id, { type: "txs", transactions });
  }

  /** Admits one transaction per piece of work. From an untrusted peer only requested ones count. */
  received(peer: Peer, transactions: readonly Transaction[]): Work {
    // Not for untrusted peers: no budget covers the work of other threads.
    const most = this.#isValidator(peer.id) ? VALIDATOR_WANTS.perRequest : 0;
    const named = transactions.slice(0, most).map(identify);
    const isNew = ({ id }: IdentifiedTx): boolean => !this.#isKnown(id);
    this.#options.pool.verifyAhead?.(named.filter(isNew));
    let next = 0;
    return () => {
      const tx = transactions[next++];
      if (tx !== undefined) {
        // Its link is closed: the rest of what it sent is of no interest.
        if (!this.#onTransaction(peer, named[next - 1] ?? identify(tx)))
          next = transactions.length + 1;
        return transactionCostMs(transactionSizeBytes(tx));
      }
      if (next > transactions.length + 1) return undefined;
      this.#wants.answered(peer.id);
      this.#ask(peer.id);
      return 0;
    };
  }

  /** Admits what a validator forwarded, one transaction per piece of work. Its sender retries what is dropped. */
  forwarded(peer: Peer, transactions: readonly Transaction[]): Work {
    const { pool, flow } = this.#options;
    const named = transactions.map(identify).filter(({ id }) => !this.#isKnown(id));
    pool.verifyAhead?.(named.slice(0, flow.pullLimit(peer.id, 1)));
    let next = 0;
    return () => {
      const tx = named[next++];
      if (tx === undefined) return undefined;
      if (!this.#onForwarded(peer, tx)) next = named.length;
      return transactionCostMs(tx.sizeBytes);
    };
  }

  /** Announces pending transactions to a new peer. */
  greet(peer: Peer, witnessIds: readonly HashHex[]): void {
    const ids = witnessIds.slice(0, MAX_TX_IDS).map((hex) => fromHex(hex, 32));
    if (ids.length > 0) this.#options.outbound.to(peer.id, { type: "txIds", witnessIds: ids });
  }

  /** Admits the children of a committed block's transactions, and requests more, as the window has opened. */
  committed({ txids, ids }: Pick<AppliedBlock, "txids" | "ids">): void {
    this.#final.committed();
    for (const id of ids) this.#final.add(id);
    if (this.#early.size > 0) for (const txid of txids) this.#admitChildren(toHex(txid));
    this.#wants.dropSettled((hex) => this.#isKnown(hex));
    for (const peerId of this.#wants.announcers()) this.#ask(peerId);
  }

  /** Delays, and eventually penalizes, peers that do not deliver, and asks the next peer. */
  onTick(): void {
    const { clock, peers } = this.#options;
    const nowMs = clock.monotonicMs();
    this.#early.expire(nowMs);
    const responseMs = (id: string) =>
      this.#isValidator(id) ? this.#gracePeriodMs() : RESPONSE_MS;
    for (const { peerId, ids, sentAtMs } of this.#wants.overdue(nowMs, responseMs)) {
      const peer = peers.get(peerId)?.peer;
      const missing = this.#missing(ids);
      // A late validator is not held: its response and its own requests would wait, and be late in turn.
      if (peer === undefined || missing.size === 0 || this.#isValidator(peerId)) continue;
      this.#hold(peer, missing.size);
      this.#late.add(peerId, missing, { sentAtMs, nowMs });
    }
    for (const { peerId, ids } of this.#late.defaulted(nowMs)) {
      const peer = peers.get(peerId)?.peer;
      if (peer !== undefined) this.#charge(peer, this.#missing(ids).size);
    }
    for (const peerId of this.#wants.announcers()) this.#ask(peerId);
  }

  onDisconnect(peerId: string): void {
    this.#wants.disconnected(peerId);
    this.#late.disconnected(peerId);
    this.#undelivered.delete(peerId);
    for (const other of this.#wants.announcers()) this.#ask(other);
  }

  /**
   * The timeout of a request to a validator. It follows the measured timeouts: with a fixed time, an overloaded
   * network would request each body several times.
   */
  #gracePeriodMs(): number {
    return Math.max(RESPONSE_MS, GRACE_PROPOSALS * this.#options.core.proposeMs);
  }

  #isKnown(hex: HashHex): boolean {
    return this.#options.pool.has(hex) || this.#early.has(hex) || this.#final.has(hex);
  }

  /** Leaves out what has arrived or been committed since: no peer holds the latter any more. */
  #missing(ids: ReadonlySet<HashHex>): ReadonlySet<HashHex> {
    return new Set([...ids].filter((hex) => !this.#isKnown(hex)));
  }

  #isValidator(peerId: string): boolean {
    return this.#options.peers.get(peerId)?.validatorIndex !== undefined;
  }

  #ask(peerId: string): void {
    const { clock, outbound, flow } = this.#options;
    const nowMs = clock.monotonicMs();
    if (this.#late.isAwaited(peerId, nowMs) || this.#isFarAhead(peerId)) return;
    const isHere = (hex: HashHex): boolean => this.#isKnown(hex);
    const most = flow.pullLimit(peerId, Math.max(1, this.#wants.senders));
    const witnessIds = this.#wants.request(peerId, nowMs, isHere, most);
    if (witnessIds.length > 0) outbound.to(peerId, { type: "getTxs", witnessIds });
  }

  /** Its pending transactions will be in blocks by the time that this node has caught up. A large set offers many. */
  #isFarAhead(peerId: string): boolean {
    const { chain, peers } = this.#options;
    return isLargeSet(chain.validators) && (peers.get(peerId)?.height ?? 0) > chain.head.height + 1;
  }

  /** False if the transaction proves that its sender forwards without checking. */
  #onForwarded(peer: Peer, identified: IdentifiedTx): boolean {
    const { flow, metrics, clock, isFinal } = this.#options;
    if (!flow.takesForwarded(peer.id, identified.tx)) {
      metrics.count("p2p_dropped_total", { reason: "window" });
      flow.refusedForwarded(peer.id);
      return true;
    }
    const taken = this.#take(identified, { by: "forwarding", peerId: peer.id });
    if (taken.ok) return true;
    flow.refusedForwarded(peer.id);
    if (this.#isFault(peer, taken.code)) {
      this.#relayedInvalid(peer, taken.code);
      return false;
    }
    // Its parent may be in the block that is being decided.
    if (taken.code === "TX_INPUT_MISSING" && !isFinal(identified.txid)) {
      const early = { ...identified, witnessId: identified.id, peerId: peer.id };
      this.#early.keep(early, clock.monotonicMs());
    }
    return true;
  }

  /** False if the transaction proves that its sender relays without checking. */
  #onTransaction(peer: Peer, identified: IdentifiedTx): boolean {
    const nowMs = this.#options.clock.monotonicMs();
    const witnessId = identified.id;
    const isAsked =
      this.#wants.delivered(peer.id, witnessId) || this.#late.delivered(peer.id, witnessId, nowMs);
    // A validator's late response counts too. It can send only one per request (peers/open-requests.ts).
    if (!isAsked && !this.#isValidator(peer.id)) {
      this.#options.metrics.count("p2p_dropped_total", { reason: "unsolicited" });
      return true;
    }
    // A block has overtaken the response. That is no fault of the peer, and under load it happens all the time.
    if (this.#final.has(witnessId)) return true;
    // A request counts ids, and the transactions may be far larger than payments.
    if (this.#options.flow.pullLimit(peer.id, 1) === 0) {
      this.#options.metrics.count("p2p_dropped_total", { reason: "window" });
      return true;
    }
    const taken = this.#take(identified, { by: "gossip", peerId: peer.id });
    if (taken.ok || taken.code === "TX_KNOWN") this.#undelivered.set(peer.id, -FORGIVEN_IDS);
    else if (this.#isFault(peer, taken.code)) {
      this.#relayedInvalid(peer, taken.code);
      return false;
    } else if (this.#isLapse(identified, taken.code)) {
      if (!this.#isValidator(peer.id)) this.#hold(peer, 1);
    } else if (taken.code === "TX_INPUT_MISSING") {
      // An input is not here yet, is already spent, or never existed.
      const isFinal = this.#options.isFinal(identified.txid);
      // A validator's late response may hold what became final long ago.
      if (!isFinal || !this.#isValidator(peer.id)) this.#hold(peer, 1);
      if (isFinal) return true;
      if (this.#early.countOf(peer.id) >= FREE_EARLY) this.#charge(peer, 1);
      this.#early.keep({ ...identified, witnessId, peerId: peer.id }, nowMs);
    }
    return true;
  }

  /**
   * A node that is behind, or near a change of the rules, cannot know which rules an honest peer has applied. Two
   * blocks are enough for a whole vote, and a validator need not report each of its heights.
   */
  #isFault({ id }: Peer, code: string): boolean {
    if (!FAULTS_BY_RULES.has(code)) return FAULTS.has(code);
    const { chain, peers, ruleWatch, isHeadRecent } = this.#options;
    const mayBeAhead = this.#isValidator(id) || (peers.get(id)?.height ?? 0) > chain.head.height;
    return !mayBeAhead && isHeadRecent() && ruleWatch.areRulesSettled;
  }

  /** TX_VERSION counts too while this node has not reached the rules of its peers. */
  #isLapse({ tx }: IdentifiedTx, code: string): boolean {
    if (code === "TX_INPUT_MISSING") return this.#options.pool.lapsed.hasParentOf(tx);
    return LAPSES.has(code) || code === "TX_VERSION";
  }

  #relayedInvalid(peer: Peer, code: string): void {
    this.#options.penalize(peer, violation(`a transaction that nobody may pass on: ${code}`));
  }

  /** Delays the peer's work for this many undelivered or unusable transactions. */
  #hold(peer: Peer, ids: number): void {
    this.#options.delayWork(peer, Math.min(MAX_HOLD_MS, ids * HOLD_MS_PER_ID));
  }

  /** Penalizes the peer for this many transactions that were undelivered or have unknown inputs. */
  #charge(peer: Peer, ids: number): void {
    if (!this.#options.isHeadRecent()) return;
    const before = this.#undelivered.get(peer.id) ?? 0;
    const now = before + ids;
    this.#undelivered.set(peer.id, now);
    const pointsOf = (count: number): number => Math.floor(Math.max(0, count) / IDS_PER_POINT);
    const points = pointsOf(now) - pointsOf(before);
    const reason = "transactions that do not come, or are of no use";
    if (points > 0) this.#options.penalize(peer, { severity: "misbehavior", points, reason });
  }

  /** Admits the transactions that arrived before this parent of theirs. */
  #admitChildren(txid: HashHex): void {
    for (const { tx, peerId, ...early } of this.#early.takeChildrenOf(txid)) {
      // What a validator sent is not announced here until it is overdue, as it may have been forwarded.
      const by = this.#isValidator(peerId) ? "forwarding" : "gossip";
      const taken = this.#take(identify(tx), { by, peerId });
      const peer = this.#options.peers.get(peerId)?.peer;
      if (taken.ok) continue;
      if (taken.code === "TX_INPUT_MISSING")
        this.#early.keep({ ...early, tx, peerId }, this.#options.clock.monotonicMs());
      else if (peer !== undefined && this.#isFault(peer, taken.code))
        this.#relayedInvalid(peer, taken.code);
    }
  }
}
