/**
 * The members' pods, as they are reported to the runner. It gets addresses and not names: the cluster's DNS caches an
 * old record for half a minute, and the verdict would count that as the member's recovery time.
 */
import { isIPv6 } from "node:net";
import type { MemberPod, RunnerRequest } from "@timecoin/chaos/plan/runner-protocol";
import { z } from "zod";
import type { TimeCoinNetwork } from "../../api/network.ts";
import { MEMBER_LABEL } from "../../desired/labels.ts";
import type { KubeObject } from "../../kube/types.ts";
import {
  nodeContainerOf,
  podAddressOf,
  podFactsOf,
  textIn,
  workloadFactsOf,
} from "../../observe/object-facts.ts";
import { childrenOf, type Reflectors } from "../../observe/stores.ts";

const State = z
  .object({
    running: z.object({}).optional(),
    terminated: z.object({ exitCode: z.int(), reason: z.string().default("Error") }).optional(),
  })
  .prefault({});

const Containers = z
  .array(z.object({ name: z.string(), restartCount: z.int(), state: State, lastState: State }))
  .catch([]);

/** How often a container of the pod has terminated, and how it did the last time. */
export function endsOf(pod: KubeObject, container: string): Pick<MemberPod, "ends" | "lastEnd"> {
  const status = Containers.parse(pod.status?.["containerStatuses"]).find(
    ({ name }) => name === container,
  );
  const end = status?.state.terminated ?? status?.lastState.terminated;
  if (status === undefined || end === undefined)
    return { ends: status?.restartCount ?? 0, lastEnd: "ended" };
  // The kubelet counts a termination only at the next start. Terminating in a pod that is being deleted is not a crash.
  const isUncounted =
    status.state.running === undefined && pod.metadata.deletionTimestamp === undefined;
  const lastEnd = `ended with exit code ${end.exitCode} (${end.reason})`;
  return { ends: status.restartCount + Number(isUncounted), lastEnd };
}

export function memberPods(
  reflectors: Reflectors,
  network: TimeCoinNetwork,
): RunnerRequest["pods"] {
  const entries = [...childrenOf(reflectors, "Pod", network).values()].map((pod) => {
    const { uid = "", labels = {} } = pod.metadata;
    const reported: MemberPod = {
      uid,
      address: podAddressOf(pod),
      ...endsOf(pod, "timed"),
      image: podFactsOf(pod).image,
      imageID: textIn(nodeContainerOf(pod), "imageID"),
    };
    return [labels[MEMBER_LABEL] ?? "", reported] as const;
  });
  return Object.fromEntries(entries);
}

/** The members whose StatefulSet has no replica, once its controller has seen that. */
export const withoutReplica = (reflectors: Reflectors, network: TimeCoinNetwork): string[] =>
  [...childrenOf(reflectors, "StatefulSet", network).values()]
    .filter((one) => one.spec?.["replicas"] === 0 && workloadFactsOf(one).observed)
    .map(({ metadata }) => metadata.labels?.[MEMBER_LABEL] ?? "");

export const hostOf = (address: string): string => (isIPv6(address) ? `[${address}]` : address);
