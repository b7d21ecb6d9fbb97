/** How an entry relates to this party's approvals, on a chain that admits by vote. */
import { type PartyEntry, validatorNameOf } from "@timecoin/protocol/consortium/party-entry";
import type { TimeCoinNetwork } from "../../api/network.ts";
import { type Candidate, isSameCandidate } from "../member-votes.ts";
import { nodeIdOfKey, votersIn } from "../shares.ts";

export const admitsByVote = ({ status: { rules } }: TimeCoinNetwork): boolean =>
  rules?.admitsByVote === true;

/** Whether the candidate has a name from this party's entry, or is one of these nodes. */
export const isCandidateOf = (
  candidate: Candidate,
  party: string,
  nodeIds: readonly string[],
): boolean =>
  candidate.name?.endsWith(validatorNameOf(party, "")) === true ||
  nodeIds.includes(nodeIdOfKey(candidate));

interface Candidacy {
  /** The entry's validators that do not vote. */
  readonly candidates: readonly Candidate[];
  /** Those of them that spec.votes.admit lacks. */
  readonly unapproved: readonly Candidate[];
  /** The candidates of this party that spec.votes.admit has, and the entry lacks. */
  readonly outdated: readonly Candidate[];
  /** The entries of spec.votes.admit about other parties. */
  readonly others: readonly Candidate[];
}

export function candidacyOf({ spec, status }: TimeCoinNetwork, entry: PartyEntry): Candidacy {
  const voters = votersIn(status);
  const waits = (each: Candidate) => !voters.has(nodeIdOfKey(each));
  const candidates = entry.validators
    .map(({ name, publicKey, nodeKey }) => ({ name, publicKey, nodeKey }))
    .filter(waits);
  const ids = entry.validators.map(nodeIdOfKey);
  const { admit = [] } = spec.votes ?? {};
  const own = admit.filter((each) => isCandidateOf(each, entry.party, ids));
  const notIn = (list: readonly Candidate[]) => (each: Candidate) =>
    !list.some((other) => isSameCandidate(each, other));
  return {
    candidates,
    unapproved: candidates.filter(notIn(own)),
    outdated: own.filter(waits).filter(notIn(candidates)),
    others: admit.filter((each) => !own.includes(each)),
  };
}
