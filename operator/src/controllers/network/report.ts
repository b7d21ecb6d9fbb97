/**
 * The report step: writes the statuses that are due, and records Events for transitions. The network's status is
 * written with the resourceVersion that the decision was based on, so a permit is never granted on stale state.
 */

import { isRestoreOpen } from "../../api/backup-spec.ts";
import type { Condition, ConditionState } from "../../api/condition.ts";
import { type ConditionType, UPGRADE_FAULTS } from "../../api/conditions.ts";
import { API_VERSION, NETWORK_KIND, type NetworkHead } from "../../api/network.ts";
import type { Disruption, NetworkStatus } from "../../api/network-status.ts";
import { NODE_KIND, type NodeStatus } from "../../api/node.ts";
import type { RulesStatus } from "../../api/rules-spec.ts";
import { workloadName } from "../../desired/names.ts";
import { eachLimited } from "../../kube/each-limited.ts";
import { isNotFound } from "../../kube/errors.ts";
import { KINDS } from "../../kube/kinds.ts";
import { awaitsCrd } from "../../plan/facts.ts";
import { parametersText } from "../../plan/rules/parameters.ts";
import type { Assessment } from "../../status/conditions.ts";
import { networkStatus, unobservedStatus } from "../../status/network-status.ts";
import { HALTED, nodeStatus } from "../../status/node-status.ts";
import {
  firstStatusWaits,
  networkStatusIsDue,
  nodeStatusIsDue,
  sameJson,
  writtenNow,
} from "../../status/worth-writing.ts";
import { applyStatus, tryStatus } from "../shared/apply-status.ts";
import type { NetworkView } from "../shared/build.ts";
import { OldCrd } from "../shared/old-crd.ts";
import type { NetworkObject, ReconcileOptions } from "../shared/options.ts";
import { recordAccess } from "./http-route.ts";

const PARALLEL_WRITES = 8;

export async function writeNetworkStatus(
  options: ReconcileOptions,
  view: NetworkView,
  work: { readonly assessment: Assessment; readonly object: NetworkObject },
): Promise<void> {
  const { network, nowMs } = view.facts;
  const next = networkStatus(view.facts, work.assessment);
  if (!networkStatusIsDue(network.status, next, nowMs)) return;
  if (!(await putWholeStatus(options, { network, object: work.object }, next))) return;
  logPermits(options, view, next.disruptions ?? []);
  recordPace(options, work.object, work.assessment);
  recordAccess(options, work.object, { before: network.status, next });
  recordRules(options, work.object, { before: network.status.rules, next: next.rules });
}

interface Subject {
  readonly network: NetworkHead;
  readonly object: NetworkObject;
}

/** Reports why the network's state could not be determined. */
export async function writeUnobserved(
  options: ReconcileOptions,
  subject: Subject,
  why: Omit<ConditionState, "status">,
): Promise<void> {
  const next = unobservedStatus(subject.network, why, options.clock.epochMs());
  if (!sameJson(subject.network.status, next)) await putWholeStatus(options, subject, next);
}

/** False if the CRD lacks a field, which is then reported instead. */
async function putWholeStatus(
  options: ReconcileOptions,
  subject: Subject,
  next: NetworkStatus,
): Promise<boolean> {
  const { network } = subject;
  try {
    // Dry run first: a partly stored write would clear CrdOutdated.
    if (awaitsCrd(network))
      await tryStatus(options.http, KINDS.TimeCoinNetwork, intentOf(network, next));
    await putStatus(options, subject, next);
    return true;
  } catch (error) {
    if (!(error instanceof OldCrd)) throw error;
    await reportOldCrd(options, subject, error);
    return false;
  }
}

/** Names the operator that serves the network, and leaves the rest of the status. False if the CRD lacks the field. */
export async function writeOperator(
  options: ReconcileOptions,
  subject: Subject,
  operator: NonNullable<NetworkStatus["operator"]>,
): Promise<boolean> {
  return await putWholeStatus(options, subject, { ...subject.network.status, operator });
}

/** The status stays as it was before the write, so no part of a permit is left. */
async function reportOldCrd(
  options: ReconcileOptions,
  { network, object }: Subject,
  { message: fault, resourceVersion = network.resourceVersion }: OldCrd,
): Promise<void> {
  const message = `${fault}. Until then the operator changes nothing: running members continue, and one that a task has stopped stays down`;
  const subject = { network: { ...network, resourceVersion }, object };
  const next = unobservedStatus(
    network,
    { reason: "CrdOutdated", message },
    options.clock.epochMs(),
  );
  if (!sameJson(network.status, next)) await putStatus(options, subject, next);
}

const intentOf = ({ name, namespace, resourceVersion }: NetworkHead, status: NetworkStatus) => ({
  apiVersion: API_VERSION,
  kind: NETWORK_KIND,
  metadata: { name, namespace, resourceVersion },
  status,
});

async function putStatus(
  options: ReconcileOptions,
  { network, object }: Subject,
  next: NetworkStatus,
): Promise<void> {
  await applyStatus(options.http, KINDS.TimeCoinNetwork, intentOf(network, next));
  recordTransitions(options, object, {
    previous: network.status.conditions ?? [],
    next: (next.conditions ?? []).filter((each) => !isRepairedByRestore(next, each)),
  });
}

/** A restore begins without a genesis and without PVCs, which deserves no warning. */
const isRepairedByRestore = ({ restore }: NetworkStatus, { reason }: Condition): boolean =>
  isRestoreOpen(restore) &&
  restore.hasData !== true &&
  ["GenesisMismatch", "StateLost"].includes(reason);

/** Records the measurement that a canary is evaluated by. */
function recordPace(
  { events }: ReconcileOptions,
  object: NetworkObject,
  { upgrade }: Assessment,
): void {
  if (upgrade.pace === undefined) return;
  const { intervalMs, finalityMs } = upgrade.pace;
  const finality =
    finalityMs === undefined ? "too few transactions" : `final after ${finalityMs} ms`;
  const note = `${upgrade.progress?.message}: a block each ${intervalMs} ms, ${finality}`;
  events.record({
    regarding: object,
    type: "Normal",
    reason: "PaceMeasured",
    action: "Observe",
    note,
  });
}

/** Records every change of the rules, whoever has voted for it. */
function recordRules(
  { events }: ReconcileOptions,
  object: NetworkObject,
  { before, next }: Readonly<Record<"before" | "next", NetworkStatus["rules"]>>,
): void {
  if (before === undefined || next === undefined) return;
  const record = (reason: string, note: string) =>
    events.record({ regarding: object, type: "Normal", reason, action: "Observe", note });
  const { version, since, scheduled } = next;
  const valuesOf = ({ parameters }: Pick<RulesStatus, "parameters">): string =>
    parametersText(parameters) && `: ${parametersText(parameters)}`;
  if (since > before.since)
    record(
      "RulesActivated",
      `changed rules of version ${version} apply from height ${since} on${valuesOf(next)}`,
    );
  if (scheduled !== undefined && scheduled.height !== before.scheduled?.height) {
    const note = `a quorum has approved rules of version ${scheduled.version} for height ${scheduled.height}${valuesOf(scheduled)}`;
    record("RulesScheduled", note);
  }
}

/** Logs the rollout permits that were granted or closed. */
function logPermits(
  { actionLog }: ReconcileOptions,
  { key: network, facts }: NetworkView,
  next: readonly Disruption[],
): void {
  const before = facts.network.status.disruptions ?? [];
  const notIn = (list: readonly Disruption[]) => (permit: Disruption) =>
    !list.some(({ id }) => id === permit.id);
  for (const { id, member, kind } of next.filter(notIn(before))) {
    actionLog.did("granted a permit to stop a member", {
      network,
      member,
      reason: `${kind} ${id}`,
    });
  }
  for (const { id, member, kind } of before.filter(notIn(next))) {
    actionLog.did("closed a permit", { network, member, reason: `${kind} ${id}` });
  }
}

export async function writeNodeStatuses(
  { http, events, backoff }: ReconcileOptions,
  { facts, live }: NetworkView,
  assessment: Assessment,
): Promise<void> {
  const { namespace, name: network } = facts.network;
  const due = facts.members.flatMap((subject) => {
    const name = workloadName(network, subject.member.name);
    const node = live.nodes.get(name);
    if (node === undefined) return []; // its status follows once it exists
    if (firstStatusWaits(facts, subject, assessment)) return [];
    const status = nodeStatus(facts, subject, assessment);
    const before = subject.node?.status ?? {};
    return nodeStatusIsDue(before, status) ? [{ name, node, before, status }] : [];
  });
  const written = writtenNow(due, assessment, facts.nowMs);
  await eachLimited(written, PARALLEL_WRITES, async ({ name, node, before, status }) => {
    const what = `write the status of TimeCoinNode ${namespace}/${name}`;
    try {
      await backoff.run({ what, intent: node.metadata.uid ?? "" }, () =>
        applyStatus(http, KINDS.TimeCoinNode, {
          apiVersion: API_VERSION,
          kind: NODE_KIND,
          metadata: { name, namespace },
          status,
        }),
      );
    } catch (error) {
      if (isNotFound(error)) return; // it was deleted just now
      throw error;
    }
    const isHalted = ({ conditions = [] }: Pick<NodeStatus, "conditions">): Condition | undefined =>
      conditions.find(({ reason }) => reason === HALTED);
    const halted = isHalted(status);
    if (halted === undefined || isHalted(before) !== undefined) return;
    const { reason, message: note } = halted;
    events.record({ regarding: node, type: "Warning", reason, action: "Observe", note });
  });
}

/** Conditions whose change gets an Event, each with the status that makes it a warning. */
const ANNOUNCED: Readonly<Partial<Record<ConditionType | "BackedUp", Condition["status"]>>> = {
  BackedUp: "False",
  Accepted: "False",
  Quorate: "False",
  DisruptionBlocked: "True",
  ScaleRefused: "True",
  DiskFull: "True",
  StorageAtRisk: "True",
  MembershipAtRisk: "True",
};

const PROGRESS_FAULTS: ReadonlySet<string> = new Set([
  ...Object.keys(UPGRADE_FAULTS),
  "RulesRefused",
  "DigestUnchanged",
]);

function recordTransitions(
  { events }: ReconcileOptions,
  object: NetworkObject,
  {
    previous,
    next,
  }: { readonly previous: readonly Condition[]; readonly next: readonly Condition[] },
): void {
  for (const condition of next) {
    const isFault =
      condition.reason === "NoProgress" ||
      (condition.type === "Progressing" && PROGRESS_FAULTS.has(condition.reason));
    const bad = isFault ? condition.status : ANNOUNCED[condition.type as ConditionType];
    const before = previous.find(({ type }) => type === condition.type);
    if (bad === undefined || before?.reason === condition.reason) continue;
    // Of a new network's first conditions, only a refusal deserves an Event.
    if (before === undefined && (condition.status !== bad || condition.type !== "Accepted")) {
      continue;
    }
    events.record({
      regarding: object,
      type: condition.status === bad && condition.reason !== "Suspended" ? "Warning" : "Normal",
      reason: condition.reason === "None" ? `${condition.type}Cleared` : condition.reason,
      action: "Observe",
      note: `${condition.type} is ${condition.status}: ${condition.message}`,
    });
  }
}
