/**
 * Ends this process in the middle of whatever it does, and puts a new one of the same program in its place: same pid,
 * no memory, no connection. The kubelet would let a container that ends wait for minutes where that happens again and
 * again, as it does while the API server is starved.
 */
import { randomUUID } from "node:crypto";

const IDENTITY = "TIMECOIN_OPERATOR_IDENTITY";

/**
 * Under which the process holds its Lease: the instance and a random part. It keeps it when it starts again, so it need
 * not wait until its own Lease has expired.
 */
export function ownIdentity(instance: string): string {
  const before = process.env[IDENTITY] ?? "";
  const identity = before.startsWith(`${instance}_`) ? before : `${instance}_${randomUUID()}`;
  process.env[IDENTITY] = identity;
  return identity;
}

export function startAnew(): void {
  const args = [process.execPath, ...process.execArgv, ...process.argv.slice(1)];
  process.execve?.(process.execPath, args, process.env);
}
