// Plans for random chains that vote on their rules and use those of version 2 (block-plans.ts). A block is rejected
// for any one defect, so each plan tries one thing.

import * as fc from "fast-check";
import {
  type BlockPlan,
  EMPTY_BLOCK,
  evidencePlan,
  memberPlan,
  orNone,
  PAYMENT,
  type RequestPlan,
  type TxPlan,
  WALLETS,
} from "./block-plans.ts";
import { walletOf } from "./ledger-fixtures.ts";
import { BY_VOTE } from "./naive/naive-law.ts";

/** Signs whom the network admits, if the rules name it. */
export const ADMISSION_KEY = walletOf(190).key;

/** What changes set beside their version. The last two may not be approved. */
export const SETTINGS = {
  nothing: { parameters: {} },
  dear: { parameters: { minFee: 1_501n, dust: 700n } },
  cheap: { parameters: { minFee: 333n, slotReward: 2_000_001n } },
  sets: { parameters: { minValidators: 2n, setChangesPerEpoch: 2n } },
  three: { parameters: { minValidators: 3n } },
  limits: { parameters: { maxSilentBlocks: 100n, maxBlockBytes: 70_000n } },
  closed: { parameters: {}, admissionKey: ADMISSION_KEY.publicKey },
  open: { parameters: {}, admissionKey: new Uint8Array(32) },
  byVote: { parameters: {}, admissionKey: Uint8Array.from(Buffer.from(BY_VOTE, "hex")) },
  outOfBounds: { parameters: { maxSilentBlocks: 99n } },
  unsoundKey: { parameters: {}, admissionKey: new Uint8Array(32).fill(2) },
} as const;

export interface ChangePlan {
  readonly settings: keyof typeof SETTINGS;
  /** "same": the active one. */
  readonly version: "same" | 1 | 2 | 3 | 4;
  /** The activation is this many blocks after the approval; 0 leaves it open. "even": at a multiple of 6. */
  readonly ahead: number | "even";
}

/** A header that a validator has precommitted. */
export interface ClaimPlan {
  /** Blocks before the one that reports it. Negative: after it. */
  readonly age: number;
  /** Which of its hashes is not the chain's. */
  readonly wrong: "validators" | "nextValidators" | "state";
  /** Its time, counted from that of the last block. */
  readonly afterMs: number;
}

export interface LatePlan {
  readonly fault: (typeof LATE_FAULTS)[number] | "none";
  /** Among the uncounted precommits; 0 is the oldest. */
  readonly pick: number;
  readonly round: number;
}

const LATE_FAULTS = ["counted", "old", "parent", "otherBlock", "otherSigner", "twice"] as const;

const changePlan: fc.Arbitrary<ChangePlan> = fc.record({
  settings: fc.constantFrom(
    ...(["nothing", "dear", "cheap", "sets", "limits", "closed", "open"] as const),
    ...(["outOfBounds", "unsoundKey"] as const),
  ),
  version: fc.constantFrom<ChangePlan["version"]>("same", "same", 1, 2, 2),
  ahead: fc.constantFrom<ChangePlan["ahead"]>(0, 0, 0, 1, 2, 3, 5, "even"),
});

const asking = (
  request: Omit<RequestPlan, "back" | "fault"> & Partial<RequestPlan>,
  pick = 0,
): TxPlan => ({
  ...PAYMENT,
  picks: [pick],
  request: { fault: "none", back: 0, ...request },
});

/** A block in which the validators at these positions approve a change. */
export const voting = (
  change: ChangePlan,
  positions: readonly number[] = [0, 1, 2],
): BlockPlan => ({
  ...EMPTY_BLOCK,
  txs: positions.map((who) => asking({ kind: "approve", who, change })),
});

/** A block with one request. */
export const requesting = (request: Parameters<typeof asking>[0]): BlockPlan => ({
  ...EMPTY_BLOCK,
  txs: [asking(request)],
});

export const emptyBlocks = (count: number, stepMs = 1): BlockPlan[] =>
  Array.from({ length: count }, () => ({ ...EMPTY_BLOCK, stepMs }));

const positions = fc.uniqueArray(fc.nat(3), { minLength: 1, maxLength: 4 });

/** One change is approved in up to three blocks, by whichever validators. */
const votes: fc.Arbitrary<BlockPlan[]> = fc
  .tuple(changePlan, fc.array(positions, { minLength: 1, maxLength: 3 }))
  .map(([change, blocks]) => blocks.map((some) => voting(change, some)));

const badVote: fc.Arbitrary<BlockPlan> = fc
  .record({
    change: changePlan,
    who: fc.nat(3),
    fault: fc.constantFrom("otherSigner", "otherInput", "short", "stranger"),
  })
  .map((request) => requesting({ ...request, kind: "approve" }));

const report: fc.Arbitrary<TxPlan> = fc
  .record({
    fault: orNone(["otherSigner", "short"], 8),
    who: fc.nat(5),
    claim: fc.record({
      age: fc.constantFrom(-5, -1, -1, 0, 1, 3, 4, 5, 9),
      wrong: fc.constantFrom("validators", "nextValidators", "state"),
      afterMs: fc.nat(1),
    }),
  })
  .map((request) => asking({ ...request, kind: "report" }));

/** A report, alone or in any order with another one and a request. */
const reports: fc.Arbitrary<Partial<BlockPlan>> = fc
  .tuple(report, report, memberPlan)
  .chain(([one, other, { txs }]) =>
    fc.oneof(fc.constant([one]), fc.shuffledSubarray([one, other, ...txs], { minLength: 2 })),
  )
  .map((txs) => ({ txs }));

const payment: fc.Arbitrary<TxPlan> = fc.record({
  fault: fc.constantFrom("none", "none", "feeEdge", "feeEdge", "dust", "dustEdge"),
  // From the end are the newest outputs, rewards among them.
  picks: fc.array(fc.oneof(fc.nat(), fc.integer({ min: -3, max: -1 })), {
    minLength: 1,
    maxLength: 2,
  }),
  outputs: fc.integer({ min: 1, max: 5 }),
  to: fc.nat(WALLETS - 1),
  fee: fc.nat(1),
});

const latePlan: fc.Arbitrary<LatePlan> = fc.record({
  fault: orNone(LATE_FAULTS, 2),
  pick: fc.oneof(fc.constant(0), fc.nat(20)),
  round: fc.nat(2),
});

const oldEvidence = fc
  .tuple(evidencePlan, fc.integer({ min: 3, max: 9 }))
  .map(([piece, age]) => ({ evidence: [{ ...piece, fault: "none" as const, age }] }));

export const contents: fc.Arbitrary<Partial<BlockPlan>> = fc.oneof(
  { weight: 8, arbitrary: fc.record({ txs: fc.tuple(payment) }) },
  { weight: 8, arbitrary: fc.record({ late: fc.array(latePlan, { minLength: 1, maxLength: 2 }) }) },
  { weight: 6, arbitrary: memberPlan.map(({ txs }) => ({ txs })) },
  { weight: 3, arbitrary: reports },
  { weight: 2, arbitrary: oldEvidence },
  { weight: 1, arbitrary: badVote },
  { weight: 1, arbitrary: fc.constant({ fault: "otherRules" }) },
);

const WEEK_MS = 7 * 86_400_000;
/** Multiples of 250 ms meet the limits and their eighths exactly. */
const pace = fc.record({
  stepMs: fc.oneof(
    { weight: 40, arbitrary: fc.constantFrom(250, 250, 500, 750, 1_000, 3_750) },
    { weight: 1, arbitrary: fc.constantFrom(30_000, WEEK_MS - 1, WEEK_MS) },
  ),
  absent: fc.nat(5),
  commitRound: fc.nat(1),
});

/** Whole blocks of these contents, each with its time and its certificate. */
export const paced = (blocks: readonly Partial<BlockPlan>[]): fc.Arbitrary<BlockPlan[]> =>
  fc.tuple(...blocks.map((block) => pace.map((at) => ({ ...EMPTY_BLOCK, ...block, ...at }))));

const episode: fc.Arbitrary<Partial<BlockPlan>[]> = fc.oneof(
  { weight: 1, arbitrary: votes },
  { weight: 4, arbitrary: fc.tuple(contents) },
);

export const rulePlans: fc.Arbitrary<BlockPlan[]> = fc
  .array(episode.chain(paced), { minLength: 35, maxLength: 45 })
  .map((episodes) => episodes.flat());
