/**
 * The checks behind the condition Accepted. They run in a fixed order, and the first failure is reported. A check only
 * reads facts. What a failure forbids is decided member by member in custody.ts, so that one broken member does
 * not block the others.
 */

import type { ConditionState } from "../../api/condition.ts";
import { BEGIN_AGAIN_ANNOTATION } from "../../api/network.ts";
import { counted } from "../../api/wording.ts";
import { claimName, genesisName, keysName } from "../../desired/names.ts";
import { type Facts, isValidator } from "../facts.ts";
import { healthOf } from "../health/health.ts";
import {
  claimsWithoutGenesis,
  isGenesisRestorable,
  lostMembers,
  mayAskToBeginAgain,
  membersOfAnotherChain,
  orphanedWorkloads,
  traceOfGenesis,
} from "../keys/custody.ts";
import { membersKnown } from "../keys/external-validators.ts";
import { foundingKeysPresent } from "../keys/founding.ts";
import { keysImported } from "../keys/imported.ts";
import { keysReserved } from "../keys/reservations.ts";
import { hasNeverStarted, specFault } from "./spec-checks.ts";

type Check = (facts: Facts) => ConditionState | undefined;

const refused = (reason: ConditionState["reason"], message: string): ConditionState => ({
  status: "False",
  reason,
  message,
});

const RESTORE_GUIDE = "docs/incidents/restore.md";

/** The sentence that says how to begin a new chain from here. */
function howToBeginAgain(facts: Facts): string {
  const { name, namespace, uid, spec } = facts.network;
  const first = spec.expectedGenesisHash === undefined ? "" : "remove spec.expectedGenesisHash, ";
  const hasClaims = facts.members.some(({ claim }) => (claim?.signsFor ?? "") !== "");
  const hasData = facts.genesis.state === "Missing" && facts.genesis.claimWithData !== undefined;
  if (mayAskToBeginAgain(facts) && !hasClaims && !hasData && orphanedWorkloads(facts).length === 0)
    return `To begin a new chain instead, which replaces the genesis and has none of the old balances, ${first}run: kubectl annotate --overwrite -n ${namespace} tcn ${name} ${BEGIN_AGAIN_ANNOTATION}=${uid}`;
  return `To begin a new chain, ${first}delete the network and all of its claims, those of full nodes and of former validators too, apply it again, and follow its status`;
}

const names = (list: readonly { readonly member: { readonly name: string } }[]) =>
  list.map(({ member }) => member.name).join(", ");

const claimsOf = (list: Parameters<typeof names>[0], one: string, many: string): string =>
  list.length === 1 ? `the claim of ${names(list)} ${one}` : `the claims of ${names(list)} ${many}`;

function genesisReadable({ genesis, network }: Facts): ConditionState | undefined {
  if (genesis.state !== "Invalid") return undefined;
  const name = genesisName(network.name);
  return refused(
    "GenesisMismatch",
    `ConfigMap ${name} cannot serve as the genesis of this chain: ${genesis.reason}`,
  );
}

function genesisPresent(facts: Facts): ConditionState | undefined {
  if (facts.genesis.state !== "Missing") return undefined;
  const name = genesisName(facts.network.name);
  if (isGenesisRestorable(facts)) return undefined;
  const holders = claimsWithoutGenesis(facts);
  if (holders.length > 0) {
    const hash = holders[0]?.claim?.signsFor;
    return refused(
      "GenesisMismatch",
      `${claimsOf(holders, "holds", "hold")} the data of chain ${hash}, and ConfigMap ${name} with its genesis is gone: restore it. ${howToBeginAgain(facts)}`,
    );
  }
  const { claimWithData } = facts.genesis;
  if (claimWithData !== undefined) {
    return refused(
      "GenesisMismatch",
      `claim ${claimWithData} of a former member holds the data of a chain, and ConfigMap ${name} with its genesis is gone: restore it. ${howToBeginAgain(facts)}`,
    );
  }
  const orphans = orphanedWorkloads(facts);
  if (orphans.length > 0) {
    return refused(
      "GenesisMismatch",
      `ConfigMap ${name} is gone while ${names(orphans)} ran from it: restore it; the members keep running. ${howToBeginAgain(facts)}`,
    );
  }
  const trace = traceOfGenesis(facts);
  if (trace === undefined) return undefined;
  return refused(
    "GenesisMismatch",
    `${trace}, and ConfigMap ${name} with its genesis is missing: restore the keys and the genesis, as ${RESTORE_GUIDE} says. ${howToBeginAgain(facts)}`,
  );
}

function keysDistinct({ members, network }: Facts): ConditionState | undefined {
  const seen = new Map<string, string>();
  for (const { member, identity } of members) {
    if (identity.state !== "Present") continue;
    const { keyHash, nodeID } = identity.identity;
    const other = seen.get(keyHash) ?? seen.get(nodeID);
    if (other !== undefined) {
      const which = seen.has(keyHash) ? "key" : "node key";
      const secret = keysName(network.name, member);
      const message = `${other} and ${member.name} hold the same ${which}. Each needs its own keys: check Secret ${secret}`;
      return refused("DuplicateKey", message);
    }
    seen.set(keyHash, member.name).set(nodeID, member.name);
  }
  return undefined;
}

function keysPresent(facts: Facts): ConditionState | undefined {
  const { network, genesis, members } = facts;
  // A newcomer that has lost its key is replaced by another (scaling.ts).
  for (const { member, identity } of members.filter(({ chainState }) => chainState !== "New")) {
    const secret = keysName(network.name, member);
    if (identity.state === "Damaged") {
      return refused("KeyMissing", `Secret ${secret}: ${identity.reason}; restore it`);
    }
    if (identity.state !== "Missing" || member.role !== "Validator") continue;
    if (genesis.state !== "Present") continue;
    return refused(
      "KeyMissing",
      `Secret ${secret} is gone and the genesis names its key: restore it; keys are never regenerated`,
    );
  }
  return undefined;
}

function keysOfGenesis({ genesis, members, network }: Facts): ConditionState | undefined {
  if (genesis.state !== "Present") return undefined;
  for (const { member, identity } of members.filter(isValidator)) {
    if (identity.state !== "Present") continue;
    const entry = genesis.genesis.roster.validators.find(({ name }) => name === member.name);
    if (entry?.publicKey === identity.identity.publicKey) continue;
    return refused(
      "GenesisMismatch",
      `${member.name} holds another key than the genesis names: restore Secret ${keysName(network.name, member)}, as docs/incidents/recovery.md says`,
    );
  }
  return undefined;
}

function signStatePresent(facts: Facts): ConditionState | undefined {
  const lost = lostMembers(facts);
  if (lost.length === 0) return undefined;
  return refused(
    "StateLost",
    `${claimsOf(lost, "is gone, and with it what this validator has", "are gone, and with them what these validators have")} signed. Never put an old copy of a volume in their place. ${recoveryAdvice(facts, lost.length)}`,
  );
}

/** The recovery advice for this number of lost claims. */
function recoveryAdvice(facts: Facts, lost: number): string {
  const { total, needed } = healthOf(facts);
  if (lost === total)
    return `Bring back the volumes themselves, or restore a backup as ${RESTORE_GUIDE} says. ${howToBeginAgain(facts)}`;
  if (total - lost < needed)
    return "The others are not a quorum: bring back the volumes themselves, or follow docs/incidents/recovery.md#the-quorum-is-lost";
  return "For one validator at a time, run a Restore task with source Peers, or make an empty claim as docs/incidents/recovery.md#a-claim-that-is-gone says";
}

function claimsOfThisChain(facts: Facts): ConditionState | undefined {
  const strays = membersOfAnotherChain(facts);
  if (strays.length === 0) return undefined;
  return refused(
    "GenesisMismatch",
    `${claimsOf(strays, "holds", "hold")} the data of chain ${strays[0]?.claim?.signsFor}, and this network runs another one. If nobody needs that data, delete those claims and their pods`,
  );
}

function earlierNetworkGone({ leftovers, network }: Facts): ConditionState | undefined {
  const [first] = leftovers;
  if (first === undefined) return undefined;
  const message = `${counted(leftovers.length, "object is", "objects are")} left over from a deleted network ${network.name}, such as ${first}. This network starts once Kubernetes has removed them`;
  return { status: "Unknown", reason: "EarlierNetwork", message };
}

/** Applies only before a member's first start. Afterwards such an object is data at risk (at-risk.ts). */
function nothingTerminating(facts: Facts): ConditionState | undefined {
  const { name } = facts.network;
  const isNew = hasNeverStarted(facts);
  const [first] = facts.members
    .filter((each) => each.workload === undefined && (isNew || !isValidator(each)))
    .flatMap(({ member, claim, identity }) => {
      if (claim?.deleting === true)
        return [`PersistentVolumeClaim ${claimName(name, member.name)}`];
      const isKeyGoing = isNew && identity.state === "Present" && identity.deleting === true;
      return isKeyGoing ? [`Secret ${keysName(name, member)}`] : [];
    });
  if (first === undefined) return undefined;
  const message = `${first} is being deleted, and its member starts once it is gone. If it stays, check its finalizers`;
  return { status: "Unknown", reason: "BeingDeleted", message };
}

const CHECKS: readonly Check[] = [
  earlierNetworkGone,
  genesisReadable,
  genesisPresent,
  membersKnown,
  keysDistinct,
  keysPresent,
  keysOfGenesis,
  keysReserved,
  signStatePresent,
  claimsOfThisChain,
  specFault,
  keysImported,
  foundingKeysPresent,
  nothingTerminating,
];

export function acceptedState(facts: Facts): ConditionState {
  for (const check of CHECKS) {
    const state = check(facts);
    if (state !== undefined) return state;
  }
  return { status: "True", reason: "Valid", message: "the spec is valid" };
}
