/** What all parts of the chaos controller work with. */

import type { ExperimentSpec } from "@timecoin/chaos/plan/experiment";
import type { RunnerAnswer, RunnerRequest } from "@timecoin/chaos/plan/runner-protocol";
import type { TimeCoinChaos } from "../../api/chaos.ts";
import type { TimeCoinNetwork } from "../../api/network.ts";
import type { ReconcileOptions } from "../shared/options.ts";

export interface ChaosOptions
  extends Pick<
    ReconcileOptions,
    | "http"
    | "backoff"
    | "reflectors"
    | "events"
    | "clock"
    | "operator"
    | "operatorClass"
    | "namespaces"
  > {
  readonly askRunner: (
    address: string,
    request: RunnerRequest,
  ) => Promise<RunnerAnswer | undefined>;
}

/** An experiment that holds the permit of its network. */
export interface Run {
  readonly chaos: TimeCoinChaos;
  readonly spec: ExperimentSpec;
  readonly network: TimeCoinNetwork;
}
