/** The parties of a consortium and their turns, as `status`, `plan` and the console report them. */

import { printable } from "@timecoin/runtime/pure/print";
import type { PartyStatus } from "../api/consortium-status.ts";
import type { NetworkStatus } from "../api/network-status.ts";
import { counted } from "../api/wording.ts";
import { columns } from "./output.ts";
import { conditionIn } from "./view.ts";

export interface PartyReport extends Pick<PartyStatus, "name" | "kind" | "validators"> {
  /** Undefined while no blocks are seen: the last certificates may name validators that have failed since. */
  readonly signing: number | undefined;
  /** Its validators that do not approve status.rules.proposal; undefined without a proposal. */
  readonly missingApprovals: number | undefined;
  /** It has a third or more of the validators. */
  readonly isTooLarge: boolean;
}

const KINDS: Readonly<Record<PartyStatus["kind"], string>> = {
  Own: "this party",
  Partner: "partner",
  Unlisted: "not listed",
};

export function partiesOf(status: NetworkStatus): readonly PartyReport[] {
  const isCurrent = conditionIn(status, "Quorate")?.status === "True";
  const total = status.quorum?.total ?? Number.POSITIVE_INFINITY;
  return (status.consortium?.parties ?? []).map(
    ({ name, kind, validators, signing, approvals }) => ({
      name,
      kind,
      validators,
      signing: isCurrent ? signing : undefined,
      missingApprovals: approvals === undefined ? undefined : validators - approvals,
      isTooLarge: validators > 0 && 3 * validators >= total,
    }),
  );
}

function spanText(ms: number): string {
  const seconds = Math.ceil(ms / 1_000);
  if (seconds < 120) return `${seconds} s`;
  return seconds < 7_200 ? `${Math.round(seconds / 60)} min` : `${Math.round(seconds / 3_600)} h`;
}

/** Whose turn it is, and how long this party waits. The status may be older than the turn that it names. */
export function turnText({ consortium }: NetworkStatus, nowMs: number): string {
  if (consortium?.turn === undefined)
    return "the turn is not known until a member sees the next one begin";
  const { party, endsAt, ownAt } = consortium.turn;
  const leftMs = Date.parse(endsAt) - nowMs;
  const holder = printable(party);
  const current =
    leftMs > 0
      ? `${holder} has the turn for another ${spanText(leftMs)}`
      : `the last reported turn, of ${holder}, ended ${spanText(-leftMs)} ago`;
  if (ownAt === undefined) {
    const votes = consortium.parties.some(
      ({ kind, validators }) => kind === "Own" && validators > 0,
    );
    return `${current}; ${votes ? "no validator of this party reports its turn" : "this party has no validator"}`;
  }
  const waitMs = Date.parse(ownAt) - nowMs;
  return waitMs > 0
    ? `${current}; this party's turn begins in ${spanText(waitMs)}`
    : `${current}; this party's turn began ${spanText(-waitMs)} ago`;
}

function noteOf({ validators, signing = validators, isTooLarge }: PartyReport): string {
  const notes = [
    signing < validators && `${validators - signing} silent`,
    isTooLarge && "its loss halts the chain",
  ];
  return notes.filter(Boolean).join("; ");
}

const proposalLines = ({ consortium }: NetworkStatus): readonly string[] =>
  (consortium?.proposals ?? []).flatMap(({ id, change, missing, missingFrom }) => [
    "",
    `proposal ${id}: ${change}`,
    `  needs ${counted(missing, "more approval")}, from: ${missingFrom.map((name) => printable(name)).join(", ")}`,
  ]);

/** The table of `status` and the open proposals, after an empty line. Nothing if the status has no parties. */
export function partyLines(status: NetworkStatus): readonly string[] {
  const parties = partiesOf(status);
  if (parties.length === 0) return [];
  const hasProposal = parties.some(({ missingApprovals }) => missingApprovals !== undefined);
  const rows = parties.map((party) => [
    printable(party.name),
    KINDS[party.kind],
    party.validators,
    party.signing,
    ...(hasProposal ? [party.missingApprovals] : []),
    noteOf(party),
  ]);
  const head = ["PARTY", "KIND", "VALIDATORS", "SIGNING"];
  return [
    "",
    ...columns([[...head, ...(hasProposal ? ["APPROVALS MISSING"] : [])], ...rows]),
    ...proposalLines(status),
  ];
}
