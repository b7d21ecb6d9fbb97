/**
 * How old the operator's knowledge of a key Secret may be. Secrets are read one by one, so fifty members would cost
 * ten requests a second. A large network is read less often while the operator stops none of its members. Pure.
 */

import type { TimeCoinNetwork } from "../../api/network.ts";

export const YOUNG_KEY_MS = 5_000;
const MS_PER_MEMBER = 600;
const OLDEST_MS = 30_000;

/** Example: 5 s for up to 8 members, 30 s for 50, and 5 s for all as soon as a member may be stopped. */
export function maxKeyAgeMs(network: TimeCoinNetwork, members: number): number {
  if (!stopsNobody(network)) return YOUNG_KEY_MS;
  return Math.min(OLDEST_MS, Math.max(YOUNG_KEY_MS, MS_PER_MEMBER * members));
}

/** A stop follows a new spec, a permit, an experiment, a suspension, a step of scaling or an expiry. */
function stopsNobody({ generation, spec, status }: TimeCoinNetwork): boolean {
  const doing = status.conditions?.find(({ type }) => type === "Progressing")?.reason;
  return (
    status.observedGeneration === generation &&
    (status.disruptions ?? []).length === 0 &&
    status.experiment === undefined &&
    (doing === "Creating" || doing === "Complete") &&
    !spec.suspend &&
    spec.ttl === undefined
  );
}
