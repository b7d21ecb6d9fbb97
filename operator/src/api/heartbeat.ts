/** Detects a stale status, which no operator is keeping up to date. */
import type { NetworkStatus } from "./network-status.ts";

/** The operator writes the status once a minute. */
const STALE_MS = 150_000;

/** A time far in the future means that a clock is wrong, so it is not fresh either. */
export const isFresh = (observedAt: string, nowMs: number): boolean =>
  Math.abs(nowMs - Date.parse(observedAt)) <= STALE_MS;

/**
 * The generation that the status's figures reflect. If the operator cannot read a spec, it reports that under the new
 * `observedGeneration`, but leaves the figures and Progressing unchanged.
 */
export function reportedGeneration({ observedGeneration = 0, conditions }: NetworkStatus): number {
  const progressing = conditions?.find(({ type }) => type === "Progressing");
  return Math.min(observedGeneration, progressing?.observedGeneration ?? observedGeneration);
}
