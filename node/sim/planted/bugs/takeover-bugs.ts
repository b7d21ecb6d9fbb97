// Planted bugs in the votes on members and in withdrawals: each removes one safeguard. They show only in takeover runs.

import { bug, edit, ofTakeovers, type PlantedBug } from "../planted-bug.ts";

const VOTES = "packages/protocol/src/ledger/member-votes.ts";
const MEMBERS = "packages/protocol/src/ledger/block-members.ts";
const PROOFS = "packages/protocol/src/ledger/member-proofs.ts";

const FIRST_INPUT = "    OutPointSchema.serialize(firstInput),\n    encodeMemberChange(change),";
const COUNTS_VOTES = "  rules = withMemberVotes(";
const OLDEST = "    const oldest = oldestEvidenceHeight(";

export const TAKEOVER_BUGS: readonly PlantedBug[] = [
  bug(
    "a change of the members needs q - 1 approvals",
    edit(VOTES, "hasQuorum = power >= quorum;", "hasQuorum = power >= quorum - 1;"),
  ),
  bug(
    "a registration needs no votes",
    edit(MEMBERS, "this.#whyNotAdmitted({ publicKey, nodeKey });", "undefined;"),
  ),
  bug(
    "a member of the old admission key needs no votes",
    edit(MEMBERS, "this.#whyNotAdmitted(member.validator);", "undefined;"),
  ),
  bug(
    "the approval of a replaced key still counts",
    edit(VOTES, "powers.get(toHex(approval.publicKey));", "1;"),
    edit(VOTES, "voters.has(toHex(approval.publicKey)) &&", ""),
  ),
  bug(
    "a key may approve a member twice",
    edit(VOTES, "if (hasApproved) return", "if (false) return"),
  ),
  bug("a revocation has no effect", edit(VOTES, "!isRevoked(approval) &&", "")),
  bug(
    "any key may vote on a member",
    edit(VOTES, "if (!nextValidators.some(isOfKey))", "if (false)"),
  ),
  bug(
    "a vote on a member does not sign its input",
    edit("packages/protocol/src/codec/sign-bytes.ts", FIRST_INPUT, "encodeMemberChange(change),"),
  ),
  bug(
    "the signature of a vote on a member is not verified",
    edit(PROOFS, 'case "memberVote":', 'case "memberVote": return true;'),
  ),
  bug(
    "the signature of a withdrawal is not verified",
    edit(PROOFS, 'case "withdraw":', 'case "withdraw": return true;'),
  ),
  bug(
    "any key may withdraw a validator",
    edit(MEMBERS, "if (!equalBytes(member.owner, keyHashOf(publicKey)))", "if (false)"),
  ),
  bug(
    "a validator may approve any number of members",
    edit(VOTES, "return own.length < MAX_MEMBER_APPROVALS", "return true"),
  ),
  bug(
    "all validators share one list of approvals",
    edit(VOTES, "return own.length <", "return (rules?.memberApprovals?.length ?? 0) <"),
  ),
  bug(
    "votes on members count before version 3",
    edit(
      MEMBERS,
      "return refused(`a vote on a member needs",
      "void refused(`a vote on a member needs",
    ),
  ),
  bug(
    "a rotation escapes a removal",
    edit(
      MEMBERS,
      "if (member?.until !== NEVER) continue;",
      "if (member?.until !== NEVER || member.former) continue;",
    ),
  ),
  bug(
    "a removal ignores the limits",
    edit(
      MEMBERS,
      "const left = signed.ok ? this.#leave(member) : signed;",
      "const left = signed.ok ? this.#leave(member) : signed; if (!left.ok) this.#replace(member, { until: this.#height + 2 });",
    ),
  ),
  bug(
    "removals run after the block's requests",
    edit(MEMBERS, "    this.#removeVotedOut();\n", ""),
    edit(MEMBERS, OLDEST, `this.#removeVotedOut();${OLDEST}`),
  ),
  bug(
    "a vote on a member cancels a scheduled change",
    edit(
      VOTES,
      "{ ...others, memberApprovals:",
      "{ ...others, scheduled: undefined, memberApprovals:",
    ),
  ),
  bug(
    "a scheduled change ends the votes on members",
    edit(
      "packages/protocol/src/ledger/end-block.ts",
      COUNTS_VOTES,
      `if (rules?.scheduled) rules = { ...rules, memberApprovals: undefined };${COUNTS_VOTES}`,
    ),
  ),
  bug(
    "the bond of a removed validator returns at once",
    edit(
      MEMBERS,
      "filter(({ until }) => isPast(until));",
      "filter(({ until }) => until <= this.#height);",
    ),
  ),
  bug(
    "evidence burns nothing of a removed validator",
    edit(
      MEMBERS,
      "= member.bond / BURNED_PART;",
      "= member.until === NEVER ? member.bond / BURNED_PART : 0n;",
    ),
  ),
  bug(
    "a snapshot loses the votes on members",
    edit("packages/protocol/src/codec/rules.ts", "...(wire.memberApprovals && {", "...(false && {"),
  ),
].map(ofTakeovers);
