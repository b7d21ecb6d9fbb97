/** Builds status.consortium: the parties of the chain, their open votes, and whose turn it is. */

import { type ConsortiumStatus, MAX_PARTIES, MAX_PROPOSALS } from "../api/consortium-status.ts";
import type { NetworkStatus } from "../api/network-status.ts";
import { rfc3339 } from "../api/rfc3339.ts";
import { approvalsOf, type Party, partiesOf } from "../plan/consortium/parties.ts";
import { nextOwnTurn, reportedTurns } from "../plan/consortium/turns.ts";
import { type Facts, RECENT_MS } from "../plan/facts.ts";
import { changeText } from "../plan/rules/parameters.ts";
import type { Assessment } from "./conditions.ts";

export function consortiumStatus(
  facts: Facts,
  { rules, health }: Assessment,
): Pick<NetworkStatus, "consortium"> {
  const all = partiesOf(facts);
  if (all.length === 0) return {};
  const proposal = rules?.status?.proposal?.id;
  const parties = all.slice(0, MAX_PARTIES).map((party) => ({
    name: party.name,
    kind: party.kind,
    validators: party.validators.length,
    nodeIds: party.validators.map(({ nodeId }) => nodeId),
    signing: party.validators.filter(({ member, isSigning }) =>
      member === undefined ? isSigning : health.signing.has(member),
    ).length,
    ...(proposal === undefined ? {} : { approvals: approvalsOf(facts, party, proposal) }),
  }));
  return { consortium: { parties, ...proposalsOf(facts, all), ...turnOf(facts, all) } };
}

function proposalsOf(facts: Facts, parties: readonly Party[]): Pick<ConsortiumStatus, "proposals"> {
  const rules = facts.chain?.rules;
  if (rules === undefined || rules.proposals.length === 0) return {};
  const proposals = rules.proposals
    .toSorted((a, b) => b.power - a.power)
    .slice(0, MAX_PROPOSALS)
    .map((proposal) => ({
      id: proposal.id,
      change: changeText(proposal),
      missing: Math.max(0, rules.quorum - proposal.power),
      missingFrom: parties
        .filter((party) => approvalsOf(facts, party, proposal.id) < party.validators.length)
        .slice(0, MAX_PARTIES)
        .map(({ name }) => name),
    }));
  return { proposals };
}

function turnOf(facts: Facts, parties: readonly Party[]): Pick<ConsortiumStatus, "turn"> {
  const [turn] = reportedTurns(facts, RECENT_MS)
    .map((each) => each.turn)
    .filter(({ holder }) => holder !== null)
    .toSorted((a, b) => b.number - a.number);
  const holder = parties.find(({ validators }) =>
    validators.some(({ nodeId }) => nodeId === turn?.holder),
  );
  if (turn === undefined || holder === undefined) return {};
  const own = nextOwnTurn(facts);
  const endsAt = rfc3339((turn.number + 1) * turn.lengthMs);
  return { turn: { party: holder.name, endsAt, ...(own && { ownAt: rfc3339(own.atMs) }) } };
}
