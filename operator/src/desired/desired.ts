/**
 * All manifests of a network, in the order in which they are applied. Pure: the same input gives the same list, and
 * every object carries its intent hash. A new object needs one builder and one line here. Keys and genesis are
 * deliberately absent: they are created once and never applied.
 */
import type { Manifest } from "../api/manifest.ts";
import {
  fullNodeBudget,
  keptBudget,
  type ValidatorBudgetInput,
  validatorBudget,
} from "./budgets.ts";
import { claim } from "./claim.ts";
import type { BuildContext } from "./context.ts";
import { rpcIngress } from "./ingress.ts";
import { sealed } from "./intent-hash.ts";
import type { Member } from "./names.ts";
import { networkPolicy } from "./network-policy.ts";
import { nodeObject } from "./node-object.ts";
import { type PodInput, type PodTemplate, podTemplate } from "./pod-template.ts";
import { serviceAccount } from "./service-account.ts";
import { p2pService, rpcService, runnerService } from "./services.ts";
import { statefulSet } from "./stateful-set.ts";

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
    networkPolicy(context, members),
    // First, so that no member is without a budget in between.
    keptBudget(context, budget),
    validatorBudget(context, budget),
    fullNodeBudget(context, fullNodes, budget.stoppedFullNodes),
  ];
  return manifests.filter((manifest) => manifest !== undefined).map(sealed);
}

/** The objects that a member has from the start. For `signsFor`, see claim.ts. */
export function memberManifests(context: BuildContext, member: Member, signsFor: string) {
  return {
    node: sealed(nodeObject(context, member)),
    claim: sealed(claim(context, member, signsFor)),
  };
}

/** A member's StatefulSet, with its template hash and configuration. */
export interface Workload extends Omit<PodTemplate, "template"> {
  readonly statefulSet: Manifest;
}

export function workloadOf(context: BuildContext, input: PodInput): Workload {
  const { template, ...rest } = podTemplate(context, input);
  return { ...rest, statefulSet: sealed(statefulSet(context, input.member, template)) };
}

/** The workload of a member that an experiment or a task keeps down. */
export function withoutPod(workload: Workload): Workload {
  const { statefulSet: set } = workload;
  return { ...workload, statefulSet: sealed({ ...set, spec: { ...set.spec, replicas: 0 } }) };
}
