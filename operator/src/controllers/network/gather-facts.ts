/** The steps before the plan: observe, build and the dry run. Nothing is written. */

import type { TimeCoinNetwork } from "../../api/network.ts";
import type { Observation } from "../../observe/observation.ts";
import { observeForPlan } from "../../observe/observe.ts";
import type { Facts } from "../../plan/facts.ts";
import { plan } from "../../plan/plan.ts";
import { hasNeverStarted, isReportedRefused } from "../../plan/validation/spec-checks.ts";
import type { NetworkView } from "../shared/build.ts";
import { build } from "../shared/build.ts";
import type { NetworkObject, ReconcileOptions } from "../shared/options.ts";
import { readBucketFacts } from "./backup/read-bucket-facts.ts";
import { readFaucet } from "./faucet/read-faucet.ts";
import { recallRoute } from "./http-route.ts";

/** After a slower read of the faucet or the bucket, the members are observed again, so that the plan sees them fresh. */
const SLOW_READ_MS = 500;

/** Undefined until the members have been probed once. */
export async function gatherFacts(
  options: ReconcileOptions,
  network: TimeCoinNetwork,
  object: NetworkObject,
): Promise<NetworkView | undefined> {
  // A spec may stay refused for days. Until it is accepted, its keys and genesis are not requested.
  if (isReportedRefused(network)) {
    const cached = await observeForPlan(options, network, "Stores");
    if (cached !== undefined && hasNeverStarted(cached.facts)) {
      const view = await buildAndValidate(
        options,
        cached,
        await readServices(options, cached, object),
      );
      if (plan(view.facts).isHeld) return view;
    }
  }
  const first = await observeForPlan(options, network, "Everything");
  if (first === undefined) return undefined;
  const startMs = options.clock.monotonicMs();
  const services = await readServices(options, first, object);
  const isSlow = options.clock.monotonicMs() - startMs > SLOW_READ_MS;
  const observation = isSlow ? await observeForPlan(options, network, "Everything") : first;
  return observation && (await buildAndValidate(options, observation, services));
}

/** No key is optional, so the compiler demands a reader for each. */
type ServiceFacts = Required<Pick<Facts, "faucet" | "route" | "bucket">>;

/** These readers remember their last result, and turn a failure into a fact, so that it holds up nothing else. */
async function readServices(
  options: ReconcileOptions,
  observation: Observation,
  object: NetworkObject,
): Promise<ServiceFacts> {
  return {
    faucet: await readFaucet(options, observation),
    route: recallRoute(options, observation),
    bucket: await readBucketFacts(options, observation, object),
  };
}

async function buildAndValidate(
  options: ReconcileOptions,
  observation: Observation,
  services: ServiceFacts,
): Promise<NetworkView> {
  const built = build(options, observation);
  const refusal = await options.dryRun.refusalOf(options, built);
  return { ...built, facts: { ...built.facts, ...services, refusal } };
}
