// Plans for random blocks: their contents and their defects, for ledger/two-ledgers.test.ts. A plan does not refer to a
// chain, so it shrinks well.

import * as fc from "fast-check";
import type { EvidenceKind } from "../src/types/evidence.ts";
import type { MemberRequest } from "../src/types/member-request.ts";
import { TIERS, type Tier } from "../src/types/tiers.ts";
import { VALIDATORS } from "./ledger-fixtures.ts";
import type { MotionPlan } from "./member-vote-plans.ts";
import type { TermsPlan } from "./payment-plans.ts";
import type { ChangePlan, ClaimPlan, LatePlan } from "./rule-plans.ts";

export const WALLETS = 6;
const TX_FAULTS = [
  "feeLow",
  "feeShare",
  "feeEdge",
  "dust",
  "dustEdge",
  "version",
  "payload",
  "twice",
  "missing",
  "spentBefore",
  "again",
  "foreignKey",
  "badSignature",
  "noWitness",
  "overflow",
  "overspend",
  "noOutput",
] as const;
const BLOCK_FAULTS = [
  "version",
  "otherRules",
  "height",
  "parent",
  "time",
  "validators",
  "nextValidators",
  "proposer",
  "commitHash",
  "commitMissing",
  "commitOther",
  "commitHeight",
  "commitType",
  "txRoot",
  "stateRoot",
  "reversed",
  "evidenceRoot",
] as const;
const EVIDENCE_FAULTS = [
  "sameBlock",
  "badSignature",
  "future",
  "old",
  "heightZero",
  "stranger",
  "twice",
  "otherKind",
] as const;
export const MAX_EVIDENCE_AGE = 3;

/** No fault, `weight` times as often as all faults together. */
export const orNone = <const T extends string>(
  faults: readonly T[],
  weight: number,
): fc.Arbitrary<T | "none"> =>
  fc.oneof(
    { weight, arbitrary: fc.constant("none" as const) },
    { weight: 1, arbitrary: fc.constantFrom(...faults) },
  );

const REQUEST_FAULTS = [
  "otherSigner",
  "otherInput",
  "short",
  "nodeKey",
  "notAdmitted",
  "otherTier",
  "oneBond",
] as const;

/**
 * What a transaction asks for of its validator: one of the genesis (0 to 3), or one that may join (from 4 on).
 * A validator that rotates takes the next one's key. For an approval or a vote, `who` is a position in the set.
 */
export interface RequestPlan {
  readonly fault: (typeof REQUEST_FAULTS)[number] | "stranger" | "flipped" | "malformed" | "none";
  readonly kind: MemberRequest["kind"];
  readonly who: number;
  /** Of "register"; Bronze by default. */
  readonly tier?: Tier;
  /** The block that "ready" names lies this many blocks before the head. */
  readonly back: number;
  /** Of "approve". */
  readonly change?: ChangePlan;
  /** Of "report". */
  readonly claim?: ClaimPlan;
  /** Of "memberVote". */
  readonly motion?: MotionPlan;
}

export interface TxPlan {
  readonly fault: (typeof TX_FAULTS)[number] | "none";
  readonly picks: readonly number[];
  readonly outputs: number;
  readonly to: number;
  readonly fee: number;
  readonly request?: RequestPlan | undefined;
  /** Gives the transaction version 2. */
  readonly terms?: TermsPlan | undefined;
}
export interface EvidencePlan {
  readonly fault: (typeof EVIDENCE_FAULTS)[number] | "none";
  readonly culprit: number;
  readonly kind: EvidenceKind;
  /** Blocks before the one that carries it. */
  readonly age: number;
}
export interface BlockPlan {
  readonly fault: (typeof BLOCK_FAULTS)[number] | "none";
  readonly txs: readonly TxPlan[];
  readonly evidence: readonly EvidencePlan[];
  readonly round: number;
  /** In which the parent was decided. */
  readonly commitRound: number;
  readonly stepMs: number;
  /** The position of the validator that has not signed the parent; the fourth by default. */
  readonly absent?: number;
  readonly late?: readonly LatePlan[];
}

export const EMPTY_BLOCK: BlockPlan = {
  fault: "none",
  txs: [],
  evidence: [],
  round: 0,
  commitRound: 0,
  stepMs: 1,
};
export const PAYMENT = { fault: "none", outputs: 1, to: 0, fee: 0 } as const;

const txPlan: fc.Arbitrary<TxPlan> = fc.record({
  fault: orNone(TX_FAULTS, 8),
  picks: fc.array(fc.nat(), { minLength: 1, maxLength: 3 }),
  outputs: fc.integer({ min: 1, max: 3 }),
  to: fc.nat(WALLETS - 1),
  fee: fc.constantFrom(0, 1, 5_000),
});
export const evidencePlan: fc.Arbitrary<EvidencePlan> = fc.record({
  fault: orNone(EVIDENCE_FAULTS, 6),
  culprit: fc.nat(VALIDATORS.length - 1),
  kind: fc.constantFrom<EvidenceKind>("doublePrevote", "doublePrecommit", "doubleProposal"),
  age: fc.constantFrom(1, 1, 2, MAX_EVIDENCE_AGE),
});
export const blockPlan: fc.Arbitrary<BlockPlan> = fc.record({
  fault: orNone(BLOCK_FAULTS, 3),
  evidence: fc.oneof(
    { weight: 2, arbitrary: fc.constant([]) },
    { weight: 2, arbitrary: fc.tuple(evidencePlan) },
    { weight: 1, arbitrary: fc.array(evidencePlan, { minLength: 2, maxLength: 4 }) },
  ),
  commitRound: fc.oneof(fc.constant(0), fc.nat(5), fc.nat(60)),
  txs: fc.array(txPlan, { maxLength: 5 }),
  round: fc.nat(3),
  stepMs: fc.integer({ min: 1, max: 5_000 }),
});

const requestPlan: fc.Arbitrary<RequestPlan> = fc.record({
  fault: orNone(REQUEST_FAULTS, 12),
  kind: fc.constantFrom("register", "ready", "ready", "exit", "rotate"),
  who: fc.oneof(
    { weight: 1, arbitrary: fc.nat(3) },
    { weight: 3, arbitrary: fc.nat({ max: 2 }).map((i) => i + 4) },
  ),
  tier: fc.constantFrom(...TIERS),
  back: fc.nat(2),
});

/** A block in which validators come and go, and some are convicted. */
export const memberPlan: fc.Arbitrary<BlockPlan> = fc
  .record({
    requests: fc.oneof(
      { weight: 4, arbitrary: fc.tuple(requestPlan) },
      { weight: 1, arbitrary: fc.array(requestPlan, { maxLength: 3 }) },
    ),
    evidence: fc.oneof(
      { weight: 6, arbitrary: fc.constant([]) },
      { weight: 1, arbitrary: fc.tuple(evidencePlan) },
    ),
    pick: fc.nat(),
    commitRound: fc.nat(2),
  })
  .map(({ requests, pick, ...rest }) => ({
    ...rest,
    fault: "none",
    round: 0,
    stepMs: 1,
    txs: requests.map((request, i) => ({ ...PAYMENT, picks: [pick + i], request })),
  }));
