// Detects whether CAP_SYS_RESOURCE is missing from the bounding set. Some sandboxes remove it, and
// a privileged container then starts only if the runtime omits that capability.
import { existsSync, readFileSync } from "node:fs";

/** Its number in linux/capability.h. */
const capSysResource = 24n;

/** Whether the text of /proc/self/status has the capability in its bounding set. */
export function boundingSetHasSysResource(procStatus: string): boolean {
  const match = /^CapBnd:\s*([0-9a-f]+)$/m.exec(procStatus);
  if (match?.[1] === undefined) return true;
  return ((BigInt(`0x${match[1]}`) >> capSysResource) & 1n) === 1n;
}

/** Whether the runtime wrapper is needed: Linux, and the capability is missing. */
export function lacksSysResource(): boolean {
  if (!existsSync("/proc/self/status")) return false;
  return !boundingSetHasSysResource(readFileSync("/proc/self/status", "utf8"));
}
