/**
 * Disruption budgets, disjoint (two over one pod make every eviction fail). The validators' one is an absolute
 * number: a drain may take a validator only while the others keep the quorum. A member that is Ready and is not
 * known to sign yet counts as one that may not be missed, so it raises the number. A validator that has not signed for
 * long, or has no vote, is in no budget. Members whose data would go with their pod have a budget of their own, which
 * lets none of them go; the others can still be replaced.
 */

import type { JsonMap, Manifest } from "../api/manifest.ts";
import { type BuildContext, ownedUnless } from "./context.ts";
import { MEMBER_LABEL, networkLabels, roleSelector } from "./labels.ts";
import { fullNodeBudgetName, keptBudgetName, validatorBudgetName } from "./names.ts";

export interface ValidatorBudgetInput {
  /** Members that vote, and one that is about to. */
  readonly active: number;
  /** How many validators must sign while one is stopped on purpose. */
  readonly needed: number;
  /** Pods that are Ready while their member is not known to sign, or not to be idle. */
  readonly readyNotSigning: number;
  /** Members that must not stop, and how many of them sign. */
  readonly kept: readonly string[];
  readonly keptSigning: number;
  /** Members that are fenced, have stopped at a height or run a retired key, or that serve and have signed nothing for long, while the others decide blocks. */
  readonly idle: readonly string[];
  /** Members that are new, or have left. */
  readonly withoutVote: readonly string[];
  /** Full nodes that have stopped at a height. Their budget spares them. */
  readonly stoppedFullNodes?: readonly string[];
}

/** How many pods of the validators' budget must stay ready. */
export function minAvailableOf(input: ValidatorBudgetInput): number {
  const { active, needed, readyNotSigning, kept, keptSigning, idle } = input;
  const wanted = Math.max(needed, active - idle.length - 1) + readyNotSigning - keptSigning;
  return Math.min(active - kept.length - idle.length, Math.max(0, wanted));
}

/** The validators that their budget does not count. */
export const outsideOfBudget = ({ kept, idle, withoutVote }: ValidatorBudgetInput) => [
  ...kept,
  ...idle,
  ...withoutVote,
];

export function validatorBudget(context: BuildContext, input: ValidatorBudgetInput): Manifest {
  const others = outsideOfBudget(input);
  return budget(context, validatorBudgetName(context.network.name), {
    bound: { minAvailable: minAvailableOf(input) },
    selector: {
      matchLabels: roleSelector(context.network.name, "Validator"),
      ...(others.length === 0 ? {} : { matchExpressions: [membersIn("NotIn", others)] }),
    },
  });
}

/** For validators that must not stop; nothing where there are none. */
export function keptBudget(
  context: BuildContext,
  { kept }: ValidatorBudgetInput,
): Manifest | undefined {
  if (kept.length === 0) return undefined;
  return budget(context, keptBudgetName(context.network.name), {
    bound: { maxUnavailable: 0 },
    selector: {
      matchLabels: roleSelector(context.network.name, "Validator"),
      matchExpressions: [membersIn("In", kept)],
    },
    // A pod that is not ready has data, too.
    unhealthyPodEvictionPolicy: "IfHealthyBudget",
  });
}

const membersIn = (operator: "In" | "NotIn", names: readonly string[]): JsonMap => ({
  key: MEMBER_LABEL,
  operator,
  values: [...names],
});

/** One full node at a time, beside those that an experiment holds down and the `stopped`; nothing where the network has none. */
export function fullNodeBudget(
  context: BuildContext,
  fullNodes: number,
  stopped: readonly string[] = [],
): Manifest | undefined {
  if (fullNodes === 0) return undefined;
  const held = context.network.status.experiment?.down.map(({ member }) => member) ?? [];
  const down = [...held, ...stopped];
  return budget(context, fullNodeBudgetName(context.network.name), {
    bound: { maxUnavailable: 1 },
    selector: {
      matchLabels: roleSelector(context.network.name, "FullNode"),
      ...(down.length === 0 ? {} : { matchExpressions: [membersIn("NotIn", down)] }),
    },
  });
}

function budget(
  context: BuildContext,
  name: string,
  {
    bound,
    selector,
    unhealthyPodEvictionPolicy = "AlwaysAllow",
  }: {
    readonly bound: JsonMap;
    readonly selector: JsonMap;
    readonly unhealthyPodEvictionPolicy?: string;
  },
): Manifest {
  const { network } = context;
  return {
    apiVersion: "policy/v1",
    kind: "PodDisruptionBudget",
    metadata: {
      name,
      namespace: network.namespace,
      labels: networkLabels(network.name),
      ...ownedUnless(false, context),
    },
    spec: { ...bound, selector, unhealthyPodEvictionPolicy },
  };
}
