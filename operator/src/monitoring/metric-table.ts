/**
 * The operator's metrics, one row each, named without the prefix. The registry and docs/reference/metrics.md are
 * derived from this table.
 */

export const OPERATOR_PREFIX = "timecoin_operator_";

/** The labels that identify a network. A member's series get the same pair from the labels of its pod. */
export const NETWORK_LABELS = ["namespace", "timecoin_dev_network"] as const;
const MEMBER_LABELS = [...NETWORK_LABELS, "timecoin_dev_member"] as const;
const PARTY_LABELS = [...NETWORK_LABELS, "party", "kind"] as const;
const CONDITION_LABELS = ["type", "status", "reason"] as const;

export interface OperatorMetricRow {
  readonly type: "counter" | "gauge" | "histogram";
  readonly help: string;
  readonly labels: readonly string[];
}

const row =
  <Type extends OperatorMetricRow["type"]>(type: Type) =>
  <Labels extends readonly string[]>(help: string, ...labels: Labels) => ({ type, help, labels });
const [counter, gauge, histogram] = [row("counter"), row("gauge"), row("histogram")];

export const DURATION_BUCKETS = [0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10, 30];

/** About the process. Every replica exports them. */
export const PROCESS_METRICS = {
  leader: gauge("1 in the active replica, 0 in a standby."),
  networks_served_elsewhere: gauge(
    "Networks of its class that this operator leaves alone, because another operator serves them.",
  ),
  reconcile_total: counter(
    "Reconciles, by result: success, requeue_after, conflict, error or terminal.",
    "controller",
    "result",
  ),
  reconcile_duration_seconds: histogram("Duration of a reconcile.", "controller"),
  reconcile_overdue: gauge("Reconciles that are running past their time limit.", "controller"),
  queue_depth: gauge("Objects waiting to be reconciled.", "controller"),
  api_request_duration_seconds: histogram(
    "Requests to the API server, except watches.",
    "verb",
    "resource",
    "code",
  ),
  watch_age_seconds: gauge("Time since a watch last heard from the API server.", "kind"),
  events_dropped: gauge("Kubernetes Events that were not sent."),
};

/** From a network's last reconcile. `network` is NAMESPACE/NAME. */
export const PLAN_METRICS = {
  network_quorum_margin: gauge(
    "Signing validators minus the quorum. It is negative for a suspended network, and keeps its last value while reconciles fail.",
    "network",
    ...NETWORK_LABELS,
  ),
  network_disruption_blocked_seconds: gauge(
    "How long DisruptionBlocked has been True. It restarts from 0 with the operator.",
    "network",
    ...NETWORK_LABELS,
  ),
};

/** From the custom resources, at the time of a scrape. */
export const OBJECT_METRICS = {
  network_info: gauge(
    "Always 1. The version is the image tag that all members run, and empty while they differ.",
    ...NETWORK_LABELS,
    "profile",
    "version",
  ),
  network_condition: gauge(
    "Always 1; one series for each condition of a network.",
    ...NETWORK_LABELS,
    ...CONDITION_LABELS,
  ),
  network_observed_timestamp_seconds: gauge(
    "When the status was last updated, or the network was created if it has none.",
    ...NETWORK_LABELS,
  ),
  network_suspended: gauge("1 if spec.suspend is set.", ...NETWORK_LABELS),
  network_paused: gauge("1 if spec.paused is set.", ...NETWORK_LABELS),
  network_validators: gauge("Validators of the chain, external ones included.", ...NETWORK_LABELS),
  network_quorum_reserve: gauge(
    "Additional validators that may fail during a planned disruption.",
    ...NETWORK_LABELS,
  ),
  network_party_info: gauge(
    "Always 1, if spec.consortium is set. The party is the one that runs this network.",
    ...NETWORK_LABELS,
    "party",
  ),
  network_own_turn_timestamp_seconds: gauge(
    "From when this network's party may stop a validator. Absent while no blocks are decided.",
    ...NETWORK_LABELS,
  ),
  party_validators: gauge(
    "Voting validators of a party, by kind: Own, Partner or Unlisted. An unlisted party is named by its owner's address. A network reports at most 64 parties.",
    ...PARTY_LABELS,
  ),
  party_signing: gauge(
    "Of these, the ones that sign. It is current only while Quorate is True.",
    ...PARTY_LABELS,
  ),
  backup_verified_timestamp_seconds: gauge(
    "When the last backup in the bucket was verified. The condition BackedUp shows a late or failed one.",
    ...NETWORK_LABELS,
  ),
  backup_height: gauge("Height of that backup's last block.", ...NETWORK_LABELS),
  backup_size_bytes: gauge(
    "Size of that backup's snapshot and blocks. Backups share their blocks.",
    ...NETWORK_LABELS,
  ),
  backup_lag_seconds: gauge(
    "With spec.backup.continuous, the time since the bucket last had every block. It is updated once a minute, and also grows without a shipping pod.",
    ...NETWORK_LABELS,
  ),
  member_condition: gauge(
    "Always 1; one series for each condition of a member.",
    ...MEMBER_LABELS,
    ...CONDITION_LABELS,
  ),
  member_planned_stop: gauge(
    "1 while a member may be down on purpose, by cause: Fence, a Rollout that is not blocked, or a Task that has not failed.",
    ...MEMBER_LABELS,
    "cause",
  ),
  experiment_running: gauge(
    "1 while an experiment holds the network's permit.",
    ...NETWORK_LABELS,
    "experiment",
  ),
  experiment_muted_alert: gauge(
    "While an experiment runs: 1 for each alert that it mutes, and 0 for each that it checks instead.",
    ...NETWORK_LABELS,
    "alert",
  ),
  experiment_condition: gauge(
    "Always 1; one series for each condition of an experiment.",
    ...NETWORK_LABELS,
    "experiment",
    ...CONDITION_LABELS,
  ),
  experiment_completion_timestamp_seconds: gauge(
    "When an experiment ended, by verdict: Passed, Failed or Inconclusive.",
    ...NETWORK_LABELS,
    "experiment",
    "verdict",
  ),
  task_condition: gauge(
    "Always 1; one series for each condition of a task.",
    ...NETWORK_LABELS,
    "task",
    ...CONDITION_LABELS,
  ),
  task_completion_timestamp_seconds: gauge(
    "When a task ended, by result: Done or Refused.",
    ...NETWORK_LABELS,
    "task",
    "action",
    "result",
  ),
};

export type ObjectMetricName = keyof typeof OBJECT_METRICS;
