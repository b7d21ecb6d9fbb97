// Transactions that wait for a block. Pure: no clock, no network.
// - If two spend the same output, the first one seen is kept.
// - A payment has at most one transaction here. Another replaces it and its descendants if it pays the minimum fee more.
//   Only the last one's fee is ever paid, so a pending payment is replaced at most MAX_REPLACEMENTS times.
// - A transaction may have up to maxAncestors unconfirmed ancestors. Together they must fit into the smallest block,
//   or hundreds that never fit would keep a leader from those that do.
// - A transaction may have up to maxDescendants descendants. A block with a conflicting spend drops them all for one
//   fee, so they must not be able to evict everything else first.
// - When the pool is full, a new transaction enters only by evicting others with a lower fee rate.
// - A fee rate is per fee unit, not per byte, so all that pay the required fee of rules version 2 rank alike.
//
// One map defines what is in the pool. Only the two functions that change it also change the indices (see
// checkInvariants). A commit removes every transaction that conflicts with the block or has expired. The others are
// validated again only if the rules have changed.

import { toHex } from "@timecoin/protocol/codec/hex";
import { detached } from "@timecoin/protocol/codec/transaction";
import { BLOCK_BYTES_FLOOR, feeUnitsOf, type LedgerParams } from "@timecoin/protocol/ledger/params";
import { checkExpiry } from "@timecoin/protocol/ledger/payment-terms";
import {
  outPointKey,
  outPointText,
  outputOf,
  type UtxoView,
} from "@timecoin/protocol/ledger/utxo-view";
import {
  type CheckedTransaction,
  checkPaymentId,
  checkSpend,
  checkWitnesses,
  type IdentifiedTx,
  isStillValid,
  type PricedTx,
  type TxErrorCode,
  type TxRules,
} from "@timecoin/protocol/ledger/validate-transaction";
import type {
  HashHex,
  Height,
  OutPoint,
  Satoshi,
  TransactionIds,
  UnixMs,
} from "@timecoin/protocol/types/chain";
import { fail, invariant, ok, type Result } from "@timecoin/protocol/types/errors";
import type { ChainHead, Utxo } from "@timecoin/protocol/types/ledger";
import { PAYMENT_ID_RULES } from "@timecoin/protocol/types/rules";
import {
  ancestorsFrom,
  checkFamily,
  familyOf,
  mostDescendants,
  packageOf,
  parentsOf,
} from "./ancestors.ts";
import { PendingPayments } from "./pending-payments.ts";
import { type MempoolEntry, RateOrder } from "./rate-order.ts";
import { Selection } from "./selection.ts";

export const DEFAULT_MEMPOOL_LIMITS = {
  maxTxs: 20_000,
  /** Sum of the encoded transactions. */
  maxBytes: 64 * 1024 * 1024,
  /**
   * A transaction that nobody included is dropped after this many blocks, and no sooner than an idle chain makes them.
   * Otherwise load, which makes blocks faster, would shorten the wait just when it is needed.
   */
  ttlBlocks: 600,
  /** Unconfirmed ancestors of one transaction. */
  maxAncestors: 24,
  /** Descendants of one transaction. */
  maxDescendants: 64,
};

export type MempoolLimits = Readonly<typeof DEFAULT_MEMPOOL_LIMITS>;

/** The part of a block that is filled by waiting time, whatever the fees. */
const WAITING_SHARE = 1 / 2;

export const MAX_REPLACEMENTS = 16;

/**
 * A transaction that expires sooner than this may never pay its fee. It ranks as if it had none, or anybody could push
 * other transactions aside for free.
 */
export const MIN_BID_MS = 5_000;

const NONE_REPLACED: ReadonlySet<MempoolEntry> = new Set();

/** Most entries have no relatives. Two empty sets of its own would cost each of them 300 bytes. */
const NO_ENTRIES: readonly MempoolEntry[] = [];

const without = (entries: readonly MempoolEntry[], gone: MempoolEntry): MempoolEntry[] =>
  entries.filter((entry) => entry !== gone);

export type AdmitErrorCode =
  | TxErrorCode
  | "TX_KNOWN"
  | "TX_CONFLICT"
  | "TX_PAYMENT_PENDING"
  | "TX_CHAIN_TOO_LONG"
  | "MEMPOOL_FULL";

export interface Admission {
  readonly entry: MempoolEntry;
  readonly evicted: readonly MempoolEntry[];
  /** The earlier transaction of its payment, and that one's descendants. */
  readonly replaced: readonly MempoolEntry[];
}

/** A transaction that may wait in the pool if there is capacity and its signatures are valid. */
interface Candidate extends Pick<MempoolEntry, "bid" | "feeUnits" | "rate" | "expiresAtMs"> {
  readonly priced: PricedTx;
  readonly replaced: ReadonlySet<MempoolEntry>;
  readonly parents: ReadonlySet<MempoolEntry>;
  readonly ancestors: ReadonlySet<MempoolEntry>;
}

/** A committed transaction, as far as the mempool needs it. */
export type CommittedTx = Pick<TransactionIds, "txidHex" | "inputKeys" | "marker">;

type BlockTime = Pick<ChainHead, "height" | "timestampMs">;

/** The newest block, whose outputs the view holds. */
export interface PoolTime extends BlockTime {
  /** The node's clock. It counts only if it is later than the block, as on an idle chain. */
  readonly nowMs?: UnixMs;
}

export interface Removal {
  /** Included in the block. */
  readonly committed: readonly MempoolEntry[];
  /** The block spent one of their inputs, or an input of an ancestor. */
  readonly conflicting: readonly MempoolEntry[];
  /** Waited for more than ttlBlocks, and for their time on an idle chain. */
  readonly tooOld: readonly MempoolEntry[];
  /** The block has another transaction of their payment, or of an ancestor's. */
  readonly superseded: readonly MempoolEntry[];
  /** The block has reached their expiry, or an ancestor's. */
  readonly expired: readonly MempoolEntry[];
}

export class Mempool {
  readonly limits: MempoolLimits;
  #rules: TxRules;
  /** By witness id. This map defines what is in the pool. */
  readonly #entries = new Map<HashHex, MempoolEntry>();
  readonly #byTxid = new Map<HashHex, MempoolEntry>();
  /** Which entry spends an outpoint, committed or not. */
  readonly #spenders = new Map<string, MempoolEntry>();
  readonly #payments = new PendingPayments();
  readonly #byRate = new RateOrder();
  #sizeBytes = 0;
  #arrivals = 0;

  constructor(rules: TxRules, limits: MempoolLimits = DEFAULT_MEMPOOL_LIMITS) {
    this.#rules = rules;
    // A chain longer than a block would never be selected, and would block others.
    const maxAncestors = Math.min(limits.maxAncestors, rules.params.maxBlockTxs - 1);
    this.limits = { ...limits, maxAncestors };
  }

  get size(): number {
    return this.#entries.size;
  }

  get sizeBytes(): number {
    return this.#sizeBytes;
  }

  has(witnessId: HashHex): boolean {
    return this.#entries.has(witnessId);
  }

  get(witnessId: HashHex): MempoolEntry | undefined {
    return this.#entries.get(witnessId);
  }

  getByTxid(txid: HashHex): MempoolEntry | undefined {
    return this.#byTxid.get(txid);
  }

  /** The waiting transaction of the payment whose marker would be at this outpoint. */
  getByPayment(marker: OutPoint): MempoolEntry | undefined {
    return this.#payments.get(marker);
  }

  /** Whether a waiting transaction spends this output. */
  isSpent(outPoint: OutPoint): boolean {
    return this.#spenders.has(outPointKey(outPoint));
  }

  /** The waiting transaction that spends this output. */
  spenderOf(outPoint: OutPoint): MempoolEntry | undefined {
    return this.#spenders.get(outPointKey(outPoint));
  }

  /** All entries, in the order of arrival. */
  entries(): IterableIterator<MempoolEntry> {
    return this.#entries.values();
  }

  /** Admits a transaction, or returns why not. Signatures are verified last, once it is certain that it fits. */
  admit(named: IdentifiedTx, view: UtxoView, at: PoolTime): Result<Admission, AdmitErrorCode> {
    const candidate = this.#price(named, view, at);
    if (!candidate.ok) return candidate;
    const { priced, parents, replaced, bid, feeUnits, rate, expiresAtMs } = candidate.value;
    const evicted = this.#evictionsFor(candidate.value);
    if (evicted === undefined)
      return fail("MEMPOOL_FULL", `pays ${rate} satoshi per fee unit, too little`);
    const checked = checkWitnesses(priced, this.#rules);
    if (!checked.ok) return checked;
    const [previous] = replaced;
    const entry: MempoolEntry = {
      ...checked.value,
      tx: detached(named.tx),
      bid,
      feeUnits,
      rate,
      expiresAtMs,
      replacements: previous === undefined ? 0 : previous.replacements + 1,
      arrival: this.#arrivals,
      admittedHeight: at.height,
      sinceMs: undefined,
      arrivedAtMs: undefined,
      parents: parents.size === 0 ? NO_ENTRIES : [...parents],
      children: NO_ENTRIES,
    };
    this.#arrivals += 1;
    const gone = previous === undefined ? NO_ENTRIES : this.#deleteWithDescendants(previous);
    for (const victim of evicted) this.#delete(victim);
    this.#insert(entry);
    return ok({ entry, evicted, replaced: gone });
  }

  /** The fee of a transaction that admit() would keep, or why it would be refused. It changes nothing. */
  check(named: IdentifiedTx, view: UtxoView, at: PoolTime): Result<Satoshi, AdmitErrorCode> {
    const candidate = this.#price(named, view, at);
    if (!candidate.ok) return candidate;
    const { priced, rate } = candidate.value;
    if (this.#evictionsFor(candidate.value) === undefined)
      return fail("MEMPOOL_FULL", `pays ${rate} satoshi per fee unit, too little`);
    const verified = checkWitnesses(priced, this.#rules);
    return verified.ok ? ok(priced.fee) : verified;
  }

  /**
   * The rate that admit() would give a transaction, in satoshi per fee unit. Undefined if it is known, conflicting
   * or invalid. No signature is verified, so the sender may be unable to pay that rate.
   */
  feeRateOf(named: IdentifiedTx, view: UtxoView, at: PoolTime): number | undefined {
    const candidate = this.#price(named, view, at);
    return candidate.ok ? candidate.value.rate : undefined;
  }

  /**
   * The transactions for a block, each after its ancestors. Half of it is filled from `waiting`, and the rest by fee
   * rate. The selection ends once it has `targetBytes`, which its last transaction and that one's ancestors may exceed.
   * @param waiting entries of this pool, in the order of their turns.
   */
  select(
    maxBytes: number,
    maxTxs: number,
    targetBytes: number = maxBytes,
    waiting: Iterable<MempoolEntry> = [],
  ): CheckedTransaction[] {
    const selection = new Selection({ bytes: maxBytes, txs: maxTxs });
    const bytes = Math.min(targetBytes, maxBytes);
    selection.fill(waiting, { bytes: WAITING_SHARE * bytes, txs: WAITING_SHARE * maxTxs });
    selection.fill(this.#byRate.highestFirst(), { bytes, txs: maxTxs });
    return selection.entries;
  }

  /** After the block of `head` is committed: removes its transactions, those that conflict with them, and expired ones. */
  removeCommitted(transactions: readonly CommittedTx[], head: BlockTime): Removal {
    const committed: MempoolEntry[] = [];
    const conflicting: MempoolEntry[] = [];
    const relieved = new Set<MempoolEntry>();
    for (const { txidHex } of transactions) {
      const entry = this.#byTxid.get(txidHex);
      if (entry === undefined) continue;
      for (const child of entry.children) relieved.add(child);
      this.#forget(entry);
      committed.push(entry);
    }
    this.#byRate.removeAll(new Set(committed));
    const superseded = transactions.flatMap(({ marker }) => this.removePayment(marker));
    for (const { inputKeys } of transactions) {
      for (const key of inputKeys) {
        const rival = this.#spenders.get(key);
        if (rival !== undefined) conflicting.push(...this.#deleteWithDescendants(rival));
      }
    }
    const expired = this.#payments
      .findExpired(head.timestampMs)
      .flatMap(({ id }) => this.remove(id));
    const tooOld = this.#removeOld(head);
    this.#rateAgain(relieved);
    return { committed, conflicting, superseded, expired, tooOld };
  }

  /** Applies the parameters of the next block. Removes and returns what they do not allow, with its descendants. */
  follow(params: LedgerParams): readonly MempoolEntry[] {
    if (params === this.#rules.params) return [];
    this.#rules = { ...this.#rules, params };
    const invalid = [...this.#entries.values()].filter((one) => !isStillValid(one, this.#rules));
    return invalid.flatMap(({ id }) => this.remove(id));
  }

  /** Removes the transaction that spends this output, and its descendants. */
  removeSpender(outPoint: OutPoint): readonly MempoolEntry[] {
    const entry = this.#spenders.get(outPointKey(outPoint));
    return entry === undefined ? [] : this.#deleteWithDescendants(entry);
  }

  /** Removes the transaction of the payment with this marker, and its descendants. */
  removePayment(marker: OutPoint | undefined): readonly MempoolEntry[] {
    const entry = this.#payments.get(marker);
    return entry === undefined ? NO_ENTRIES : this.#deleteWithDescendants(entry);
  }

  /** Removes a transaction and its descendants. */
  remove(witnessId: HashHex): readonly MempoolEntry[] {
    const entry = this.#entries.get(witnessId);
    return entry === undefined ? [] : this.#deleteWithDescendants(entry);
  }

  /** @throws InvariantError if an index and the map disagree, or a bound is broken. For tests. */
  checkInvariants(): void {
    let bytes = 0;
    let spends = 0;
    let payments = 0;
    for (const [id, entry] of this.#entries) {
      if (entry.marker !== undefined) {
        payments++;
        invariant(this.#payments.get(entry.marker) === entry, "a payment has one entry");
      }
      bytes += entry.sizeBytes;
      spends += entry.tx.body.inputs.length;
      invariant(id === entry.id, "an entry is kept under its witness id");
      invariant(this.#byTxid.get(entry.txidHex) === entry, "an entry is found by txid");
      for (const outPoint of entry.tx.body.inputs) {
        invariant(this.#spenders.get(outPointKey(outPoint)) === entry, "an entry owns its inputs");
      }
      checkFamily(entry, parentsOf(entry.tx, this.#byTxid), this.limits.maxAncestors);
    }
    const descendants = mostDescendants(this.#entries.values());
    invariant(descendants <= this.limits.maxDescendants, "a family is within its bound");
    invariant(bytes === this.#sizeBytes, "the size is the sum of the entries");
    invariant(this.#byTxid.size === this.#entries.size, "every txid has an entry");
    invariant(this.#payments.size === payments, "every payment has an entry");
    invariant(this.#spenders.size === spends, "every spent outpoint has an entry");
    invariant(this.#byRate.length === this.#entries.size, "the order holds every entry");
    this.#byRate.checkInvariants();
    invariant(this.#entries.size <= this.limits.maxTxs, "the number is within its bound");
    invariant(this.#sizeBytes <= this.limits.maxBytes, "the bytes are within their bound");
  }

  /** Dates the new entries, and removes those that have waited too long. */
  #removeOld({ height, timestampMs }: BlockTime): MempoolEntry[] {
    for (const entry of this.#entries.values()) entry.sinceMs ??= timestampMs;
    const { ttlBlocks } = this.limits;
    const ttlMs = ttlBlocks * this.#rules.params.emptyBlockIntervalMs;
    const removed: MempoolEntry[] = [];
    for (const entry of this.#entries.values()) {
      const { admittedHeight, sinceMs = timestampMs } = entry;
      // In order of arrival, so the first young one ends the search.
      if (admittedHeight + ttlBlocks >= height || sinceMs + ttlMs > timestampMs) break;
      removed.push(...this.#deleteWithDescendants(entry));
    }
    return removed;
  }

  /** Every check of admit() except capacity and signatures. It changes nothing. */
  #price(named: IdentifiedTx, view: UtxoView, at: PoolTime): Result<Candidate, AdmitErrorCode> {
    const { tx, id } = named;
    if (this.#entries.has(id)) return fail("TX_KNOWN", `${id} is waiting already`);
    const nowMs = Math.max(at.timestampMs + 1, at.nowMs ?? 0);
    const timely = this.#checkTime(named, at.timestampMs, nowMs);
    const rivals = timely.ok ? this.#findReplaced(named) : timely;
    if (!rivals.ok) {
      // That the payment is final matters more to its payer.
      const unused = checkPaymentId(named, view);
      return unused.ok ? rivals : unused;
    }
    const replaced = rivals.value;
    const parents = new Set<MempoolEntry>();
    const priced = checkSpend(named, this.#viewOver(view, at.height, parents), this.#rules.params);
    if (!priced.ok) return priced;
    if (replaced.size > 0 && [...parents].some((parent) => replaced.has(parent)))
      return fail("TX_CONFLICT", "it spends an output of a transaction that it would replace");
    const { maxAncestors, maxDescendants } = this.limits;
    const ancestors = ancestorsFrom(parents, maxAncestors);
    const { inputs, outputs, payload, terms } = tx.body;
    const shape = { inputs: inputs.length, outputs: outputs.length, payloadBytes: payload.length };
    const feeUnits = feeUnitsOf(shape);
    const { fee, sizeBytes } = priced.value;
    const expiresAtMs = terms?.expiresAtMs ?? Infinity;
    const bid = expiresAtMs - nowMs < MIN_BID_MS ? 0n : fee;
    const { bytes, rate } = packageOf({ bid, feeUnits, sizeBytes }, ancestors);
    if (ancestors.size > maxAncestors || bytes > BLOCK_BYTES_FLOOR) {
      const most = `${maxAncestors} waiting transactions, or ${BLOCK_BYTES_FLOOR} bytes with them`;
      return fail("TX_CHAIN_TOO_LONG", `depends on more than ${most}`);
    }
    if (mostDescendants(ancestors, replaced) >= maxDescendants) {
      const reason = `${maxDescendants} waiting transactions build on one of its ancestors already`;
      return fail("TX_CHAIN_TOO_LONG", reason);
    }
    return ok({
      priced: priced.value,
      replaced,
      parents,
      ancestors,
      bid,
      feeUnits,
      rate,
      expiresAtMs,
    });
  }

  /** Only a block proves that a transaction has expired. How far ahead its expiry may be follows the clock too. */
  #checkTime({ tx }: IdentifiedTx, headMs: UnixMs, nowMs: UnixMs): Result<undefined, TxErrorCode> {
    const { terms } = tx.body;
    // Under older rules, checkSpend refuses the version.
    if (terms === undefined || (this.#rules.params.rulesVersion ?? 1) < PAYMENT_ID_RULES)
      return ok(undefined);
    return checkExpiry(terms, terms.expiresAtMs < nowMs ? headMs + 1 : nowMs);
  }

  /** The entries that a transaction would replace, the one of its payment first. Fails if any other is in its way. */
  #findReplaced(named: IdentifiedTx): Result<ReadonlySet<MempoolEntry>, AdmitErrorCode> {
    const { inputs, terms } = named.tx.body;
    const previous = this.#payments.get(named.marker);
    if (previous !== undefined) {
      const { minFee } = this.#rules.params;
      const leastFee = previous.fee + (minFee > 0n ? minFee : 1n);
      const waits = `transaction ${previous.txidHex} of this payment is pending`;
      if (previous.replacements >= MAX_REPLACEMENTS)
        return fail("TX_PAYMENT_PENDING", `${waits}, after ${MAX_REPLACEMENTS} replacements`);
      if ((terms?.fee ?? 0n) < leastFee)
        return fail("TX_PAYMENT_PENDING", `${waits}; a fee of ${leastFee} satoshi replaces it`);
    }
    const replaced = previous === undefined ? NONE_REPLACED : familyOf(previous);
    for (const [i, outPoint] of inputs.entries()) {
      const rival = this.#spenders.get(named.inputKeys[i] ?? "");
      if (rival !== undefined && !replaced.has(rival))
        return fail(
          "TX_CONFLICT",
          `${outPointText(outPoint)} is spent by waiting ${rival.txidHex}`,
        );
    }
    return ok(replaced);
  }

  /**
   * Committed outputs and those of waiting transactions, which the next block could make. Each waiting transaction
   * that is read is added to `parents`.
   */
  #viewOver(view: UtxoView, height: Height, parents: Set<MempoolEntry>): UtxoView {
    return {
      utxo: (outPoint: OutPoint): Utxo | undefined => {
        const parent = this.#byTxid.get(toHex(outPoint.txid));
        if (parent === undefined) return view.utxo(outPoint);
        parents.add(parent);
        return outputOf(parent.tx, outPoint, height + 1);
      },
    };
  }

  /**
   * The entries to evict so that a new transaction fits; undefined if those with a lower fee rate do not free enough.
   * Only entries without children are evicted, in one pass from the lowest rate up, and never an ancestor of the new
   * one. Each eviction raises the minimum rate, so evictions cannot cycle.
   */
  #evictionsFor({ priced, rate, ancestors, replaced }: Candidate): MempoolEntry[] | undefined {
    const { maxTxs, maxBytes } = this.limits;
    const victims: MempoolEntry[] = [];
    let bytes = this.#sizeBytes + priced.sizeBytes;
    for (const { sizeBytes } of replaced) bytes -= sizeBytes;
    const fits = () =>
      this.#entries.size + 1 - replaced.size - victims.length <= maxTxs && bytes <= maxBytes;
    if (fits()) return victims;
    for (const candidate of this.#byRate.lowestFirst()) {
      if (candidate.rate >= rate) return undefined;
      if (ancestors.has(candidate) || replaced.has(candidate) || candidate.children.length > 0)
        continue;
      victims.push(candidate);
      bytes -= candidate.sizeBytes;
      if (fits()) return victims;
    }
    return undefined;
  }

  /** Recomputes the rates of these entries and their descendants, because ancestors of theirs were committed. */
  #rateAgain(relieved: Set<MempoolEntry>): void {
    const rates = new Map<MempoolEntry, number>();
    for (const entry of relieved) {
      for (const child of entry.children) relieved.add(child);
      if (!this.#entries.has(entry.id)) continue;
      rates.set(
        entry,
        packageOf(entry, ancestorsFrom(entry.parents, this.limits.maxAncestors)).rate,
      );
    }
    this.#byRate.change(rates);
  }

  #insert(entry: MempoolEntry): void {
    this.#entries.set(entry.id, entry);
    this.#byTxid.set(entry.txidHex, entry);
    for (const key of entry.inputKeys) this.#spenders.set(key, entry);
    for (const parent of entry.parents) parent.children = [...parent.children, entry];
    this.#payments.add(entry);
    this.#byRate.insert(entry);
    this.#sizeBytes += entry.sizeBytes;
  }

  #delete(entry: MempoolEntry): void {
    this.#forget(entry);
    this.#byRate.remove(entry);
  }

  /** Removes the entry from everything but the rate order. */
  #forget(entry: MempoolEntry): void {
    invariant(this.#entries.delete(entry.id), "what is removed was there");
    for (const child of entry.children) child.parents = without(child.parents, entry);
    for (const parent of entry.parents) parent.children = without(parent.children, entry);
    this.#byTxid.delete(entry.txidHex);
    for (const key of entry.inputKeys) this.#spenders.delete(key);
    this.#payments.delete(entry);
    this.#sizeBytes -= entry.sizeBytes;
  }

  #deleteWithDescendants(root: MempoolEntry): MempoolEntry[] {
    const family = familyOf(root);
    for (const member of family) this.#delete(member);
    return [...family];
  }
}
