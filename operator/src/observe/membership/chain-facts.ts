/** Converts the chain's validator list for the plan. A list of another chain is ignored. */
import { oncePer } from "@timecoin/protocol/types/once-per";
import type { NetworkStatus } from "../../api/network-status.ts";
import type { GenesisValidatorFacts } from "../../desired/context.ts";
import {
  type ChainFacts,
  type ChainMember,
  type ChainState,
  FRESH_MS,
  type GenesisState,
  RECENT_MS,
} from "../../plan/facts.ts";
import { toleratedFaults } from "../../plan/health/quorum.ts";
import { chainStateOf, votersIn } from "../../plan/membership/members.ts";
import { type KnownList, nodeKeyOf } from "./validator-list.ts";

/**
 * The key by which the list has this validator. A member whose key someone else has rotated is still a member. The chain
 * forgets the former key once evidence has expired, and then only the node id connects the two.
 */
function listedKeyOf({ members }: KnownList, { publicKey, nodeID }: GenesisValidatorFacts): string {
  const listed =
    members.find((each) => each.publicKey === publicKey || each.formerKey === publicKey) ??
    members.find(({ nodeId }) => nodeId === nodeID);
  return listed?.publicKey ?? publicKey;
}

/** The state of each validator of the roster, by member name; empty while unknown. */
export function chainStatesOf(
  state: GenesisState,
  list: KnownList | undefined,
  votedOut: ReadonlySet<string> = new Set(),
): ReadonlyMap<string, ChainState> {
  if (state.state !== "Present" || list?.genesisHash !== state.genesis.hash) return new Map();
  const { genesis } = state;
  return new Map(
    genesis.roster.validators.map((entry) => {
      const { name } = entry;
      const chainState = chainStateOf(list, listedKeyOf(list, entry), genesis);
      // It stays a member after the list has dropped it.
      return [name, chainState === "New" && votedOut.has(name) ? "Left" : chainState];
    }),
  );
}

/** The names of the validators that a vote has removed. The status remembers them for longer than the chain does. */
export function votedOutOf(
  state: GenesisState,
  list: KnownList | undefined,
  { votedOut = [], chain }: NetworkStatus,
): ReadonlySet<string> {
  if (state.state !== "Present") return new Set();
  const { hash, roster } = state.genesis;
  const current = list?.genesisHash === hash ? list : undefined;
  const remembered = chain?.genesisHash === hash ? votedOut.map(({ nodeId }) => nodeId) : [];
  const isOut = (nodeId: string): boolean => {
    const listed = current?.members.find((each) => each.nodeId === nodeId);
    // A restore from a backup can undo the removal.
    if (listed !== undefined && listed.until === undefined) return false;
    return current?.votedOut?.get(nodeId) === true || remembered.includes(nodeId);
  };
  return new Set(roster.validators.filter(({ nodeID }) => isOut(nodeID)).map(({ name }) => name));
}

/** The names of the validators whose key in the roster is their newest on the chain; undefined while that is not known. */
export function currentKeysOf(
  state: GenesisState,
  list: KnownList | undefined,
): ReadonlySet<string> | undefined {
  if (state.state !== "Present" || list?.genesisHash !== state.genesis.hash) return undefined;
  const keys = new Set(list.members.map(({ publicKey }) => publicKey));
  const current = state.genesis.roster.validators.filter(({ publicKey }) => keys.has(publicKey));
  return new Set(current.map(({ name }) => name));
}

const chainMembersOf = oncePer(({ height, members }: KnownList): readonly ChainMember[] =>
  members.map((each) => ({
    publicKey: each.publicKey,
    formerKey: each.formerKey,
    signsFrom: each.signsFrom,
    nodeId: each.nodeId ?? "",
    nodeKey: nodeKeyOf(each),
    owner: each.rewardsTo ?? "",
    state: chainStateOf({ height, members: [each] }, each.publicKey, { validators: [] }),
  })),
);

/** `signedRecently`: by member, the validators in the last certificates, by responses up to an age. */
export function chainFactsOf(
  state: GenesisState,
  list: KnownList | undefined,
  signedRecently: (maxAgeMs: number) => readonly (readonly string[])[],
): ChainFacts | undefined {
  if (state.state !== "Present" || list?.genesisHash !== state.genesis.hash) return undefined;
  const names = new Map(
    state.genesis.roster.validators.map((each) => [listedKeyOf(list, each), each.name]),
  );
  const signsWithin = (maxAgeMs: number): ((publicKey: string) => boolean) => {
    const reported = signedRecently(maxAgeMs).map((keys) => new Set(keys));
    const believed = toleratedFaults(reported.length) + 1;
    return (publicKey) => reported.filter((keys) => keys.has(publicKey)).length >= believed;
  };
  const [signs, signsNow] = [signsWithin(RECENT_MS), signsWithin(FRESH_MS)];
  const validators = votersIn(list).map(({ publicKey, nodeId, rewardsTo, from }) => ({
    publicKey,
    joinHeight: from,
    nodeId: nodeId ?? "",
    owner: rewardsTo ?? "",
    member: names.get(publicKey),
    isSigning: signs(publicKey),
  }));
  const others = validators.filter(({ member }) => member === undefined);
  const { height, minValidators, setChanges, maxSetChanges, nextEpoch } = list;
  return {
    height,
    validators,
    members: chainMembersOf(list),
    retiredKeys: [...(list.retiredKeys ?? [])].flatMap(([key, isRetired]) =>
      isRetired ? key : [],
    ),
    others: others.length,
    othersSigning: others.filter(({ isSigning }) => isSigning).length,
    othersSigningNow: others.filter(({ publicKey }) => signsNow(publicKey)).length,
    membersSigningNow: validators.flatMap(({ member, publicKey }) =>
      member !== undefined && signsNow(publicKey) ? member : [],
    ),
    minValidators,
    setChanges,
    maxSetChanges,
    lastJoinHeight: Math.max(0, ...list.members.map(({ from = 0 }) => from)),
    nextEpoch,
    ...(list.rules && { rules: list.rules }),
  };
}
