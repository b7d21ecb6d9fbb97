/**
 * How stale the cached copy of a key Secret may be. The operator may not watch Secrets, so each read is a request. The
 * keys of a large network are read in turn, as long as no member may be stopped and nothing is known to be wrong
 * (docs/design/operator.md#cost).
 */

import { isFenced } from "../../api/lifecycle-spec.ts";
import type { TimeCoinNetwork } from "../../api/network.ts";
import type { PodFacts } from "../../plan/pod-facts.ts";

export const YOUNG_KEY_MS = 5_000;
/** Up to this many members, every key is read every YOUNG_KEY_MS. */
const SMALL_NETWORK = 8;
/** From the turn of one key to that of the next. */
const TURN_MS = 8_000;
const LONGEST_ROUND_MS = 600_000;
/** Of a member whose pod is missing or does not run. A lost key may be the cause. */
const WAITING_POD_MS = 30_000;

export interface KeyAgeContext {
  readonly network: TimeCoinNetwork;
  readonly member: { readonly name: string };
  readonly members: number;
  /** The member's position among them, from 0. */
  readonly place: number;
  readonly pod: Pick<PodFacts, "running" | "createdAtMs"> | undefined;
  /** Epoch. */
  readonly nowMs: number;
}

/** Example: of 50 members at rest each key is read once in 400 s. All are read every 5 s once a member may be stopped. */
export function maxKeyAgeMs(context: KeyAgeContext): number {
  const { network, member, members, place, pod, nowMs } = context;
  if (members <= SMALL_NETWORK || !stopsNobody(network) || isTroubled(network)) return YOUNG_KEY_MS;
  const roundMs = Math.min(LONGEST_ROUND_MS, TURN_MS * members);
  const sinceTurnMs = (nowMs - (roundMs * place) / members) % roundMs;
  // A new pod has mounted what the Secret holds now.
  const sincePodMs = Math.max(YOUNG_KEY_MS, nowMs - (pod?.createdAtMs || 0));
  // A fence may last for weeks.
  const waits = pod?.running !== true && !isFenced(network.spec, member);
  return Math.min(sinceTurnMs, sincePodMs, waits ? WAITING_POD_MS : roundMs);
}

/**
 * One lost key is seldom the only one, and a restored one must be noticed soon. A terminating Secret leaves Accepted
 * True.
 */
const isTroubled = ({ status: { conditions = [] } }: TimeCoinNetwork): boolean =>
  !conditions.some(({ type, status }) => type === "Accepted" && status === "True") ||
  conditions.some(({ reason }) => reason === "DataAtRisk");

/** A stop follows a new spec, a permit, an experiment, a task, a suspension, a step of scaling or an expiry. */
function stopsNobody({ generation, spec, status }: TimeCoinNetwork): boolean {
  const doing = status.conditions?.find(({ type }) => type === "Progressing")?.reason;
  return (
    status.observedGeneration === generation &&
    (status.disruptions ?? []).length === 0 &&
    status.experiment === undefined &&
    status.task === undefined &&
    (doing === "Creating" || doing === "Complete") &&
    !spec.suspend &&
    spec.ttl === undefined
  );
}
