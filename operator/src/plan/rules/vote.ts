/**
 * Brings the chain to spec.rules: returns the validator that approves next, or what the vote waits for. The step
 * follows from the spec and the chain. Only `status.rules.reached` and `history` are remembered, so that the operator
 * does not undo a later vote, and a party's `proposal.after`, so that it does not keep paying for a vote that it has lost.
 */

import { isTorsionFree } from "@timecoin/protocol/crypto/pure-keys";
import { ACTIVATION_DELAY } from "@timecoin/protocol/ledger/rule-changes";
import {
  ADMISSION_BY_VOTE,
  MEMBER_VOTES_RULES,
  SAFE_REMOVAL_RULES,
} from "@timecoin/protocol/types/member-votes";
import { PARAMETER_NAMES } from "@timecoin/protocol/types/rules";
import {
  type ChangeView,
  changeOf,
  changeView,
  NO_ADMISSION_KEY,
  type Rules,
} from "@timecoin/sdk/validators/rules";
import type { ConditionState } from "../../api/condition.ts";
import type { RulesSpec, RulesStatus } from "../../api/rules-spec.ts";
import { counted } from "../../api/wording.ts";
import { changeOfSpec } from "../../desired/rules/rule-change.ts";
import { imageOf } from "../../desired/upgrade/member-image.ts";
import { missingApprovalsText, rivalsText } from "../consortium/parties.ts";
import { type Facts, type MemberFacts, STALE_MS } from "../facts.ts";
import { validResponse } from "../health/health.ts";
import { quorumOf } from "../health/quorum.ts";
import { lacksKey } from "../keys/lost-keys.ts";
import { proposalsOn, votersOf } from "../votes/voters.ts";
import { isSameChange, wantedChanges } from "../votes/wanted.ts";
import { newestOf, supportText } from "./chain-rules.ts";
import { whyNotAgain } from "./history.ts";

export interface Vote extends Pick<RulesStatus, "proposal" | "reached"> {
  /** Undefined if the chain follows the spec. */
  readonly progress?: ConditionState;
  /** The member that approves now. */
  readonly approver?: string;
}

const busy = (reason: ConditionState["reason"], message: string): Vote => ({
  progress: { status: "True", reason, message },
});
const refused = (message: string): Vote => ({
  progress: { status: "False", reason: "RulesRefused", message },
});

/**
 * spec.rules as the operator votes on them. A manifest that names version 2 keeps working on a chain that began with a
 * later version. That follows from the genesis, so all parties approve the same change.
 */
export function wantedRules({ network, genesis }: Facts): RulesSpec | undefined {
  const { rules } = network.spec;
  const first = genesis.state === "Present" ? genesis.genesis.firstRules?.version : undefined;
  if (rules === undefined || rules.version < 2) return rules;
  return { ...rules, version: Math.max(rules.version, first ?? 0) };
}

type Settings = Pick<ChangeView, "version" | "parameters" | "admissionKey">;

/** The first setting of `wish` that `rules` lack, as "version 1"; undefined if they have all. */
function differenceOf(rules: Settings, wish: Settings): string | undefined {
  if (rules.version !== wish.version) return `version ${rules.version}`;
  const name = PARAMETER_NAMES.find(
    (each) => (wish.parameters[each] ?? rules.parameters[each]) !== rules.parameters[each],
  );
  if (name !== undefined) return `another ${name}`;
  const { admissionKey = NO_ADMISSION_KEY } = rules;
  if ((wish.admissionKey ?? admissionKey) === admissionKey) return undefined;
  if (admissionKey === ADMISSION_BY_VOTE) return "admission by vote";
  return wish.admissionKey === ADMISSION_BY_VOTE ? "no admission by vote" : "another admissionKey";
}

/** The rules after the scheduled change. */
const comingOf = ({ active, scheduled }: Rules): Settings => ({
  ...active,
  ...scheduled,
  parameters: { ...active.parameters, ...scheduled?.parameters },
});

function isScheduled(rules: Rules, wish: ChangeView): boolean {
  if (rules.scheduled === undefined || differenceOf(comingOf(rules), wish) !== undefined)
    return false;
  return [0, rules.scheduled.activationHeight].includes(wish.activationHeight);
}

const proposalOf = ({ proposals }: Rules, { id }: ChangeView) =>
  proposals.find((each) => each.id === id);

/** Whether an approval of this key would bring the chain closer to `wish`. */
export const needsApproval = (rules: Rules, wish: ChangeView, publicKey: string): boolean =>
  differenceOf(rules.active, wish) !== undefined &&
  !isScheduled(rules, wish) &&
  proposalOf(rules, wish)?.approvals.some((each) => each.publicKey === publicKey) !== true;

/** @param obstacle what else goes on in the network, if no approval may be sent during it. */
export function planVote(facts: Facts, spec: RulesSpec, obstacle: string | undefined): Vote {
  const wish = changeView(changeOfSpec(spec));
  const wasReached = facts.network.status.rules?.reached === wish.id;
  const kept = wasReached ? { reached: wish.id } : {};
  const rules = facts.chain?.rules;
  if (rules === undefined) {
    const proposal = rememberedProposal(facts, wish);
    return { ...kept, ...(proposal && { proposal }), ...withoutRules(facts, wish, wasReached) };
  }
  const difference = differenceOf(rules.active, wish);
  if (difference === undefined)
    return differenceOf(comingOf(rules), wish) === undefined ? { reached: wish.id } : kept;
  if (isScheduled(rules, wish)) {
    const message = `spec.rules apply from height ${rules.scheduled?.activationHeight} on; the chain is at ${rules.height}`;
    return { reached: wish.id, ...busy("AwaitingActivation", message) };
  }
  const overruled = `a later vote has overruled spec.rules: the chain has ${difference}. Make the spec match it. To vote again, set a new spec.rules.activationHeight`;
  const fault = wasReached
    ? overruled
    : (whyImpossible(rules, wish) ?? whyNotAgain(facts, comingOf(rules), wish));
  if (fault !== undefined) return { ...kept, ...refused(fault) };
  const proposal = proposalStatus(facts, rules, wish);
  if (isOutvoted(rules, proposal)) {
    const message = `this party is outvoted: a quorum has approved other rules, from height ${lastDecided(rules)} on. It pays for no further approval unless another party approves spec.rules. Make them match status.rules, or remove them. To propose them again, remove them and then set them again`;
    return { proposal, ...refused(message) };
  }
  const wait =
    obstacle === undefined
      ? (revocationWait(facts) ??
        removalWait(facts, rules, wish) ??
        supportWait(facts, wish, rules.missingSupport))
      : busy("Voting", `the vote on spec.rules waits: ${obstacle}`);
  return { proposal, ...(wait ?? approving(facts, rules, wish)) };
}

/** New rules can let a removal happen that waits for a limit. So revocations come first. */
function revocationWait(facts: Facts): Vote | undefined {
  const own = votersOf(facts).map(({ publicKey }) => publicKey);
  const wanted = wantedChanges(facts);
  const isDue = proposalsOn(facts).some(
    (each) =>
      each.approvers.some((key) => own.includes(key)) &&
      !wanted.some((one) => isSameChange(one, each)),
  );
  return isDue
    ? busy(
        "Voting",
        "the vote on spec.rules waits until the approvals that spec.votes no longer lists are revoked",
      )
    : undefined;
}

/** Under rules version 3, a lower minValidators lets the waiting removals happen, whoever has failed since. */
function removalWait({ chain }: Facts, rules: Rules, wish: ChangeView): Vote | undefined {
  if (wish.version >= SAFE_REMOVAL_RULES) return undefined;
  const { active, memberProposals = [], quorum } = rules;
  const { validators = [] } = chain ?? {};
  const lowest = Number(wish.parameters.minValidators ?? Infinity);
  if (lowest >= Number(active.parameters.minValidators)) return undefined;
  // The chain removes them in this order.
  const released = memberProposals
    .filter(({ kind, power }) => kind === "remove" && power >= quorum)
    .slice(0, Math.max(0, validators.length - lowest));
  if (released.length === 0) return undefined;
  const staying = validators.filter(
    ({ nodeId }) => !released.some((each) => each.nodeId === nodeId),
  );
  const signing = staying.filter(({ isSigning }) => isSigning).length;
  const needed = quorumOf(staying.length);
  if (signing >= needed) return undefined;
  const message = `the vote on spec.rules waits: a lower minValidators would let an approved removal happen. Then ${signing} of ${counted(staying.length, "validator")} would sign, and a block needs ${needed}. First bring back the validators that do not sign`;
  return busy("Voting", message);
}

type ProposalStatus = NonNullable<RulesStatus["proposal"]>;

/** The activation height of the last change that a quorum has approved. */
const lastDecided = ({ active, scheduled }: Rules): number =>
  scheduled?.activationHeight ?? active.since;

function rememberedProposal({ network }: Facts, { id }: ChangeView): ProposalStatus | undefined {
  const proposal = network.status.rules?.proposal;
  return proposal?.id === id && proposal.after !== undefined ? proposal : undefined;
}

function proposalStatus(facts: Facts, rules: Rules, wish: ChangeView): ProposalStatus {
  const approvals = proposalOf(rules, wish)?.power ?? 0;
  const status = { id: wish.id, approvals, missing: Math.max(0, rules.quorum - approvals) };
  if (facts.network.spec.consortium === undefined) return status;
  const after =
    rememberedProposal(facts, wish)?.after ?? (approvals > 0 ? lastDecided(rules) : undefined);
  return after === undefined ? status : { ...status, after };
}

/** A decision ends all approvals. So one that exists now is newer, and has opened the vote again. */
const isOutvoted = (rules: Rules, { approvals, after }: ProposalStatus): boolean =>
  approvals === 0 && after !== undefined && after !== lastDecided(rules);

/** No member has returned the rules: their image has no rule changes, or they do not respond. */
function withoutRules(facts: Facts, wish: ChangeView, wasReached: boolean): Vote {
  const { version, since = 0 } = facts.network.status.rules ?? {};
  const isPlain = Object.keys(wish.parameters).length === 0 && wish.admissionKey === undefined;
  if (wasReached || (isPlain && version === wish.version)) return {};
  const { genesis } = facts;
  const isUnchanged = genesis.state === "Present" && since === 0;
  const first = isUnchanged ? genesis.genesis.firstRules : undefined;
  if (first !== undefined && differenceOf(first, wish) === undefined) return {};
  return supportWait(facts, wish, 0) ?? busy("Voting", "too few members report the chain's rules");
}

function whyImpossible({ active, height }: Rules, wish: ChangeView): string | undefined {
  const lowest = active.version === 0 ? 2 : active.version;
  if (wish.version < lowest)
    return `spec.rules.version is ${wish.version}, and the chain follows version ${active.version}. Name ${lowest} or more`;
  const { activationHeight } = wish;
  if (activationHeight > 0 && activationHeight <= height + ACTIVATION_DELAY)
    return `the chain has reached spec.rules.activationHeight ${activationHeight} without a quorum for these rules. Name a later height, or remove the field`;
  if (wish.admissionKey === ADMISSION_BY_VOTE && wish.version < MEMBER_VOTES_RULES)
    return `this spec.rules.admissionKey would admit nobody. For admission by vote, set version ${MEMBER_VOTES_RULES} and admitByVote`;
  const key = changeOf(wish).admissionKey;
  const isKey = key === undefined || wish.admissionKey === NO_ADMISSION_KEY || isTorsionFree(key);
  return isKey ? undefined : "spec.rules.admissionKey is not a valid public key";
}

/** A member that does not respond is judged by its image. */
function supportWait(facts: Facts, wish: ChangeView, missingSupport: number): Vote | undefined {
  const { network } = facts;
  const lacking = facts.members
    .filter(({ chainState }) => chainState !== "Left" && chainState !== "Ejected")
    .filter((each) => each.pod?.running === true || !lacksKey(facts, each))
    .flatMap((subject) => {
      const { name } = subject.member;
      const image = subject.pod?.image ?? imageOf(network, name);
      const response = validResponse(facts, subject, STALE_MS);
      const newest = response ? (response.rules?.newest ?? 0) : newestOf(network.status, image);
      if (newest === undefined) return [`${name} has not reported what ${image} supports`];
      return newest < wish.version ? [`${name} runs ${image}: ${supportText(newest)}`] : [];
    });
  const [first] = lacking;
  if (first !== undefined) {
    const count = counted(lacking.length, "member lacks", "members lack");
    const message = `${count} support for a vote on version ${wish.version}; ${first}`;
    return busy("AwaitingSupport", message);
  }
  if (missingSupport === 0) return undefined;
  const message = `the chain's first vote needs every validator: ${counted(missingSupport, "is", "are")} not connected, or without rule changes`;
  return busy("AwaitingSupport", message);
}

function approving(facts: Facts, rules: Rules, wish: ChangeView): Vote {
  const isDue = ({ chainState, identity, isKeyCurrent }: MemberFacts): boolean =>
    chainState === "Voting" &&
    isKeyCurrent !== false &&
    identity.state === "Present" &&
    needsApproval(rules, wish, identity.identity.publicKey ?? "");
  const next = facts.members.find((each) => isDue(each) && !lacksKey(facts, each))?.member.name;
  const approvals = proposalOf(rules, wish)?.power ?? 0;
  const count = `proposal ${wish.id} has ${approvals} of ${counted(rules.quorum, "approval")}`;
  if (next !== undefined) return { approver: next, ...busy("Voting", `${count}; ${next} is next`) };
  const parties = missingApprovalsText(facts, wish.id);
  const from =
    parties === ""
      ? "external validators:"
      : `${parties}${rivalsText(facts, wish.id)}. A party approves by setting the same spec.rules, or with`;
  const message = `${count}; ${rules.quorum - approvals} more must come from ${from} time-cli governance approve ${wish.id} --key PAYER --validator-key FILE`;
  return busy("AwaitingApprovals", message);
}
