// How one block changes the members (docs/design/ledger.md#membership, docs/reference/protocol.md#membership). Evidence
// is applied first, then the removal of a silent validator, then the removals that a quorum approves. Each request is
// checked against the result: a join does not free capacity for an exit, nor an exit for a join, and a key has at most
// one request per block. So transaction order matters only between requests about one member. Last, members that
// evidence can no longer convict leave the registry. applyBlock and buildBlock share this class, so they cannot disagree.

import { compareBytes, equalBytes } from "../codec/bytes.ts";
import { toHex } from "../codec/hex.ts";
import { quorumPower } from "../crypto/certificate.ts";
import { usedKeyMarkOf } from "../crypto/ids.ts";
import { keyHashOf } from "../crypto/pure-keys.ts";
import type { HashHex, Height, Satoshi, TxOutput, Validator } from "../types/chain.ts";
import { fail, ok, type Result } from "../types/errors.ts";
import type { ChainHead, Utxo } from "../types/ledger.ts";
import { MAX_MEMBERS, MAX_VALIDATORS } from "../types/limits.ts";
import type {
  ApproveRequest,
  ExitRequest,
  MemberRequest,
  MemberVoteRequest,
  ReadyRequest,
  RegisterRequest,
  ReportRequest,
  RotateRequest,
  WithdrawRequest,
} from "../types/member-request.ts";
import { isMemberAt, keysOf, membersAt } from "../types/member-sets.ts";
import { MEMBER_VOTES_RULES, SAFE_REMOVAL_RULES } from "../types/member-votes.ts";
import { rulesVersionOf } from "../types/rules.ts";
import { bondOfTier } from "../types/tiers.ts";
import { type Member, NEVER, type ValidatorState } from "../types/validator-state.ts";
import { beginsEpoch, leadsFrom } from "./epochs.ts";
import { whyNotFalse } from "./false-header.ts";
import { oldestEvidenceHeight } from "./horizons.ts";
import { isSettled, memberProposalsOf, refuseMemberVote, whyNotApproved } from "./member-votes.ts";
import { admitsByVote, type LedgerParams, paramsAfter } from "./params.ts";
import { refuseApproval } from "./rule-changes.ts";
import type { UtxoView } from "./utxo-view.ts";

/** A conviction burns the bond divided by this. */
export const BURNED_PART = 20n;

/** A validator signs if it has signed one of this many blocks. A distant validator's precommit may be that late. */
const SIGNING_BLOCKS = 20;

type Verdict = Result<undefined, "TX_MEMBERSHIP">;

const refused = (reason: string): Verdict => fail("TX_MEMBERSHIP", reason);
const KEY_USED = "one of its keys is or was a validator's or its node's";
const LEAVES_ALREADY = "its validator leaves already, or has left";
const NO_SUCH_NODE = "no validator has this node key";

const byKey = (a: Member, b: Member): number =>
  compareBytes(a.validator.publicKey, b.validator.publicKey);

export interface BlockMembersOptions {
  readonly head: ChainHead;
  /** The unspent outputs as of `head`, including the marks of used keys. */
  readonly view: UtxoView;
  readonly params: LedgerParams;
  /** The validators that the block's evidence convicts. */
  readonly culprits: readonly Validator[];
}

/** The members after a block, and what it pays out for them. */
export interface MembersAfter {
  readonly members: readonly Member[];
  readonly setChanges: number;
  /** Marks that keep retired keys from being used again. */
  readonly marks: readonly Utxo[];
  /** Bonds returned to their owners. */
  readonly released: readonly TxOutput[];
  readonly burned: Satoshi;
  /** The block's votes on the rules. */
  readonly approved: readonly ApproveRequest[];
  /** The block's votes on members. */
  readonly memberVotes?: readonly MemberVoteRequest[];
}

export class BlockMembers {
  readonly #options: BlockMembersOptions;
  readonly #height: Height;
  readonly #version: number;
  /** The size of the set two heights ahead, after evidence is applied. */
  readonly #staying: number;
  readonly #asked = new Set<HashHex>();
  readonly #approved: ApproveRequest[] = [];
  readonly #memberVotes: MemberVoteRequest[] = [];
  /** By node key: why a validator stays in the set although a quorum approves its removal. */
  readonly delayedRemovals = new Map<HashHex, string>();
  #members: readonly Member[];
  #burned: Satoshi = 0n;
  #joins = 0;
  #exits = 0;
  /** Validators that reports have removed from the set. */
  #reported = 0;

  constructor(options: BlockMembersOptions) {
    const { head, culprits } = options;
    const { members, nextValidators } = head.validatorState;
    this.#options = { ...options, params: paramsAfter(head.validatorState, options.params) };
    this.#version = rulesVersionOf(head.validatorState);
    this.#height = head.height + 1;
    this.#members = members;
    if (head.validatorState.rules?.active.since === this.#height)
      for (const member of members) this.#moveOwner(member);
    for (const { publicKey } of culprits) this.#convict(this.#memberOf(publicKey));
    this.#removeSilent();
    this.#staying =
      this.#members === members
        ? nextValidators.length
        : membersAt(this.#members, this.#height + 2).length;
    this.#removeVotedOut();
  }

  /** Applies a request, or returns why this block cannot. Its signatures are verified elsewhere. */
  take(request: MemberRequest): Verdict {
    const { publicKey } = request;
    if (this.#version === 0 && request.kind !== "approve")
      return refused("rules version 0 has a fixed set of validators: vote for version 2 first");
    // Not the key's own request, so the key cannot keep it out with one.
    if (request.kind === "report") return this.#report(request);
    if (this.#asked.has(toHex(publicKey)))
      return refused("the block holds another request of this key");
    const verdict = this.#judge(request);
    if (!verdict.ok) return verdict;
    this.#asked.add(toHex(publicKey));
    if (request.kind === "rotate") this.#asked.add(toHex(request.newKey));
    return verdict;
  }

  after(): MembersAfter {
    const { head, params } = this.#options;
    const oldest = oldestEvidenceHeight(head.validatorState, this.#height, params);
    // Version 0 remembers every ejected validator.
    const isPast = (until: Height): boolean => this.#version > 0 && until <= oldest;
    const gone = this.#members.filter(({ until }) => isPast(until));
    const isChanged = ({ until, former }: Member): boolean =>
      !isPast(until) && former !== undefined && isPast(former.until);
    const changed = this.#members.filter(isChanged);
    const past = [
      ...gone.flatMap((member) => [...keysOf(member), member.validator.nodeKey]),
      ...changed.flatMap(({ former }) => (former === undefined ? [] : [former.publicKey])),
    ];
    return {
      members:
        past.length === 0
          ? this.#members
          : this.#members
              .filter((member) => !gone.includes(member))
              .map((member) => (isChanged(member) ? withoutFormer(member) : member)),
      setChanges: this.#setChanges,
      marks: past.map((key) => ({
        outPoint: usedKeyMarkOf(key),
        value: 0n,
        address: NOBODY,
        height: this.#height,
      })),
      released: gone
        .filter(({ bond }) => bond > 0n)
        .map(({ bond, owner }) => ({ value: bond, address: owner })),
      burned: this.#burned,
      approved: this.#approved,
      memberVotes: this.#memberVotes,
    };
  }

  #judge(request: Exclude<MemberRequest, ReportRequest>): Verdict {
    switch (request.kind) {
      case "register":
        return this.#register(request);
      case "ready":
        return this.#ready(request);
      case "exit":
        return this.#exit(request);
      case "rotate":
        return this.#rotate(request);
      case "approve":
        return this.#approve(request);
      case "memberVote":
        return this.#memberVote(request);
      case "withdraw":
        return this.#withdraw(request);
    }
  }

  #register({ publicKey, nodeKey, owner, tier }: RegisterRequest): Verdict {
    if (this.#members.length >= MAX_MEMBERS)
      return refused(`there are ${MAX_MEMBERS} members, the most that there may be`);
    if (equalBytes(publicKey, nodeKey)) return refused("both keys are the same");
    if ([publicKey, nodeKey].some((key) => this.#isUsed(key))) return refused(KEY_USED);
    const unapproved = this.#whyNotAdmitted({ publicKey, nodeKey });
    if (unapproved !== undefined) return refused(unapproved);
    const member: Member = {
      validator: { publicKey, nodeKey, power: 1 },
      from: NEVER,
      until: NEVER,
      leadsFrom: leadsFrom(this.#height),
      convictedAt: 0,
      bond: bondOfTier(tier, this.#options.params.validatorBond),
      owner,
    };
    this.#members = [...this.#members, member].sort(byKey);
    return ok(undefined);
  }

  #ready({ publicKey, blockHash }: ReadyRequest): Verdict {
    const { blockHash: parentHash, validatorState } = this.#options.head;
    const member = this.#memberOf(publicKey);
    if (member === undefined) return refused("its key is not registered");
    if (member.from !== NEVER || member.until !== NEVER)
      return refused("its key was ready before, or has left");
    const unapproved = this.#whyNotAdmitted(member.validator);
    if (unapproved !== undefined) return refused(unapproved);
    const checkpoints = validatorState.rules?.readyHorizon.checkpoints ?? [];
    const recent = [parentHash, ...validatorState.recentBlocks];
    if (
      ![...recent, ...checkpoints.map((one) => one.blockHash)].some((one) =>
        equalBytes(one, blockHash),
      )
    )
      return refused("it names none of the last 20 blocks, and no recent checkpoint");
    if (this.#staying + this.#joins >= MAX_VALIDATORS)
      return refused(`there are ${MAX_VALIDATORS} validators, the most that there may be`);
    if (this.#setChanges >= this.#mostChanges) return this.#tooMany();
    this.#joins++;
    this.#replace(member, { from: this.#height + 2 });
    return ok(undefined);
  }

  #whyNotAdmitted({ publicKey, nodeKey }: Omit<Validator, "power">): string | undefined {
    const { head, params } = this.#options;
    if (!admitsByVote(params)) return undefined;
    return whyNotApproved({ kind: "admit", publicKey, nodeKey }, head.validatorState);
  }

  #exit({ publicKey }: ExitRequest): Verdict {
    const member = this.#memberOf(publicKey);
    return member === undefined ? refused("its key is no validator's") : this.#leave(member);
  }

  #withdraw({ publicKey, nodeKey }: WithdrawRequest): Verdict {
    if (this.#version < MEMBER_VOTES_RULES)
      return refused(`a withdrawal needs rules version ${MEMBER_VOTES_RULES}`);
    const member = this.#memberWithNode(nodeKey);
    if (member === undefined) return refused(NO_SUCH_NODE);
    if (!equalBytes(member.owner, keyHashOf(publicKey)))
      return refused("its key is not that of the validator's owner");
    return this.#leave(member);
  }

  /** Before the block's requests, so that they cannot use up the changes of each epoch. */
  #removeVotedOut(): void {
    for (const { change, hasQuorum } of memberProposalsOf(this.#options.head.validatorState)) {
      if (change.kind !== "remove" || !hasQuorum) continue;
      const member = this.#memberWithNode(change.nodeKey);
      if (member?.until !== NEVER) continue;
      const signed = this.#checkSignersWithout(member);
      const left = signed.ok ? this.#leave(member) : signed;
      if (!left.ok) this.delayedRemovals.set(toHex(change.nodeKey), left.reason);
    }
  }

  /** A removal may happen days after its approvals, and a chain that it halts cannot revoke them. */
  #checkSignersWithout(leaving: Member): Verdict {
    if (this.#version < SAFE_REMOVAL_RULES || leaving.from === NEVER) return ok(undefined);
    const staying = this.#members.filter(
      (member) => member !== leaving && isMemberAt(member, this.#height + 2),
    );
    // The state knows the signatures up to two heights below this block.
    const oldest = Math.max(1, this.#height - 1 - SIGNING_BLOCKS);
    const signing = staying.filter((member) => this.#lastSigned(member) >= oldest).length;
    const needed = quorumPower(staying.length);
    return signing >= needed
      ? ok(undefined)
      : refused(
          `the ${staying.length} validators that would stay need ${needed} for a block, and ${signing} have signed recently`,
        );
  }

  /** The last height whose signature by this member a block has carried; 0 if there is none. */
  #lastSigned(member: Member): Height {
    const isOf = (signer: Uint8Array) => keysOf(member).some((key) => equalBytes(key, signer));
    const { signerCounts } = this.#options.head.validatorState;
    const own = signerCounts.filter(({ publicKey }) => isOf(publicKey));
    return Math.max(0, ...own.map(({ lastHeight }) => lastHeight));
  }

  #leave(member: Member): Verdict {
    if (member.until !== NEVER) return refused(LEAVES_ALREADY);
    if (member.from !== NEVER) {
      const { minValidators } = this.#options.params;
      const left = this.#staying - this.#exits - this.#reported - 1;
      if (left < minValidators)
        return refused(`${left} validators would be left, fewer than ${minValidators}`);
      if (this.#setChanges >= this.#mostChanges) return this.#tooMany();
      this.#exits++;
    }
    this.#replace(member, { until: this.#height + 2 });
    return ok(undefined);
  }

  /** Only the key changes, so the limit on set changes does not apply. */
  #rotate({ publicKey, newKey }: RotateRequest): Verdict {
    const member = this.#memberOf(publicKey);
    if (member === undefined) return refused("its key is no validator's");
    if (member.from === NEVER || member.until !== NEVER)
      return refused("its validator does not vote yet, or leaves");
    if (member.former !== undefined)
      return refused("its validator has changed its key, and evidence of before can still convict");
    if (this.#isUsed(newKey)) return refused(KEY_USED);
    this.#replace(member, {
      validator: { ...member.validator, publicKey: newKey },
      former: { publicKey, until: this.#height + 2 },
      leadsFrom: leadsFrom(this.#height),
    });
    this.#moveOwner(this.#memberOf(newKey));
    this.#members = this.#members.toSorted(byKey);
    return ok(undefined);
  }

  /**
   * From version 2 on, rewards and bond never go to a replaced key: an owner that is its address follows the key. A
   * founder without a bond has never named an owner, so it follows even if the state has forgotten that key.
   */
  #moveOwner(member: Member | undefined): void {
    if (member === undefined || this.#version < 2) return;
    const { from, bond, former, owner, validator } = member;
    const isUnnamed = from === 0 && bond === 0n && this.#options.params.validatorBond > 0n;
    if (isUnnamed || (former !== undefined && equalBytes(owner, keyHashOf(former.publicKey))))
      this.#replace(member, { owner: keyHashOf(validator.publicKey) });
  }

  #approve(request: ApproveRequest): Verdict {
    const refusal = refuseApproval(request, this.#options.head, this.#options.params);
    if (refusal !== undefined) return refused(refusal);
    this.#approved.push(request);
    return ok(undefined);
  }

  #memberVote(request: MemberVoteRequest): Verdict {
    if (this.#version < MEMBER_VOTES_RULES)
      return refused(`a vote on a member needs rules version ${MEMBER_VOTES_RULES}`);
    const refusal =
      refuseMemberVote(request, this.#options.head.validatorState) ??
      (request.approves ? this.#whyPointless(request) : undefined);
    if (refusal !== undefined) return refused(refusal);
    this.#memberVotes.push(request);
    return ok(undefined);
  }

  /** Why no quorum could make this change. */
  #whyPointless({ change }: MemberVoteRequest): string | undefined {
    const member = this.#memberWithNode(change.nodeKey);
    if (change.kind === "remove") {
      if (member === undefined) return NO_SUCH_NODE;
      return isSettled(change, member) ? LEAVES_ALREADY : undefined;
    }
    if (!admitsByVote(this.#options.params)) return "this chain does not admit by vote";
    const keys = [change.publicKey, change.nodeKey];
    const isUsed = member ? isSettled(change, member) : keys.some((key) => this.#isUsed(key));
    return isUsed ? KEY_USED : undefined;
  }

  #report({ publicKey, header }: ReportRequest): Verdict {
    if (this.#version < 2) return refused("a report needs rules version 2");
    const member = this.#members.find((one) =>
      keysOf(one).some((key) => equalBytes(key, publicKey)),
    );
    if (member === undefined) return refused("its key is no validator's, or its bond is released");
    if (member.convictedAt > 0) return refused("its validator is convicted already");
    const doubt = whyNotFalse(header, this.#options.head, this.#options.params);
    if (doubt !== undefined) return refused(doubt);
    // One that this block has made ready is not counted in #staying.
    if (isMemberAt(member, this.#height + 2) && member.from < this.#height + 2) {
      if (this.#staying - this.#exits - this.#reported <= 1)
        return refused("it would leave no validator");
      this.#reported++;
    }
    this.#convict(member);
    return ok(undefined);
  }

  /** In the epoch of this height. */
  get #setChanges(): number {
    const before = beginsEpoch(this.#height) ? 0 : this.#options.head.validatorState.setChanges;
    return before + this.#joins + this.#exits;
  }

  get #mostChanges(): number {
    return mostChanges(this.#options.head.validatorState, this.#options.params);
  }

  #tooMany(): Verdict {
    return refused(`the set has changed ${this.#mostChanges} times in this epoch, the most it may`);
  }

  #convict(member: Member | undefined): void {
    if (member === undefined) return;
    const burned = member.bond / BURNED_PART;
    this.#burned += burned;
    this.#replace(member, {
      convictedAt: this.#height,
      until: Math.min(member.until, this.#height + 2),
      bond: member.bond - burned,
    });
  }

  /** The first block of an epoch removes one validator that has been silent for too long. It keeps its bond. */
  #removeSilent(): void {
    const { head, params } = this.#options;
    if (params.maxSilentBlocks === 0 || !beginsEpoch(this.#height)) return;
    const voting = this.#members.filter((member) => isMemberAt(member, this.#height + 2));
    if (voting.length <= params.minValidators) return;
    const { rules } = head.validatorState;
    const horizon = this.#version < 2 ? Infinity : (rules?.silenceHorizon.height ?? 0);
    const silent = voting
      .map((member) => ({ member, since: Math.max(member.from, this.#lastSigned(member)) }))
      .filter(({ since }) => this.#height - since > params.maxSilentBlocks && since < horizon)
      // The sort is stable, so ties stay ordered by key.
      .sort((a, b) => a.since - b.since);
    if (silent[0] !== undefined) this.#replace(silent[0].member, { until: this.#height + 2 });
  }

  #replace(member: Member, change: Partial<Member>): void {
    this.#members = this.#members.map((one) => (one === member ? { ...one, ...change } : one));
  }

  #memberOf(publicKey: Uint8Array): Member | undefined {
    return this.#members.find(({ validator }) => equalBytes(validator.publicKey, publicKey));
  }

  #memberWithNode(nodeKey: Uint8Array): Member | undefined {
    return this.#members.find(({ validator }) => equalBytes(validator.nodeKey, nodeKey));
  }

  #isUsed(key: Uint8Array): boolean {
    const isOf = (member: Member): boolean =>
      [...keysOf(member), member.validator.nodeKey].some((one) => equalBytes(one, key));
    return this.#members.some(isOf) || this.#options.view.utxo(usedKeyMarkOf(key)) !== undefined;
  }
}

/** Why the next block could not apply the request; undefined if it could. */
export function refuseRequest(
  request: MemberRequest,
  options: Omit<BlockMembersOptions, "culprits">,
): string | undefined {
  const taken = new BlockMembers({ ...options, culprits: [] }).take(request);
  return taken.ok ? undefined : taken.reason;
}

/** An address whose key nobody has. */
const NOBODY = new Uint8Array(20);

const withoutFormer = ({ former: _former, ...member }: Member): Member => member;

/** The limit on joins and exits per epoch that applies to the next block. */
export const mostChanges = (
  { nextValidators }: Pick<ValidatorState, "nextValidators">,
  { setChangesPerEpoch }: Pick<LedgerParams, "setChangesPerEpoch">,
): number => Math.max(setChangesPerEpoch, Math.floor(nextValidators.length / 10));

/** The sum of all bonds that are held. */
export const bondsOf = (members: readonly Member[]): Satoshi =>
  members.reduce((sum, { bond }) => sum + bond, 0n);
