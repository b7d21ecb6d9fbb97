/** Builds status.consortium: the parties of the chain, and whose turn it is. */

import { type ConsortiumStatus, MAX_PARTIES } from "../api/consortium-status.ts";
import type { NetworkStatus } from "../api/network-status.ts";
import { rfc3339 } from "../api/rfc3339.ts";
import { approvalsOf, type Party, partiesOf } from "../plan/consortium/parties.ts";
import { nextOwnTurn, reportedTurns } from "../plan/consortium/turns.ts";
import { type Facts, RECENT_MS } from "../plan/facts.ts";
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
    signing: party.validators.filter(({ member, isSigning }) =>
      member === undefined ? isSigning : health.signing.has(member),
    ).length,
    ...(proposal === undefined ? {} : { approvals: approvalsOf(facts, party, proposal) }),
  }));
  return { consortium: { parties, ...turnOf(facts, all) } };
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
