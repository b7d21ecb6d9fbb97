// What the plans of rule-plans.ts describe: changes, reported headers and late precommits, with their faults in them.

import { ZERO_HASH } from "../src/codec/bytes.ts";
import { fromHex } from "../src/codec/hex.ts";
import { voteSignBytes } from "../src/codec/sign-bytes.ts";
import { blockHashOf, validatorsHashOf } from "../src/crypto/ids.ts";
import type { SigningKey } from "../src/crypto/keys.ts";
import { keyHashOf } from "../src/crypto/pure-keys.ts";
import { type LatePrecommit, PRECOMMIT } from "../src/types/chain.ts";
import type { ReportRequest } from "../src/types/member-request.ts";
import type { MemberChange } from "../src/types/member-votes.ts";
import type { RuleChange } from "../src/types/rules.ts";
import { WALLETS } from "./block-plans.ts";
import { GENESIS_HASH, VALIDATOR_KEYS, VALIDATORS, walletOf } from "./ledger-fixtures.ts";
import type { MotionPlan } from "./member-vote-plans.ts";
import { hexOf } from "./naive/naive-bytes.ts";
import type { NaiveLedger } from "./naive/naive-ledger.ts";
import { keysOf } from "./naive/naive-members.ts";
import { type ChangePlan, type ClaimPlan, type LatePlan, SETTINGS } from "./rule-plans.ts";

/** Those of the genesis, then some that may join. */
export const SIGNERS = [...VALIDATOR_KEYS, ...[100, 101, 102].map((i) => walletOf(i).key)];

export const nodeKeyOf = (who: number): SigningKey => walletOf(150 + who).key;

/** The node key of a validator of the genesis, or of one that may join. */
export const memberNodeOf = (who: number): Uint8Array =>
  VALIDATORS[who]?.nodeKey ?? nodeKeyOf(who).publicKey;

/** The key of a member's owner: the one that it began with, unless the owner has followed a validator key. */
export function ownerKeyOf({ validators }: NaiveLedger, who: number): SigningKey {
  const member = validators.members.people().find(({ node }) => node === hexOf(memberNodeOf(who)));
  const first = who === 4 ? (SIGNERS[who] as SigningKey) : walletOf(who % WALLETS).key;
  const isOwner = ({ publicKey }: SigningKey) => hexOf(keyHashOf(publicKey)) === member?.owner;
  return SIGNERS.find(isOwner) ?? first;
}

export function plannedMotion({ kind, whom, isMismatched }: MotionPlan): MemberChange {
  const nodeKey = memberNodeOf(whom);
  const { publicKey } = SIGNERS[whom + (isMismatched ? 1 : 0)] ?? walletOf(110 + whom).key;
  return kind === "admit" ? { kind, nodeKey, publicKey } : { kind, nodeKey };
}

/** The key at a position of the set of `height`, counted round and round. */
export function voterAt({ validators }: NaiveLedger, height: number, position: number): SigningKey {
  const keys = validators.keysAt(height);
  const key = keys[position % keys.length];
  return SIGNERS.find(({ publicKey }) => hexOf(publicKey) === key) as SigningKey;
}

export function plannedChange(plan: ChangePlan, chain: NaiveLedger): RuleChange {
  const { settings, version, ahead } = plan;
  const height = chain.height + 1;
  const fixed = ahead === "even" ? 6 * Math.ceil((height + 2) / 6) : height + ahead;
  return {
    ...SETTINGS[settings],
    version: version === "same" ? chain.law.active.version : version,
    activationHeight: ahead === 0 ? 0 : fixed,
  };
}

const precommitOf = (
  signer: SigningKey,
  vote: { readonly height: number; readonly round: number; readonly blockHash: Uint8Array },
): Uint8Array => signer.sign(voteSignBytes(GENESIS_HASH, { ...vote, type: PRECOMMIT }));

export function plannedReport(
  { age, wrong, afterMs }: ClaimPlan,
  signer: SigningKey,
  { height: last, timestampMs, validators }: NaiveLedger,
): Omit<ReportRequest, "publicKey"> {
  const height = Math.max(0, last + 1 - age);
  const setHash = (at: number, isWrong: boolean): Uint8Array =>
    isWrong ? ZERO_HASH : validatorsHashOf(validators.setAt(at));
  const header = {
    version: 3,
    height,
    round: 0,
    parentHash: ZERO_HASH,
    lastCommitHash: ZERO_HASH,
    validatorsHash: setHash(height, wrong === "validators"),
    nextValidatorsHash: setHash(height + 1, wrong === "nextValidators"),
    txRoot: ZERO_HASH,
    evidenceRoot: ZERO_HASH,
    stateRoot: ZERO_HASH,
    proposer: signer.publicKey,
    timestampMs: timestampMs + afterMs,
  };
  const signature = precommitOf(signer, { height, round: 2, blockHash: blockHashOf(header) });
  return { kind: "report", header, round: 2, signature };
}

/** For the next block, in the required order. Undefined if there are none. */
export function plannedLate(
  plans: readonly LatePlan[],
  chain: NaiveLedger,
): LatePrecommit[] | undefined {
  const late = plans
    .flatMap((plan) => latePrecommitsOf(plan, chain))
    .sort((a, b) => a.height - b.height || a.validatorIndex - b.validatorIndex);
  return late.length === 0 ? undefined : late;
}

function latePrecommitsOf({ fault, pick, round }: LatePlan, chain: NaiveLedger): LatePrecommit[] {
  const { height: last, validators, late } = chain;
  const open = late
    .uncounted(last)
    .flatMap(({ height, missing }) =>
      missing.flatMap((isMissing, index) => (isMissing ? [{ height, index }] : [])),
    );
  const chosen = open[pick % open.length] ?? { height: last - 1, index: pick % 4 };
  const height = { old: last - 20, parent: last }[fault as string] ?? chosen.height;
  // A real genesis keeps former keys for at least 100 blocks. Here they may be forgotten while still uncounted.
  const known = validators.members.known(last).flatMap(keysOf);
  if (height < 1 || !validators.keysAt(height).every((key) => known.includes(key))) return [];
  const validatorIndex = fault === "counted" ? chosen.index ^ 1 : chosen.index;
  const signer = voterAt(chain, height, validatorIndex + (fault === "otherSigner" ? 1 : 0));
  const blockHash = fromHex(validators.hashes[height - (fault === "otherBlock" ? 1 : 0)] ?? "", 32);
  const signature = precommitOf(signer, { height, round, blockHash });
  const one = { height, round, validatorIndex, signature };
  return fault === "twice" ? [one, one] : [one];
}
