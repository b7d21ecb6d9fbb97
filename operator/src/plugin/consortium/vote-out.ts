/** `consortium vote-out` and `revoke`: this party's approvals about a partner, or about one validator. */
import { quorumPower } from "@timecoin/protocol/crypto/certificate";
import { MEMBER_VOTES_RULES, SAFE_REMOVAL_RULES } from "@timecoin/protocol/types/member-votes";
import { plainHex, shortened } from "@timecoin/protocol/types/user-text";
import { nodeIdIn } from "../../api/consortium-spec.ts";
import type { NetworkStatus } from "../../api/network-status.ts";
import { MAX_VOTE_ENTRIES } from "../../api/votes-spec.ts";
import { PluginError } from "../errors.ts";
import { admissionText, type Candidate, removalText } from "../member-votes.ts";
import type { Output } from "../output.ts";
import { largeShares, nodeIdOfKey, sharesLine, sharesOf, votersIn } from "../shares.ts";
import type { View } from "../view.ts";
import { isCandidateOf } from "./candidates.ts";
import { consortiumOf } from "./invite.ts";
import { cast, type VoteOptions, votersOf } from "./vote-change.ts";

const usage = (message: string): PluginError => new PluginError("PLUGIN_USAGE", message);

interface Subject {
  /** For messages. */
  readonly text: string;
  /** Also those of its nodes that do not vote. */
  readonly nodeIds: readonly string[];
  /** Its entries in spec.votes.admit. */
  readonly candidates: readonly Candidate[];
}

/** `typed` is a node id, which may have an address, or a party as the status names it. */
function subjectOf(view: View, typed: string): Subject {
  const { partners = [] } = consortiumOf(view);
  const { spec, status } = view.network;
  const { admit = [] } = spec.votes ?? {};
  const [, id] = /^([0-9a-f]{40})(@|$)/.exec(plainHex(typed)) ?? [];
  if (id !== undefined) {
    const candidates = admit.filter((each) => nodeIdOfKey(each) === id);
    return { text: `node ${id}`, nodeIds: [id], candidates };
  }
  // A party that is not listed has an address as its name, whose case matters.
  const names = [typed.trim(), typed.trim().toLowerCase()];
  const nodeIds = [
    ...[...votersIn(status)].filter(([, party]) => names.includes(party)).map(([each]) => each),
    ...partners.flatMap(({ name, nodes }) => (names.includes(name) ? nodes.map(nodeIdIn) : [])),
  ];
  const candidates = admit.filter((each) =>
    names.some((name) => isCandidateOf(each, name, nodeIds)),
  );
  return { text: `"${shortened(typed, 80)}"`, nodeIds: [...new Set(nodeIds)], candidates };
}

/** The node ids of the subject's validators. @throws PluginError PLUGIN_USAGE if this party cannot vote them out. */
function targetsOf(view: View, { text, nodeIds, candidates }: Subject): readonly string[] {
  const { party } = consortiumOf(view);
  const { rules, votes = [] } = view.network.status;
  if (rules !== undefined && rules.version < MEMBER_VOTES_RULES)
    throw usage(
      `a removal by vote needs rules version ${MEMBER_VOTES_RULES}, and the chain has version ${rules.version}. See docs/guides/production/admission.md#adopt-admission-by-vote`,
    );
  const voters = votersOf(view);
  // A partner may propose to remove a member that is registered, and has no vote yet.
  const isProposed = (id: string) =>
    votes.some(({ kind, nodeId }) => kind === "Remove" && nodeId === id);
  const targets = nodeIds.filter((id) => voters.has(id) || isProposed(id));
  if (targets.some((id) => voters.get(id) === party))
    throw usage(
      `${text} names a validator of this party, which needs no vote to leave. See docs/guides/consortium/consortium-membership.md#leave`,
    );
  if (targets.length > 0) return targets;
  const others = [...new Set(voters.values())].filter((name) => name !== party).join(", ");
  throw usage(
    candidates.length > 0
      ? `${text} names no validator that votes. To take back the approval of its admission, run consortium revoke`
      : `${text} names no validator that votes: name a validator's node id, or one of these parties: ${others}`,
  );
}

/** What can delay the removal, or halt the chain after it. `left` has the party of each remaining validator. */
function obstaclesOf({ consortium, rules }: NetworkStatus, left: readonly string[], total: number) {
  const { minValidators = 0 } = rules?.parameters ?? {};
  // The status does not say which validators of a party are silent, so those that remain are assumed to be.
  const silent = (consortium?.parties ?? []).reduce(
    (sum, { name, validators, signing }) =>
      sum + Math.min(validators - signing, left.filter((each) => each === name).length),
    0,
  );
  const lacksQuorum = left.length - silent < quorumPower(left.length);
  const silence = `${silent} of the remaining ${left.length} validators may be silent`;
  const ledgerWaits = (rules?.version ?? 0) >= SAFE_REMOVAL_RULES;
  const delays = [
    left.length < quorumPower(total) &&
      `the other ${left.length} validators are no quorum, so they cannot decide this removal alone`,
    left.length < minValidators &&
      `${left.length} validators would remain, so a removal waits until a vote lowers minValidators from ${minValidators}`,
    lacksQuorum && ledgerWaits && `${silence}, so a removal waits until enough of them sign`,
  ];
  return {
    delays: delays.filter((text) => text !== false),
    risks: lacksQuorum && !ledgerWaits ? [`${silence}, which halts the chain`] : [],
  };
}

export async function voteOut(view: View, typed: string, options: VoteOptions): Promise<Output> {
  const { spec, status } = view.network;
  const subject = subjectOf(view, typed);
  const targets = targetsOf(view, subject);
  const voters = votersOf(view);
  const { admit = [], remove: listed = [] } = spec.votes ?? {};
  const remove = [
    ...listed.filter(({ nodeId }) => !targets.includes(nodeId)),
    ...targets.map((nodeId) => ({ nodeId })),
  ];
  if (remove.length > MAX_VOTE_ENTRIES)
    throw usage(
      `spec.votes.remove would have ${remove.length} entries, and holds at most ${MAX_VOTE_ENTRIES}: remove those that are done`,
    );
  const after = new Map([...voters].filter(([id]) => !targets.includes(id)));
  const shares = sharesOf(after);
  const { delays, risks: ofSilence } = obstaclesOf(status, [...after.values()], voters.size);
  const risks = [...largeShares(shares), ...ofSilence];
  // Otherwise the party could return through a candidate that was approved earlier.
  const kept = admit.filter((each) => !subject.candidates.includes(each));
  const waiting = subject.candidates.filter((each) => !voters.has(nodeIdOfKey(each)));
  const vote = {
    spec: { votes: { remove, ...(kept.length < admit.length && { admit: kept }) } },
    report: [
      ...waiting.map((each) => `no longer approves ${admissionText(each)}`),
      ...targets.map((id) => `approves ${removalText(id, voters.get(id))}`),
      sharesLine(shares),
      ...delays.map((text) => `warning: ${text}`),
    ],
    risks,
    done: `this party approves the removal, which needs the approvals of ${quorumPower(voters.size)} of the ${voters.size} validators`,
  };
  const value = { approved: targets, shares, warnings: [...delays, ...risks] };
  return { value, lines: await cast(view, vote, options) };
}

export async function revoke(view: View, typed: string, options: VoteOptions): Promise<Output> {
  const { spec, status } = view.network;
  const { text, nodeIds, candidates } = subjectOf(view, typed);
  const { admit = [], remove = [] } = spec.votes ?? {};
  const removals = remove.filter(({ nodeId }) => nodeIds.includes(nodeId));
  if (candidates.length + removals.length === 0)
    throw usage(`spec.votes has no approval about ${text}: name a party or a node id`);
  const voters = votersIn(status);
  const votes = {
    admit: admit.filter((each) => !candidates.includes(each)),
    remove: remove.filter((each) => !removals.includes(each)),
  };
  const report = [
    ...candidates.map((each) =>
      voters.has(nodeIdOfKey(each))
        ? `${admissionText(each)} is done, and only consortium vote-out reverses it`
        : `no longer approves ${admissionText(each)}`,
    ),
    ...removals.map(
      ({ nodeId }) => `no longer approves ${removalText(nodeId, voters.get(nodeId))}`,
    ),
  ];
  const done = "the operator revokes the approvals that are still open";
  const lines = await cast(view, { spec: { votes }, report, risks: [], done }, options);
  return { value: { revoked: { admit: candidates, remove: removals } }, lines };
}
