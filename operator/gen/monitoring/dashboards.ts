/** What the three dashboards show, as data. dashboard-files.ts turns it into Grafana's format. */

import { NETWORK, quantile, selectorIn } from "./promql.ts";

export interface Panel {
  /** stat and table show the end of the time range; graph and timeline show all of it. */
  readonly kind: "stat" | "graph" | "timeline" | "table";
  readonly title: string;
  /** A unit of Grafana. */
  readonly unit?: string;
  readonly description?: string;
  /** By legend; in a table, by column. */
  readonly queries: Readonly<Record<string, string>>;
  /** A stat is green below this value, and red from it on. */
  readonly limit?: number;
  /** The words of a timeline for 0 and for 1. */
  readonly states?: readonly [bad: string, good: string];
  /** Shown if there is no data. */
  readonly empty?: string;
}

export interface Dashboard {
  readonly uid: string;
  readonly title: string;
  /** The query for the values of each variable, whose name is the key. */
  readonly variables: Readonly<Record<string, string>>;
  /** By title. */
  readonly annotations: Readonly<Record<string, string>>;
  /** The panels of a row share its width, in lines of at most four. */
  readonly rows: Readonly<Record<string, readonly Panel[]>>;
}

const RATE = "$__rate_interval";
const RANGE = "$__range";
const BY_MEMBER = "timecoin_dev_member";
const MEMBER_NAME = `{{${BY_MEMBER}}}`;
const NETWORK_NAME = "{{namespace}}/{{timecoin_dev_network}}";

const panel =
  (kind: Panel["kind"]) =>
  (title: string, unit: string, queries: Panel["queries"], more: Partial<Panel> = {}): Panel => ({
    kind,
    title,
    unit,
    queries,
    ...more,
  });
const [stat, graph, timeline, table] = [
  panel("stat"),
  panel("graph"),
  panel("timeline"),
  panel("table"),
];

const rate = (selector: string) => `rate(${selector}[${RATE}])`;
/** One line for each value of a label. */
const rateBy = (label: string, selector: string) => ({
  [`{{${label}}}`]: `sum by (${label}) (${rate(selector)})`,
});
/** Leaves out the many values that have not occurred in the time range. */
const activeRateBy = (label: string, selector: string) => ({
  [`{{${label}}}`]: `sum by (${label}) (${rate(selector)}) and sum by (${label}) (increase(${selector}[${RANGE}] @ end())) > 0`,
});
const percentiles = (buckets: string) => ({
  p50: quantile(0.5, "", buckets, RATE),
  p99: quantile(0.99, "", buckets, RATE),
});
const NONE = { empty: "none" };

const NETWORK_SCOPE = 'namespace="$namespace", timecoin_dev_network="$network"';
const NETWORK_VARIABLES = {
  namespace: "label_values(timecoin_build_info, namespace)",
  network: 'label_values(timecoin_build_info{namespace="$namespace"}, timecoin_dev_network)',
};
const inNetwork = selectorIn(NETWORK_SCOPE);
const ofNetwork = (name: string, ...more: string[]) => inNetwork(`timecoin_${name}`, ...more);
const inMember = selectorIn(`${NETWORK_SCOPE}, timecoin_dev_member="$member"`);
const ofMember = (name: string, ...more: string[]) => inMember(`timecoin_${name}`, ...more);
const top = (selector: string) => `max(${selector})`;
const byMember = (expr: string) => ({ [MEMBER_NAME]: `max by (${BY_MEMBER}) (${expr})` });

const annotationsOf = (select: typeof ofNetwork) => ({
  "Planned stops": `max by (${BY_MEMBER}, cause) (${select("operator_member_planned_stop")})`,
  Faults: `max by (${BY_MEMBER}, kind) (${select("faults")}) > 0`,
});

const overRange = (selector: string) => `sum(increase(${selector}[${RANGE}]))`;

const TARGETS: readonly Panel[] = [
  stat(
    "Block production: under 10 s",
    "s",
    { p99: quantile(0.99, "", ofNetwork("block_interval_seconds_bucket"), RANGE) },
    { limit: 10, description: "99th percentile of the time between blocks, over the time range." },
  ),
  stat(
    "Sync of 1,000 blocks: under 5 min",
    "s",
    {
      time: `1000 * sum(max_over_time(${ofNetwork("sync_old_blocks_seconds_total")}[${RANGE}])) / (sum(max_over_time(${ofNetwork("sync_old_blocks_total")}[${RANGE}])) > 0)`,
    },
    {
      limit: 300,
      empty: "no sync",
      description: "At the pace at which members have caught up since they started.",
    },
  ),
  stat(
    "View change: under 1 s",
    "s",
    {
      p99: `${quantile(0.99, "", ofNetwork("consensus_view_change_seconds_bucket"), RANGE)} and ${overRange(ofNetwork("consensus_view_change_seconds_count"))} > 0`,
    },
    {
      limit: 1,
      empty: "no failed round",
      description: "99th percentile of the length of a failed round, over the time range.",
    },
  ),
  stat(
    "Traffic for each peer: under 1 MB/s",
    "Bps",
    {
      busiest: top(
        `sum by (${BY_MEMBER}) (rate(${ofNetwork("p2p_bytes_total")}[${RANGE}])) / (sum by (${BY_MEMBER}) (${ofNetwork("p2p_peers")}) > 0)`,
      ),
    },
    { limit: 1e6, description: "Sent and received by the busiest member, divided by its peers." },
  ),
  stat(
    "Memory: under 500 MB",
    "decbytes",
    { most: top(`max_over_time(${inNetwork("process_resident_memory_bytes")}[${RANGE}])`) },
    { limit: 5e8, description: "The most that a member has used in the time range." },
  ),
];

const byParty = (expr: string) => ({ "{{party}} ({{kind}})": `max by (party, kind) (${expr})` });
const PARTY_VALIDATORS = ofNetwork("operator_party_validators");
const NO_PARTIES = { empty: "no consortium" };

const PARTIES: readonly Panel[] = [
  graph(
    "Silent validators by party",
    "none",
    byParty(
      `${PARTY_VALIDATORS} - ${ofNetwork("operator_party_signing")} and on (${NETWORK}) ${ofNetwork("operator_network_condition", 'type="Quorate"', 'status="True"')}`,
    ),
    { ...NO_PARTIES, description: "Known only while this party's members see new blocks." },
  ),
  graph(
    "Share of the validators",
    "percentunit",
    byParty(`${PARTY_VALIDATORS} / scalar(${top(ofNetwork("operator_network_validators"))})`),
    { ...NO_PARTIES, description: "A party with a third or more can halt the chain alone." },
  ),
  graph(
    "Wait for this party's turn",
    "s",
    {
      wait: `clamp_min(${top(ofNetwork("operator_network_own_turn_timestamp_seconds"))} - time(), 0)`,
    },
    NO_PARTIES,
  ),
];

const NETWORK_DASHBOARD: Dashboard = {
  uid: "timecoin-network",
  title: "TimeCoin / Network",
  variables: NETWORK_VARIABLES,
  annotations: annotationsOf(ofNetwork),
  rows: {
    Now: [
      stat("Height", "locale", { height: top(ofNetwork("block_height")) }),
      stat("Age of the last block", "s", {
        age: `time() - ${top(`${ofNetwork("block_timestamp_seconds")} > 0`)}`,
      }),
      stat("Validators", "none", { validators: top(ofNetwork("validators")) }),
      stat("Payments a second", "short", { payments: top(rate(ofNetwork("txs_total"))) }),
    ],
    State: [
      table("Conditions", "none", {
        "": `max by (type, status, reason) (${ofNetwork("operator_network_condition")})`,
      }),
      graph("Margin and reserve", "none", {
        margin: top(ofNetwork("operator_network_quorum_margin")),
        reserve: top(ofNetwork("operator_network_quorum_reserve")),
      }),
      graph("Members by version", "none", {
        "{{version}}": `count by (version) (${ofNetwork("build_info")})`,
      }),
    ],
    Targets: TARGETS,
    Chain: [
      graph("Block interval", "s", percentiles(ofNetwork("block_interval_seconds_bucket"))),
      graph("Finality", "s", percentiles(ofNetwork("finality_seconds_bucket")), {
        description: "From a payment's arrival at a node to its commit.",
      }),
      graph("Payments a second", "short", {
        final: top(rate(ofNetwork("txs_total"))),
        "refused as busy": `sum(${rate(ofNetwork("rpc_payments_refused_total"))})`,
      }),
      graph("Failed rounds a second", "short", {
        "{{reason}}": `avg by (reason) (${rate(ofNetwork("consensus_rounds_total"))})`,
      }),
    ],
    Members: [
      timeline(
        "Signing",
        "none",
        {
          [MEMBER_NAME]: `max by (${BY_MEMBER}) (changes(${ofNetwork("validator_last_signed_height", 'timecoin_dev_role!="FullNode"')}[${RATE}])) > bool 0`,
        },
        { states: ["not signing", "signing"] },
      ),
      graph(
        "Blocks behind",
        "none",
        {
          [MEMBER_NAME]: `scalar(${top(ofNetwork("block_height"))}) - max by (${BY_MEMBER}) (${ofNetwork("block_height")})`,
        },
        {
          description:
            "Members are scraped at different times, so all appear up to one scrape interval behind.",
        },
      ),
      graph(
        "Free disk space",
        "percentunit",
        byMember(`${ofNetwork("disk_free_bytes")} / ${ofNetwork("disk_size_bytes")}`),
      ),
    ],
    Parties: PARTIES,
  },
};

const MEMBER_DASHBOARD: Dashboard = {
  uid: "timecoin-member",
  title: "TimeCoin / Member",
  variables: {
    ...NETWORK_VARIABLES,
    member: `label_values(timecoin_build_info{${NETWORK_SCOPE}}, timecoin_dev_member)`,
  },
  annotations: annotationsOf(ofMember),
  rows: {
    Consensus: [
      graph("Height", "locale", {
        committed: top(ofMember("block_height")),
        "last signed": top(`${ofMember("validator_last_signed_height")} > 0`),
        "sync target": top(ofMember("sync_target_height")),
      }),
      graph("Timeouts and measured delay", "s", {
        "{{step}} timeout": `max by (step) (${ofMember("consensus_timeout_seconds")})`,
        delay: top(ofMember("consensus_delay_seconds")),
        proposal: top(ofMember("consensus_proposal_seconds")),
      }),
      graph("Blocks a second", "short", {
        committed: `sum(${rate(ofMember("block_txs_count"))})`,
        "by sync": `sum(${rate(ofMember("sync_blocks_total"))})`,
        "without its vote": `sum(${rate(ofMember("validator_missed_blocks_total"))})`,
      }),
      graph("Clock offset", "s", { offset: top(ofMember("clock_offset_seconds")) }),
    ],
    Peers: [
      graph("Links and bans", "none", {
        "{{role}}": `sum by (role) (${ofMember("p2p_peers")})`,
        bans: top(ofMember("p2p_bans")),
      }),
      graph("Round trip", "s", percentiles(ofMember("p2p_rtt_seconds_bucket"))),
      graph("Traffic by message", "Bps", activeRateBy("type", ofMember("p2p_bytes_total"))),
      graph("Drops a second", "short", activeRateBy("reason", ofMember("p2p_dropped_total")), NONE),
    ],
    Payments: [
      graph("Mempool and admission window", "bytes", {
        pending: top(ofMember("mempool_bytes")),
        window: top(ofMember("mempool_window_bytes")),
      }),
      graph("Payments a second", "short", {
        "admitted from {{source}}": `sum by (source) (${rate(ofMember("mempool_admitted_total"))})`,
        rejected: `sum(${rate(ofMember("mempool_rejected_total"))})`,
        "refused as busy": `sum(${rate(ofMember("rpc_payments_refused_total"))})`,
      }),
      graph("RPC calls", "reqps", activeRateBy("method", ofMember("rpc_requests_total")), NONE),
      graph("RPC refusals a second", "short", {
        "{{limit}} ({{scope}})": `sum by (limit, scope) (${rate(ofMember("rpc_refusals_total"))})`,
      }),
      graph(
        "RPC time, p99",
        "s",
        { "{{method}}": quantile(0.99, "method", ofMember("rpc_seconds_bucket"), RATE) },
        NONE,
      ),
    ],
    Resources: [
      graph("Disk and ledger time, p99", "s", {
        "log fsync": quantile(0.99, "", ofMember("wal_fsync_seconds_bucket"), RATE),
        "store {{op}}": quantile(0.99, "op", ofMember("db_seconds_bucket"), RATE),
        "apply a block": quantile(0.99, "", ofMember("block_apply_seconds_bucket"), RATE),
      }),
      graph("Disk space", "bytes", {
        free: top(ofMember("disk_free_bytes")),
        size: top(ofMember("disk_size_bytes")),
      }),
      graph("Memory", "bytes", {
        resident: top(inMember("process_resident_memory_bytes")),
        heap: top(inMember("nodejs_heap_size_used_bytes")),
      }),
      graph("CPU and event loop", "percentunit", {
        "CPU, of one core": `sum(${rate(inMember("process_cpu_seconds_total"))})`,
        "event loop": top(inMember("event_loop_utilization")),
      }),
    ],
    Signer: [
      graph("Time for a signature", "s", percentiles(ofMember("signer_request_seconds_bucket")), {
        empty: "no signer",
        description: "From the node's request to the response. A block needs three in sequence.",
      }),
      graph(
        "Failed requests",
        "reqps",
        activeRateBy("code", ofMember("signer_failures_total")),
        NONE,
      ),
    ],
  },
};

/** Not `namespace`: links carry a variable to those of its name, and the other dashboards take one namespace, not All. */
const inFleet = selectorIn('namespace=~"$namespaces"');
const ofFleet = (name: string, ...more: string[]) => inFleet(`timecoin_operator_${name}`, ...more);
const ofProcess = (name: string) => `timecoin_operator_${name}`;
const perNetwork = (expr: string) => `max by (${NETWORK}) (${expr})`;
const isTrue = (type: string) =>
  `${perNetwork(ofFleet("network_condition", `type="${type}"`, 'status="True"'))} or 0 * ${perNetwork(ofFleet("network_info"))}`;

const OPERATOR_DASHBOARD: Dashboard = {
  uid: "timecoin-operator",
  title: "TimeCoin / Operator and fleet",
  variables: { namespaces: "label_values(timecoin_operator_network_info, namespace)" },
  annotations: {
    Experiments: `max by (${NETWORK}, experiment) (${ofFleet("experiment_running")})`,
  },
  rows: {
    Networks: [
      table("Networks", "none", {
        margin: `${perNetwork(ofFleet("network_quorum_margin"))} * on (${NETWORK}) group_left (profile, version) max by (${NETWORK}, profile, version) (${ofFleet("network_info")}) * on (${NETWORK}) group_left (reason) max by (${NETWORK}, reason) (${ofFleet("network_condition", 'type="Ready"')})`,
      }),
      timeline(
        "Ready",
        "none",
        { [NETWORK_NAME]: isTrue("Ready") },
        { states: ["not ready", "ready"] },
      ),
    ],
    "Tasks and experiments": [
      table(
        "Tasks",
        "none",
        {
          "": `max by (${NETWORK}, task, reason) (${ofFleet("task_condition", 'type="Complete"')})`,
        },
        NONE,
      ),
      table(
        "Verdicts",
        "dateTimeFromNow",
        {
          ended: `1000 * max by (${NETWORK}, experiment, verdict) (${ofFleet("experiment_completion_timestamp_seconds")})`,
        },
        NONE,
      ),
    ],
    Operator: [
      timeline(
        "Leader",
        "none",
        { "{{namespace}}/{{pod}}": `max by (namespace, pod) (${ofProcess("leader")})` },
        { states: ["standby", "leader"] },
      ),
      graph("Reconciles a second", "short", rateBy("result", ofProcess("reconcile_total"))),
      graph("Reconcile time, p99", "s", {
        "{{controller}}": quantile(
          0.99,
          "controller",
          ofProcess("reconcile_duration_seconds_bucket"),
          RATE,
        ),
      }),
      graph("Queues", "none", {
        "{{controller}} waiting": `max by (controller) (${ofProcess("queue_depth")})`,
        overdue: `sum(${ofProcess("reconcile_overdue")})`,
      }),
      graph(
        "API requests",
        "reqps",
        rateBy("code", ofProcess("api_request_duration_seconds_count")),
      ),
      graph("API request time", "s", percentiles(ofProcess("api_request_duration_seconds_bucket"))),
      graph("Age of the oldest watch", "s", { age: top(ofProcess("watch_age_seconds")) }),
      graph("Age of each status", "s", {
        [NETWORK_NAME]: `time() - ${perNetwork(ofFleet("network_observed_timestamp_seconds"))}`,
      }),
    ],
  },
};

export const DASHBOARDS: readonly Dashboard[] = [
  NETWORK_DASHBOARD,
  MEMBER_DASHBOARD,
  OPERATOR_DASHBOARD,
];
