/**
 * Custody of keys, claims and the genesis (docs/design/custody.md).
 *
 * 1. Keys are created only while no genesis names them. (Validators that join later get theirs in roster-steps.ts.)
 * 2. Every validator's claim is created before the genesis. So once there is a genesis, a missing claim is a lost one,
 * and is never replaced by an empty one while its validator has a vote.
 * 3. A genesis is replaced only if the network was applied again and finds no validator claim and no chain data. Then
 * nobody holds a vote of the old chain, and a fresh nonce makes the old votes worthless in the new one.
 * 4. Beside any trace of an earlier chain, a new one begins only on request, or for a Devnet without a backup.
 */

import { isRestoreOpen } from "../../api/backup-spec.ts";
import type { GenesisDecision } from "../actions.ts";
import { chainInBucket } from "../backup/chain-search.ts";
import { type Facts, isValidator, isVoter, type MemberFacts, STALE_MS } from "../facts.ts";
import { validResponse } from "../health/health.ts";
import { isInTransfer } from "../storage/transfer.ts";
import { isShared } from "./external-validators.ts";
import { awaitsFirstStart } from "./first-start.ts";
import { awaitsGenesis, hasPartyGenesis } from "./founding.ts";
import { importsKeys } from "./imported.ts";
import { hasLostKey, hasQuorumOfKeys, isKeyLost } from "./lost-keys.ts";

/** Validators whose claim existed when the genesis was created, and is gone now. One that is replaced needs no claim. */
export function lostMembers(facts: Facts): readonly MemberFacts[] {
  if (facts.genesis.state !== "Present" || hasEnded(facts)) return [];
  return facts.members
    .filter((each) => isVoter(each) && each.claim === undefined && !isInTransfer(each))
    .filter((each) => !(isKeyLost(facts, each) && hasQuorumOfKeys(facts)))
    .filter((each) => !isOnlyReplacement(facts, each));
}

/**
 * Members whose claims hold chain data although the genesis is missing. A claim on which no node has run counts as
 * empty. Full nodes are listed only if no validator has data.
 */
export function claimsWithoutGenesis(facts: Facts): readonly MemberFacts[] {
  if (facts.genesis.state !== "Missing") return [];
  const holders = facts.members.filter(({ claim }) => (claim?.signsFor ?? "") !== "");
  return holders.some(isValidator) ? holders.filter(isValidator) : holders;
}

/** Whether a genesis existed and is lost: chain data exists, workloads that ran from it, or another trace. */
export const hasLostGenesis = (facts: Facts): boolean =>
  traceOfGenesis(facts) !== undefined ||
  claimsWithoutGenesis(facts).length > 0 ||
  orphanedWorkloads(facts).length > 0 ||
  (facts.genesis.state === "Missing" && facts.genesis.claimWithData !== undefined);

/**
 * Whether the claims may belong to another chain: this network has never had a genesis, and theirs is lost or does not
 * match the spec. Such a network is often created by mistake and deleted again, so it must not write, own or delete any
 * claim.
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
    .filter((member) => validResponse(facts, member, STALE_MS) === undefined);
}

/** Whether the genesis that is lost is the one that this operator remembers. */
export function isGenesisRestorable(facts: Facts): boolean {
  const { genesis } = facts;
  if (genesis.state !== "Missing" || genesis.remembered === undefined) return false;
  const { expectedGenesisHash = genesis.remembered } = facts.network.spec;
  if (expectedGenesisHash !== genesis.remembered) return false;
  const claims = claimsWithoutGenesis(facts);
  return claims.length > 0 && claims.every(({ claim }) => claim?.signsFor === genesis.remembered);
}

/** Validators that ran from a genesis that is no longer there. */
export function orphanedWorkloads(facts: Facts): readonly MemberFacts[] {
  if (facts.genesis.state !== "Missing") return [];
  return facts.members.filter(isValidator).filter(({ workload }) => workload !== undefined);
}

/** Members that need new keys. Never a validator once there is a genesis, here or in `from`, or if keys are imported. */
export function keysToCreate(facts: Facts): readonly MemberFacts[] {
  return facts.members.filter((member) => {
    if (member.identity.state !== "Missing") return false;
    if (!isValidator(member)) return true;
    if (importsKeys(facts.network) || hasPartyGenesis(facts.network)) return false;
    return facts.genesis.state === "Missing" && !hasLostGenesis(facts);
  });
}

/** Members whose claim may be created or kept as intended. */
export function claimsToApply(facts: Facts): readonly MemberFacts[] {
  if (mayHaveForeignClaims(facts)) return [];
  // A full node would mark its empty claim as data of the chain, and then the chain could not begin again.
  if (findsNoData(facts) && lostMembers(facts).length > 0) return [];
  const { genesis } = facts;
  const mayCreate = genesis.state === "Missing" && !hasLostGenesis(facts);
  return facts.members.filter((member) => {
    if (member.claim?.deleting === true || isInTransfer(member)) return false;
    // A member without a vote needs no sign state, whether it has yet to join or has left.
    if (member.claim !== undefined || !isVoter(member) || mayCreate) return true;
    return isOnlyReplacement(facts, member);
  });
}

/**
 * Whether this validator was added after a party had lost all its keys. No member can report that its key is new. An
 * empty claim is safe even so, because a node without a sign state first asks its peers.
 */
function isOnlyReplacement(facts: Facts, subject: MemberFacts): boolean {
  const { network, members } = facts;
  if (!isShared(network) || subject.chainState !== "Unknown" || subject.workload !== undefined)
    return false;
  const validators = members.filter(isValidator);
  return (
    !awaitsRestoredData(facts) &&
    validators.length > 1 &&
    validators.at(-1) === subject &&
    validators.every((each) => isKeyLost(facts, each) === (each !== subject))
  );
}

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
  if (facts.copy !== undefined && facts.copy.summary === undefined)
    return { kind: "Wait", reason: "the state of the other chain is not read yet" };
  if (!awaitsGenesis(facts.network)) return { kind: "Create" };
  // The entry has the addresses of full nodes, too.
  const isComplete = keysToCreate(facts).length === 0;
  return isComplete ? { kind: "Await" } : { kind: "Wait", reason: "full nodes have no keys yet" };
}

/** Members whose unmarked claim now holds data of this chain. */
export function claimsToMark(facts: Facts): readonly MemberFacts[] {
  const { genesis } = facts;
  if (genesis.state !== "Present") return [];
  return facts.members
    .filter(({ claim }) => claim !== undefined && claim.signsFor !== genesis.genesis.hash)
    .filter((member) => validResponse(facts, member, STALE_MS) !== undefined)
    .filter((member) => !awaitsFirstStart(facts, member));
}

/**
 * Whether a network that was applied again finds no validator claim, and no other claim with data of its chain. A
 * network that has had such a claim has `status.chain`, and waits for its claims instead. Example: a single validator
 * has no claim while someone moves its volume.
 */
export function findsNoData({ genesis, members, network }: Facts): boolean {
  if (network.status.chain !== undefined) return false;
  // The claim of a full node may be the last copy of the chain, and it is of no use without the genesis.
  if (genesis.state === "Present" && genesis.hasData === true) return false;
  return members.filter(isValidator).every(({ claim }) => claim === undefined);
}

/** spec.restore restores nothing in such a network. */
export function hasHadData(facts: Facts): boolean {
  const { genesis, members } = facts;
  const isMarked = members.some(({ claim }) => (claim?.signsFor ?? "") !== "");
  const hasOther = genesis.state === "Missing" && genesis.claimWithData !== undefined;
  return !findsNoData(facts) || isMarked || hasOther;
}

/** The request counts only until this network has a chain, so it begins at most one. */
export const mayAskToBeginAgain = ({ network }: Facts): boolean =>
  network.status.chain?.genesisHash === undefined;

/** Whether a new chain may begin although there was an earlier one. */
function mayBeginAgain(facts: Facts): boolean {
  const { spec, asksToBeginAgain } = facts.network;
  if (spec.expectedGenesisHash !== undefined) return false;
  // An external genesis is only copied again.
  if (spec.chain.genesis.from !== undefined) return true;
  if (asksToBeginAgain === true && mayAskToBeginAgain(facts)) return true;
  return spec.chain.profile === "Devnet" && (facts.backup ?? spec.backup) === undefined;
}

/** Whether the operator would begin a chain unasked, because the cluster has no trace of an earlier one. */
export const mayRepeatChain = (facts: Facts): boolean =>
  facts.genesis.state === "Missing" &&
  mayAskToBeginAgain(facts) &&
  !hasLostGenesis(facts) &&
  !mayBeginAgain(facts) &&
  !awaitsGenesis(facts.network);

/** A party keeps its genesis while a key is lost, because a new copy would need every key. */
const hasEnded = (facts: Facts): boolean =>
  findsNoData(facts) &&
  mayBeginAgain(facts) &&
  !(hasPartyGenesis(facts.network) && hasLostKey(facts));

/** What, besides claims and workloads, shows that the missing genesis must be restored; undefined if nothing does. */
export function traceOfGenesis(facts: Facts): string | undefined {
  const { genesis, network, backup, members } = facts;
  if (genesis.state !== "Missing" || mayBeginAgain(facts)) return undefined;
  const { expectedGenesisHash, template } = network.spec;
  if (expectedGenesisHash !== undefined)
    return `spec.expectedGenesisHash names chain ${expectedGenesisHash}`;
  if (backup !== undefined) return `claim ${backup} holds a backup of a chain`;
  const inBucket = chainInBucket(facts);
  if (inBucket !== undefined) return inBucket;
  // With this policy the genesis is meant to go with its network, and the keys to stay.
  if (template.storage.deletionPolicy === "Delete") return undefined;
  const { genesisHash } = network.status.chain ?? {};
  if (genesisHash !== undefined) return `this network has run chain ${genesisHash}`;
  for (const { member, identity } of members) {
    if (identity.state === "Present" && identity.signsFor !== undefined)
      return `the key of ${member.name} has served chain ${identity.signsFor}`;
  }
  return undefined;
}

/** Whether the user must restore the genesis first. Whatever the operator created now would be in the way. */
export const awaitsRestoredGenesis = (facts: Facts): boolean =>
  traceOfGenesis(facts) !== undefined && mayAskToBeginAgain(facts) && !isGenesisRestorable(facts);

/** Whether spec.restore has yet to fill the claims. */
export function awaitsRestoredData({ network: { spec, status } }: Facts): boolean {
  if (status.restore === undefined) return spec.restore !== undefined;
  return isRestoreOpen(status.restore) && status.restore.hasData !== true;
}
