/**
 * Decides when a status is written. What programs wait for is written at once: a transition, a permit, the observed
 * generation, the number of validators. Other counts, messages and the height change constantly. They are written once
 * a minute at rest, and every five seconds during a change (less often while a large network starts). The write once a
 * minute is also a heartbeat: `observedAt` distinguishes an unchanged status from an abandoned one.
 */

import type { NetworkStatus } from "../api/network-status.ts";
import type { NodeStatus } from "../api/node.ts";
import type { Facts, MemberFacts } from "../plan/facts.ts";
import { isStuck, takesPart } from "../plan/health/failing.ts";
import type { Assessment } from "./conditions.ts";
import { SLOW } from "./summary.ts";

const REST_MS = 60_000;
const PROGRESS_MS = 5_000;
/** Fifty validators that start are counted every 20 s. */
const COUNT_MS_PER_VALIDATOR = 400;
/** How long the start of a network may take before each member says what it waits for: 16 s for 4 members, 200 s for 50. */
const START_MS_PER_MEMBER = 4_000;
const LONGEST_START_MS = 200_000;
const STATUSES_PER_RECONCILE = 4;

/** Whether `next` should replace `previous` at `nowMs` (epoch). */
export function networkStatusIsDue(
  previous: NetworkStatus,
  next: NetworkStatus,
  nowMs: number,
): boolean {
  if (previous.observedAt === undefined || !sameJson(urgent(previous), urgent(next))) return true;
  const progressing = next.conditions?.find(({ type }) => type === "Progressing");
  const starting = progressing?.reason === "Creating" ? (next.quorum?.total ?? 0) : 0;
  const busyMs = Math.min(REST_MS, Math.max(PROGRESS_MS, COUNT_MS_PER_VALIDATOR * starting));
  const pauseMs = progressing?.status === "True" ? busyMs : REST_MS;
  return nowMs - Date.parse(previous.observedAt) >= pauseMs;
}

/** Nodes are written on transitions only. */
export const nodeStatusIsDue = (previous: NodeStatus, next: NodeStatus): boolean =>
  !sameJson(previous, next);

/**
 * The due member statuses that this reconcile writes. Writes are rate-limited and delay the next decision, so a network
 * that is not Ready writes only four. A Ready one writes all, before it reports Ready. The clock picks the starting
 * point, so that members which change constantly cannot starve the others.
 */
export function writtenNow<T>(
  due: readonly T[],
  { conditions }: Assessment,
  nowMs: number,
): readonly T[] {
  if (conditions.Ready.status === "True") return due;
  const first = Math.floor(nowMs) % due.length;
  return [...due.slice(first), ...due.slice(0, first)].slice(0, STATUSES_PER_RECONCILE);
}

/**
 * Whether the first status of a starting member can be deferred. It is written once the member works or fails, the
 * network is Ready or refused, or the start has taken too long. An absent status claims nothing, so it hides no
 * failure.
 */
export function firstStatusWaits(
  facts: Facts,
  subject: MemberFacts,
  assessment: Assessment,
): boolean {
  const { Accepted, Ready, Quorate } = assessment.conditions;
  if (subject.node?.status.conditions !== undefined) return false;
  if (Accepted.status !== "True" || facts.network.spec.suspend) return false;
  if (Ready.status === "True" || Ready.reason === "MemberFailing") return false;
  const reported = facts.network.status.conditions?.find(({ type }) => type === "Accepted");
  const lastedMs =
    reported?.status === "True" ? facts.nowMs - Date.parse(reported.lastTransitionTime) : 0;
  if (lastedMs >= Math.min(LONGEST_START_MS, START_MS_PER_MEMBER * facts.members.length))
    return false;
  const works = takesPart(assessment.health, subject) && Quorate.reason !== "NotStarted";
  return !works && !failsToStart(subject);
}

function failsToStart(subject: MemberFacts): boolean {
  const { pod, workload, response } = subject;
  if (pod === undefined) return workload?.observed === true;
  return pod.deleting || pod.restarts > 0 || isStuck(subject) || response?.isStateLost === true;
}

const urgent = ({ chain, conditions = [], ...rest }: NetworkStatus) => ({
  observedGeneration: rest.observedGeneration,
  // The pace is measured from one write to the next, so it must not cause one.
  doing: rest.doing === SLOW ? "Complete" : rest.doing,
  validators: rest.quorum?.total,
  consortium: rest.consortium && {
    turn: rest.consortium.turn,
    proposals: rest.consortium.proposals,
    parties: rest.consortium.parties.map((party) => ({ ...party, signing: undefined })),
  },
  version: rest.version,
  upgrade: rest.upgrade,
  rules: rest.rules && { ...rest.rules, waiting: rest.rules.waiting !== undefined },
  votes: rest.votes?.map((vote) => ({ ...vote, waiting: vote.waiting !== undefined })),
  votedOut: rest.votedOut,
  voidKeyLost: rest.voidKeyLost,
  pinnedImages: rest.pinnedImages,
  exemptReferences: rest.exemptReferences,
  disruptions: rest.disruptions,
  experiment: rest.experiment,
  task: rest.task,
  signers: rest.signers,
  pruning: rest.storage?.pruning,
  expiresAt: rest.expiresAt,
  endpoints: rest.endpoints,
  httpRoute: rest.httpRoute,
  hasSharedAddress: rest.sharedAddress !== undefined,
  // The message of a ready faucet has its balance.
  faucet: rest.faucet && {
    ...rest.faucet,
    balance: undefined,
    message: rest.faucet.ready ? "" : rest.faucet.message,
  },
  // The last shipped block, the lag and the loaded blocks change every few seconds.
  backup: rest.backup && {
    ...rest.backup,
    shipped: rest.backup.shipped !== undefined,
    latestTime: undefined,
    loading: rest.backup.loading && { failure: rest.backup.loading.failure },
    continuous: rest.backup.continuous && {
      isBusy: rest.backup.continuous.makesFullBackup,
      hasProblem: rest.backup.continuous.message !== undefined,
    },
  },
  restorable: rest.restorable,
  restore: rest.restore,
  copiedFrom: rest.copiedFrom,
  storedKeys: rest.storedKeys,
  revoked: rest.revoked,
  nextSteps: rest.nextSteps,
  isChainFixed: chain !== undefined,
  genesisHash: chain?.genesisHash,
  conditions: conditions.map(({ type, status, reason, message }) => ({
    type,
    status,
    reason,
    // Two messages are urgent: that about the spec, which its author waits for, and the list of pods that must not be
    // deleted.
    message: type === "Accepted" || reason === "DataAtRisk" ? message : "",
  })),
});

export function sameJson(a: unknown, b: unknown): boolean {
  if (Array.isArray(a) && Array.isArray(b)) {
    return a.length === b.length && a.every((item, i) => sameJson(item, b[i]));
  }
  if (!isRecord(a) || !isRecord(b)) return a === b;
  const keys = new Set([...Object.keys(a), ...Object.keys(b)]);
  return [...keys].every((key) => sameJson(a[key], b[key]));
}

const isRecord = (value: unknown): value is Record<string, unknown> =>
  typeof value === "object" && value !== null && !Array.isArray(value);
