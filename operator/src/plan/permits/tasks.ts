/**
 * Decides which task holds the network's permit, and which of its members must have no pod
 * (docs/design/backups.md#tasks). At most one task does. The permit is written to the status in one reconcile, and
 * acted on in a later one.
 */

import type { ConditionState } from "../../api/condition.ts";
import { isFenced } from "../../api/lifecycle-spec.ts";
import { rfc3339 } from "../../api/rfc3339.ts";
import { isApproved, type TimeCoinTask } from "../../api/task.ts";
import { isHeldByTask, type TaskPermit } from "../../api/task-permit.ts";
import { traitsOf } from "../../api/task-traits.ts";
import { servesRpc } from "../../desired/access/rpc-servers.ts";
import { isTurnNext, takesTurns } from "../consortium/turns.ts";
import { cannotSync, type Facts, FRESH_MS, type MemberFacts } from "../facts.ts";
import { needsCopy } from "../health/chain-copy.ts";
import { hasFullDisk } from "../health/failing.ts";
import { healthOf, quorateState, reportedQuorate, validResponse } from "../health/health.ts";
import { podsAtRisk, risksOf, signerRisks } from "../keys/at-risk.ts";
import { allowsRepairs, hasLostKey, lacksKey } from "../keys/lost-keys.ts";
import { nextKeyFault } from "../keys/next-key.ts";
import { mayBeLastCopy } from "../storage/copies.ts";
import { mayStop } from "./arbiter.ts";
import { permitHolder } from "./holder.ts";
import { patchPending } from "./rollout.ts";

/** The transaction of a deleted rotation task may still be in flight. The validator keeps both keys for this long. */
const ROTATION_MS = 30_000;

/** The two conditions that decide whether a task may start. */
type NetworkState = Readonly<
  Record<"Accepted" | "Progressing", Omit<ConditionState, "reason"> & { reason: string }>
>;

/** A member is scaled to zero only if the stored permit and the next one say so, and the arbiter still agrees. */
export function findMembersToStop(
  facts: Facts,
  next: TaskPermit | undefined,
): readonly MemberFacts[] {
  const stored = facts.network.status.task?.held ?? [];
  const holder = facts.tasks.filter(isTaskDue).find(({ uid }) => uid === next?.uid);
  return facts.members
    .filter(({ member }) => stored.includes(member.name) && next?.held.includes(member.name))
    .filter((each) => holder !== undefined && whyNotStop(facts, holder, each) === undefined);
}

export const findMembersWithWorker = (facts: Facts): readonly string[] =>
  facts.tasks.flatMap((each) => workedOn(facts, each));

/** The message of Progressing while a task has the permit, or gives it up. */
export const describeTask = (facts: Facts, permit: TaskPermit | undefined): string =>
  permit === undefined ? "a task ends" : progressOf(facts, permit);

export const isTaskDue = ({ spec, status: { plan, planHash, startTime } }: TimeCoinTask): boolean =>
  plan !== undefined && (startTime !== undefined || isApproved(spec, planHash ?? "none"));

const hasStarted = ({ status }: TimeCoinTask): boolean => status.startTime !== undefined;

/** The members whose claims a pod of the task may write to. */
const workedOn = ({ workers }: Facts, { uid, status }: TimeCoinTask): readonly string[] =>
  workers.some(({ task, isOnClaim }) => task === uid && isOnClaim)
    ? (status.plan?.members ?? [])
    : [];

/** A task that has already started comes first: its network was applied again, or has lost its status. */
export function grantPermit(facts: Facts, conditions: NetworkState): TaskPermit | undefined {
  const next = facts.tasks
    .filter(isTaskDue)
    .toSorted(
      (a, b) =>
        Number(hasStarted(b)) - Number(hasStarted(a)) ||
        a.createdAtMs - b.createdAtMs ||
        a.name.localeCompare(b.name),
    )
    .find((task) => whyNotAdopted(facts, task, conditions) === undefined);
  return next && permitOf(next);
}

function permitOf({ name, uid, spec: { action, source }, status }: TimeCoinTask): TaskPermit {
  const { plan, step = "Preparing" } = status;
  const nextKeyNumber = step === "Preparing" ? undefined : plan?.keyNumber;
  return {
    name,
    uid,
    action,
    members: plan?.members ?? [],
    held: [],
    ...(source === "PeerSnapshot" && step === "Starting" ? { bySnapshot: true } : {}),
    ...(nextKeyNumber === undefined ? {} : { nextKeyNumber }),
    ...(step === "Rotating" ? { isRotating: true } : {}),
  };
}

/** The open permit with the members that its task holds down now; undefined if it has ended. */
export function renewPermit(facts: Facts, open: TaskPermit): TaskPermit | undefined {
  const holder = facts.tasks.filter(isTaskDue).find(({ uid }) => uid === open.uid);
  // Whatever has become of the task, no member starts on a claim that its worker may still write to.
  const isWorked = facts.workers.some(({ task }) => task === open.uid);
  if (holder === undefined) return isWorked ? open : ending(facts, open);
  const worked = workedOn(facts, holder);
  if (worked.length > 0) return { ...permitOf(holder), held: [...worked] };
  const { step } = holder.status;
  const held = subjectsOf(facts, holder)
    .filter(() => step === "Stopping" || step === "Working")
    .filter(
      (each) =>
        open.held.includes(each.member.name) || whyNotStop(facts, holder, each) === undefined,
    )
    .map(({ member }) => member.name);
  return { ...permitOf(holder), held };
}

function ending({ nowMs, members }: Facts, open: TaskPermit): TaskPermit | undefined {
  const own = members.find(({ member }) => open.members.includes(member.name))?.member;
  const isChanged = open.nextKeyNumber !== undefined && own?.keyNumber === open.nextKeyNumber;
  if (open.isRotating !== true || isChanged) return undefined;
  const { endsAt = rfc3339(nowMs + ROTATION_MS) } = open;
  return nowMs < Date.parse(endsAt) ? { ...open, held: [], endsAt } : undefined;
}

/** Its StatefulSet is already scaled to zero. */
export const isGoingDown = ({ network }: Facts, subject: MemberFacts): boolean =>
  isHeldByTask(network, subject.member.name) && !patchPending(subject);

/** The members that the plan of the task names. */
export const subjectsOf = ({ members }: Facts, { status }: TimeCoinTask): readonly MemberFacts[] =>
  members.filter(({ member }) => status.plan?.members.includes(member.name));

/** Why the network gives this task no permit now; undefined if it does. */
export function whyNotAdopted(
  facts: Facts,
  task: TimeCoinTask,
  conditions: NetworkState,
): string | undefined {
  const { network } = facts;
  if (network.spec.paused) return `network ${network.name} is paused`;
  const holder = permitHolder(network, "StartTask");
  if (holder !== undefined) return holder.message;
  const { Accepted, Progressing } = conditions;
  // A chain is ended because something of it is lost, which is also why its network may not be accepted.
  const isEnding = task.spec.successor !== undefined;
  if (!allowsRepairs(Accepted) && !isEnding)
    return `network ${network.name} is not accepted: ${Accepted.message}`;
  if (hasStarted(task)) return undefined;
  // Accepted names a loss first, and the task's pods would lack the refused objects.
  if (network.grants?.refusal !== undefined) return network.grants.refusal;
  const subjects = subjectsOf(facts, task);
  const { changesKey, repairs, onlyReads } = traitsOf(task.spec);
  const isDown = subjects.every(({ pod }) => pod?.ready !== true);
  if (changesKey && isDown) return `${task.spec.member} must be ready first`;
  // A rollout or a join may be waiting for the very member that the task repairs.
  const isBroken = isDown || isReportedHalted(facts) || subjects.some(cannotSync);
  // A Snapshot is the only way to get blocks from the claim of a validator without a key, or of a pruned survivor.
  const isKeyless = isDown && subjects.every((each) => lacksKey(facts, each));
  const rescues = onlyReads && (isKeyless || needsCopy(facts));
  const isRepair = repairs === "Chain" || rescues || (isBroken && repairs === "Member");
  // The chain may take a day to remove a validator whose key is lost, and others may take longer to admit a new one.
  // An old manifest may stay until its owner corrects it.
  const awaitsPerson = network.status.conditions?.some(
    ({ reason }) => reason === "AwaitingAdmission" || reason === "SurplusNotNamed",
  );
  const awaitsOthers = Progressing.reason === "Scaling" && (awaitsPerson || hasLostKey(facts));
  if (Progressing.status === "True" && !isRepair && !awaitsOthers)
    return `network ${network.name} is not at rest: ${Progressing.message}`;
  return subjects
    .map((each) => whyNotStop(facts, task, each, "Soon"))
    .find((why) => why !== undefined);
}

/** Why the task may not stop this member; undefined if it may. `Soon` allows for a turn that is about to begin. */
export function whyNotStop(
  all: Facts,
  { spec, status }: TimeCoinTask,
  subject: MemberFacts,
  when: "Now" | "Soon" = "Now",
): string | undefined {
  if (spec.successor !== undefined) return whyNotEnd(all, subject);
  const { network } = all;
  const facts = { ...all, network: { ...network, status: { ...network.status, task: undefined } } };
  const { member, pod, claim } = subject;
  const quorate = quorateState(facts, healthOf(facts));
  const isRunning = pod?.running === true;
  // A pod that waits for a lost claim has no copy of it.
  const [risk] = claim === undefined && !isRunning ? [] : risksOf(facts, subject);
  if (risk !== undefined) return `${member.name} is left alone: ${risk}`;
  const fault = nextKeyFault(facts, subject, subject.nextIdentity);
  const { changesKey, replacesChain, onlyReads, movesData } = traitsOf(spec);
  if (changesKey && fault !== undefined) return fault;
  const { isEmpty = false, keepsOldChain = false } = status.plan ?? {};
  const losesData = replacesChain && needsOtherCopy(facts, subject) && !isEmpty && !keepsOldChain;
  if (losesData && mayBeLastCopy(facts, subject))
    return `${member.name} may have the last copy of the old blocks now. It waits until an archive has them`;
  if (losesData && quorate.status !== "True")
    return `the data of ${member.name} is deleted only while blocks are decided, because else it may have the only copy of a block: ${quorate.message}. A new Restore without newClaim sets the old chain aside instead`;
  // A pod that is down for a moment would come back. A backup keeps it down, so that is checked like a stop.
  if (!isRunning && (!onlyReads || isMeantDown(facts, subject))) return undefined;
  if (network.spec.suspend) return `${member.name} is being suspended`;
  if (onlyReads && needsCopy(facts)) return undefined;
  if ((keepsOldChain || movesData) && isReportedHalted(facts)) return undefined;
  if (replacesChain && pod?.ready === false && cannotSync(subject)) return undefined;
  // Its container runs for a moment between two crashes.
  if (!onlyReads && pod?.ready === false && hasFullDisk(facts, subject)) return undefined;
  // On a halted chain, a validator without its sign state cannot sign. So stopping it loses no vote.
  const isLost = validResponse(facts, subject, FRESH_MS)?.isStateLost === true;
  if (isLost && quorate.status !== "True") return undefined;
  const stop = mayStop(facts, subject, quorate);
  if (stop.allowed) return undefined;
  if (when === "Soon" && isTurnNext(facts, stop.state)) return undefined;
  const other = isRunning ? "" : `. To back up ${member.name} while it is down, fence it first`;
  return `${stop.state.message}${other}`;
}

/** A party cannot show that its partners have the blocks. So its claim is given up only if the volume is gone. */
export const needsOtherCopy = (facts: Facts, { claim }: MemberFacts): boolean =>
  claim !== undefined && !(takesTurns(facts) && claim.isLost === true);

/** A chain that ends needs no quorum. But a pod with the last copy of a claim or key may be what saves the chain. */
export function whyNotEnd(facts: Facts, subject: MemberFacts): string | undefined {
  const { member, pod, claim } = subject;
  const [risk] =
    pod?.running === true || claim?.deleting === true
      ? risksOf(facts, subject)
      : signerRisks(facts, subject);
  return (
    risk &&
    `${member.name} is left alone: ${risk}, and pod ${podsAtRisk(facts, subject).join(" or ")} may hold the last copy. Save it (docs/incidents/README.md), or delete that pod`
  );
}

/** The member stays down with or without a task: the spec says so, or the member has no key to start with. */
export function isMeantDown(facts: Facts, subject: MemberFacts): boolean {
  const { spec } = facts.network;
  if (spec.suspend || isFenced(spec, subject.member)) return true;
  return subject.pod?.running !== true && lacksKey(facts, subject);
}

/** The members respond, and report that no block is decided. A short pause does not count. */
export const isReportedHalted = (facts: Facts): boolean =>
  reportedQuorate(facts, healthOf(facts)).status === "False";

/** The message of Progressing while a task holds the permit. */
export function progressOf(facts: Facts, permit: TaskPermit): string {
  const { name, uid, action, members, held } = permit;
  const holder = facts.tasks.find((each) => each.uid === uid);
  const state = holder?.status.conditions?.find(({ type }) => type === "Complete");
  const what = `${action} of ${members.join(", ")}`;
  const reported =
    holder === undefined
      ? `is deleted or has finished. ${whyKept(facts, permit)}`
      : state?.reason === "Failed"
        ? `has failed (${what}): ${state.message}`
        : `runs: ${what}`;
  return [`task ${name} ${reported}`, ...rpcWarnings(facts, held)].join(". ");
}

/** A permit outlives its task while a worker pod exists, or a key change may be in flight. */
function whyKept({ workers }: Facts, { uid, members, endsAt }: TaskPermit): string {
  const worker = workers.find(({ task }) => task === uid);
  return worker === undefined
    ? `The change of the key may be on its way to the chain. So ${members.join(", ")} keeps both keys, and other changes wait, until ${endsAt}`
    : `The network waits until its pod ${worker.name} is gone`;
}

/** A warning if stopping these members leaves the RPC Service without endpoints. */
export function rpcWarnings({ network, members }: Facts, stopped: readonly string[]): string[] {
  const servers = members
    .filter(({ member }) => servesRpc(network.spec, member))
    .map(({ member }) => member.name);
  const isDown = servers.length > 0 && servers.every((name) => stopped.includes(name));
  return isDown && network.spec.expose.rpc.servedBy !== "All"
    ? [`RPC is down while ${servers.join(", ")} is stopped, because no other full node serves it.`]
    : [];
}
