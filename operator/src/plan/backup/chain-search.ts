/**
 * A GitOps tool applies a lost network again, and an empty namespace has no trace of its chain. So before a network
 * with spec.backup begins a chain, a pod looks for its chain id in the bucket (docs/design/custody.md).
 *
 * 1. No key and no claim is created until the pod has found no such chain. They would be in the way of a restore.
 * 2. The ended pod is the only record of the result, so it stays until there is a genesis.
 */
import type { ConditionState } from "../../api/condition.ts";
import { advice, type NextStep, nextStep } from "../../api/next-steps.ts";
import type { Facts } from "../facts.ts";
import { type BucketPodFacts, type ChainSearch, failureOfPod } from "./facts.ts";

const RETRY_MS = 30_000;
/** Such an image cannot search, and a network that names it begins its chain as it did with its own operator. */
const OLD_IMAGE = /unknown command/;

/** What shows that the bucket has an earlier chain of this network; undefined if nothing does. */
export function chainInBucket({ chainSearch, network }: Facts): string | undefined {
  const [chain] = chainSearch?.pod?.end?.chains ?? [];
  if (chain === undefined) return undefined;
  const verb = chain.chainId === undefined ? "cannot be read and may have" : "has";
  return `the bucket has a backup from ${chain.blockTime} of chain ${chain.genesisHash}, which ${verb} the id ${network.spec.chain.id}`;
}

function faultOf(facts: Facts, { pod, access }: ChainSearch): string | undefined {
  if (access !== undefined && "fault" in access) return access.fault;
  if (pod?.end !== undefined && pod.end.failure === undefined && pod.end.chains === undefined)
    return `pod ${pod.name} has reported no result`;
  return pod && failureOfPod(pod, facts.nowMs);
}

const isFinal = ({ end }: BucketPodFacts): boolean =>
  end?.chains !== undefined || OLD_IMAGE.test(end?.failure?.message ?? "");

/** Whether the network must not begin yet. A chain that was found counts as a trace instead (keys/custody.ts). */
export const awaitsSearch = ({ chainSearch }: Facts): boolean =>
  chainSearch !== undefined && (chainSearch.pod === undefined || !isFinal(chainSearch.pod));

export const isRetryDue = ({ nowMs }: Facts, pod: BucketPodFacts): boolean =>
  pod.end !== undefined && !isFinal(pod) && nowMs - pod.end.atMs >= RETRY_MS;

/** A check of Accepted. A failure stays in the status during the retry, until the user changes the spec. */
export function bucketSearched(facts: Facts): ConditionState | undefined {
  const { chainSearch, network } = facts;
  if (chainSearch === undefined || !awaitsSearch(facts)) return undefined;
  const { spec, status, generation, uid } = network;
  const reason = "BucketUnchecked";
  const wait = `a new chain begins only if the bucket has none with the id ${spec.chain.id}`;
  const fault = faultOf(facts, chainSearch);
  if (fault !== undefined) {
    const steps = [
      nextStep(network, "RepairBucket"),
      nextStep(network, "BeginAgain", { value: uid }),
    ];
    return {
      status: "False",
      reason,
      ...advice(`${wait}, and it cannot be read: ${fault}`, ...steps),
    };
  }
  const before = status.conditions?.find(({ type }) => type === "Accepted");
  if (
    before?.reason !== reason ||
    before.status !== "False" ||
    before.observedGeneration !== generation
  )
    return { status: "Unknown", reason, message: `${wait}. A pod is looking for one` };
  const nextSteps = (status.nextSteps ?? []) as readonly NextStep[];
  return { status: "False", reason, message: before.message, nextSteps };
}
