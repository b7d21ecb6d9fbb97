/**
 * Keeps the faucet of spec.faucet: its key, its objects and its coins. Whatever fails here shows in status.faucet, and
 * in no condition of the network.
 */

import { formatTime } from "@timecoin/protocol/codec/amount";
import { reasonOf } from "@timecoin/protocol/types/errors";
import { isOperatingError } from "@timecoin/sdk/node-pool";
import {
  type FaucetSpec,
  type FaucetStatus,
  MAX_FAUCET_MESSAGE,
} from "../../../api/faucet-spec.ts";
import { rfc3339 } from "../../../api/rfc3339.ts";
import { faucetImageOf, faucetObjects, faucetUrlOf } from "../../../desired/faucet/faucet.ts";
import { FAUCET_LABEL } from "../../../desired/labels.ts";
import { faucetName } from "../../../desired/names.ts";
import { KubeError } from "../../../kube/errors.ts";
import { describeRefusal, isRefusal } from "../../../kube/refusal.ts";
import type { KubeObject } from "../../../kube/types.ts";
import { listIn, podFactsOf, textIn } from "../../../observe/object-facts.ts";
import { childOf } from "../../../observe/stores.ts";
import {
  type FaucetState,
  faucetFault,
  fundsState,
  notReady,
  podState,
  refillTermsOf,
} from "../../../plan/faucet/faucet.ts";
import { findsNoData } from "../../../plan/keys/custody.ts";
import { contextOf, type NetworkView } from "../../shared/build.ts";
import { awaitsCrd } from "../../shared/old-crd.ts";
import type { ReconcileOptions } from "../../shared/options.ts";
import { applyOne, type Work } from "../apply.ts";
import { remove } from "../prune.ts";
import { createAccount, readAccount } from "./faucet-key.ts";
import { Refill } from "./refill.ts";

/** The policy goes last, so that it outlasts the pod's Service. */
const KINDS_OF_FAUCET = ["Deployment", "Service", "NetworkPolicy"] as const;
/** Between two checks, unless an object changes. Each reads a Secret and calls a member. */
const CHECK_MS = 10_000;
const REFILLING_MS = 1_000;

/** When the next reconcile is due for the faucet's sake. */
export function faucetCheckMs(status: FaucetStatus | undefined): number {
  if (status === undefined) return Number.POSITIVE_INFINITY;
  return status.reason === "Refilling" ? REFILLING_MS : CHECK_MS;
}

type Check = FaucetState & Omit<FaucetStatus, keyof FaucetState>;

interface Subject extends Omit<Work, "refusals"> {
  readonly view: NetworkView;
  readonly faucet: FaucetSpec;
  readonly pods: readonly KubeObject[];
  /** Why nothing may be written; undefined if it may. */
  readonly idle: string | undefined;
}

const NOT_ACCEPTED = "the network is not Accepted";

export function whyIdle({ facts }: NetworkView, { decision }: Work): string | undefined {
  if (facts.network.spec.paused) return "spec.paused is set";
  const isHeld = decision.isHeld || awaitsCrd(facts.network) || facts.leftovers.length > 0;
  return isHeld ? NOT_ACCEPTED : undefined;
}

/** Never throws. Returns the faucet's status, or undefined if the spec has no faucet. */
export async function keepFaucet(
  options: ReconcileOptions,
  view: NetworkView,
  work: Work,
): Promise<FaucetStatus | undefined> {
  const { reflectors, faucetChecks, pace } = options;
  const { network, genesis } = view.facts;
  const { faucet } = network.spec;
  // A new pod would lack a refused pull Secret.
  const isRefused = network.grants?.refusal !== undefined && !network.spec.suspend;
  const idle = whyIdle(view, work) ?? (isRefused ? NOT_ACCEPTED : undefined);
  const children = KINDS_OF_FAUCET.flatMap((kind) => {
    const child = childOf(reflectors[kind], network, faucetName(network.name));
    return child === undefined ? [] : [{ kind, child }];
  });
  if (faucet === undefined) {
    faucetChecks.delete(network.uid);
    if (idle !== undefined) return children.length === 0 ? undefined : network.status.faucet;
    return await removeFaucet(options, children, work).then(() => undefined, failureOf);
  }
  const pods = reflectors.Pod.store
    .byLabel(FAUCET_LABEL, network.name)
    .filter(({ metadata }) => metadata.namespace === network.namespace);
  const inputs = JSON.stringify([
    [network.generation, idle, genesis.state, work.decision.findings.quorate.status],
    faucetImageOf(network),
    [...children.map(({ child }) => child), ...pods].map(
      ({ metadata }) => metadata.resourceVersion,
    ),
  ]);
  const last = faucetChecks.get(network.uid);
  const check = `faucet of ${network.uid}`;
  if (last?.inputs === inputs && !pace.isDue(check, faucetCheckMs(last.status))) return last.status;
  const before = last?.status ?? network.status.faucet;
  const found = await checkFaucet(options, { ...work, view, faucet, pods, idle }).catch(
    (error: unknown) => (isPassing(error) && before !== undefined ? before : failureOf(error)),
  );
  const status = { ...before, ...found, message: found.message.slice(0, MAX_FAUCET_MESSAGE) };
  faucetChecks.set(network.uid, { inputs, status });
  pace.note(check);
  return status;
}

/** The backoff turns a failure of the API server into a refusal once it lasts. */
const isPassing = (error: unknown): boolean => error instanceof KubeError && !isRefusal(error);

function failureOf(error: unknown): FaucetState {
  if (isOperatingError(error))
    return notReady("WaitingForChain", `a member failed: ${error.message}`);
  return notReady("Refused", isRefusal(error) ? describeRefusal(error) : reasonOf(error));
}

/** The key stays, with its coins and the record of its last refill. */
async function removeFaucet(
  options: ReconcileOptions,
  children: readonly {
    readonly kind: (typeof KINDS_OF_FAUCET)[number];
    readonly child: KubeObject;
  }[],
  { object }: Work,
): Promise<void> {
  for (const { kind, child } of children) {
    const { uid = "", namespace, name, deletionTimestamp } = child.metadata;
    if (deletionTimestamp !== undefined) continue;
    const action = { what: `remove ${kind} ${namespace}/${name}`, intent: uid };
    await options.backoff.run(action, () => remove(options, kind, { child, object }));
  }
}

async function checkFaucet(options: ReconcileOptions, subject: Subject): Promise<Check> {
  const { view, faucet, object, idle, decision } = subject;
  const { network, genesis } = view.facts;
  const fault = faucetFault(faucet, network.spec.chain.profile);
  if (fault !== undefined) return fault;
  if (genesis.state !== "Present" || findsNoData(view.facts))
    return notReady("WaitingForChain", "the network has no genesis");
  const genesisHash = genesis.genesis.hash;
  const context = contextOf(options, view);
  const attempt = <T>(what: string, step: () => Promise<T>): Promise<T> =>
    options.backoff.run(
      {
        what: `${what} of network ${view.key}`,
        intent: `${network.uid}/${network.generation}`,
        maxPauseMs: 60_000,
      },
      step,
    );
  const account = await attempt("keep the faucet's key", async () => {
    const found = await readAccount(options, context);
    return (
      found ?? (idle === undefined ? await createAccount(options, context, object) : undefined)
    );
  });
  if (account === undefined) return notReady("Starting", `nothing is created while ${idle}`);
  const { address } = account;
  const { manifests, templateHash } = faucetObjects(context, { faucet, genesisHash, address });
  if (idle === undefined) for (const each of manifests) await applyOne(options, object, each);
  const place = { url: faucetUrlOf(network), address };
  const waiting = whyNotRunning(options, subject, templateHash);
  if (waiting !== undefined) return { ...waiting, ...place };
  const client = options.collector.clientOf(view.key);
  if (client === undefined || decision.findings.quorate.status !== "True")
    return { ...notReady("WaitingForChain", "the network is not Quorate"), ...place };
  // A task may be ending the chain, or paying from the treasury.
  const hold = idle ?? (network.status.task && `task ${network.status.task.name} runs`);
  const terms = refillTermsOf(faucet);
  const refill = new Refill(options, {
    context,
    object,
    client,
    genesisHash,
    account,
    terms,
    hold,
  });
  const { balance, obstacle, refilledAtMs } = await attempt("refill the faucet", () =>
    refill.run(),
  );
  return {
    ...fundsState(faucet, balance, obstacle),
    ...place,
    balance: formatTime(balance),
    ...(refilledAtMs === undefined ? {} : { refilledAt: rfc3339(refilledAtMs) }),
  };
}

function whyNotRunning(
  { reflectors }: ReconcileOptions,
  { view, pods, idle }: Subject,
  templateHash: string,
): FaucetState | undefined {
  const { network } = view.facts;
  if (network.spec.suspend) return notReady("Suspended", "spec.suspend is set");
  const [pod] = pods
    .map(podFactsOf)
    .filter((each) => !each.deleting && (idle !== undefined || each.templateHash === templateHash))
    // An evicted pod stays beside its successor.
    .toSorted((a, b) => b.createdAtMs - a.createdAtMs);
  const deployment = childOf(reflectors.Deployment, network, faucetName(network.name));
  const refusal = listIn(deployment?.status, "conditions").find(
    (each) => each["type"] === "ReplicaFailure" && each["status"] === "True",
  );
  return podState(pod, textIn(refusal, "message"));
}
