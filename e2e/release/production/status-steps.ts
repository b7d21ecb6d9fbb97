// Reads a command out of a network's status, as an administrator does who knows nothing else.

import type { NetworkStatus } from "@timecoin/operator/api/network-status";
import type { NextAction } from "@timecoin/operator/api/next-steps";

/** The only file that the administrator has, besides the manifest and the bucket's credentials. */
export const IDENTITY_FILE = "identity.txt";

/** The command of this next step; undefined while the status does not offer the step. */
export function commandFor(
  { nextSteps = [] }: NetworkStatus,
  action: NextAction,
): string | undefined {
  const { message = "" } = nextSteps.find((step) => step.action === action) ?? {};
  const [command] = /kubectl timecoin .+? -n [a-z0-9-]+/.exec(message) ?? [];
  return command?.replace("--identity FILE", `--identity ${IDENTITY_FILE}`);
}
