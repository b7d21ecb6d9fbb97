/**
 * PodDisruptionBudgets. They are disjoint, because two budgets over one pod make every eviction fail.
 *
 * The validators' budget is an absolute number: a drain may evict a validator only while the others keep the quorum. A
 * member that is Ready but not yet known to sign raises the number. A validator that has no vote, or has not signed for
 * a long time, is in no budget. Members whose data would be lost with their pod are in the "kept" budget, which allows
 * no eviction; the others can still be replaced.
 *
 * A signer is in the budget of its node, and adds one to the number. So Kubernetes itself admits one eviction among all
 * nodes and signers. Once one pod of a validator is down, both leave the budget, which stays closed for the others.
 */

import type { JsonObject, Manifest } from "../../api/manifest.ts";
import { type BuildContext, ownedUnless } from "../context.ts";
import {
  INSTANCE_LABEL,
  MANAGED_BY,
  MANAGED_BY_LABEL,
  MEMBER_LABEL,
  networkLabels,
  roleSelector,
  signerMember,
} from "../labels.ts";
import { fullNodeBudgetName, keptBudgetName, validatorBudgetName } from "../names.ts";

export interface ValidatorBudgetInput {
  /** Members that vote, and one that is about to. */
  readonly active: number;
  /** How many validators must sign while one is stopped on purpose. */
  readonly needed: number;
  /** Pods that are Ready, but whose member is not known to be signing or idle. */
  readonly readyNotSigning: number;
  /** Members that must not be stopped, and how many of them are signing. */
  readonly kept: readonly string[];
  readonly keptSigning: number;
  /**
   * Members that are fenced, have stopped at a height, run a retired key, or are serving but have not signed for a long
   * time while the others decide blocks.
   */
  readonly idle: readonly string[];
  /** Members that are new, or have left. */
  readonly withoutVote: readonly string[];
  /** Full nodes that have stopped at a height. Their budget excludes them. */
  readonly stoppedFullNodes?: readonly string[];
  /** Absent if no node uses a signer. */
  readonly signers?: {
    readonly validators: readonly string[];
    /** The validators whose nodes use one. */
    readonly users: readonly string[];
    /** The users whose node or signer is down. */
    readonly down: readonly string[];
  };
}

/** How many nodes of the validators' budget must stay ready. */
export function minAvailableOf(input: ValidatorBudgetInput): number {
  const { active, needed, readyNotSigning, kept, keptSigning, idle } = input;
  const wanted = Math.max(needed, active - idle.length - 1) + readyNotSigning - keptSigning;
  return Math.min(active - kept.length - idle.length, Math.max(0, wanted));
}

/** The validators that the validators' budget excludes. */
export const outsideBudget = ({ kept, idle, withoutVote, signers }: ValidatorBudgetInput) => [
  ...kept,
  ...idle,
  ...withoutVote,
  ...(signers?.down ?? []),
];

const signersAmong = ({ signers }: ValidatorBudgetInput, names: readonly string[]) =>
  names.filter((name) => signers?.users.includes(name)).map(signerMember);

/** It names each pod, because a signer that no node uses must not count as available. */
const nodesAndSigners = ({ network }: BuildContext, names: readonly string[]): JsonObject => ({
  matchLabels: { [MANAGED_BY_LABEL]: MANAGED_BY, [INSTANCE_LABEL]: network.name },
  matchExpressions: [membersIn("In", names)],
});

export function validatorBudget(context: BuildContext, input: ValidatorBudgetInput): Manifest {
  const others = outsideBudget(input);
  const inside = input.signers?.validators.filter((name) => !others.includes(name)) ?? [];
  const signers = signersAmong(input, inside);
  return budget(context, validatorBudgetName(context.network.name), {
    bound: { minAvailable: minAvailableOf(input) + signers.length },
    selector:
      signers.length > 0
        ? nodesAndSigners(context, [...inside, ...signers])
        : {
            matchLabels: roleSelector(context.network.name, "Validator"),
            ...(others.length === 0 ? {} : { matchExpressions: [membersIn("NotIn", others)] }),
          },
  });
}

/** The budget of the validators that must not be stopped, if there are any. */
export function keptBudget(
  context: BuildContext,
  input: ValidatorBudgetInput,
): Manifest | undefined {
  const { kept } = input;
  const signers = signersAmong(input, kept);
  if (kept.length === 0) return undefined;
  return budget(context, keptBudgetName(context.network.name), {
    bound: { maxUnavailable: 0 },
    selector:
      signers.length > 0
        ? nodesAndSigners(context, [...kept, ...signers])
        : {
            matchLabels: roleSelector(context.network.name, "Validator"),
            matchExpressions: [membersIn("In", kept)],
          },
    // A pod that is not ready has data, too.
    unhealthyPodEvictionPolicy: "IfHealthyBudget",
  });
}

const membersIn = (operator: "In" | "NotIn", names: readonly string[]): JsonObject => ({
  key: MEMBER_LABEL,
  operator,
  values: [...names],
});

/** Allows evicting one full node at a time, not counting `stopped` ones and those that an experiment keeps down. */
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
    readonly bound: JsonObject;
    readonly selector: JsonObject;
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
