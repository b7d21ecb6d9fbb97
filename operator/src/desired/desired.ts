/**
 * All manifests of a network, in the order in which they are applied. Pure: the same input gives the same list, and
 * every object carries its intent hash. A new object needs one builder and one line here. Keys and genesis are
 * deliberately absent: they are created once and never applied.
 */

import type { Manifest } from "../api/manifest.ts";
import { API_VERSION } from "../api/network.ts";
import { NODE_KIND } from "../api/node.ts";
import { networkPolicy } from "./access/network-policy.ts";
import { rpcPolicy } from "./access/rpc-access.ts";
import { p2pService, rpcIngress, rpcService, runnerService } from "./access/services.ts";
import { type BuildContext, ownedUnless } from "./context.ts";
import {
  fullNodeBudget,
  keptBudget,
  type ValidatorBudgetInput,
  validatorBudget,
} from "./drain/budgets.ts";
import { withIntentHash } from "./intent-hash.ts";
import { memberLabels, networkLabels } from "./labels.ts";
import { type PodInput, type PodTemplate, podTemplate } from "./member/pod-template.ts";
import { statefulSet } from "./member/stateful-set.ts";
import { accountName, type Member, workloadName } from "./names.ts";
import { claim, withSize } from "./storage/claim.ts";

/** The objects that exist once per network. */
export function networkManifests(
  context: BuildContext,
  members: readonly Member[],
  budget: ValidatorBudgetInput,
): Manifest[] {
  const fullNodes = members.filter(({ role }) => role === "FullNode").length;
  const manifests = [
    serviceAccount(context),
    p2pService(context),
    rpcService(context),
    runnerService(context),
    rpcIngress(context),
    rpcPolicy(context),
    networkPolicy(context, members, budget.signers !== undefined),
    // First, so that no member is without a budget in between.
    keptBudget(context, budget),
    validatorBudget(context, budget),
    fullNodeBudget(context, fullNodes, budget.stoppedFullNodes),
  ];
  return manifests.filter((manifest) => manifest !== undefined).map(withIntentHash);
}

/** The objects that a member has from the start. For `signsFor`, see claim.ts. `size` replaces the spec's. */
export function memberManifests(
  context: BuildContext,
  member: Member,
  signsFor: string,
  size?: string,
) {
  const own = claim(context, member, signsFor);
  return {
    node: withIntentHash(nodeObject(context, member)),
    claim: withIntentHash(size === undefined ? own : withSize(own, size)),
  };
}

/** A member's StatefulSet, with its template hash and configuration. */
export interface Workload extends Omit<PodTemplate, "template"> {
  readonly statefulSet: Manifest;
}

export function workloadOf(context: BuildContext, input: PodInput): Workload {
  const { template, ...rest } = podTemplate(context, input);
  return { ...rest, statefulSet: withIntentHash(statefulSet(context, input.member, template)) };
}

/** The workload of a member that an experiment or a task keeps down. */
export function withoutPod(workload: Workload): Workload {
  const { statefulSet: set } = workload;
  return {
    ...workload,
    statefulSet: withIntentHash({ ...set, spec: { ...set.spec, replicas: 0 } }),
  };
}

/** The members' ServiceAccount. It has no permissions, and its token is not mounted. */
export function serviceAccount(context: BuildContext): Manifest {
  const { network } = context;
  return {
    apiVersion: "v1",
    kind: "ServiceAccount",
    metadata: {
      name: accountName(network.name),
      namespace: network.namespace,
      labels: networkLabels(network.name),
      ...ownedUnless(false, context),
    },
    automountServiceAccountToken: false,
  };
}

/** The TimeCoinNode of a member. Its status is written by status/node-status.ts. */
function nodeObject(context: BuildContext, member: Member): Manifest {
  const { network } = context;
  return {
    apiVersion: API_VERSION,
    kind: NODE_KIND,
    metadata: {
      name: workloadName(network.name, member.name),
      namespace: network.namespace,
      labels: memberLabels(network.name, member),
      ...ownedUnless(false, context),
    },
    spec: { networkRef: { name: network.name }, member: member.name, role: member.role },
  };
}
