// SSZ schemas of everything that is stored, sent or hashed. SSZ is canonical: a value has one encoding, and a decoder
// rejects bad offsets, trailing bytes and oversized lists. Field order is the wire format: a change here needs a new
// protocol version, and fails the golden vectors.

import {
  BitListType,
  type ByteViews,
  ContainerType,
  ListBasicType,
  ListCompositeType,
  OptionalType,
} from "@chainsafe/ssz";
import type { Transaction } from "../types/chain.ts";
import {
  HORIZON_CHECKPOINTS,
  MAX_BLOCK_EVIDENCE,
  MAX_BLOCK_TXS,
  MAX_LATE_PRECOMMITS,
  MAX_MEMBER_APPROVALS,
  MAX_MEMBERS,
  MAX_SIGNER_COUNTS,
  MAX_VALIDATORS,
  RECENT_BLOCKS,
} from "../types/limits.ts";
import {
  bytes20,
  bytes32,
  bytes64,
  uint8,
  uint16,
  uint32,
  uint64,
  uint64Big,
} from "./basic-types.ts";
import { ExtendedContainerType } from "./extended-container.ts";
import { detached, ParsedTransaction } from "./transaction.ts";
import { OutPointSchema, TransactionType, type TransactionWire } from "./transaction-schemas.ts";

/** TransactionSchema with the parser of transaction.ts. A parsed transaction is written by copying its bytes. */
class ParsedTransactionType extends TransactionType {
  override value_serializedSize(tx: TransactionWire): number {
    return tx instanceof ParsedTransaction ? tx.sizeBytes : super.value_serializedSize(tx);
  }

  override value_serializeToBytes(output: ByteViews, offset: number, tx: TransactionWire): number {
    if (!(tx instanceof ParsedTransaction)) return super.value_serializeToBytes(output, offset, tx);
    output.uint8Array.set(tx.bytes, offset);
    return offset + tx.sizeBytes;
  }

  /** With `reuseBytes` the transaction is a packed view of `data`; otherwise it gets a copy. */
  override value_deserializeFromBytes(
    data: ByteViews,
    start: number,
    end: number,
    reuseBytes?: boolean,
  ): TransactionWire {
    const tx: Transaction = reuseBytes
      ? new ParsedTransaction(data.dataView, start, end, "packed")
      : new ParsedTransaction(copyOf(data, start, end).dataView);
    return tx as TransactionWire;
  }
}

export const ParsedTransactionSchema = new ParsedTransactionType();

/**
 * Transactions that each get a copy of their bytes ("separate"), or that share one copy of the list ("shared").
 * Sharing saves an allocation for each, and suits transactions that are dropped together, as those of a block are.
 */
export class TransactionListType extends ListCompositeType<ParsedTransactionType> {
  readonly #memory: "separate" | "shared";

  constructor(limit: number, memory: "separate" | "shared") {
    super(ParsedTransactionSchema, limit);
    this.#memory = memory;
  }

  override value_deserializeFromBytes(
    data: ByteViews,
    start: number,
    end: number,
  ): TransactionWire[] {
    return this.#memory === "shared" && end > start
      ? super.value_deserializeFromBytes(copyOf(data, start, end), 0, end - start, true)
      : (super
          .value_deserializeFromBytes(data, start, end, true)
          .map(detached) as TransactionWire[]);
  }
}

export function copyOf(data: ByteViews, start: number, end: number): ByteViews {
  // Not slice(), which does not copy a Buffer.
  const uint8Array = new Uint8Array(data.uint8Array.subarray(start, end));
  return { uint8Array, dataView: new DataView(uint8Array.buffer) };
}

export const BlockHeaderSchema = new ContainerType({
  version: uint16,
  height: uint64,
  round: uint32,
  parentHash: bytes32,
  lastCommitHash: bytes32,
  validatorsHash: bytes32,
  nextValidatorsHash: bytes32,
  txRoot: bytes32,
  evidenceRoot: bytes32,
  stateRoot: bytes32,
  proposer: bytes32,
  timestampMs: uint64,
});

/** What the signature of a vote covers. */
const VOTE_BODY = { type: uint8, height: uint64, round: uint32, blockHash: bytes32 };

export const VoteBodySchema = new ContainerType(VOTE_BODY);

/** Signatures are in the order of the set bits. */
const SIGNED = {
  signers: new BitListType(MAX_VALIDATORS),
  signatures: new ListCompositeType(bytes64, MAX_VALIDATORS),
};

export const CertificateSchema = new ContainerType({ ...VOTE_BODY, ...SIGNED });

/** `validRoundPlusOne` is 0 for a vote, and for a proposal without a PoLC. */
export const SignedStatementSchema = new ContainerType({
  validRoundPlusOne: uint32,
  blockHash: bytes32,
  signature: bytes64,
});

export const EvidenceSchema = new ContainerType({
  kind: uint8,
  publicKey: bytes32,
  height: uint64,
  round: uint32,
  first: SignedStatementSchema,
  second: SignedStatementSchema,
});

export const LatePrecommitSchema = new ContainerType({
  height: uint64,
  round: uint32,
  validatorIndex: uint16,
  signature: bytes64,
});

export const BlockSchema = new ExtendedContainerType(
  {
    header: BlockHeaderSchema,
    lastCommit: new OptionalType(CertificateSchema),
    evidence: new ListCompositeType(EvidenceSchema, MAX_BLOCK_EVIDENCE),
    transactions: new TransactionListType(MAX_BLOCK_TXS, "shared"),
  },
  "latePrecommits",
  new ListCompositeType(LatePrecommitSchema, MAX_LATE_PRECOMMITS),
);

export const CertifiedBlockSchema = new ContainerType({
  block: BlockSchema,
  certificate: CertificateSchema,
});

export const VoteGroupSchema = new ContainerType({
  type: uint8,
  round: uint32,
  blockHash: bytes32,
  ...SIGNED,
});

/** A validator is in at most one group, which bounds the number of groups. */
export const RoundCertificateSchema = new ContainerType({
  kind: uint8,
  height: uint64,
  round: uint32,
  groups: new ListCompositeType(VoteGroupSchema, MAX_VALIDATORS),
});

export const VoteSchema = new ContainerType({
  ...VOTE_BODY,
  validatorIndex: uint16,
  signature: bytes64,
});

/** What a proposer signs. `validRoundPlusOne` is 0 if the proposal carries no PoLC. */
const PROPOSAL_BODY = {
  height: uint64,
  round: uint32,
  validRoundPlusOne: uint32,
  blockHash: bytes32,
};

export const ProposalBodySchema = new ContainerType(PROPOSAL_BODY);

export const ProposalSchema = new ContainerType({
  ...PROPOSAL_BODY,
  proposerIndex: uint16,
  signature: bytes64,
});

export const StatusSchema = new ContainerType({
  height: uint64,
  baseHeight: uint64,
  blockHash: bytes32,
});

export const PingSchema = new ContainerType({ nonce: uint32 });

export const PongSchema = new ContainerType({ nonce: uint32, nowMs: uint64 });

export const ProposalMessageSchema = new ContainerType({
  proposal: ProposalSchema,
  block: BlockSchema,
  polc: new OptionalType(CertificateSchema),
});

export const ValidatorSchema = new ContainerType({
  publicKey: bytes32,
  nodeKey: bytes32,
  power: uint32,
});

export const ValidatorSetSchema = new ListCompositeType(ValidatorSchema, MAX_VALIDATORS);

/** `height`: the activation height of a change, or the first block under the active rules. */
export const RuleSettingsSchema = new ContainerType({
  version: uint16,
  height: uint64,
  parameters: new ListCompositeType(new ContainerType({ number: uint8, value: uint64Big }), 64),
  admissionKey: new OptionalType(bytes32),
});

const HorizonSchema = new ContainerType({
  height: uint64,
  checkpoints: new ListCompositeType(
    new ContainerType({ height: uint64, timestampMs: uint64, blockHash: bytes32 }),
    HORIZON_CHECKPOINTS,
  ),
});

/** `publicKey` is that of the candidate, and zeros for a removal. */
export const MemberChangeSchema = new ContainerType({
  kind: uint8,
  nodeKey: bytes32,
  publicKey: bytes32,
});

const MemberApprovalsSchema = new ListCompositeType(
  new ContainerType({ publicKey: bytes32, expiresAtMs: uint64, change: MemberChangeSchema }),
  MAX_VALIDATORS * MAX_MEMBER_APPROVALS,
);

const RULE_STATE_FIELDS = {
  active: RuleSettingsSchema,
  scheduled: new OptionalType(RuleSettingsSchema),
  approvals: new ListCompositeType(
    new ContainerType({ publicKey: bytes32, expiresAtMs: uint64, change: RuleSettingsSchema }),
    MAX_VALIDATORS,
  ),
  evidenceHorizon: HorizonSchema,
  silenceHorizon: HorizonSchema,
  readyHorizon: HorizonSchema,
  uncounted: new ListCompositeType(
    new ContainerType({ height: uint64, missing: new BitListType(MAX_VALIDATORS) }),
    RECENT_BLOCKS,
  ),
  rewardOutputs: new ListCompositeType(OutPointSchema, MAX_MEMBERS),
};

export const RuleStateSchema: ContainerType<typeof RULE_STATE_FIELDS> = new ExtendedContainerType(
  RULE_STATE_FIELDS,
  "memberApprovals",
  MemberApprovalsSchema,
);

/** The state of the validators: in the head record, in snapshots, and under the state root. */
export const ValidatorStateSchema = new ExtendedContainerType(
  {
    members: new ListCompositeType(
      new ContainerType({
        validator: ValidatorSchema,
        from: uint64,
        until: uint64,
        leadsFrom: uint64,
        convictedAt: uint64,
        bond: uint64Big,
        owner: bytes20,
        formerKey: bytes32,
        formerUntil: uint64,
      }),
      MAX_MEMBERS,
    ),
    setChanges: uint16,
    recentBlocks: new ListCompositeType(bytes32, RECENT_BLOCKS),
    lastLeaders: new ListBasicType(uint16, MAX_VALIDATORS),
    failedSlots: new ListCompositeType(
      new ContainerType({ publicKey: bytes32, failures: uint8, skippedThrough: uint64 }),
      MAX_VALIDATORS,
    ),
    signerCounts: new ListCompositeType(
      new ContainerType({ publicKey: bytes32, blocks: uint32, lastHeight: uint64 }),
      MAX_SIGNER_COUNTS,
    ),
    epochSeed: bytes32,
    nextEpochSeed: bytes32,
  },
  "rules",
  RuleStateSchema,
);

export const HeightReportBodySchema = new ContainerType({
  height: uint64,
  timeMs: uint64,
  requestNonce: uint64Big,
  responseNonces: new ListBasicType(uint64Big, MAX_VALIDATORS),
});
