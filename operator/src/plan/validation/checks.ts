/**
 * The checks behind the condition Accepted. They run in a fixed order, and the first failure is reported. A check only
 * reads facts. What a failure forbids is decided member by member in custody.ts, so that one broken member does
 * not block the others.
 */

import type { ConditionState } from "../../api/condition.ts";
import { advice, type NextStep, nextStep } from "../../api/next-steps.ts";
import { counted } from "../../api/wording.ts";
import { claimName, genesisName, keysName } from "../../desired/names.ts";
import { bucketSearched } from "../backup/chain-search.ts";
import { type Facts, isValidator } from "../facts.ts";
import { stepsForLostClaims } from "../health/repairs.ts";
import {
  awaitsRestoredGenesis,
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
import { keysDistinct, keysOfGenesis, keysPresent } from "../keys/key-checks.ts";
import { keysReserved } from "../keys/reservations.ts";
import { firstKeysSaved } from "../keys/saved-keys.ts";
import { hasNeverStarted, refuseSpecOfRestore, specFault } from "./spec-checks.ts";

type Check = (facts: Facts) => ConditionState | undefined;

const refused = (
  reason: ConditionState["reason"],
  cause: string,
  ...steps: readonly NextStep[]
): ConditionState => ({
  status: "False",
  reason,
  ...advice(cause, ...steps),
});

/** The step that gives up the chain. A user who has asked for a restore is not offered it. */
function stepsToBeginAgain(facts: Facts): readonly NextStep[] {
  const { network } = facts;
  if (network.spec.restore !== undefined) return [];
  const hasClaims = facts.members.some(({ claim }) => (claim?.signsFor ?? "") !== "");
  const hasData = facts.genesis.state === "Missing" && facts.genesis.claimWithData !== undefined;
  if (mayAskToBeginAgain(facts) && !hasClaims && !hasData && orphanedWorkloads(facts).length === 0)
    return [nextStep(network, "BeginAgain", { value: network.uid })];
  return [nextStep(network, "DeleteChain")];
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
    nextStep(network, "CorrectSpec"),
    nextStep(network, "DeleteGenesis", { object: name }),
  );
}

function genesisPresent(facts: Facts): ConditionState | undefined {
  const { network, members } = facts;
  const trace = whyGenesisIsNeeded(facts);
  if (trace === undefined) return undefined;
  const member = members.find(({ pod }) => pod?.running === true)?.member.name;
  const { backup, restore } = network.spec;
  const canRestore = backup !== undefined && restore === undefined && awaitsRestoredGenesis(facts);
  return refused(
    "GenesisMismatch",
    `${trace}, and ConfigMap ${genesisName(network.name)} with its genesis is missing`,
    nextStep(network, "RestoreKeys"),
    ...(member === undefined ? [] : [nextStep(network, "CopyGenesis", { member })]),
    ...(canRestore ? [nextStep(network, "RequestRestore")] : []),
    ...stepsToBeginAgain(facts),
  );
}

/** What shows that the user must restore the genesis; undefined if nothing does. */
function whyGenesisIsNeeded(facts: Facts): string | undefined {
  if (facts.genesis.state !== "Missing" || isGenesisRestorable(facts)) return undefined;
  const holders = claimsWithoutGenesis(facts);
  if (holders.length > 0)
    return `${claimsOf(holders, "holds", "hold")} the data of chain ${holders[0]?.claim?.signsFor}`;
  const { claimWithData } = facts.genesis;
  if (claimWithData !== undefined)
    return `claim ${claimWithData} of a former member holds the data of a chain`;
  const orphans = orphanedWorkloads(facts);
  return orphans.length > 0 ? `${names(orphans)} ran a chain` : traceOfGenesis(facts);
}

function signStatePresent(facts: Facts): ConditionState | undefined {
  const lost = lostMembers(facts);
  if (lost.length === 0) return undefined;
  const steps = stepsForLostClaims(facts, lost);
  const hasNoCopy = steps.some(({ action }) => action === "RestoreBackup");
  return refused(
    "StateLost",
    `${claimsOf(lost, "is gone, and with it what this validator has", "are gone, and with them what these validators have")} signed`,
    ...steps,
    ...(hasNoCopy ? stepsToBeginAgain(facts) : []),
  );
}

function claimsOfThisChain(facts: Facts): ConditionState | undefined {
  const strays = membersOfAnotherChain(facts);
  const [first] = strays;
  if (first === undefined) return undefined;
  const { network } = facts;
  const member = first.member.name;
  return refused(
    "GenesisMismatch",
    `${claimsOf(strays, "holds", "hold")} the data of chain ${first.claim?.signsFor}, and this network runs another one. Check that nobody needs that data`,
    nextStep(network, "DeleteClaim", { member, object: claimName(network.name, member) }),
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
  keysOfGenesis,
  keysReserved,
  refuseSpecOfRestore,
  // Repairs run although these two fail, so the checks that must stop a repair come first.
  keysPresent,
  signStatePresent,
  claimsOfThisChain,
  specFault,
  bucketSearched,
  keysImported,
  foundingKeysPresent,
  nothingTerminating,
  firstKeysSaved,
];

export function acceptedState(facts: Facts): ConditionState {
  for (const check of CHECKS) {
    const state = check(facts);
    if (state !== undefined) return state;
  }
  return { status: "True", reason: "Valid", message: "the spec is valid" };
}
