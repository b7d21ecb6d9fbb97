/**
 * When a status is worth a write. What programs wait for is, at once: a condition that turns, a permit, the
 * generation that was seen, the number of validators. Other counts, messages and the height move all the time; they are written once a
 * minute at rest, and every five seconds while something is in progress and people watch. The write once a
 * minute is also the heartbeat: `observedAt` tells a status that nobody keeps from one that does not change.
 */
import type { NetworkStatus } from "../api/network-status.ts";
import type { NodeStatus } from "../api/node.ts";

const REST_MS = 60_000;
const PROGRESS_MS = 5_000;

/** Whether `next` should replace `previous` at `nowMs` (epoch). */
export function networkStatusIsDue(
  previous: NetworkStatus,
  next: NetworkStatus,
  nowMs: number,
): boolean {
  if (previous.observedAt === undefined || !sameJson(urgent(previous), urgent(next))) return true;
  const progressing = next.conditions?.find(({ type }) => type === "Progressing");
  const pauseMs = progressing?.status === "True" ? PROGRESS_MS : REST_MS;
  return nowMs - Date.parse(previous.observedAt) >= pauseMs;
}

/** Nodes are written on transitions only. */
export const nodeStatusIsDue = (previous: NodeStatus, next: NodeStatus): boolean =>
  !sameJson(previous, next);

const urgent = ({ chain, conditions = [], ...rest }: NetworkStatus) => ({
  observedGeneration: rest.observedGeneration,
  validators: rest.quorum?.total,
  version: rest.version,
  upgrade: rest.upgrade,
  disruptions: rest.disruptions,
  experiment: rest.experiment,
  task: rest.task,
  expiresAt: rest.expiresAt,
  endpoints: rest.endpoints,
  isChainFixed: chain !== undefined,
  genesisHash: chain?.genesisHash,
  conditions: conditions.map(({ type, status, reason, message }) => ({
    type,
    status,
    reason,
    // The message about the spec: what its author waits for while correcting it.
    message: type === "Accepted" ? message : "",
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
