/**
 * A recovered validator that precommitted a block before its loss votes for no other block
 * (docs/reference/signing.md#returned-precommits). If no node has that block, the chain stays halted.
 */
import { type Advice, advice, nextStep } from "../../api/next-steps.ts";
import { named } from "../../api/wording.ts";
import { type Facts, isVoter, STALE_MS } from "../facts.ts";
import { othersOf } from "../keys/external-validators.ts";
import { healthOf, quorateState, validResponse } from "./health.ts";

interface LockedBlock {
  readonly hash: string;
  readonly cause: string;
}

/** Undefined unless the chain is halted and a validator reports such a lock. */
export function lockedBlockOf(facts: Facts): LockedBlock | undefined {
  const locks = facts.members.filter(isVoter).flatMap((each) => {
    const hash = validResponse(facts, each, STALE_MS)?.lockedBlock;
    return hash === undefined ? [] : { name: each.member.name, hash };
  });
  const hash = locks[0]?.hash;
  if (hash === undefined || quorateState(facts, healthOf(facts)).status === "True")
    return undefined;
  const names = locks.filter((each) => each.hash === hash).map(({ name }) => name);
  const cause = `${named(names, "votes", "vote")} only for block ${hash}, which may have become final before the loss of the sign states`;
  return { hash, cause };
}

export function lockedBlockAdvice(facts: Facts): Advice | undefined {
  const { network } = facts;
  const locked = lockedBlockOf(facts);
  if (locked === undefined) return undefined;
  return advice(
    locked.cause,
    nextStep(network, othersOf(facts) > 0 ? "AskPartners" : "RestoreVolumes"),
    nextStep(network, "AbandonBlock", { value: locked.hash }),
  );
}
