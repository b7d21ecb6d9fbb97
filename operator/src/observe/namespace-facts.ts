/**
 * Detects what a namespace requires of a network's pods: the user that OpenShift assigns, and the NetworkPolicies
 * that restrict egress. A network whose members run as the default user keeps it, and costs no request. Bound: 1,000
 * namespaces.
 */

import { z } from "zod";
import { LabelRequirement } from "../api/affinity.ts";
import type { TimeCoinNetwork } from "../api/network.ts";
import type { NamespaceFacts, PodUser } from "../api/platform-spec.ts";
import { EXPERIMENT_LABEL, NETWORK_LABEL } from "../desired/labels.ts";
import { DEFAULT_USER } from "../desired/member/pod-template.ts";
import { policyName } from "../desired/names.ts";
import type { Clock } from "../kube/clock.ts";
import { KubeError } from "../kube/errors.ts";
import type { KubeHttp } from "../kube/http.ts";
import { KINDS } from "../kube/kinds.ts";
import { readIfThere } from "../kube/read-if-there.ts";
import type { KubeObject } from "../kube/types.ts";
import { lruCache } from "./lru.ts";
import { objectIn } from "./object-facts.ts";
import { childrenOf, type Reflectors } from "./stores.ts";

const MAX_REMEMBERED = 1_000;
/**
 * OpenShift annotates a namespace shortly after its creation, and does not change the range later. So the pause between
 * two reads of a namespace without the annotation grows quickly.
 */
const FIRST_PAUSE_MS = 30_000;
const PAUSE_GROWTH = 4;
const MAX_PAUSE_MS = 600_000;

export interface NamespaceReaderOptions {
  readonly http: Pick<KubeHttp, "get">;
  readonly reflectors: Reflectors;
  readonly clock: Clock;
}

interface Assignment {
  readonly user: PodUser | undefined;
  readonly readAtMs: number;
  readonly pauseMs: number;
}

export class NamespaceReader {
  readonly #options: NamespaceReaderOptions;
  readonly #assignments = lruCache<Assignment>(MAX_REMEMBERED);

  constructor(options: NamespaceReaderOptions) {
    this.#options = options;
  }

  /** The network with its `namespaceFacts`. */
  async withFacts(network: TimeCoinNetwork): Promise<TimeCoinNetwork> {
    const { reflectors } = this.#options;
    const workloads = [...childrenOf(reflectors, "StatefulSet", network).values()];
    const keepsDefault =
      network.spec.platform?.runAsUser === undefined &&
      workloads.length > 0 &&
      workloads.every((each) => userOf(each)?.uid === DEFAULT_USER);
    const assignedUser = keepsDefault ? undefined : await this.#assignedUser(network.namespace);
    const egressSelectors = egressSelectorsIn(reflectors, network.namespace);
    return { ...network, namespaceFacts: { assignedUser, egressSelectors } };
  }

  async #assignedUser(name: string): Promise<PodUser | undefined> {
    const { http, clock } = this.#options;
    const known = this.#assignments.get(name);
    if (known !== undefined && clock.monotonicMs() - known.readAtMs < known.pauseMs)
      return known.user;
    const namespace = await readIfThere(http, { kind: KINDS.Namespace, name }).catch(ifForbidden);
    const user = userAssignedBy(namespace?.metadata.annotations ?? {}) ?? known?.user;
    const grownMs = known === undefined ? FIRST_PAUSE_MS : PAUSE_GROWTH * known.pauseMs;
    const pauseMs = user === undefined ? Math.min(grownMs, MAX_PAUSE_MS) : MAX_PAUSE_MS;
    this.#assignments.set(name, { user, readAtMs: clock.monotonicMs(), pauseMs });
    return user;
  }
}

/** The operator reports a missing right at its start. Without this one it still works outside OpenShift. */
function ifForbidden(error: unknown): undefined {
  if (error instanceof KubeError && error.code === "Forbidden") return undefined;
  throw error;
}

/** The constraint restricted-v2 admits any UID of the range, but only the first group as fsGroup. */
function userAssignedBy(annotations: Readonly<Record<string, string>>): PodUser | undefined {
  const uid = startOf(annotations["openshift.io/sa.scc.uid-range"]);
  const gid = startOf(annotations["openshift.io/sa.scc.supplemental-groups"]);
  return uid === undefined ? undefined : { uid, gid: gid ?? uid };
}

/** A block of ids is START/SIZE or START-END. */
function startOf(block = ""): number | undefined {
  const [, start] = /^([1-9][0-9]{0,9})[/-]/.exec(block) ?? [];
  return start === undefined ? undefined : Number(start);
}

/** The user in the pod template of a StatefulSet. */
export function userOf(statefulSet: KubeObject | undefined): PodUser | undefined {
  const pod = objectIn(objectIn(statefulSet?.spec, "template"), "spec");
  const { runAsUser: uid, fsGroup: gid } = objectIn(pod, "securityContext");
  return typeof uid === "number" && typeof gid === "number" ? { uid, gid } : undefined;
}

/** The API server fills in `policyTypes`. */
const PolicySpec = z.object({
  policyTypes: z.array(z.string()),
  podSelector: z
    .object({
      matchLabels: z.record(z.string(), z.string()).optional(),
      matchExpressions: z.array(LabelRequirement).optional(),
    })
    .default({}),
});

/** The operator's own policies do not count: they would keep their egress rules after the others are gone. */
function egressSelectorsIn(
  reflectors: Reflectors,
  namespace: string,
): NonNullable<NamespaceFacts["egressSelectors"]> {
  return reflectors.NetworkPolicy.store
    .all()
    .filter((policy) => policy.metadata.namespace === namespace && !isOwn(policy))
    .flatMap((policy) => PolicySpec.safeParse(policy.spec).data ?? [])
    .filter(({ policyTypes }) => policyTypes.includes("Egress"))
    .map(({ podSelector }) => podSelector);
}

const isOwn = ({ metadata: { name, labels = {} } }: KubeObject): boolean =>
  EXPERIMENT_LABEL in labels || name === policyName(labels[NETWORK_LABEL] ?? "");
