/** Converts the chain's validator list for the plan. A list of another chain is ignored. */
import {
  type ChainFacts,
  type ChainState,
  FRESH_MS,
  type GenesisState,
  RECENT_MS,
} from "../plan/facts.ts";
import { toleratedFaults } from "../plan/health/quorum.ts";
import { chainStateOf, votersIn } from "../plan/membership/members.ts";
import type { KnownList } from "./validator-list.ts";

/** The state of each validator of the roster, by member name; empty while unknown. */
export function chainStatesOf(
  state: GenesisState,
  list: KnownList | undefined,
): ReadonlyMap<string, ChainState> {
  if (state.state !== "Present" || list?.genesisHash !== state.genesis.hash) return new Map();
  const { genesis } = state;
  return new Map(
    genesis.roster.validators.map(({ name, publicKey }) => [
      name,
      chainStateOf(list, publicKey, genesis),
    ]),
  );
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

/** `signedRecently`: by member, the validators in the last certificates, by responses up to an age. */
export function chainFactsOf(
  state: GenesisState,
  list: KnownList | undefined,
  signedRecently: (maxAgeMs: number) => readonly (readonly string[])[],
): ChainFacts | undefined {
  if (state.state !== "Present" || list?.genesisHash !== state.genesis.hash) return undefined;
  const own = new Set(state.genesis.roster.validators.map(({ publicKey }) => publicKey));
  // A member whose key was rotated manually is still a member.
  const others = votersIn(list)
    .filter(({ publicKey, formerKey = "" }) => !own.has(publicKey) && !own.has(formerKey))
    .map(({ publicKey }) => publicKey);
  const signing = (maxAgeMs: number): number => {
    const reported = signedRecently(maxAgeMs);
    const believed = toleratedFaults(reported.length) + 1;
    return others.filter((key) => reported.filter((keys) => keys.includes(key)).length >= believed)
      .length;
  };
  const { height, minValidators, setChanges, maxSetChanges, nextEpoch } = list;
  return {
    height,
    others: others.length,
    othersSigning: signing(RECENT_MS),
    othersSigningNow: signing(FRESH_MS),
    minValidators,
    setChanges,
    maxSetChanges,
    lastJoinHeight: Math.max(0, ...list.members.map(({ from = 0 }) => from)),
    nextEpoch,
    ...(list.rules && { rules: list.rules }),
  };
}
