/**
 * The version of the rules with which a new genesis begins. An image cannot read the genesis of a version that it
 * lacks, and a genesis never changes. So a pod first asks each of the members' images for its newest version.
 */

import { NEWEST_RULES, PAYMENT_ID_RULES } from "@timecoin/protocol/types/rules";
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
  const { create, from, awaited } = facts.network.spec.chain.genesis;
  if (create.copyOf !== undefined) return chooseForCopy(facts);
  return (from ?? awaited) === undefined ? chooseForNewChain(facts) : checkGivenGenesis(facts);
}

/**
 * A copy begins as any new chain does, but never below its original. The pod that has read the backup has shown that
 * the image knows the original's rules, so those are the choice in any doubt.
 */
function chooseForCopy(facts: Facts): FirstRules {
  const original = facts.copy?.summary?.parameters.rulesVersion;
  // Version 0 has no bonds and no admission, which only a vote adds.
  if (original === undefined || original === 0 || original >= uncheckedVersion(facts.network))
    return { version: original, checks: [] };
  const own = chooseForNewChain(facts);
  if (own.progress?.reason === "Creating") return own;
  return { version: Math.max(original, own.version ?? 0), checks: own.checks };
}

/** Such a genesis has its version already. Every image that the operator manages has the versions before 4. */
function checkGivenGenesis(facts: Facts): FirstRules {
  const { network, sourceRules: version = 1 } = facts;
  if (version < PAYMENT_ID_RULES || !network.spec.upgrade.prepare) return { version, checks: [] };
  const { checks, wait, old } = checkImages(facts, version);
  if (wait !== undefined) return wait;
  if (old === undefined) return { version, checks };
  const message = `no member starts: ${old.check.image} cannot run the genesis, which has rules version ${version}, because ${supportText(old.pod?.newestRules ?? 0)}. Name a newer image`;
  return refusal(message, checks);
}

function chooseForNewChain(facts: Facts): FirstRules {
  const { network } = facts;
  const { rules, upgrade, chain } = network.spec;
  if (!upgrade.prepare) return withoutCheck(network, "spec.upgrade.prepare is false");
  if (rules === undefined && (chain.genesis.create.externalValidators ?? []).length > 0)
    return withoutCheck(network, "the images of external validators cannot be checked");
  const wanted = uncheckedVersion(network);
  return wanted === 1 ? { version: wanted, checks: [] } : checkedRules(facts, wanted);
}

/** Rules cannot be lowered, and version 1 has unfair rewards. So the operator guesses no version. */
function withoutCheck(network: Facts["network"], why: string): FirstRules {
  if (network.spec.rules !== undefined) return { version: uncheckedVersion(network), checks: [] };
  return refusal(needsVersion(why), []);
}

const refusal = (message: string, checks: readonly Check[]): FirstRules => ({
  version: undefined,
  checks,
  progress: { status: "False", reason: "RulesRefused", message },
});

export const needsVersion = (why: string): string =>
  `no genesis is created, because it is unknown which rules the images support: ${why}. Set spec.rules.version to the newest version that every node of the chain supports. That is ${NEWEST_RULES} for images of this release, and 3 for those of 0.3.0`;

/** `wait` is set while a check is open, and `old` is the first image that lacks the version. */
function checkImages(facts: Facts, wanted: number) {
  const { network } = facts;
  const results = imageChecksOf(facts).map((check) => ({
    check,
    pod: facts.checks.find(({ name }) => name === checkName(network, check)),
  }));
  const checks = results.map(({ check }) => check);
  const open = results.find(({ pod }) => !hasEnded(pod));
  const why = open?.pod?.noNode || open?.pod?.failure;
  const wait: FirstRules | undefined = open && {
    version: undefined,
    checks,
    progress: {
      status: "True",
      reason: "Creating",
      message: `${open.check.image} is pulled and checked before the genesis is created${why ? `: ${why}` : ""}`,
    },
  };
  const old = results.find(({ pod }) => pod?.hasPassed === true && (pod.newestRules ?? 0) < wanted);
  return { results, checks, wait, old };
}

function checkedRules(facts: Facts, wanted: number): FirstRules {
  const { network } = facts;
  const { rules } = network.spec;
  const { results, checks, wait, old } = checkImages(facts, wanted);
  if (wait !== undefined) return wait;
  const failed = results.find(({ pod }) => pod?.hasPassed !== true);
  if (failed !== undefined && (rules === undefined || old === undefined)) {
    const why = `the check of ${failed.check.image} has failed (${failed.pod?.failure})`;
    return { ...withoutCheck(network, why), checks };
  }
  if (old === undefined) return { version: wanted, checks };
  if (rules === undefined)
    return { version: Math.min(...results.map(({ pod }) => pod?.newestRules ?? 1)), checks };
  const message = `no genesis is created: ${old.check.image} cannot run spec.rules.version ${rules.version}, because ${supportText(old.pod?.newestRules ?? 0)}. Name a newer image, or a lower version`;
  return refusal(message, checks);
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
