/**
 * Replaces this process immediately with a new one of the same program: same pid, no state, no connections. Exiting
 * instead would trigger the kubelet's crash back-off of minutes if it happens repeatedly, as it does while the API
 * server is overloaded.
 */
import { randomUUID } from "node:crypto";

const IDENTITY = "TIMECOIN_OPERATOR_IDENTITY";

/**
 * The holder identity for the Lease: the instance and a random suffix. It survives a restart in place, so the new
 * process need not wait for its own Lease to expire.
 */
export function ownIdentity(instance: string): string {
  const before = process.env[IDENTITY] ?? "";
  const identity = before.startsWith(`${instance}_`) ? before : `${instance}_${randomUUID()}`;
  process.env[IDENTITY] = identity;
  return identity;
}

export function restartInPlace(): void {
  const args = [process.execPath, ...process.execArgv, ...process.argv.slice(1)];
  process.execve?.(process.execPath, args, process.env);
}
