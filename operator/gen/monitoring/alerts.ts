/**
 * The alerts, written once. rule-files.ts turns them into the chart's data and the plain rules file.
 *
 * - Times are in seconds, never in blocks: five blocks can take 250 ms or five hours.
 * - Every result is aggregated to its network or member, so a new pod continues the alert of the old one.
 * - An alert that needs only nodes' metrics also works without the operator.
 * - In a consortium only this party's members are scraped, and they may all be down while the chain continues. Neither
 *   a partner's silence nor a wait for a turn or for the genesis pages.
 */

import { turnMsOf } from "@timecoin/protocol/turns";
import { MEMBER, NETWORK, quantile, selectorIn } from "./promql.ts";

/** Placeholders, which the chart fills from its values. */
export const SCOPE = "$(scope)";
export const OPERATOR_SCOPE = "$(operatorScope)";
export const THRESHOLD = "$(threshold)";
export const WINDOW = "$(window)";

export interface Alert {
  /** critical should page; warning can wait for working hours. */
  readonly severity: "critical" | "warning";
  /** A halted chain inhibits the other alerts of liveness. Nothing mutes or inhibits those of safety. */
  readonly area: "safety" | "liveness" | "resources" | "operations";
  /** Whether a suspension leaves it active, although its area is not safety. */
  readonly ignoresSuspension?: true;
  readonly summary: string;
  readonly description: string;
  readonly for: string;
  readonly window?: string;
  /** With a threshold from `below` on, the alert could never fire. */
  readonly threshold?: {
    readonly value: number;
    readonly meaning: string;
    readonly below?: number;
  };
  readonly expr: readonly string[];
}

export const select = selectorIn(SCOPE);
const node = (name: string, ...matchers: string[]) => select(`timecoin_${name}`, ...matchers);
const operator = (name: string, ...matchers: string[]) => node(`operator_${name}`, ...matchers);
const perNetwork = (expr: string) => `max by (${NETWORK}) (${expr})`;
const perMember = (expr: string) => `max by (${MEMBER}) (${expr})`;
const over = (apply: string, selector: string) => `${apply}(${selector}[${WINDOW}])`;
/** A saturated member misses some scrapes. Without its last sample, each miss would restart the alert's wait. */
const latest = (name: string) => over("last_over_time", node(name));
const condition = (kind: string, type: string, ...matchers: string[]) =>
  operator(`${kind}_condition`, `type="${type}"`, ...matchers);
const quorate = (reasons: string) => condition("network", "Quorate", `reason=~"${reasons}"`);

/** Unlike `increase`, it also sees a series whose first sample is above 0. */
const rose = (selector: string) =>
  `${selector} > 0 unless ${selector} == ${selector} offset ${WINDOW}`;
const endedRecently = (selector: string) => `${selector} > time() - ${THRESHOLD}`;

const BLOCK_TIME = node("block_timestamp_seconds");
const EMPTY_INTERVAL = node("empty_block_interval_seconds");
const LAST_SIGNED = node("validator_last_signed_height");
const MISSED = node("validator_missed_blocks_total");
const COMMITS = node("block_txs_count");
const FREE_SHARE = `${node("disk_free_bytes")} / ${node("disk_size_bytes")}`;
const FULL_IN_TIME = `predict_linear(${node("disk_free_bytes")}[${WINDOW}], ${THRESHOLD} * 3600) < 0`;
const UP = select("up", 'timecoin_dev_member!=""');
const UNLESS_PLANNED = `unless on (${MEMBER}) ${operator("member_planned_stop")}`;
const LEADER = `timecoin_operator_leader${OPERATOR_SCOPE}`;
const MARGIN = perNetwork(operator("network_quorum_margin"));
const VALIDATORS = operator("network_validators");
const MEMBER_SILENT = condition(
  "member",
  "Signing",
  'reason=~"NotSigning|Unanswered|StateLost|SignerUnavailable"',
);
const IN_CONSORTIUM = operator("network_party_info");
/** None of this party's members can report on a chain that the partners may continue. */
const CHAIN_UNKNOWN = `${quorate("ProbesUnanswered")} and on (${NETWORK}) ${IN_CONSORTIUM}`;
const AWAITS_TURN = condition("network", "DisruptionBlocked", 'reason="AwaitingTurn"');
const TURN_SECONDS = `${turnMsOf(0) / 1_000} + ${turnMsOf(1) - turnMsOf(0)} * ${perNetwork(EMPTY_INTERVAL)}`;
const PARTY = `${NETWORK}, party`;
const KEY_REASONS = "KeyMissing|StateLost|DuplicateKey|GenesisMismatch|DataAtRisk";

const IN_NETWORK = "{{ $labels.namespace }}/{{ $labels.timecoin_dev_network }}";
const OF_MEMBER = `{{ $labels.timecoin_dev_member }} of ${IN_NETWORK}`;
const HOURS_TO_FULL = "hours until the disk is full";
const RECENT = { value: 3_600, meaning: "seconds for which it fires after the end" };

export const ALERTS = {
  TimeCoinChainHalted: {
    severity: "critical",
    area: "liveness",
    summary: "The chain decides no blocks.",
    description: `No member of ${IN_NETWORK} has a recent block. Payments do not become final.`,
    for: "1m",
    threshold: { value: 30, meaning: "seconds without a block, beyond two empty-block intervals" },
    expr: [
      `time() - ${perNetwork(`${BLOCK_TIME} > 0 unless on (${MEMBER}) ${node("sync_state")} == 1`)}`,
      `  > ${THRESHOLD} + 2 * ${perNetwork(EMPTY_INTERVAL)}`,
      // Without a member that reports both figures, the operator's view decides.
      `or (${perNetwork(UP)} == 0 or ${perNetwork(quorate("NoRecentCommit|ProbesUnanswered"))})`,
      `  unless on (${NETWORK}) (${BLOCK_TIME} > 0 and ${EMPTY_INTERVAL} or ${quorate("CommitsFresh|NotStarted")}`,
      `    or ${CHAIN_UNKNOWN})`,
    ],
  },
  TimeCoinNoMargin: {
    severity: "critical",
    area: "liveness",
    summary: "One more failure halts the chain.",
    description: `${IN_NETWORK} has a margin of {{ $value }}: no further validator may fail.`,
    for: "10m",
    threshold: { value: 0, meaning: "highest margin at which it fires" },
    expr: [
      `${MARGIN} <= ${THRESHOLD}`,
      `and on (${NETWORK}) ${VALIDATORS} >= 4`,
      // If all of this party's validators sign, TimeCoinPartnerSilent reports the margin.
      `unless on (${NETWORK}) (${IN_CONSORTIUM} unless on (${NETWORK}) ${MEMBER_SILENT})`,
      // The partners' votes are then not counted. With up to six validators, this party's absence alone uses the margin.
      `unless on (${NETWORK}) (${CHAIN_UNKNOWN} and on (${NETWORK}) ${VALIDATORS} > 6 + 3 * ${THRESHOLD})`,
      `unless on (${NETWORK}) (${quorate("NotStarted")} or ${operator("member_planned_stop", 'cause!="Fence"')})`,
    ],
  },
  TimeCoinValidatorNotSigning: {
    severity: "critical",
    area: "liveness",
    summary: "A validator signs no blocks.",
    description: `${OF_MEMBER} signs nothing or was voted out, and the chain is not known to be halted.`,
    for: "5m",
    window: "2m",
    expr: [
      `(${perMember(over("increase", MISSED))} > 0`,
      `  or ${perMember(MEMBER_SILENT)}`,
      `    and on (${NETWORK}) (${quorate("CommitsFresh")} or ${CHAIN_UNKNOWN})`,
      // A validator that was voted out misses no block, because no block expects its signature.
      `  or ${perMember(condition("member", "Signing", 'reason="NotVoting"'))}`,
      `    and on (${NETWORK}) ${condition("network", "MembershipAtRisk", 'reason="VotedOut"')}`,
      // Without an operator, only the failed scrape shows a dead validator.
      `  or ${perMember(select("up", 'timecoin_dev_role="Validator"'))} == 0 and on (${NETWORK}) ${over("changes", BLOCK_TIME)} > 0`,
      `    unless on (${MEMBER}) ${operator("member_condition")})`,
      `unless on (${MEMBER}) ${over("changes", LAST_SIGNED)} > 0`,
      UNLESS_PLANNED,
    ],
  },
  TimeCoinMemberHalted: {
    severity: "critical",
    area: "safety",
    summary: "A member has found a fork, or its state has diverged.",
    description: `${OF_MEMBER} has halted with exit code 71, and does not restart by itself.`,
    for: "0s",
    window: "2m",
    expr: [perMember(over("max_over_time", condition("member", "Ready", 'reason="Halted"')))],
  },
  TimeCoinSignatureRefused: {
    severity: "critical",
    area: "safety",
    summary: "A validator refuses to sign, because it could sign twice.",
    description: `The sign state of ${OF_MEMBER} is out of date, or a second process has its key.`,
    for: "0s",
    window: "30m",
    expr: [
      perMember(rose(node("double_sign_refused_total"))),
      `or ${perMember(rose(node("validator_signed_elsewhere_height")))}`,
    ],
  },
  TimeCoinValidatorEjected: {
    severity: "critical",
    area: "safety",
    summary: "A validator was ejected for signing twice.",
    description: `Evidence has permanently removed a validator of ${IN_NETWORK}.`,
    for: "0s",
    window: "1h",
    expr: [
      perNetwork(node("jailed_validators")),
      `  > min_over_time((${perNetwork(node("jailed_validators"))})[${WINDOW}:10s])`,
    ],
  },
  TimeCoinKeyOrStateAtRisk: {
    severity: "critical",
    area: "safety",
    summary: "A key, a sign state or the genesis is missing or about to be lost.",
    description: `${IN_NETWORK} reports {{ $labels.reason }}. Do not delete or drain its pods: one may hold the last copy.`,
    for: "1m",
    expr: [
      `max by (${NETWORK}, reason) (${operator("network_condition", 'type=~"Accepted|DisruptionBlocked"', `reason=~"${KEY_REASONS}"`)})`,
      `unless on (${NETWORK}, reason) ${condition("network", "Reconciling", 'reason="KeyMissing"')}`,
    ],
  },
  TimeCoinDiskAlmostFull: {
    severity: "critical",
    area: "resources",
    summary: "A member's disk will be full within hours.",
    description: `${OF_MEMBER} has {{ $value | humanizePercentage }} of its disk left. A node exits when it cannot write.`,
    for: "5m",
    window: "1h",
    threshold: { value: 4, meaning: HOURS_TO_FULL },
    expr: [perMember(`${FREE_SHARE} < 0.2 and ${FULL_IN_TIME} or ${FREE_SHARE} < 0.03`)],
  },
  TimeCoinOperatorDown: {
    severity: "critical",
    area: "operations",
    ignoresSuspension: true,
    summary: "No operator is active.",
    description:
      "No operator reports that it leads. Chains keep running, but nothing is repaired, and the alerts on conditions cannot fire.",
    for: "5m",
    expr: [`absent(${LEADER}) or max by (namespace) (${LEADER}) == 0`],
  },
  TimeCoinPartnerSilent: {
    severity: "warning",
    area: "liveness",
    summary: "Another party's validator signs no blocks.",
    description: `A validator of the party {{ $labels.party }} signs nothing. ${IN_NETWORK} has a margin of {{ $value }}{{ if le $value 0.0 }}: the next failure halts the chain{{ end }}. Contact that party.`,
    for: "10m",
    expr: [
      `0 * max by (${PARTY}) (${operator("party_signing", 'kind!="Own"')} < ${operator("party_validators")})`,
      `  + on (${NETWORK}) group_left () ${MARGIN}`,
      `and on (${NETWORK}) ${quorate("CommitsFresh")}`,
    ],
  },
  TimeCoinMemberDown: {
    severity: "warning",
    area: "liveness",
    summary: "A member does not run, or cannot be scraped.",
    description: `${OF_MEMBER} has no running pod, crashes, or does not respond to Prometheus.`,
    for: "10m",
    expr: [
      `(${perMember(UP)} == 0`,
      `  or ${perMember(condition("member", "Ready", 'reason=~"NoPod|Waiting|Crashing|Stopping"'))})`,
      UNLESS_PLANNED,
      `unless on (${NETWORK}) ${operator("network_condition", 'reason="AwaitingGenesis"')}`,
    ],
  },
  TimeCoinMemberBehind: {
    severity: "warning",
    area: "liveness",
    summary: "A member is behind, and is not catching up.",
    description: `${OF_MEMBER} lacks recent blocks, and serves old data.`,
    for: "10m",
    window: "5m",
    threshold: { value: 30, meaning: "seconds behind, beyond two empty-block intervals" },
    expr: [
      `(${perMember(`${BLOCK_TIME} + 2 * ${EMPTY_INTERVAL}`)} + ${THRESHOLD}`,
      `    < on (${NETWORK}) group_left () ${perNetwork(BLOCK_TIME)}`,
      `  or ${perMember(node("sync_state"))} != 2 and on (${NETWORK}) ${BLOCK_TIME} > 0)`,
      // Block times advance faster than the clock only while a node gains on the chain.
      `unless on (${MEMBER}) ${over("deriv", BLOCK_TIME)} > 1.1`,
      `unless on (${MEMBER}) ${over("delta", node("state_sync_progress_ratio"))} > 0`,
    ],
  },
  TimeCoinValidatorMissesBlocks: {
    severity: "warning",
    area: "liveness",
    summary: "A validator's votes are often missing.",
    description: `${OF_MEMBER} misses {{ $value | humanizePercentage }} more of the blocks than the average validator.`,
    for: "15m",
    window: "5m",
    threshold: { value: 0.1, meaning: "share of the blocks, above the average", below: 1 },
    expr: [
      perMember(`${over("increase", MISSED)} / (${over("increase", COMMITS)} > 0)`),
      `  - ${perMember(`${over("avg_over_time", node("missing_validators"))} / ${node("validators")}`)} > ${THRESHOLD}`,
      `and on (${MEMBER}) ${over("changes", LAST_SIGNED)} > 0`,
      UNLESS_PLANNED,
    ],
  },
  TimeCoinRoundsFail: {
    severity: "warning",
    area: "liveness",
    summary: "Many heights need more than one round.",
    description: `In ${IN_NETWORK}, {{ $value | humanize }} rounds fail for each block.`,
    for: "10m",
    window: "5m",
    threshold: { value: 0.2, meaning: "failed rounds for each block" },
    expr: [
      `sum by (${NETWORK}) (${over("increase", node("consensus_rounds_total"))})`,
      `  / (sum by (${NETWORK}) (${over("increase", COMMITS)}) > 0) > ${THRESHOLD}`,
      `unless on (${NETWORK}) ${operator("member_planned_stop")}`,
    ],
  },
  TimeCoinFinalitySlow: {
    severity: "warning",
    area: "liveness",
    summary: "Payments take long to become final.",
    description: `In ${IN_NETWORK}, the 99th percentile of finality is {{ $value | humanizeDuration }}.`,
    for: "10m",
    window: "5m",
    threshold: { value: 10, meaning: "seconds, at the 99th percentile", below: 30 },
    expr: [`${quantile(0.99, NETWORK, node("finality_seconds_bucket"), WINDOW)} > ${THRESHOLD}`],
  },
  TimeCoinPaymentsRefused: {
    severity: "warning",
    area: "liveness",
    summary: "Clients offer more payments than the chain finalizes.",
    description: `${IN_NETWORK} refuses {{ $value | humanize }} payments a second with RPC_BUSY.`,
    for: "15m",
    window: "5m",
    threshold: { value: 1, meaning: "refused payments a second" },
    expr: [
      `sum by (${NETWORK}) (${over("rate", node("rpc_payments_refused_total", 'reason=~"timeout|full"'))}) > ${THRESHOLD}`,
    ],
  },
  TimeCoinMemberSaturated: {
    severity: "warning",
    area: "resources",
    summary: "A member's event loop or mempool is nearly full.",
    description: `${OF_MEMBER} uses {{ $value | humanizePercentage }} of its event loop or of its mempool.`,
    for: "15m",
    window: "5m",
    threshold: { value: 0.9, meaning: "share in use", below: 1 },
    expr: [
      `${perMember(`${over("avg_over_time", select("event_loop_utilization"))} and ${latest("sync_state")} == 2`)} > ${THRESHOLD}`,
      `or ${perMember(`${latest("mempool_bytes")} / ${latest("mempool_limit_bytes")}`)} > ${THRESHOLD}`,
      `or ${perMember(`${latest("mempool_txs")} / ${latest("mempool_limit_txs")}`)} > ${THRESHOLD}`,
    ],
  },
  TimeCoinDiskFilling: {
    severity: "warning",
    area: "resources",
    summary: "A member's disk will be full within days.",
    description: `${OF_MEMBER} has {{ $value | humanizePercentage }} of its disk left. All members' disks fill at the same rate.`,
    for: "1h",
    window: "6h",
    threshold: { value: 96, meaning: HOURS_TO_FULL },
    expr: [perMember(`${FREE_SHARE} < 0.5 and ${FULL_IN_TIME}`)],
  },
  TimeCoinDiskSlow: {
    severity: "warning",
    area: "resources",
    summary: "A validator's disk is slow.",
    description: `On ${OF_MEMBER}, the 99th percentile of an fsync is {{ $value | humanizeDuration }}.`,
    for: "10m",
    window: "5m",
    threshold: { value: 0.1, meaning: "seconds, at the 99th percentile", below: 2.5 },
    expr: [`${quantile(0.99, MEMBER, node("wal_fsync_seconds_bucket"), WINDOW)} > ${THRESHOLD}`],
  },
  TimeCoinBlocksLost: {
    severity: "warning",
    area: "resources",
    summary: "A member's disk has lost blocks.",
    description: `${OF_MEMBER} has lost {{ $value }} blocks, and no peer has replaced them.`,
    for: "10m",
    expr: [`${perMember(node("store_lost_blocks"))} > 0`],
  },
  TimeCoinClockOff: {
    severity: "warning",
    area: "resources",
    summary: "A member's clock is wrong.",
    description: `The clock of ${OF_MEMBER} differs from the other validators' by {{ $value | humanizeDuration }}.`,
    for: "5m",
    threshold: { value: 0.25, meaning: "seconds, in either direction" },
    expr: [`${perMember(`abs(${node("clock_offset_seconds")})`)} > ${THRESHOLD}`],
  },
  TimeCoinSignerFailing: {
    // The missing votes page. This names their cause, so a halt must not inhibit it.
    severity: "warning",
    area: "resources",
    summary: "A validator's signer gives no signatures.",
    description: `The signer of ${OF_MEMBER} is unreachable, cannot use its key, or refuses the node.`,
    for: "2m",
    expr: [`${perMember(node("signer_failing"))} == 1`, UNLESS_PLANNED],
  },
  TimeCoinChangeBlocked: {
    severity: "warning",
    area: "operations",
    summary: "A change of the network does not finish.",
    description: `A rollout, scaling or drain of ${IN_NETWORK} waits or has failed, or its spec was refused.`,
    for: "30m",
    expr: [
      perNetwork(
        operator(
          "network_condition",
          'type=~"DisruptionBlocked|ScaleRefused|Stalled"',
          'status="True"',
          'reason!~"Paused|AwaitingTurn"',
        ),
      ),
      // Every party has a turn within as many turns as there are validators.
      `or ${perNetwork(operator("network_disruption_blocked_seconds"))}`,
      `    > ${perNetwork(VALIDATORS)} * (${TURN_SECONDS})`,
      `  and on (${NETWORK}) ${AWAITS_TURN}`,
    ],
  },
  TimeCoinFailureDomainTooLarge: {
    severity: "warning",
    area: "operations",
    summary: "The loss of one machine, zone or region halts the chain.",
    description: `One machine, zone or region runs more validators of ${IN_NETWORK} than may fail.`,
    for: "1h",
    window: "10m",
    expr: [
      // The condition has another reason whenever a validator restarts.
      perNetwork(
        over("max_over_time", condition("network", "FaultTolerant", 'reason="DomainTooLarge"')),
      ),
      // A devnet on one machine is intended.
      `unless on (${NETWORK}) ${over("max_over_time", operator("network_info", 'profile="Devnet"'))}`,
    ],
  },
  TimeCoinPartyTooLarge: {
    severity: "warning",
    area: "operations",
    summary: "The loss of one party halts the chain.",
    description: `The party {{ $labels.party }} has {{ $value | humanizePercentage }} of the validators of ${IN_NETWORK}. It can halt the chain alone.`,
    for: "30m",
    window: "10m",
    expr: [
      // Not the condition FaultTolerant, which has another reason whenever a validator is silent.
      `max by (${PARTY}) (${over("last_over_time", operator("party_validators"))})`,
      `  / on (${NETWORK}) group_left () ${perNetwork(VALIDATORS)} >= 1 / 3`,
    ],
  },
  TimeCoinStatusStale: {
    severity: "warning",
    area: "operations",
    ignoresSuspension: true,
    summary: "The operator runs, but does not update a network.",
    description: `The status of ${IN_NETWORK} is {{ $value | humanizeDuration }} old, and so are the alerts on its conditions.`,
    for: "5m",
    threshold: { value: 150, meaning: "seconds since the last update" },
    expr: [`time() - ${perNetwork(operator("network_observed_timestamp_seconds"))} > ${THRESHOLD}`],
  },
  TimeCoinBackupFailing: {
    severity: "warning",
    area: "operations",
    summary:
      "A backup is late or has failed, the bucket has lost blocks, or old backups cannot be deleted.",
    description: `The backups of ${IN_NETWORK} are not as its spec asks. Its condition BackedUp has the cause.`,
    for: "15m",
    expr: [perNetwork(condition("network", "BackedUp", 'status="False"', 'reason!="Lagging"'))],
  },
  TimeCoinBackupLagging: {
    severity: "warning",
    area: "operations",
    summary: "New blocks do not reach the bucket.",
    description: `The bucket of ${IN_NETWORK} is {{ $value | humanizeDuration }} behind its chain. Its status.backup.continuous has the cause.`,
    for: "3m",
    threshold: { value: 120, meaning: "seconds since the bucket last had every block" },
    expr: [`${perNetwork(operator("backup_lag_seconds"))} > ${THRESHOLD}`],
  },
  TimeCoinKeysNotSaved: {
    severity: "warning",
    area: "operations",
    ignoresSuspension: true,
    summary: "A validator key has no copy outside the cluster.",
    description: `A validator key of ${IN_NETWORK} was never saved. Its condition KeysSaved names the Secret.`,
    for: "15m",
    expr: [perNetwork(condition("network", "KeysSaved", 'status="False"'))],
  },
  TimeCoinTaskNeedsAttention: {
    severity: "warning",
    area: "operations",
    ignoresSuspension: true,
    summary: "A task has failed, was refused, or waits for a person.",
    description: `Task {{ $labels.task }} of ${IN_NETWORK} does not finish by itself.`,
    for: "15m",
    threshold: RECENT,
    expr: [
      `group by (${NETWORK}, task) (`,
      `  ${condition("task", "Complete", 'reason=~"Failed|Unsafe|AwaitingApproval"')}`,
      `  or ${endedRecently(operator("task_completion_timestamp_seconds", 'result!="Done"', 'action!="Backup"'))})`,
    ],
  },
  TimeCoinExperimentFailed: {
    severity: "warning",
    area: "operations",
    ignoresSuspension: true,
    summary: "An experiment did not pass.",
    description: `Experiment {{ $labels.experiment }} on ${IN_NETWORK} is {{ $labels.verdict }}.`,
    for: "0s",
    threshold: RECENT,
    expr: [
      `group by (${NETWORK}, experiment, verdict) (`,
      `  ${endedRecently(operator("experiment_completion_timestamp_seconds", 'verdict!="Passed"'))})`,
      `unless on (namespace, experiment) ${condition("experiment", "Complete", 'reason="Aborted"')}`,
    ],
  },
} satisfies Record<string, Alert>;

export type AlertName = keyof typeof ALERTS;

export const ALERT_LIST = Object.entries(ALERTS) as readonly (readonly [AlertName, Alert])[];

/** TimeCoinChainHalted has the page docs/runbooks/chain-halted.md. */
export const runbookOf = (name: string): string =>
  `${name
    .replace(/^TimeCoin/, "")
    .replaceAll(/\B[A-Z]/g, "-$&")
    .toLowerCase()}.md`;
