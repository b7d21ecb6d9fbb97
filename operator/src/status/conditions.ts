/**
 * Why is Ready False? RULES below decides the status and reason of each condition of a network, from the findings of
 * the plan (plan/decision.ts) and the results of the actions.
 *
 * Three things happen outside the table. debouncer.ts may delay a transition. An open spec.restore replaces Ready
 * (backup-status.ts). If the network cannot be observed or its
 * status cannot be stored, `unobservedStatus` in network-status.ts sets Ready and Accepted to False.
 */

import type { ConditionState } from "../api/condition.ts";
import { type ConditionType, UNREADY_UPGRADES } from "../api/conditions.ts";
import type { Decision, Findings } from "../plan/decision.ts";
import { NOT_REFUSED, withWait } from "../plan/membership/scaling.ts";
import { NOT_BLOCKED } from "../plan/permits/rollout.ts";
import { describeWaits } from "./waits.ts";

/** What the actions of a reconcile ran into. */
export interface ActionResults {
  /** The API server refused a request, or a request keeps failing. */
  readonly refused?: ConditionState | undefined;
  /** A disruption budget refused an eviction. */
  readonly evictionRefused?: ConditionState | undefined;
  /** The treasury or the chain refused a join, an exit or a vote on a member. */
  readonly scaleRefused?: ConditionState | undefined;
  /** The treasury or the chain refused an approval of spec.rules. */
  readonly voteRefused?: ConditionState | undefined;
  /** The API server refused to expand a claim. */
  readonly growthRefused?: ConditionState | undefined;
  /** The latency controller has failed for a minute. */
  readonly latencyNotSet?: ConditionState | undefined;
}

type Inputs = Findings & ActionResults;

/** Returns the state of the condition, or nothing if the rule does not apply. */
type Rule = (inputs: Inputs) => ConditionState | undefined | false;

const asFalse = (state: ConditionState): ConditionState => ({ ...state, status: "False" });

const none = (message: string): ConditionState => ({ status: "False", reason: "None", message });

/** For each condition, the first rule that applies wins. The last one always applies. */
const RULES: Readonly<Record<ConditionType, readonly Rule[]>> = {
  Ready: [
    // Refused: a request of this reconcile was refused.
    ({ refused, accepted }) => accepted.status !== "False" && refused,
    // ImageWithheld: during an upgrade at a height, the operator cannot tell which image the chain needs.
    ({ lostUpgrade, accepted }) =>
      accepted.status === "True" && lostUpgrade?.status === "False" && lostUpgrade,
    // Suspending, Suspended, Resuming: plan/lifecycle/lifecycle.ts.
    ({ suspension }) => suspension && asFalse(suspension.state),
    ({ resuming }) => resuming && asFalse(resuming),
    // The reason of Accepted: plan/validation/checks.ts.
    ({ accepted }) => accepted.status !== "True" && asFalse(accepted),
    // Copying, CopyFailed: plan/copy/copy.ts.
    ({ copy }) => copy && asFalse(copy),
    // AwaitingGenesis: plan/keys/founding.ts.
    ({ change }) => change.reason === "AwaitingGenesis" && asFalse(change),
    // The reason of Quorate, and its status, which may be Unknown: plan/health/health.ts.
    ({ quorate }) => quorate.status !== "True" && quorate,
    // Creating: a member has not been ready yet.
    ({ change }) => change.reason === "Creating" && asFalse(change),
    // One of UNREADY_UPGRADES: plan/upgrade/.
    ({ upgrade, pause }) => upgrade?.reason === "RollingBack" && pause?.failedUpgrade,
    ({ upgrade }) =>
      upgrade !== undefined && upgrade.reason in UNREADY_UPGRADES && asFalse(upgrade),
    // ImageTooOld: plan/rules/propose.ts.
    ({ imageTooOld }) => imageTooOld,
    // MemberFailing: plan/health/failing.ts.
    ({ failing }) => failing.length > 0 && memberFailing(failing),
    ({ noRpcEndpoint }) => noRpcEndpoint,
    ({ latencyNotSet }) => latencyNotSet,
    ready,
  ],
  Accepted: [
    ({ refused, accepted }) => accepted.status !== "False" && refused,
    ({ accepted }) => accepted,
  ],
  Quorate: [
    ({ suspension }) => suspension?.state.reason === "Suspended" && suspension.state,
    ({ quorate }) => quorate,
  ],
  FaultTolerant: [
    ({ suspension }) =>
      suspension?.state.reason === "Suspended" && {
        ...suspension.state,
        status: "Unknown",
        reason: "NotApplicable",
      },
    ({ faultTolerant }) => faultTolerant,
  ],
  Progressing: [
    ({ pause }) => pause?.progress,
    ({ suspension }) => suspension?.progress,
    ({ copy }) => copy,
    ({ lostUpgrade }) => lostUpgrade,
    ({ task }) => task?.progress,
    ({ resuming }) => resuming,
    // The chain's rules, if no member is changing: plan/rules/.
    ({ change, imageTooOld, vote }) => change.reason === "Complete" && (imageTooOld ?? vote),
    ({ change, memberVote }) => change.reason === "Complete" && memberVote,
    ({ change, digestUnchanged }) => change.reason === "Complete" && digestUnchanged,
    // A fault of the spec, or else the change in progress: plan/progress.ts.
    ({ change, drain }) => ({
      ...change,
      message: [...(drain?.notes ?? []), change.message].join("; "),
    }),
  ],
  DisruptionBlocked: [
    ({ pause }) => pause?.wait,
    ({ suspension }) => suspension?.wait,
    ({ specFault }) => specFault && { ...specFault, status: "True" },
    // DataAtRisk, then the reasons of plan/permits/arbiter.ts and rollout.ts.
    ({ rolloutWait, task }) => rolloutWait.status === "True" && !task?.coversRollout && rolloutWait,
    ({ drainTurn, task }) => task === undefined && drainTurn,
    ({ drain, task }) => !task?.coversRollout && drain?.wait,
    ({ evictionRefused }) => evictionRefused,
    () => NOT_BLOCKED,
  ],
  ScaleRefused: [
    ({ scaleRefused }) => scaleRefused,
    ({ suspension }) => suspension && NOT_REFUSED,
    ({ scaleWait }) => scaleWait,
  ],
  // Both: plan/storage/propose.ts.
  DiskFull: [({ diskFull }) => diskFull, () => none("no disk is full")],
  StorageAtRisk: [
    ({ growthRefused }) => growthRefused,
    ({ storageRisk }) => storageRisk,
    () => none("no disk and no block is at risk"),
  ],
  // plan/votes/membership-risk.ts
  MembershipAtRisk: [({ membershipRisk }) => membershipRisk, () => none("no risk is known")],
  // plan/rules/outdated.ts
  RulesOutdated: [({ rulesOutdated }) => rulesOutdated, () => none("no vote is needed")],
};

export type Conditions = Readonly<Record<ConditionType, ConditionState>>;

/** A decision with the conditions that follow from it. */
export interface Assessment extends Decision {
  readonly conditions: Conditions;
  /** A failure ended the actions early. */
  readonly isInterrupted?: boolean;
  /** How long a network that should be Ready, or should finish a change, has made no progress. */
  readonly idleMs?: number;
}

export function assess(decision: Decision, results: ActionResults = {}): Assessment {
  const findings = {
    ...decision.findings,
    change: describeChange(decision),
    vote: results.voteRefused ?? decision.findings.vote,
  };
  const inputs = { ...findings, ...results };
  const entries = Object.entries(RULES).map(([type, rules]) => [type, firstMatch(rules, inputs)]);
  const conditions = withDetails(Object.fromEntries(entries) as Conditions, inputs);
  const Progressing = withCauses(conditions.Progressing, describeWaits(decision.waits));
  return { ...decision, findings, conditions: { ...conditions, Progressing } };
}

/** The change in progress, with the sentence that a feature has for its reason. */
function describeChange({ findings }: Decision): ConditionState {
  const { change, payoutNote, rulesNote, votesNote } = findings;
  const notes: Partial<Record<ConditionState["reason"], string | undefined>> = {
    Scaling: rulesNote,
    Complete: votesNote,
  };
  const note = payoutNote ?? notes[change.reason];
  return note === undefined ? change : { ...change, message: `${change.message}; ${note}` };
}

function firstMatch(rules: readonly Rule[], inputs: Inputs): ConditionState {
  for (const rule of rules) {
    const state = rule(inputs);
    if (state) return state;
  }
  throw new Error("the last rule of a condition must always apply");
}

function ready({ quorate, change }: Inputs): ConditionState {
  const scaling = change.reason === "Scaling" ? `; ${change.message}` : "";
  return { status: "True", reason: "Ready", message: `${quorate.message}${scaling}` };
}

const HOLD_UPS: ReadonlySet<string> = new Set([
  "QuorumReserve",
  "AwaitingTurn",
  "ExperimentRunning",
  "TaskRunning",
]);

const MAX_FAILING = 5;
const MAX_CAUSES = 3;

const firstOf = (sentences: readonly string[], max: number): readonly string[] =>
  sentences.length > max
    ? [...sentences.slice(0, max), `and ${sentences.length - max} more`]
    : sentences;

const memberFailing = (failing: readonly string[]): ConditionState => ({
  status: "False",
  reason: "MemberFailing",
  message: firstOf(failing, MAX_FAILING).join("; "),
});

/**
 * Extends the messages of Ready and Progressing with broken members and with what holds up a change, because
 * `kubectl get tcn` shows only the message of Progressing. No status or reason changes here.
 */
function withDetails(conditions: Conditions, inputs: Inputs): Conditions {
  const { causes, signerTroubles: signers = [], refused, latencyNotSet, scaleRefused } = inputs;
  const { DisruptionBlocked: blocked } = conditions;
  let { Ready, Progressing } = conditions;
  if (causes !== undefined) {
    const { broken, isolated, lostVolumes, failing } = causes;
    const namesNobody = Ready.status === "True" || Ready.reason === "Resuming";
    if (Ready !== refused && Ready !== latencyNotSet)
      Ready = withCauses(Ready, [
        ...lostVolumes,
        ...(namesNobody ? broken : []),
        ...signers,
        ...isolated,
      ]);
    const isHeldUp = Progressing.reason === "RollingOut" && HOLD_UPS.has(blocked.reason);
    Progressing = withCauses(Progressing, [
      ...(isHeldUp ? [blocked.message] : []),
      ...lostVolumes,
      ...broken,
      ...signers,
      ...isolated,
      ...(Progressing.reason === "Complete" ? failing : []),
    ]);
  }
  if (scaleRefused === undefined) return { ...conditions, Ready, Progressing };
  return {
    ...conditions,
    Ready: withWait(Ready, scaleRefused),
    Progressing: withWait(Progressing, scaleRefused),
  };
}

/** With Complete the causes come first, so that the message does not begin with a success. */
function withCauses(state: ConditionState, causes: readonly string[]): ConditionState {
  const { reason, message } = state;
  const added = firstOf(
    [...new Set(causes)].filter((each) => !message.includes(each)),
    MAX_CAUSES,
  );
  const parts = reason === "Complete" ? [...added, message] : [message, ...added];
  return { ...state, message: parts.join("; ") };
}
