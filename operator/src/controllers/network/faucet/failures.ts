/** Retries the faucet's requests, and turns their failures into its status. */

import { reasonOf } from "@timecoin/protocol/types/errors";
import { isOperatingError } from "@timecoin/sdk/client/node-pool";
import type { FaucetStatus } from "../../../api/faucet-spec.ts";
import type { TimeCoinNetwork } from "../../../api/network.ts";
import { KubeError } from "../../../kube/errors.ts";
import { describeRefusal, isRefusal } from "../../../kube/refusal.ts";
import type { Observation } from "../../../observe/observation.ts";
import { notReady } from "../../../plan/faucet/faucet.ts";
import type { ReconcileOptions } from "../../shared/options.ts";

export const retryForFaucet = <T>(
  { backoff }: ReconcileOptions,
  { key, facts: { network } }: Observation,
  what: string,
  step: () => Promise<T>,
): Promise<T> =>
  backoff.run(
    {
      what: `${what} of network ${key}`,
      intent: `${network.uid}/${network.generation}`,
      maxPauseMs: 60_000,
    },
    step,
  );

/** A failure of the API server leaves the status as it is. The backoff turns it into a refusal once it lasts. */
export function describeFaucetFailure(
  { faucetChecks }: ReconcileOptions,
  network: TimeCoinNetwork,
  error: unknown,
): FaucetStatus {
  const before = faucetChecks.get(network.uid)?.status ?? network.status.faucet;
  if (error instanceof KubeError && !isRefusal(error) && before !== undefined) return before;
  if (isOperatingError(error))
    return notReady("WaitingForChain", `a member failed: ${error.message}`);
  return notReady("Refused", isRefusal(error) ? describeRefusal(error) : reasonOf(error));
}
