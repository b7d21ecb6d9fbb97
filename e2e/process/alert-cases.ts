// The cases of alerts.test.ts. Each changes some series of a healthy network for a while, and lists exactly which
// alerts fire when. Two members of the network are scraped, or one in a consortium.

/** `seconds` is the time now, and `start` that of the case's change. null or NaN removes the series. */
type Value = number | null | ((seconds: number, start: number) => number);
export interface State {
  readonly gauges?: Readonly<Record<string, Value>>;
  /** The increase of a counter each second. */
  readonly rates?: Readonly<Record<string, number | null>>;
}

export interface AlertCase extends State {
  readonly name: string;
  /** How long the change lasts. */
  readonly minutes: number;
  /** By minutes since its start: all alerts that fire, without the prefix. */
  readonly firing: Readonly<Record<number, readonly string[]>>;
  /** What stays changed afterwards. */
  readonly after?: State;
}

const NETWORK = 'namespace="chain",timecoin_dev_network="demo"';
const labelled = (name: string, ...labels: string[]) =>
  `${name}{${labels.filter((one) => one !== "").join()}}`;
const memberLabels = (index: number) => `${NETWORK},timecoin_dev_member="val-${index}"`;
const of = (index: number, name: string, labels = "") =>
  labelled(/^(up|event_loop)/.test(name) ? name : `timecoin_${name}`, memberLabels(index), labels);
const own = (name: string, labels = "") => of(0, name, labels);
const both = <T>(name: string, value: T, labels = "") => ({
  [of(0, name, labels)]: value,
  [of(1, name, labels)]: value,
});
const operator = (name: string, labels = "") =>
  labelled(`timecoin_operator_${name}`, NETWORK, labels);
const conditionLabels = (type: string, status: string, reason: string) =>
  `type="${type}",status="${status}",reason="${reason}"`;
const condition = (type: string, status: string, reason: string) =>
  operator("network_condition", conditionLabels(type, status, reason));
const memberCondition = (type: string, reason: string) =>
  own("operator_member_condition", conditionLabels(type, "False", reason));
const buckets = (name: string, rates: Record<string, number>) =>
  Object.fromEntries(
    Object.entries(rates).map(([le, rate]) => [own(`${name}_bucket`, `le="${le}"`), rate]),
  );

const now = (seconds: number) => seconds;
const frozen = (_seconds: number, start: number) => start;
/** The series is absent during every fourth minute. */
const sometimesMissing = (value: number) => (seconds: number, start: number) =>
  Math.floor((seconds - start) / 60) % 4 === 3 ? Number.NaN : value;
const GIB = 2 ** 30;
const FRESH = condition("Quorate", "True", "CommitsFresh");
const MARGIN = operator("network_quorum_margin");
const LEADER = 'timecoin_operator_leader{namespace="timecoin-system"}';
const REFUSED = own("double_sign_refused_total", 'code="SIGN_CONFLICT"');

export const HEALTHY = {
  gauges: {
    ...both("up", 1),
    ...both("block_timestamp_seconds", now),
    ...both("validator_last_signed_height", now),
    ...both("empty_block_interval_seconds", 1),
    ...both("sync_state", 2),
    ...both("validators", 4),
    ...both("missing_validators", 0),
    ...both("jailed_validators", 0),
    [REFUSED]: 0,
    [own("validator_signed_elsewhere_height")]: 0,
    [own("disk_size_bytes")]: 10 * GIB,
    [own("disk_free_bytes")]: 9 * GIB,
    [own("event_loop_utilization")]: 0.1,
    [own("mempool_txs")]: 10,
    [own("mempool_limit_txs")]: 20_000,
    [own("store_lost_blocks")]: 0,
    [own("clock_offset_seconds")]: 0.01,
    [own("signer_failing")]: 0,
    [LEADER]: 1,
    [FRESH]: 1,
    [MARGIN]: 1,
    [operator("network_validators")]: 4,
    [operator("network_suspended")]: 0,
    [operator("network_observed_timestamp_seconds")]: now,
  },
  rates: {
    ...both("block_txs_count", 1),
    ...both("consensus_rounds_total", 0.01, 'reason="votes"'),
    [own("validator_missed_blocks_total")]: 0.001,
    [own("rpc_payments_refused_total", 'reason="timeout"')]: 0,
    ...buckets("finality_seconds", { 1: 10, 10: 10, 30: 10, "+Inf": 10 }),
    ...buckets("wal_fsync_seconds", { 0.01: 3, 0.1: 3, 0.5: 3, "+Inf": 3 }),
  },
} satisfies State;

const merged = (...states: State[]): State => ({
  gauges: Object.assign({}, ...states.map(({ gauges }) => gauges)),
  rates: Object.assign({}, ...states.map(({ rates }) => rates)),
});

/** Removes the series that contain a text. */
function without(text: string): State {
  const gone = (all: object) =>
    Object.fromEntries(
      Object.keys(all).flatMap((name) => (name.includes(text) ? [[name, null]] : [])),
    );
  return { gauges: gone(HEALTHY.gauges), rates: gone(HEALTHY.rates) };
}

const NO_OPERATOR = without("timecoin_operator_network");
const NO_MEMBERS = without("timecoin_dev_member");
const NO_BLOCKS: State = {
  gauges: {
    ...both("block_timestamp_seconds", frozen),
    ...both("validator_last_signed_height", frozen),
  },
  rates: { ...both("block_txs_count", 0), [own("validator_missed_blocks_total")]: 0 },
};
const HALT = merged(NO_BLOCKS, {
  gauges: { [FRESH]: null, [condition("Quorate", "False", "NoRecentCommit")]: 1 },
});
const ONE_GONE = merged(without('"val-0"'), {
  gauges: {
    [MARGIN]: 0,
    [memberCondition("Ready", "NoPod")]: 1,
    [memberCondition("Signing", "Unanswered")]: 1,
  },
});
const gauges = (values: NonNullable<State["gauges"]>): State => ({ gauges: values });
const stop = (cause: string) =>
  gauges({ [own("operator_member_planned_stop", `cause="${cause}"`)]: 1 });
const muting = (alert: string, value: number) =>
  gauges({ [operator("experiment_muted_alert", `alert="TimeCoin${alert}"`)]: value });

const fires = (
  name: string,
  minutes: number,
  state: State,
  firing: AlertCase["firing"],
): AlertCase => ({
  name,
  minutes,
  ...state,
  firing,
});
const silent = (name: string, minutes: number, state: State): AlertCase =>
  fires(
    name,
    minutes,
    state,
    Object.fromEntries(Array.from({ length: minutes + 10 }, (_, minute) => [minute, []])),
  );
/** A change that stays in the series afterwards. */
const event = (name: string, state: State, firing: AlertCase["firing"]): AlertCase => ({
  ...fires(name, 1, state, firing),
  after: state,
});
const freeDisk = (startGib: number, gibPerHour: number) =>
  gauges({
    [own("disk_free_bytes")]: (seconds, start) =>
      (startGib - (gibPerHour * (seconds - start)) / 3_600) * GIB,
  });

const party = (name: string, validators: number, signing: Value) => {
  const labels = `party="${name}",kind="${name === "north" ? "Own" : "Partner"}"`;
  return gauges({
    [operator("party_validators", labels)]: validators,
    [operator("party_signing", labels)]: signing,
  });
};
/** This party is north. It runs val-0, and scrapes no other member. */
const NORTH = merged(
  without('"val-1"'),
  gauges({ [operator("network_party_info", 'party="north"')]: 1 }),
);
const PARTIES = merged(
  NORTH,
  ...["north", "south", "east", "west"].map((name) => party(name, 1, 1)),
);
const SOUTH_SILENT = merged(PARTIES, party("south", 1, 0), gauges({ [MARGIN]: 0 }));
/** Without its only member, the operator sees no vote at all. */
const NORTH_GONE = merged(
  NORTH,
  ONE_GONE,
  gauges({ [MARGIN]: -3, [FRESH]: null, [condition("Quorate", "Unknown", "ProbesUnanswered")]: 1 }),
);
const AWAITING_TURN = merged(
  NORTH,
  gauges({
    [condition("DisruptionBlocked", "True", "AwaitingTurn")]: 1,
    [operator("network_disruption_blocked_seconds")]: (seconds, start) => seconds - start,
  }),
);

const NO_VOTE: State = {
  gauges: {
    [memberCondition("Signing", "NotVoting")]: 1,
    [own("validator_last_signed_height")]: frozen,
  },
  rates: { [own("validator_missed_blocks_total")]: 0 },
};
const atRisk = (reason: string) => gauges({ [condition("MembershipAtRisk", "True", reason)]: 1 });

const CONSORTIUM_CASES: readonly AlertCase[] = [
  fires("a silent partner", 12, SOUTH_SILENT, { 9: [], 11: ["PartnerSilent"], 13: [] }),
  fires("a halt beside a silent partner", 12, merged(SOUTH_SILENT, HALT, NORTH), {
    2.5: ["ChainHalted"],
    11: ["ChainHalted"],
    13: [],
  }),
  fires("this party's only validator without a pod", 12, NORTH_GONE, {
    4: [],
    8: ["ValidatorNotSigning"],
    11: ["ValidatorNotSigning", "NoMargin", "MemberDown"],
    13: [],
  }),
  fires(
    "this party's only validator of seven without a pod",
    12,
    merged(NORTH_GONE, gauges({ [operator("network_validators")]: 7 })),
    { 4: [], 11: ["ValidatorNotSigning", "MemberDown"], 13: [] },
  ),
  fires(
    "a partner with two of six validators",
    32,
    merged(NORTH, party("south", 2, 2), gauges({ [operator("network_validators")]: 6 })),
    {
      29: [],
      31: ["PartyTooLarge"],
      43: [],
    },
  ),
  fires("this party's validator is voted out", 10, merged(NORTH, NO_VOTE, atRisk("VotedOut")), {
    4: [],
    8: ["ValidatorNotSigning"],
    11: [],
  }),
  silent("a candidate where one key admits", 10, merged(NORTH, NO_VOTE, atRisk("SingleKeyAdmits"))),
  fires("a turn that never comes", 34, AWAITING_TURN, { 31: [], 33: ["ChangeBlocked"], 35: [] }),
  fires(
    "a long wait for a turn among many validators",
    34,
    merged(AWAITING_TURN, gauges({ [operator("network_validators")]: 100 })),
    { 33: [] },
  ),
  silent("a long task of this party's only validator", 12, merged(NORTH_GONE, stop("Task"))),
  silent(
    "a partner's restart",
    4,
    merged(SOUTH_SILENT, { rates: { [own("consensus_rounds_total", 'reason="votes"')]: 0.33 } }),
  ),
  silent(
    "a party that awaits its genesis",
    12,
    merged(
      NORTH,
      ONE_GONE,
      gauges({
        [MARGIN]: -1,
        [FRESH]: null,
        [condition("Quorate", "False", "NotStarted")]: 1,
        [condition("Reconciling", "True", "AwaitingGenesis")]: 1,
      }),
    ),
  ),
];

const SIGNER_DOWN: State = {
  gauges: {
    [MARGIN]: 0,
    [memberCondition("Signing", "SignerUnavailable")]: 1,
    [own("signer_failing")]: 1,
    [own("validator_last_signed_height")]: frozen,
  },
  rates: { [own("validator_missed_blocks_total")]: 1 },
};

const SIGNER_CASES: readonly AlertCase[] = [
  fires("this party's signer is down", 12, merged(NORTH, SIGNER_DOWN), {
    1.5: [],
    3: ["SignerFailing"],
    8: ["SignerFailing", "ValidatorNotSigning"],
    11: ["SignerFailing", "ValidatorNotSigning", "NoMargin"],
    13: [],
  }),
  silent("a signer's planned restart", 4, merged(SIGNER_DOWN, stop("Rollout"))),
  silent("a signer in an experiment", 4, merged(SIGNER_DOWN, muting("SignerFailing", 1))),
];

export const CASES: readonly AlertCase[] = [
  ...CONSORTIUM_CASES,
  ...SIGNER_CASES,
  fires("a halt", 4, HALT, { 1: [], 2.5: ["ChainHalted"], 5: [] }),
  fires("a halt without an operator", 4, merged(NO_BLOCKS, NO_OPERATOR), {
    1: [],
    2.5: ["ChainHalted"],
    5: [],
  }),
  fires("a halt without any pod", 4, merged(HALT, NO_MEMBERS), {
    0.5: [],
    2: ["ChainHalted"],
    5: [],
  }),
  fires("a halt of nodes that report no interval", 4, merged(HALT, without("empty_block")), {
    0.5: [],
    2: ["ChainHalted"],
    5: [],
  }),
  fires("a validator without a pod", 12, ONE_GONE, {
    4: [],
    8: ["ValidatorNotSigning"],
    11: ["ValidatorNotSigning", "NoMargin", "MemberDown"],
    13: [],
  }),
  fires(
    "a member that cannot be scraped",
    12,
    merged(without('"val-0"'), gauges({ [own("up")]: 0 })),
    { 9: [], 11: ["MemberDown"], 13: [] },
  ),
  fires(
    "a validator that follows but does not sign, without an operator",
    20,
    merged(NO_OPERATOR, {
      gauges: { [own("validator_last_signed_height")]: frozen },
      rates: { [own("validator_missed_blocks_total")]: 1 },
    }),
    { 6: [], 8: ["ValidatorNotSigning"], 19: ["ValidatorNotSigning"], 21: [] },
  ),
  fires(
    "a dead validator, without an operator",
    12,
    merged(
      NO_OPERATOR,
      without('"val-0"'),
      gauges({ [own("up", 'timecoin_dev_role="Validator"')]: 0 }),
    ),
    { 4: [], 8: ["ValidatorNotSigning"], 11: ["ValidatorNotSigning", "MemberDown"], 13: [] },
  ),
  fires("a fenced validator of four", 12, merged(ONE_GONE, stop("Fence")), {
    9: [],
    11: ["NoMargin"],
    13: [],
  }),
  fires("a halted member", 5, gauges({ [memberCondition("Ready", "Halted")]: 1 }), {
    0: ["MemberHalted"],
    8: [],
  }),
  event("the guard's first refusal", gauges({ [REFUSED]: 1 }), {
    0: ["SignatureRefused"],
    29: ["SignatureRefused"],
    31: [],
  }),
  event(
    "a refusal before a new pod's first scrape",
    gauges({ [own("double_sign_refused_total", 'pod="new"')]: 1 }),
    { 0: ["SignatureRefused"], 31: [] },
  ),
  event("a signature from elsewhere", gauges({ [own("validator_signed_elsewhere_height")]: 70 }), {
    0: ["SignatureRefused"],
    31: [],
  }),
  event("an ejection", gauges(both("jailed_validators", 1)), {
    0: ["ValidatorEjected"],
    59: ["ValidatorEjected"],
    61: [],
  }),
  fires("a lost key", 3, gauges({ [condition("Accepted", "False", "KeyMissing")]: 1 }), {
    0.5: [],
    2: ["KeyOrStateAtRisk"],
    4: [],
  }),
  fires("a disk that fills in three hours", 90, freeDisk(3, 1), {
    59: [],
    66.5: ["DiskAlmostFull", "DiskFilling"],
    91: [],
  }),
  fires("a disk that fills in two days", 480, freeDisk(4.8, 0.1), {
    59: [],
    479: ["DiskFilling"],
    481: [],
  }),
  fires("no operator", 7, without("timecoin_operator"), { 4: [], 6: ["OperatorDown"], 8: [] }),
  fires("only a standby", 7, merged(NO_OPERATOR, gauges({ [LEADER]: 0 })), {
    4: [],
    6: ["OperatorDown"],
    8: [],
  }),
  fires(
    "a member whose height is constant",
    15,
    gauges({ [own("block_timestamp_seconds")]: frozen }),
    { 10: [], 12: ["MemberBehind"], 16: [] },
  ),
  fires(
    "late votes",
    25,
    {
      gauges: both("missing_validators", 0.3),
      rates: { [own("validator_missed_blocks_total")]: 0.3 },
    },
    { 15: [], 20: ["ValidatorMissesBlocks"], 30: [] },
  ),
  fires(
    "failing rounds",
    20,
    { rates: both("consensus_rounds_total", 0.4, 'reason="votes"') },
    { 10: [], 14: ["RoundsFail"], 25: [] },
  ),
  fires(
    "slow payments",
    15,
    { rates: buckets("finality_seconds", { 1: 5, 10: 5 }) },
    { 9: [], 12: ["FinalitySlow"], 21: [] },
  ),
  fires(
    "too many payments",
    20,
    { rates: { [own("rpc_payments_refused_total", 'reason="timeout"')]: 50 } },
    { 14: [], 17: ["PaymentsRefused"], 26: [] },
  ),
  fires("a busy event loop", 25, gauges({ [own("event_loop_utilization")]: 1 }), {
    15: [],
    21: ["MemberSaturated"],
    27: [],
  }),
  fires(
    "a busy event loop that misses scrapes",
    25,
    gauges({
      [own("event_loop_utilization")]: sometimesMissing(1),
      [own("sync_state")]: sometimesMissing(2),
    }),
    { 15: [], 21: ["MemberSaturated"], 27: [] },
  ),
  fires("a full mempool", 17, gauges({ [own("mempool_txs")]: 19_000 }), {
    14: [],
    16: ["MemberSaturated"],
    18: [],
  }),
  fires(
    "slow writes",
    15,
    { rates: buckets("wal_fsync_seconds", { 0.01: 2, 0.1: 2 }) },
    { 9: [], 12: ["DiskSlow"], 21: [] },
  ),
  fires("a lost block", 12, gauges({ [own("store_lost_blocks")]: 1 }), {
    9: [],
    11: ["BlocksLost"],
    13: [],
  }),
  fires("a clock that is ahead", 7, gauges({ [own("clock_offset_seconds")]: -0.4 }), {
    4: [],
    6: ["ClockOff"],
    8: [],
  }),
  fires("a rollback", 32, gauges({ [condition("Stalled", "True", "RolledBack")]: 1 }), {
    29: [],
    31: ["ChangeBlocked"],
    33: [],
  }),
  fires(
    "a crowded worker",
    62,
    gauges({ [condition("FaultTolerant", "False", "DomainTooLarge")]: 1 }),
    { 59: [], 61: ["FailureDomainTooLarge"], 73: [] },
  ),
  fires("an old status", 10, gauges({ [operator("network_observed_timestamp_seconds")]: frozen }), {
    7: [],
    9: ["StatusStale"],
    11: [],
  }),
  fires(
    "a failed backup to a bucket, and an unsaved key",
    17,
    gauges({
      [condition("BackedUp", "False", "Failed")]: 1,
      [condition("KeysSaved", "False", "NeverSaved")]: 1,
      [operator("task_completion_timestamp_seconds", 'task="a",action="Backup",result="Refused"')]:
        frozen,
    }),
    { 14: [], 16: ["BackupFailing", "KeysNotSaved"], 18: [] },
  ),
  fires(
    "blocks that are not shipped",
    17,
    gauges({
      [condition("BackedUp", "False", "Lagging")]: 1,
      [operator("backup_lag_seconds")]: (seconds, start) => seconds - start,
    }),
    { 4: [], 6: ["BackupLagging"], 16: ["BackupLagging"], 18: [] },
  ),
  fires(
    "a plan that nobody approves",
    17,
    gauges({
      [operator("task_condition", 'task="a",type="Complete",reason="AwaitingApproval"')]: 1,
    }),
    { 14: [], 16: ["TaskNeedsAttention"], 18: [] },
  ),
  event(
    "a failed backup",
    gauges({
      [operator("task_completion_timestamp_seconds", 'task="a",result="Refused"')]: frozen,
    }),
    { 14: [], 16: ["TaskNeedsAttention"], 61: [] },
  ),
  event(
    "a failed experiment",
    gauges({
      [operator("experiment_completion_timestamp_seconds", 'experiment="a",verdict="Failed"')]:
        frozen,
    }),
    { 0: ["ExperimentFailed"], 61: [] },
  ),

  fires("a halt that an experiment checks", 4, merged(HALT, muting("ChainHalted", 0)), {
    2.5: ["ChainHalted"],
    5: [],
  }),
  fires(
    "a lost key during a suspension",
    3,
    gauges({
      [operator("network_suspended")]: 1,
      [condition("Accepted", "False", "KeyMissing")]: 1,
    }),
    { 2: ["KeyOrStateAtRisk"], 4: [] },
  ),
  fires(
    "a chain that stays halted after an experiment",
    10,
    merged(
      HALT,
      gauges({
        [operator("experiment_muted_alert", 'alert="TimeCoinChainHalted"')]: (seconds, start) =>
          seconds < start + 120 ? 1 : NaN,
      }),
    ),
    { 5: [], 7: ["ChainHalted"], 11: [] },
  ),

  silent("a halt that an experiment expects", 8, merged(HALT, muting("ChainHalted", 1))),
  silent(
    "a suspension",
    40,
    merged(
      NO_MEMBERS,
      gauges({
        [operator("network_suspended")]: 1,
        [MARGIN]: -3,
        [FRESH]: null,
        [condition("Quorate", "Unknown", "ProbesUnanswered")]: 1,
        [memberCondition("Ready", "Stopping")]: 1,
      }),
    ),
  ),
  silent(
    "a slow but healthy rollout",
    20,
    merged(ONE_GONE, stop("Rollout"), {
      rates: { [of(1, "consensus_rounds_total", 'reason="votes"')]: 0.33 },
    }),
  ),
  silent("a long backup", 20, merged(ONE_GONE, stop("Task"))),
  silent(
    "a member that has just restarted",
    3,
    gauges({ [own("block_timestamp_seconds")]: 0, [own("sync_state")]: 0 }),
  ),
  silent(
    "a new member that syncs a long chain",
    30,
    gauges({
      [own("block_timestamp_seconds")]: (seconds, start) => 1 + 1.2 * (seconds - start),
      [own("sync_state")]: 1,
      [own("event_loop_utilization")]: 1,
    }),
  ),
  silent(
    "a chain with a block every hour",
    50,
    merged(NO_BLOCKS, gauges(both("empty_block_interval_seconds", 3_600))),
  ),
  silent(
    "three validators, which have no margin",
    15,
    gauges({ [MARGIN]: 0, [operator("network_validators")]: 3 }),
  ),
  silent("votes that are late for all alike", 25, {
    gauges: both("missing_validators", 1),
    rates: { [own("validator_missed_blocks_total")]: 0.25 },
  }),
  silent(
    "a new network that waits for its keys",
    15,
    merged(
      NO_MEMBERS,
      gauges({
        [FRESH]: null,
        [MARGIN]: -3,
        [condition("Quorate", "False", "NotStarted")]: 1,
        [condition("Accepted", "False", "KeyMissing")]: 1,
        [condition("Reconciling", "True", "KeyMissing")]: 1,
      }),
    ),
  ),
  silent("a paused network", 35, gauges({ [condition("DisruptionBlocked", "True", "Paused")]: 1 })),
  silent(
    "a devnet on one machine",
    65,
    gauges({
      [condition("FaultTolerant", "False", "DomainTooLarge")]: 1,
      [operator("network_info", 'profile="Devnet"')]: 1,
    }),
  ),
  silent(
    "an aborted experiment",
    5,
    gauges({
      [operator(
        "experiment_completion_timestamp_seconds",
        'experiment="a",verdict="Inconclusive"',
      )]: frozen,
      [operator("experiment_condition", 'experiment="a",type="Complete",reason="Aborted"')]: 1,
    }),
  ),
];
