/** Sends the vote on a member that the plan has chosen. The treasury pays. */

import { fromHex } from "@timecoin/protocol/codec/hex";
import type { MemberChange } from "@timecoin/protocol/types/member-votes";
import { KINDS } from "../../../kube/kinds.ts";
import { readIfThere } from "../../../kube/read-if-there.ts";
import { signingKeysOf } from "../../../observe/keys/signing-keys.ts";
import type { VoteStep } from "../../../plan/actions.ts";
import { describeVoteStep } from "../../../plan/votes/propose.ts";
import { contextOf, type NetworkView } from "../../shared/build.ts";
import { sendMemberVote } from "../../shared/member-requests.ts";
import type { ReconcileOptions } from "../../shared/options.ts";
import { openTreasury } from "../../shared/treasury.ts";
import type { Work } from "../apply.ts";
import { withTreasuryAdvice } from "../membership/treasury-advice.ts";

/** @throws ScaleRefusal if the treasury or the chain refuses. */
export async function voteOnMember(
  options: ReconcileOptions,
  view: NetworkView,
  { decision, object }: Work,
): Promise<void> {
  const step = decision.revokeUnsafeVote ?? decision.voteOnMember;
  const member = view.facts.members.find((each) => each.member.name === step?.voter)?.member;
  const client = options.collector.clientOf(view.key);
  if (step === undefined || member === undefined || client === undefined) return;
  // A removal cannot be undone, and the cache may lag behind the spec.
  const { namespace, name, generation } = view.facts.network;
  const live = await readIfThere(options.http, { kind: KINDS.TimeCoinNetwork, namespace, name });
  if (live?.metadata.generation !== generation) return;
  using keys = await signingKeysOf(options, view.facts, member);
  if (keys === undefined) return;
  const treasury = await openTreasury(options, contextOf(options, view));
  try {
    const { approves } = step;
    const vote = { key: keys.validator, change: changeOf(step), approves, treasury };
    const txid = await sendMemberVote(client, vote);
    if (txid === undefined) return;
    options.events.record({
      regarding: object,
      type: "Normal",
      reason: approves ? "MemberApproved" : "ApprovalRevoked",
      action: "Vote",
      note: `${describeVoteStep(step)}: transaction ${txid}`,
    });
  } catch (error) {
    throw withTreasuryAdvice(view.facts, treasury, error);
  } finally {
    treasury.key.seed.fill(0);
  }
}

const changeOf = ({ kind, nodeKey, publicKey = "" }: VoteStep): MemberChange =>
  kind === "Remove"
    ? { kind: "remove", nodeKey: fromHex(nodeKey, 32) }
    : { kind: "admit", nodeKey: fromHex(nodeKey, 32), publicKey: fromHex(publicKey, 32) };
