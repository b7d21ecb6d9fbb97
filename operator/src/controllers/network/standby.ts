/**
 * The reconcile of an operator that waits for the Lease. It only warms the caches of public keys, workloads and
 * responses, so that its first reconcile as the leader is fast. The leader checks the age of each key and response
 * (docs/design/operator.md#standby).
 */

import { parseNetwork, type TimeCoinNetwork } from "../../api/network.ts";
import type { Reconcile } from "../../kube/controller/controller.ts";
import { GenesisReader } from "../../observe/keys/genesis-reader.ts";
import type { ObserveOptions } from "../../observe/observation.ts";
import { observe, targetsOf } from "../../observe/observe.ts";
import { isReportedRefused } from "../../plan/validation/spec-checks.ts";
import type { BuildOptions } from "../shared/build.ts";
import { build } from "../shared/build.ts";

interface StandbyOptions extends ObserveOptions, BuildOptions {
  readonly operatorClass: string;
}

/** The reconcile function of the standby. Once `ended` has aborted, the collector is the leader's alone. */
export function standbyReconcile(options: StandbyOptions, ended: AbortSignal): Reconcile {
  const { collector, reflectors, operatorClass } = options;
  // A GenesisReader remembers each genesis, so that a deleted one can be restored. The present leader may delete one
  // on purpose. So the standby has its own reader, and what that remembers is never restored.
  const reading = { ...options, genesisReader: new GenesisReader() };
  return async (key) => {
    if (ended.aborted) return {};
    const parsed = parseNetwork(reflectors.TimeCoinNetwork.store.get(key));
    if (!parsed.ok || !isServed(parsed.network, operatorClass)) {
      collector.forget(key);
      return {};
    }
    const view = build(options, await observe(reading, parsed.network, "Everything"));
    if (ended.aborted) return {};
    collector.track(key, targetsOf(view));
    collector.attend(key, isAtRest(parsed.network) ? "Relaxed" : "Attentive");
    return {};
  };
}

const isServed = (network: TimeCoinNetwork, operatorClass: string): boolean =>
  !network.deleting && network.spec.operatorClass === operatorClass && !isReportedRefused(network);

/** Derived from the status that the leader has written. */
const isAtRest = ({ status }: TimeCoinNetwork): boolean =>
  status.conditions?.find(({ type }) => type === "Progressing")?.status === "False";
