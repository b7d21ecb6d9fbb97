/** Reads the faucet's objects, and at intervals its key and its coins. */

import { isNotShown } from "@timecoin/sdk/client/error-code";
import type { RpcClient } from "@timecoin/sdk/client/rpc-client";
import { ask } from "@timecoin/sdk/client/rpc-client";
import { z } from "zod";
import type { KubeObject } from "../../../api/manifest.ts";
import type { TimeCoinNetwork } from "../../../api/network.ts";
import { faucetImageOf, faucetObjects } from "../../../desired/faucet/faucet.ts";
import { FAUCET_LABEL } from "../../../desired/labels.ts";
import { faucetName } from "../../../desired/names.ts";
import { findPodRefusal } from "../../../observe/deployment-facts.ts";
import { podFactsOf } from "../../../observe/object-facts.ts";
import type { Observation } from "../../../observe/observation.ts";
import type { ChildKind } from "../../../observe/stores.ts";
import { childOf } from "../../../observe/stores.ts";
import { awaitsCrd } from "../../../plan/facts.ts";
import type {
  FaucetAccount,
  FaucetFacts,
  FaucetFunds,
  FaucetReading,
} from "../../../plan/faucet/facts.ts";
import { whyFaucetCannotRun } from "../../../plan/faucet/faucet.ts";
import { faucetCheckMs } from "../../../plan/faucet/propose.ts";
import { healthOf, reportedQuorate } from "../../../plan/health/health.ts";
import { contextOf } from "../../shared/build.ts";
import type { ReconcileOptions } from "../../shared/options.ts";
import { describeFaucetFailure, retryForFaucet } from "./failures.ts";
import { readAccount } from "./faucet-key.ts";

/** The policy goes last, so that it outlasts the pod's Service. */
const KINDS_OF_FAUCET = ["Deployment", "Service", "NetworkPolicy"] as const;

const Balance = z.object({
  satoshi: z
    .string()
    .regex(/^\d{1,20}$/)
    .transform(BigInt),
});
const Found = z.object({ status: z.enum(["pending", "final"]) });

export const listFaucetObjects = (
  { reflectors }: ReconcileOptions,
  network: TimeCoinNetwork,
): readonly { readonly kind: ChildKind; readonly child: KubeObject }[] =>
  KINDS_OF_FAUCET.flatMap((kind) => {
    const child = childOf(reflectors[kind], network, faucetName(network.name));
    return child === undefined ? [] : [{ kind, child }];
  });

/** The key of the faucet's readings in `options.pace`. */
export const faucetPaceKey = ({ uid }: TimeCoinNetwork): string => `faucet of ${uid}`;

/** Never throws. */
export async function readFaucet(
  options: ReconcileOptions,
  observation: Observation,
): Promise<FaucetFacts> {
  const { reflectors, faucetChecks, pace } = options;
  const { facts } = observation;
  const { network, genesis, leftovers } = facts;
  const objects = listFaucetObjects(options, network).map(({ child }) => child);
  const last = faucetChecks.get(network.uid);
  const known = { hasObjects: objects.length > 0, last: last?.status };
  if (network.spec.faucet === undefined) return known;
  const pods = reflectors.Pod.store
    .byLabel(FAUCET_LABEL, network.name)
    .filter(({ metadata }) => metadata.namespace === network.namespace);
  const isQuorate = reportedQuorate(facts, healthOf(facts)).status === "True";
  const inputs = JSON.stringify([
    [network.generation, genesis.state, isQuorate, faucetImageOf(network)],
    [awaitsCrd(network), leftovers.length, network.grants?.refusal],
    [...objects, ...pods].map(({ metadata }) => metadata.resourceVersion),
  ]);
  const isDue = pace.isDue(faucetPaceKey(network), faucetCheckMs(last?.status));
  if (last?.inputs === inputs && !isDue) return known;
  const podRefusal = findPodRefusal(objects.find(({ kind }) => kind === "Deployment"));
  const ofPods = { inputs, pods: pods.map(podFactsOf), podRefusal };
  const isServing = isQuorate && !network.spec.suspend && ofPods.pods.some(({ ready }) => ready);
  const ofAccount = await readAccountAndFunds(options, observation, isServing);
  return { ...known, reading: { ...ofPods, ...ofAccount } };
}

async function readAccountAndFunds(
  options: ReconcileOptions,
  observation: Observation,
  isServing: boolean,
): Promise<Pick<FaucetReading, "account" | "templateHash" | "funds" | "failure">> {
  const { facts, key } = observation;
  const { network, genesis } = facts;
  const { faucet } = network.spec;
  if (faucet === undefined || genesis.state !== "Present" || whyFaucetCannotRun(facts, faucet))
    return {};
  const context = contextOf(options, observation);
  const genesisHash = genesis.genesis.hash;
  let account: FaucetAccount | undefined;
  try {
    account = await retryForFaucet(options, observation, "read the faucet's key", () =>
      readAccount(options, context, genesisHash),
    );
    if (account === undefined) return {};
    const found = account;
    const { templateHash } = faucetObjects(context, {
      faucet,
      genesisHash,
      address: found.address,
    });
    const client = isServing ? options.collector.clientOf(key) : undefined;
    const funds =
      client &&
      (await retryForFaucet(options, observation, "read the faucet's coins", () =>
        readFunds(client, found),
      ));
    return { account, templateHash, funds };
  } catch (error) {
    return { account, failure: describeFaucetFailure(options, network, error) };
  }
}

async function readFunds(
  client: RpcClient,
  { address, refill }: FaucetAccount,
): Promise<FaucetFunds> {
  const found =
    refill?.hex === undefined
      ? undefined
      : await ask(client, "gettransaction", { txid: refill.txid }, Found).catch(
          (error: unknown) => {
            if (!isNotShown(error)) throw error;
          },
        );
  // Read afterwards, so that it includes a payment that was just seen to be final.
  return { payment: found?.status, balance: await readBalance(client, address) };
}

export async function readBalance(client: RpcClient, address: string): Promise<bigint> {
  return (await ask(client, "getbalance", { address }, Balance)).satoshi;
}
