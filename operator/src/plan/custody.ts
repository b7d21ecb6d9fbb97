/**
 * Custody of keys, claims and genesis. Four rules. Keys are made only while no genesis names them (those of validators
 * that join later are made in reconcile/scaling/roster-steps.ts). Every validator's claim is made before the genesis,
 * so once there is a genesis a missing claim is a lost one and no empty one takes its place. A genesis is replaced only
 * for a network that was applied again and finds no claim of a validator and no data of the chain: then nobody holds a
 * vote of the old chain, and a fresh nonce makes sure that the old votes prove nothing in the new one. A sign state is
 * begun only on the claim that the genesis names, and only until it has been seen to be there (docs/adr/0015).
 */
import type { GenesisFacts } from "../desired/context.ts";
import type { Member } from "../desired/names.ts";
import {
  type ClaimFacts,
  type Facts,
  isValidator,
  isVoter,
  type MemberFacts,
  STALE_MS,
} from "./facts.ts";
import { validAnswer } from "./health.ts";
import { importsKeys } from "./keys/imported.ts";

export type GenesisDecision =
  /** Nothing to do, or nothing that may be done now. */
  | { readonly kind: "Keep" }
  | { readonly kind: "Wait"; readonly reason: string }
  | { readonly kind: "Create" }
  /** The one that was deleted under the data of its chain. */
  | { readonly kind: "Restore" }
  /** After fresh reads have shown that no claim and no running pod is left. */
  | { readonly kind: "Replace" };

/** Validators whose claim existed when the genesis was made, and does no longer. */
export function lostMembers(facts: Facts): readonly MemberFacts[] {
  if (facts.genesis.state !== "Present" || hasEnded(facts)) return [];
  return facts.members.filter(isVoter).filter(({ claim }) => claim === undefined);
}

/**
 * Members whose claims hold the data of a chain, where its genesis is missing. A claim on which no sign state
 * was ever begun is an empty one: it waits for a first genesis. Full nodes count where no validator has data.
 */
export function claimsWithoutGenesis(facts: Facts): readonly MemberFacts[] {
  if (facts.genesis.state !== "Missing") return [];
  const holders = facts.members.filter(({ claim }) => (claim?.signsFor ?? "") !== "");
  return holders.some(isValidator) ? holders.filter(isValidator) : holders;
}

/** Whether a genesis existed and is lost: its data is there, or members that ran from it. */
export const hasLostGenesis = (facts: Facts): boolean =>
  claimsWithoutGenesis(facts).length > 0 ||
  orphanedWorkloads(facts).length > 0 ||
  (facts.genesis.state === "Missing" && facts.genesis.claimWithData !== undefined);

/**
 * Whether the claims may be another chain's: this network has never had a genesis, and theirs is lost or does not fit
 * its spec. Such a network is often a mistake that someone deletes again. So it writes, owns and removes no claim.
 */
export const mayHaveForeignClaims = (facts: Facts): boolean =>
  facts.network.status.chain?.genesisHash === undefined &&
  (facts.genesis.state === "Invalid" || hasLostGenesis(facts));

/** Members whose claims hold the data of another chain than that of the genesis. Their nodes refuse to start. */
export function membersOfAnotherChain(facts: Facts): readonly MemberFacts[] {
  const { genesis } = facts;
  if (genesis.state !== "Present") return [];
  return facts.members
    .filter(({ claim }) => !["", genesis.genesis.hash].includes(claim?.signsFor ?? ""))
    .filter((member) => validAnswer(facts, member, STALE_MS) === undefined);
}

/** Whether the genesis that is lost is the one that this operator remembers. */
export function isGenesisRestorable(facts: Facts): boolean {
  const { genesis } = facts;
  if (genesis.state !== "Missing" || genesis.remembered === undefined) return false;
  const claims = claimsWithoutGenesis(facts);
  return claims.length > 0 && claims.every(({ claim }) => claim?.signsFor === genesis.remembered);
}

/** Validators that ran from a genesis that is no longer there. */
export function orphanedWorkloads(facts: Facts): readonly MemberFacts[] {
  if (facts.genesis.state !== "Missing") return [];
  return facts.members.filter(isValidator).filter(({ workload }) => workload !== undefined);
}

/** Members whose keys are to be made. Never a validator's once there is a genesis, or where keys are imported. */
export function keysToCreate(facts: Facts): readonly MemberFacts[] {
  return facts.members.filter((member) => {
    if (member.identity.state !== "Missing") return false;
    if (!isValidator(member)) return true;
    if (importsKeys(facts.network)) return false;
    return facts.genesis.state === "Missing" && !hasLostGenesis(facts);
  });
}

/** Members whose claim may be created or kept as intended. */
export function claimsToApply(facts: Facts): readonly MemberFacts[] {
  if (mayHaveForeignClaims(facts)) return [];
  const { genesis } = facts;
  const mayCreate = genesis.state === "Missing" && !hasLostGenesis(facts);
  return facts.members.filter((member) => {
    if (member.claim?.deleting === true) return false;
    return member.claim !== undefined || !isValidator(member) || mayCreate || isJoining(member);
  });
}

/** Its key has never had a vote, so an empty claim is the right one. */
const isJoining = ({ standing }: MemberFacts) => standing === "New" || standing === "Registered";

/** What is to become of the genesis. */
export function genesisDecision(facts: Facts): GenesisDecision {
  const { genesis } = facts;
  if (genesis.state === "Invalid") return { kind: "Keep" };
  const validators = facts.members.filter(isValidator);
  if (genesis.state === "Present") {
    if (!hasEnded(facts)) return { kind: "Keep" };
    const running = validators.filter(({ pod }) => pod?.running === true);
    if (running.length > 0) return { kind: "Wait", reason: "pods of the old chain still run" };
    return { kind: "Replace" };
  }
  if (hasLostGenesis(facts)) return { kind: isGenesisRestorable(facts) ? "Restore" : "Keep" };
  const noKey = validators.filter(
    ({ identity }) => identity.state !== "Present" || identity.deleting === true,
  ).length;
  if (noKey > 0) return { kind: "Wait", reason: `${noKey} validators have no keys yet` };
  const noClaim = validators.filter(({ claim }) => claim === undefined || claim.deleting).length;
  if (noClaim > 0) return { kind: "Wait", reason: `${noClaim} validators have no claim yet` };
  return { kind: "Create" };
}

/**
 * Whether a validator on this claim has never run: the claim is the one that was there before the genesis, and no
 * response of its node was seen yet. Only then may its sign state be begun as a new one.
 */
export function isFirstClaim(
  genesis: GenesisFacts,
  { name, role }: Member,
  claim: ClaimFacts | undefined,
): boolean {
  if (role !== "Validator" || claim === undefined) return false;
  return genesis.firstClaims[name] === claim.uid && claim.signsFor !== genesis.hash;
}

/** Members whose claim holds data of this chain. A validator answers only after it has begun or found its sign state. */
export function claimsToMark(facts: Facts): readonly MemberFacts[] {
  const { genesis } = facts;
  if (genesis.state !== "Present") return [];
  return facts.members
    .filter(({ claim }) => claim !== undefined && claim.signsFor !== genesis.genesis.hash)
    .filter((member) => validAnswer(facts, member, STALE_MS) !== undefined);
}

/**
 * Whether a network that was applied again finds no claim of a validator, and no other claim with data of its chain. A
 * network that has had such a claim has `status.chain`, and waits for its claims. Example: a single validator has no
 * claim while someone moves its volume.
 */
export function hasEnded({ genesis, members, network }: Facts): boolean {
  if (network.status.chain !== undefined) return false;
  // The claim of a full node may be the last copy of the chain, and it is of no use without the genesis.
  if (genesis.state === "Present" && genesis.hasData === true) return false;
  return members.filter(isValidator).every(({ claim }) => claim === undefined);
}
