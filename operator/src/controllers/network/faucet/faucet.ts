/** Performs the actions of plan/faucet/propose.ts. */

import type { FaucetStatus } from "../../../api/faucet-spec.ts";
import { faucetObjects, faucetUrlOf } from "../../../desired/faucet/faucet.ts";
import { refillTermsOf, reportFunds, updateFaucetStatus } from "../../../plan/faucet/faucet.ts";
import type { NetworkView } from "../../shared/build.ts";
import { contextOf } from "../../shared/build.ts";
import type { NetworkObject, ReconcileOptions } from "../../shared/options.ts";
import type { Work } from "../apply.ts";
import { applyOne } from "../apply.ts";
import { remove } from "../prune.ts";
import { describeFaucetFailure, retryForFaucet } from "./failures.ts";
import { createAccount } from "./faucet-key.ts";
import { faucetPaceKey, listFaucetObjects } from "./read-faucet.ts";
import { Refill } from "./refill.ts";

/** Never throws. Returns the planned status of the faucet, with the results of its actions. */
export async function performFaucetActions(
  options: ReconcileOptions,
  view: NetworkView,
  work: Work,
): Promise<FaucetStatus | undefined> {
  const { network, faucet: { reading } = {} } = view.facts;
  const results = await perform(options, view, work).catch((error: unknown) =>
    describeFaucetFailure(options, network, error),
  );
  const status = results ? updateFaucetStatus(work.decision.faucet, results) : work.decision.faucet;
  if (network.spec.faucet === undefined) options.faucetChecks.delete(network.uid);
  if (reading !== undefined && status !== undefined) {
    options.faucetChecks.set(network.uid, { inputs: reading.inputs, status });
    options.pace.note(faucetPaceKey(network));
  }
  return status;
}

async function perform(
  options: ReconcileOptions,
  view: NetworkView,
  { decision, object }: Work,
): Promise<FaucetStatus | undefined> {
  if (decision.removeFaucet) await removeFaucet(options, view, object);
  const { network, genesis, faucet: { reading } = {} } = view.facts;
  const { faucet } = network.spec;
  if (!decision.keepFaucet || faucet === undefined || genesis.state !== "Present") return undefined;
  const context = contextOf(options, view);
  const genesisHash = genesis.genesis.hash;
  const account =
    reading?.account ??
    (await retryForFaucet(options, view, "create the faucet's key", () =>
      createAccount(options, context, object),
    ));
  const { address } = account;
  for (const manifest of faucetObjects(context, { faucet, genesisHash, address }).manifests)
    await applyOne(options, object, manifest);

  const { refillFaucet: step, faucet: planned } = decision;
  const client = options.collector.clientOf(view.key);
  if (step === undefined || client === undefined || reading?.funds === undefined)
    return planned && { ...planned, url: faucetUrlOf(network), address };
  const terms = refillTermsOf(faucet);
  const refill = new Refill(options, { context, object, client, genesisHash, account, terms });
  const outcome = await retryForFaucet(options, view, "refill the faucet", () =>
    refill.perform(step),
  );
  return outcome && reportFunds(faucet, reading.funds.balance, outcome, refill.record);
}

/** The key stays, with its coins and the record of its last refill. */
async function removeFaucet(
  options: ReconcileOptions,
  { facts }: NetworkView,
  object: NetworkObject,
): Promise<void> {
  for (const { kind, child } of listFaucetObjects(options, facts.network)) {
    const { uid = "", namespace, name, deletionTimestamp } = child.metadata;
    if (deletionTimestamp !== undefined) continue;
    const action = { what: `remove ${kind} ${namespace}/${name}`, intent: uid };
    await options.backoff.run(action, () => remove(options, kind, { child, object }));
  }
}
