/**
 * The version of the rules with which a new genesis begins. An image cannot read the genesis of a version that it
 * lacks, and a genesis never changes. So a pod first asks each of the members' images for its newest version.
 */

import { NEWEST_RULES } from "@timecoin/protocol/types/rules";
import type { ConditionState } from "../../api/condition.ts";
import { type Check, checkName } from "../../desired/upgrade/check-pod.ts";
import { imageOf } from "../../desired/upgrade/member-image.ts";
import type { CheckFacts, Facts } from "../facts.ts";
import { supportText } from "./chain-rules.ts";

export interface FirstRules {
  /** Undefined while the genesis must wait. */
  readonly version: number | undefined;
  readonly checks: readonly Check[];
  /** Why it waits. */
  readonly progress?: ConditionState;
}

/** The version that the spec asks for. A version that this operator lacks is voted on later. */
export const uncheckedVersion = ({ spec }: Pick<Facts["network"], "spec">): number =>
  Math.min(spec.rules?.version ?? NEWEST_RULES, NEWEST_RULES);

export function firstRulesOf(facts: Facts): FirstRules {
  const { network } = facts;
  const { rules, upgrade, chain } = network.spec;
  // The pod that has read the backup has shown that the image knows its rules.
  if (chain.genesis.create.copyOf !== undefined)
    return { version: facts.copy?.summary?.parameters.rulesVersion, checks: [] };
  // Such a genesis has its version already.
  if ((chain.genesis.from ?? chain.genesis.awaited) !== undefined)
    return { version: uncheckedVersion(network), checks: [] };
  if (!upgrade.prepare) return withoutCheck(network, "spec.upgrade.prepare is false");
  if (rules === undefined && (chain.genesis.create.externalValidators ?? []).length > 0)
    return withoutCheck(network, "the images of external validators cannot be checked");
  const wanted = uncheckedVersion(network);
  return wanted === 1 ? { version: wanted, checks: [] } : checkedRules(facts, wanted);
}

/** Rules cannot be lowered, and version 1 has unfair rewards. So the operator guesses no version. */
function withoutCheck(network: Facts["network"], why: string): FirstRules {
  if (network.spec.rules !== undefined) return { version: uncheckedVersion(network), checks: [] };
  const message = needsVersion(why);
  return {
    version: undefined,
    checks: [],
    progress: { status: "False", reason: "RulesRefused", message },
  };
}

export const needsVersion = (why: string): string =>
  `no genesis is created, because it is unknown which rules the images support: ${why}. Set spec.rules.version to the newest version that every node of the chain supports. That is ${NEWEST_RULES} for images of this release`;

function checkedRules(facts: Facts, wanted: number): FirstRules {
  const { network } = facts;
  const { rules } = network.spec;
  const results = imageChecksOf(facts).map((check) => ({
    check,
    pod: facts.checks.find(({ name }) => name === checkName(network, check)),
  }));
  const checks = results.map(({ check }) => check);
  const open = results.find(({ pod }) => !hasEnded(pod));
  if (open !== undefined) {
    const why = open.pod?.noNode || open.pod?.failure;
    const message = `${open.check.image} is pulled and checked before the genesis is created${why ? `: ${why}` : ""}`;
    return {
      version: undefined,
      checks,
      progress: { status: "True", reason: "Creating", message },
    };
  }
  const old = results.find(({ pod }) => pod?.hasPassed === true && (pod.newestRules ?? 0) < wanted);
  const failed = results.find(({ pod }) => pod?.hasPassed !== true);
  if (failed !== undefined && (rules === undefined || old === undefined)) {
    const why = `the check of ${failed.check.image} has failed (${failed.pod?.failure})`;
    return { ...withoutCheck(network, why), checks };
  }
  if (old === undefined) return { version: wanted, checks };
  if (rules === undefined)
    return { version: Math.min(...results.map(({ pod }) => pod?.newestRules ?? 1)), checks };
  const message = `no genesis is created: ${old.check.image} cannot run spec.rules.version ${rules.version}, because ${supportText(old.pod?.newestRules ?? 0)}. Name a newer image, or a lower version`;
  return {
    version: undefined,
    checks,
    progress: { status: "False", reason: "RulesRefused", message },
  };
}

/** One for each image, by its first member. */
export function imageChecksOf({ network, members }: Facts): readonly Check[] {
  const all = members.map(({ member }) => ({
    member,
    worker: "",
    image: imageOf(network, member.name),
    isFirst: true as const,
  }));
  return all.filter((each, i) => all.findIndex(({ image }) => image === each.image) === i);
}

/** The kubelet retries a failed pull, so such a check is still open. */
const hasEnded = (pod: CheckFacts | undefined): boolean =>
  pod !== undefined && (pod.hasPassed || !/^$|^\w*Image/.test(pod.failure));
