// The node's metrics, one row each, named without the prefix. The Prometheus registry and
// docs/reference/metrics.md are derived from this table, and the Metrics port accepts no other
// name. Peer ids never become labels: 50 nodes would create 2,500 series per metric.

import { SIGNER_FAILURES } from "./errors/signer-errors.ts";
import { ERRORS, type ErrorCode } from "./errors.ts";

export const METRIC_PREFIX = "timecoin_";

/** Maximum label combinations per metric; further ones are counted under "other". */
export const MAX_SERIES = 128;

type LabelValues = Readonly<Record<string, readonly string[]>>;

/**
 * `values` has the values of each label. Every combination is exported from the start, at 0, because Prometheus sees
 * no increase in a series that first appears at 1.
 */
const counter = <const V extends LabelValues = Record<string, never>>(
  help: string,
  values?: V,
) => ({
  type: "counter" as const,
  help,
  labels: Object.keys(values ?? {}) as (keyof V & string)[],
  values: (values ?? {}) as V,
});

/** For a label whose values another module owns. */
const ANY: readonly string[] = [];

const codesOf = <P extends string>(prefix: P) =>
  Object.keys(ERRORS).filter((code): code is Extract<ErrorCode, `${P}${string}`> =>
    code.startsWith(prefix),
  );

const DIRECTIONS = ["in", "out"] as const;
const DROP_REASONS = [
  "answerRoom",
  "blockTxsQuota",
  "compactProposal",
  "evidenceQuota",
  "future",
  "known",
  "load",
  "notValidator",
  "proposal",
  "proposalQuota",
  "sendBuffer",
  "txIdsQuota",
  "unsolicited",
  "window",
  ...codesOf("PEER_"),
] as const;

const gauge = <L extends readonly string[]>(help: string, ...labels: L) => ({
  type: "gauge" as const,
  help,
  labels,
});

/** `buckets`: upper bounds. */
const histogram = <L extends readonly string[]>(
  help: string,
  buckets: readonly number[],
  ...labels: L
) => ({ type: "histogram" as const, help, labels, buckets });

/** Seconds of work on this machine: 0.1 ms to 2.5 s. */
const WORK = [0.0001, 0.00025, 0.0005, 0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.5, 2.5];
/** Seconds across the network: 5 ms to 30 s. */
const ROUND_TRIP = [0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2, 5, 10, 30];
const BYTES = [256, 1024, 4096, 16_384, 65_536, 262_144, 1_048_576];
const COUNTS = [0, 1, 5, 10, 50, 100, 500, 1000, 2500, 5000];

export const METRICS = {
  build_info: gauge(
    "Always 1; the labels identify the version and the chain.",
    "version",
    "chain_id",
  ),
  // consensus
  consensus_height: gauge("Current consensus height."),
  consensus_round: gauge("Current consensus round."),
  consensus_rounds_total: counter("Rounds above 0 that were entered, by reason.", {
    reason: ["certificate", "votes"] as readonly string[],
  }),
  consensus_view_change_seconds: histogram(
    "Time from entering a round that failed to entering a later one, at this node.",
    ROUND_TRIP,
  ),
  consensus_delay_seconds: gauge("Measured one-way delay to a quorum; 0 if unknown."),
  consensus_proposal_seconds: gauge(
    "Slowest recent time for proposals to arrive, over a quorum of leaders.",
  ),
  consensus_timeout_seconds: gauge("Timeouts of round 0 of this height, by step.", "step"),
  consensus_vote_relay: gauge(
    "1 if votes are relayed through the leader, 0 if they are broadcast.",
  ),
  consensus_votes_total: counter(
    "Votes received from peers: accepted, already known or rejected.",
    { type: ["prevote", "precommit"], result: ["taken", "known", "refused"] },
  ),
  consensus_rebroadcasts_total: counter("Rebroadcasts of this node's latest consensus messages."),
  consensus_forwarded_total: counter(
    "Messages of other validators forwarded to peers that have no link to them.",
  ),
  consensus_compact_proposals_total: counter(
    "Compact proposals received, by the source of their transactions.",
    { result: ["pool", "asked", "held", "late", "incomplete", "parts"] },
  ),
  evidence_total: counter("Conflicting signatures seen, by kind.", {
    type: ["doubleProposal", "doublePrevote", "doublePrecommit"],
  }),
  fork_claims_total: counter(
    "Claims of a different block at a decided height, by result: asked, unproved, unanswered, certified (the node halts), departed (certified, but by at most f of the current set; the node continues).",
    { result: ["asked", "unproved", "unanswered", "certified", "departed"] },
  ),
  double_sign_refused_total: counter("Signatures that the double-sign guard refused.", {
    code: ["SIGN_REGRESSION", "SIGN_CONFLICT"],
  }),
  signer_failing: gauge("1 while the validator's signer gives no signatures; 0 with a local key."),
  signer_failures_total: counter(
    "Requests to the signer that brought no signature, by error code.",
    {
      code: SIGNER_FAILURES,
    },
  ),
  signer_request_seconds: histogram("Time from a request to the signer until its signature.", WORK),
  // blocks and finality
  block_height: gauge("Height of the last committed block."),
  block_timestamp_seconds: gauge("Time of the last committed block; 0 before the first block."),
  empty_block_interval_seconds: gauge("Time between blocks while no transaction is pending."),
  block_interval_seconds: histogram("Time between commits.", ROUND_TRIP),
  block_txs: histogram("Transactions per block.", COUNTS),
  block_bytes: histogram("Encoded block size.", BYTES),
  block_target_bytes: gauge(
    "Bytes of transactions that a height is measured to finalize within its time budget.",
  ),
  block_apply_seconds: histogram("Time to check and apply a block.", WORK),
  verify_threads: gauge("Worker threads that verify signatures and hash outputs."),
  verified_ahead_total: counter("Signatures that were already verified when they were needed."),
  outputs_hashed_by_threads_total: counter(
    "Outputs that worker threads hashed for the state root.",
  ),
  txs_total: counter("Transactions committed."),
  finality_seconds: histogram(
    "Time from a transaction's arrival at this node to its commit.",
    ROUND_TRIP,
  ),
  // validators
  validators: gauge("Validators of the current height."),
  validators_power: gauge("Total voting power of the current validators."),
  jailed_validators: gauge("Validators ejected by evidence whose bond is still held."),
  missing_validators: gauge("Validators absent from the certificate in the last block."),
  validator_missed_blocks_total: counter("Certificates in blocks that lack this node's signature."),
  validator_last_signed_height: gauge(
    "Last height for which a block has this node's signature, in a certificate or as a late precommit.",
  ),
  validator_signed_elsewhere_height: gauge(
    "Last height with a signature of this node's key that its sign state does not know; 0 if none. Once the sign state is lost, only signatures made after the node's start count.",
  ),
  // peers
  p2p_peers: gauge("Open links, by direction and role.", "direction", "role"),
  p2p_bytes_total: counter("Bytes on peer links.", { direction: DIRECTIONS, type: ANY }),
  p2p_messages_total: counter("Messages on peer links.", { direction: DIRECTIONS, type: ANY }),
  p2p_queue_bytes: gauge("Bytes waiting to be sent to peers."),
  p2p_rtt_seconds: histogram("Round-trip time of pings.", ROUND_TRIP),
  p2p_bans: gauge("Active bans of node ids and address ranges."),
  p2p_penalties_total: counter(
    "Penalty points given to peers for load and misbehaviour, by reason.",
    { reason: ANY },
  ),
  p2p_bans_total: counter(
    "Automatic bans: protocol (a proven violation), score (of a node id), range (of addresses).",
    { reason: ["protocol", "score", "range"] },
  ),
  p2p_dropped_total: counter("Messages or links dropped, by reason.", { reason: DROP_REASONS }),
  p2p_work_seconds_total: counter(
    "Time spent on peers' messages, by lane: validators or untrusted peers.",
    { lane: ["validators", "strangers"] },
  ),
  p2p_dials_total: counter("Dials, by result.", { result: ["linked", ...codesOf("PEER_")] }),
  // mempool
  mempool_txs: gauge("Pending transactions."),
  mempool_bytes: gauge("Bytes of pending transactions."),
  mempool_limit_txs: gauge("Maximum pending transactions."),
  mempool_limit_bytes: gauge("Maximum bytes of pending transactions."),
  mempool_window_bytes: gauge(
    "Admission window: bytes of pending transactions that this node accepts from its clients.",
  ),
  mempool_admitted_total: counter("Transactions admitted, by source: RPC or a peer.", {
    source: ["rpc", "peer"],
  }),
  mempool_rejected_total: counter("Transactions rejected, by error code.", {
    reason: [...codesOf("TX_"), "MEMPOOL_FULL"] as readonly ErrorCode[],
  }),
  mempool_duplicate_total: counter("Transactions that were already known."),
  mempool_evicted_total: counter("Transactions dropped before their commit.", {
    reason: ["fee", "conflict", "age", "invalid", "replaced", "expired"],
  }),
  // sync
  clock_offset_seconds: gauge(
    "Median offset of the other validators' clocks from this node's, beyond what link delay explains.",
  ),
  sync_state: gauge("0 starting, 1 catching up, 2 caught up."),
  sync_target_height: gauge("Target height of block sync."),
  sync_blocks_total: counter("Blocks applied from sync."),
  sync_old_blocks_total: counter("Blocks committed long after their time, while catching up."),
  sync_old_blocks_seconds_total: counter("Time taken to fetch and commit those blocks."),
  state_sync_progress_ratio: gauge(
    "Fraction of snapshot chunks received while joining by snapshot.",
  ),
  snapshot_height: gauge("Height of the latest snapshot offered to joining nodes; 0 if none."),
  // experiments
  faults: gauge("Active injected faults, by kind.", "kind"),
  // store and log
  disk_free_bytes: gauge("Space that the node can still use on its data directory's file system."),
  disk_size_bytes: gauge("Size of that file system."),
  db_seconds: histogram("Time of a store operation.", WORK, "op"),
  payment_markers: gauge("Payments whose id the ledger remembers."),
  store_lost_blocks: gauge("Blocks lost from disk and being requested from peers."),
  store_base_height: gauge("Lowest height whose block is kept."),
  store_restored_blocks_total: counter("Lost blocks that were restored, with their indexes."),
  wal_fsync_seconds: histogram("Time to fsync the write-ahead log.", WORK),
  // history of payments
  history_height: gauge("Last height in the history of payments; 0 if it is switched off."),
  history_from_height: gauge("Height from which the history of payments is complete."),
  history_failures_total: counter(
    "Times that the history could not be continued, by action: rebuild, or retry after a disk error.",
    { action: ["rebuild", "retry"] },
  ),
  // RPC
  rpc_requests_total: counter("JSON-RPC calls, by method and result.", {
    method: ANY,
    result: ANY,
  }),
  rpc_seconds: histogram("Time of a JSON-RPC call.", WORK, "method"),
  rpc_payments_waiting: gauge("Requests whose payments wait for the admission window."),
  rpc_payments_refused_total: counter(
    "Payments refused with RPC_BUSY, by reason: timeout, full, disconnected, stopping or buffer.",
    { reason: ["timeout", "full", "disconnected", "stopping", "buffer"] },
  ),
  rpc_refusals_total: counter(
    "Requests and calls that got 429 or RPC_BUSY at a limit: requests, waits, responses, bodies or connections. The scope is client if one client had its share, and total if the node was full.",
    {
      limit: ["requests", "waits", "responses", "bodies", "connections"],
      scope: ["client", "total"],
    },
  ),
  rpc_subscribers: gauge("Open WebSocket connections on the RPC port."),
  rpc_subscribers_dropped_total: counter(
    "WebSocket connections that the node closed or refused, by reason: slow, rate, binary, protocol, replaced or full.",
    { reason: ["slow", "rate", "binary", "protocol", "replaced", "full"] },
  ),
};

export type MetricName = keyof typeof METRICS;

type NameOf<Type> = {
  [N in MetricName]: (typeof METRICS)[N]["type"] extends Type ? N : never;
}[MetricName];
export type CounterName = NameOf<"counter">;
export type GaugeName = NameOf<"gauge">;
export type HistogramName = NameOf<"histogram">;

/** A value for each label of the metric. */
export type LabelsOf<N extends MetricName> = (typeof METRICS)[N] extends {
  readonly values: infer V extends LabelValues;
}
  ? { readonly [Label in keyof V]: V[Label][number] }
  : Readonly<Record<(typeof METRICS)[N]["labels"][number], string>>;

/** A row as the registry and the reference read it. */
export interface MetricRow {
  readonly name: MetricName;
  readonly type: "counter" | "gauge" | "histogram";
  readonly help: string;
  readonly labels: readonly string[];
  /** Of counters only. */
  readonly values?: LabelValues;
  /** Of histograms only. */
  readonly buckets?: readonly number[];
}

export const METRIC_ROWS: readonly MetricRow[] = (Object.keys(METRICS) as MetricName[]).map(
  (name) => ({ name, ...METRICS[name] }),
);
