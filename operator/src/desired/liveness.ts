/** The timing of the liveness probes of members, signers and the faucet. */

export interface Liveness {
  readonly periodSeconds: number;
  readonly timeoutSeconds: number;
  readonly failureThreshold: number;
}

/**
 * A container is killed after ten minutes without any response. A response that is minutes late counts, because a
 * restart takes even more CPU time from a busy machine. A port that refuses connections fails within a minute.
 */
export const LIVENESS: Liveness = { periodSeconds: 30, timeoutSeconds: 300, failureThreshold: 2 };

/**
 * Any change of a template replaces its pod, which an upgrade of the operator must not do. So a stored template keeps
 * the timing of 0.3.0 until it changes for another reason.
 */
export function withLiveness<T extends { readonly templateHash: string }>(
  earlier: Liveness,
  storedHash: string | undefined,
  build: (liveness: Liveness) => T,
): T {
  const unchanged = build(earlier);
  return unchanged.templateHash === storedHash ? unchanged : build(LIVENESS);
}
