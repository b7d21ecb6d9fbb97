// Binds the mempool to the store's outputs and the chain's height. All mempool metrics are recorded here, so that no
// way in or out is missed.

import { toHex } from "@timecoin/protocol/codec/hex";
import { isMarkerRow } from "@timecoin/protocol/codec/out-point";
import { idsOf } from "@timecoin/protocol/crypto/ids";
import type { AppliedBlock } from "@timecoin/protocol/ledger/apply-block";
import { countStateBlocks } from "@timecoin/protocol/ledger/inherited-markers";
import { type LedgerParams, maxBlockBytesOf } from "@timecoin/protocol/ledger/params";
import {
  type CheckedTransaction,
  type IdentifiedTx,
  identify,
  type TxRules,
} from "@timecoin/protocol/ledger/validate-transaction";
import type { Block, HashHex, Round, Satoshi, Transaction } from "@timecoin/protocol/types/chain";
import { fail, ok, type Result } from "@timecoin/protocol/types/errors";
import type { LabelsOf } from "@timecoin/protocol/types/metrics";
import { LapsedTransactions } from "../../mempool/lapsed-transactions.ts";
import type { Mempool, PoolTime } from "../../mempool/mempool.ts";
import type { MempoolEntry } from "../../mempool/rate-order.ts";
import type { Clock, Metrics, Store } from "../../ports.ts";
import { AdmittedMembers } from "./admitted-members.ts";
import { PoolRules } from "./pool-rules.ts";
import { WaitingRequests } from "./waiting-requests.ts";

/** The pool of transactions waiting for a block, as the relay uses it. */
export interface TxPool {
  readonly size: number;
  has(witnessId: HashHex): boolean;
  get(witnessId: HashHex): MempoolEntry | undefined;
  /** Validates against the committed state and keeps the transaction, or returns why not. */
  admit(tx: IdentifiedTx): Result<MempoolEntry>;
  readonly lapsed: Pick<LapsedTransactions, "get" | "note" | "hasParentOf">;
  /** A hint of what will soon be passed to `admit`, or executed in a block. */
  readonly verifyAhead?: TxRules["verifyAhead"];
}

/** The pool as the driver uses it besides relaying. */
export interface DriverPool extends TxPool {
  /** Those of the next block. */
  readonly params: LedgerParams;
  readonly sizeBytes: number;
  /** An entry expires after more blocks than this, at the earliest. */
  readonly ttlBlocks: number;
  /** Witness ids in the pool, at most `limit`. */
  ids(limit: number): readonly HashHex[];
  /** Satoshi per fee unit, without a signature check; undefined if `admit` would refuse the transaction. */
  feeRateOf(tx: Transaction): number | undefined;
  /** The fee of a transaction that `admit` would keep, or why it would be refused. It changes nothing. */
  check(tx: Transaction): Result<Satoshi>;
  /** Why no block may let this transaction's member join, although the ledger would (admitted-members.ts). */
  refuseJoin(tx: Transaction): string | undefined;
  /** Candidates for a block of `round` up to about `targetBytes`, parents before children (Mempool.select). */
  select(
    round: Round,
    targetBytes?: number,
    waiting?: Iterable<MempoolEntry>,
  ): readonly CheckedTransaction[];
  /** A block is final: its transactions and all that conflict with them leave. */
  committed(applied: AppliedBlock, block: Block): void;
  drop(witnessIds: readonly Uint8Array[]): void;
}

export interface WaitingTransactionsOptions {
  readonly mempool: Mempool;
  readonly store: Store;
  readonly params: LedgerParams;
  readonly verify: TxRules["verify"];
  readonly clock: Clock;
  readonly metrics: Metrics;
  readonly verifyAhead?: DriverPool["verifyAhead"];
}

type EvictionReason = LabelsOf<"mempool_evicted_total">["reason"];

/** Records what leaves the pool. */
function departures({ mempool, clock, metrics }: WaitingTransactionsOptions) {
  const lapsed = new LapsedTransactions();
  const evicted = (reason: EvictionReason, entries: readonly MempoolEntry[]): void => {
    if (entries.length > 0) metrics.count("mempool_evicted_total", { reason }, entries.length);
    if (reason === "replaced" || reason === "expired" || reason === "invalid")
      for (const entry of entries) lapsed.keep(entry);
  };
  const measure = (): void => {
    metrics.gauge("mempool_txs", mempool.size);
    metrics.gauge("mempool_bytes", mempool.sizeBytes);
  };
  const measureFinality = (committed: readonly MempoolEntry[]): void => {
    const nowMs = clock.monotonicMs();
    for (const { arrivedAtMs } of committed)
      if (arrivedAtMs !== undefined)
        metrics.observe("finality_seconds", (nowMs - arrivedAtMs) / 1_000);
  };
  const removed = (removal: ReturnType<Mempool["removeCommitted"]>): void => {
    measureFinality(removal.committed);
    evicted("conflict", removal.conflicting);
    evicted("age", removal.tooOld);
    evicted("replaced", removal.superseded);
    evicted("expired", removal.expired);
    lapsed.committed();
  };
  return { lapsed, evicted, measure, removed };
}

function poolTime({ store, clock }: WaitingTransactionsOptions): PoolTime {
  const { height = 0, timestampMs = 0 } = store.head() ?? {};
  return { height, timestampMs, nowMs: clock.nowMs() };
}

/** The markers that a block inherits from an earlier chain. They belong to none of its transactions' terms. */
const inheritedMarkers = ({ head, created }: AppliedBlock, { inherited }: LedgerParams) =>
  head.height > countStateBlocks(inherited)
    ? []
    : created.map(({ outPoint }) => outPoint).filter(isMarkerRow);

export function waitingTransactions(options: WaitingTransactionsOptions): DriverPool {
  const { mempool, store } = options;
  const members = new AdmittedMembers(options);
  const requests = new WaitingRequests({ ...options, members });
  const rules = new PoolRules(options);
  const { lapsed, evicted, measure, removed } = departures(options);
  return {
    get params() {
      return rules.params;
    },
    get size() {
      return mempool.size;
    },
    get sizeBytes() {
      return mempool.sizeBytes;
    },
    ttlBlocks: mempool.limits.ttlBlocks,
    has: (witnessId: HashHex) => mempool.has(witnessId),
    get: (witnessId: HashHex) => mempool.get(witnessId),
    lapsed,
    verifyAhead: options.verifyAhead,
    admit(identified: IdentifiedTx) {
      const refusal = requests.refuse(identified);
      if (refusal !== undefined) return fail("TX_MEMBERSHIP", refusal);
      const admitted = mempool.admit(identified, store, poolTime(options));
      if (!admitted.ok) return fail(admitted.code, admitted.reason);
      const { entry } = admitted.value;
      entry.arrivedAtMs = options.clock.monotonicMs();
      requests.admitted(entry);
      evicted("fee", admitted.value.evicted);
      evicted("replaced", admitted.value.replaced);
      measure();
      return ok(entry);
    },
    check(tx: Transaction) {
      const identified = identify(tx);
      const refusal = requests.refuse(identified);
      if (refusal !== undefined) return fail("TX_MEMBERSHIP", refusal);
      return mempool.check(identified, store, poolTime(options));
    },
    refuseJoin: (tx: Transaction) => members.refuseIn(tx),
    ids: (limit: number) => [...mempool.entries()].slice(0, limit).map(({ id }) => id),
    feeRateOf: (tx: Transaction) => mempool.feeRateOf(identify(tx), store, poolTime(options)),
    select: (round: Round, ...wanted) =>
      mempool.select(maxBlockBytesOf(rules.params, round), rules.params.maxBlockTxs, ...wanted),
    committed(applied: AppliedBlock, block: Block) {
      const { head } = applied;
      for (const marker of inheritedMarkers(applied, options.params))
        evicted("replaced", mempool.removePayment(marker));
      removed(mempool.removeCommitted(block.transactions.map(idsOf), head));
      evicted("invalid", [...rules.follow(head), ...requests.committed()]);
      measure();
    },
    drop(witnessIds: readonly Uint8Array[]) {
      for (const witnessId of witnessIds) evicted("invalid", mempool.remove(toHex(witnessId)));
      measure();
    },
  };
}
