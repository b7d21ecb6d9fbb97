/** What `status` and `plan` report about votes on members (docs/design/parties.md#votes-on-members). */
import { printable } from "@timecoin/runtime/pure/print";
import { nodeIdIn } from "../api/consortium-spec.ts";
import type { TimeCoinNetwork } from "../api/network.ts";
import type { NetworkStatus } from "../api/network-status.ts";
import type { VoteStatus, VotesSpec } from "../api/votes-spec.ts";
import { counted } from "../api/wording.ts";
import { largeShares, nodeIdOfKey, sharesLine, sharesOf, votersIn } from "./shares.ts";
import type { MemberView } from "./view.ts";

export type Candidate = NonNullable<VotesSpec["admit"]>[number];

function nodeText(nodeId: string, name: string | undefined, party?: string): string {
  if (name !== undefined) return `${printable(name)}, node ${nodeId}`;
  return `node ${nodeId}${party === undefined ? "" : ` of ${printable(party)}`}`;
}

export const admissionText = (candidate: Candidate): string =>
  `the admission of ${nodeText(nodeIdOfKey(candidate), candidate.name)}`;

export const removalText = (nodeId: string, party: string | undefined): string =>
  `the removal of ${nodeText(nodeId, undefined, party)}`;

/** Who admits validators. A network that is no party shows it only if a vote does. */
export function admitterText({ spec, status: { rules } }: TimeCoinNetwork): string | undefined {
  if (rules?.admitsByVote) return "by vote";
  if (spec.consortium === undefined || rules?.parameters === undefined) return undefined;
  return rules.admissionKey === undefined
    ? "anyone who locks a bond may join"
    : `by the holder of the key ${rules.admissionKey}`;
}

function countText({ approvals, missing, missingFrom }: VoteStatus): string {
  const has = `has ${counted(approvals, "approval")}`;
  if (missing === 0) return `${has}, which is a quorum`;
  const from = missingFrom.map((name) => printable(name)).join(", ");
  return `${has} and needs ${missing} more${from && `, from: ${from}`}`;
}

/** Each open admission and removal, after an empty line. */
export const voteLines = ({ votes = [], consortium }: NetworkStatus): readonly string[] =>
  votes.flatMap((vote) => {
    const { kind, nodeId, name, party, isWanted, shares = [], waiting } = vote;
    const isAdmission = kind === "Admit";
    const stance = `this ${consortium ? "party" : "network"} ${isWanted ? "approves" : "does not approve"}`;
    // An admission enlarges only the candidate's party.
    const large = largeShares(shares, isAdmission ? (party ?? "") : undefined);
    const details = [
      countText(vote),
      ...(waiting === undefined ? [] : [waiting]),
      ...(shares.length === 0 ? [] : [sharesLine(shares)]),
      ...(consortium ? large.map((text) => `warning: ${text}`) : []),
    ];
    return [
      "",
      `${isAdmission ? "admission" : "removal"} of ${nodeText(nodeId, name, party)}: ${stance}`,
      ...details.map((line) => `  ${line}`),
    ];
  });

export const isSameCandidate = (a: Candidate, b: Candidate): boolean =>
  a.nodeKey === b.nodeKey && a.publicKey === b.publicKey;

/** The entries that `some` has and `others` lacks. */
function surplusOf(some: VotesSpec | undefined, others: VotesSpec | undefined) {
  const { admit = [], remove = [] } = some ?? {};
  return {
    admit: admit.filter((each) => !others?.admit?.some((other) => isSameCandidate(each, other))),
    remove: remove.filter(({ nodeId }) => !others?.remove?.some((each) => each.nodeId === nodeId)),
  };
}

/** The approvals that a change of spec.votes gives and takes back, and the shares after those that it gives. */
export function votesPreview(
  { spec, status }: TimeCoinNetwork,
  { spec: next }: TimeCoinNetwork,
  members: readonly MemberView[] = [],
): readonly string[] {
  const voters = votersIn(status);
  const textsOf = ({ admit, remove }: ReturnType<typeof surplusOf>) => [
    ...admit.filter((each) => !voters.has(nodeIdOfKey(each))).map(admissionText),
    ...remove.map(({ nodeId }) => removalText(nodeId, voters.get(nodeId))),
  ];
  const added = surplusOf(next.votes, spec.votes);
  const given = textsOf(added);
  const own = members.filter((each) => added.remove.some(({ nodeId }) => nodeId === each.nodeID));
  const notes = [
    ...new Set(given.map((text) => `approves ${text}`)),
    ...own.map(
      ({ name, nodeID }) =>
        `warning: node ${nodeID} is this network's ${name}. A quorum removes it permanently, within seconds. To remove a validator of your own, give it the state Leave in spec.validators.members instead`,
    ),
    ...textsOf(surplusOf(spec.votes, next.votes)).map((text) => `no longer approves ${text}`),
  ];
  if (given.length === 0 || voters.size === 0) return notes;
  const after = new Map(voters);
  for (const id of added.admit.map(nodeIdOfKey).filter((each) => !voters.has(each))) {
    const partner = next.consortium?.partners?.find(({ nodes }) =>
      nodes.map(nodeIdIn).includes(id),
    );
    after.set(id, partner?.name ?? "(unlisted)");
  }
  for (const { nodeId } of added.remove) after.delete(nodeId);
  const shares = sharesOf(after);
  return [...notes, sharesLine(shares), ...largeShares(shares).map((text) => `warning: ${text}`)];
}
