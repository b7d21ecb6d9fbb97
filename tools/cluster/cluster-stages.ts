// How far the objects of a cluster have come, for waits that continue while there is progress. A pod that crashes
// again and again repeats its stages, and a warning is no stage, so neither counts as progress.

import type { ReadStages } from "../programs/wait-for.ts";
import { type KubectlTarget, kubectl } from "./kubectl.ts";

/** A wait on kind fails after this long without a new stage. One stage takes seconds on an idle machine. */
export const STALL_MS = 120_000;
/** Other clusters pull images and attach volumes, and report nothing until that has ended. */
const REMOTE_STALL_MS = 600_000;

export const stallMsOf = ({ isKind }: { readonly isKind: boolean }): number =>
  isKind ? STALL_MS : REMOTE_STALL_MS;

interface Event {
  readonly kind: "Event";
  readonly type?: string;
  readonly reason?: string;
  readonly involvedObject: { readonly namespace?: string; readonly name?: string };
}

interface Pod {
  readonly kind: "Pod";
  readonly metadata: {
    readonly namespace: string;
    readonly name: string;
    readonly labels?: Readonly<Record<string, string>>;
  };
  readonly status?: {
    readonly conditions?: readonly { readonly type: string; readonly status: string }[];
  };
}

export function stagesOf(object: Event | Pod): readonly string[] {
  if (object.kind === "Event") {
    const { namespace, name } = object.involvedObject;
    return object.type === "Normal" ? [`${namespace}/${name} ${object.reason}`] : [];
  }
  const { namespace, name, labels } = object.metadata;
  const pod = `${namespace}/${name} ${labels?.["controller-revision-hash"]}`;
  return (object.status?.conditions ?? []).map(({ type, status }) => `${pod} ${type}=${status}`);
}

/** The stages of one namespace or, without it, of the whole cluster. */
export function clusterStages(target: KubectlTarget, namespace?: string): ReadStages {
  const scope = namespace === undefined ? "--all-namespaces" : `--namespace=${namespace}`;
  return async () => {
    const args = ["get", "pods,events", scope, "-o", "json"];
    const { stdout } = await kubectl(target, args, { timeoutMs: STALL_MS });
    return (JSON.parse(stdout) as { items: readonly (Event | Pod)[] }).items.flatMap(stagesOf);
  };
}
