// Encodes and decodes blocks, transactions and certificates. The SSZ library rounds a 64-bit number that a double
// cannot hold; these decoders reject it.
//
// Decoded values must not be changed in place. A decoded transaction keeps its bytes, and its ids, its size and the
// encoding of its block come from those (docs/design/performance.md#transactions). To change one, build a copy.

import type { ValueOf } from "@chainsafe/ssz";
import type {
  Block,
  BlockHeader,
  Certificate,
  CertifiedBlock,
  LatePrecommit,
  Transaction,
  ValidatorSet,
} from "../types/chain.ts";
import { CodedError } from "../types/errors.ts";
import { MAX_FRAME_BYTES, MAX_TX_BYTES } from "../types/limits.ts";
import { certificateFromWire, certificateToWire } from "./certificate.ts";
import { decodeSsz } from "./decode.ts";
import { evidenceFromWire, evidenceToWire } from "./evidence.ts";
import {
  BlockHeaderSchema,
  BlockSchema,
  CertificateSchema,
  CertifiedBlockSchema,
  ParsedTransactionSchema,
  ValidatorSetSchema,
} from "./schemas.ts";
import { ParsedTransaction } from "./transaction.ts";
import type { TransactionWire } from "./transaction-schemas.ts";

export { encodeTransaction } from "./encode-transaction.ts";

export type BlockWire = ValueOf<typeof BlockSchema> & {
  latePrecommits?: LatePrecommit[] | undefined;
};

export function blockToWire(block: Block): BlockWire {
  return {
    header: block.header,
    lastCommit: block.lastCommit === undefined ? null : certificateToWire(block.lastCommit),
    evidence: block.evidence.map(evidenceToWire),
    transactions: block.transactions as BlockWire["transactions"],
    latePrecommits: block.latePrecommits && [...block.latePrecommits],
  };
}

export function blockFromWire(wire: BlockWire): Block {
  const { latePrecommits } = wire;
  if (latePrecommits?.length === 0)
    throw new CodedError("CODEC_MALFORMED", "block: an empty list of late precommits");
  return {
    header: wire.header,
    lastCommit: wire.lastCommit === null ? undefined : certificateFromWire(wire.lastCommit),
    evidence: wire.evidence.map(evidenceFromWire),
    transactions: wire.transactions,
    ...(latePrecommits && { latePrecommits }),
  };
}

export const encodeHeader = (header: BlockHeader): Uint8Array =>
  BlockHeaderSchema.serialize(header);

/** The encoded size, computed without encoding. */
export const transactionSizeBytes = (tx: Transaction): number =>
  ParsedTransactionSchema.value_serializedSize(tx as TransactionWire);

/** Not slice(), which does not copy a Buffer. */
const PARSER_OF_COPY = {
  deserialize: (bytes: Uint8Array): Transaction =>
    new ParsedTransaction(new DataView(new Uint8Array(bytes).buffer)),
};

/** The result must not be changed in place. */
export const decodeTransaction = (bytes: Uint8Array): Transaction =>
  decodeSsz(PARSER_OF_COPY, bytes, "transaction", MAX_TX_BYTES);

export const encodeCertificate = (certificate: Certificate): Uint8Array =>
  CertificateSchema.serialize(certificateToWire(certificate));

export const encodeBlock = (block: Block): Uint8Array => BlockSchema.serialize(blockToWire(block));

/** The encoded size, computed without encoding. */
export const blockSizeBytes = (block: Block): number =>
  BlockSchema.value_serializedSize(blockToWire(block));

export const decodeBlock = (bytes: Uint8Array): Block =>
  blockFromWire(decodeSsz(BlockSchema, bytes, "block", MAX_FRAME_BYTES));

export type CertifiedBlockWire = ValueOf<typeof CertifiedBlockSchema>;

export const certifiedBlockToWire = ({
  block,
  certificate,
}: CertifiedBlock): CertifiedBlockWire => ({
  block: blockToWire(block),
  certificate: certificateToWire(certificate),
});

export const certifiedBlockFromWire = (wire: CertifiedBlockWire): CertifiedBlock => ({
  block: blockFromWire(wire.block),
  certificate: certificateFromWire(wire.certificate),
});

export const encodeCertifiedBlock = (certified: CertifiedBlock): Uint8Array =>
  CertifiedBlockSchema.serialize(certifiedBlockToWire(certified));

/** The encoded size, computed without encoding. */
export const certifiedBlockSizeBytes = (certified: CertifiedBlock): number =>
  CertifiedBlockSchema.value_serializedSize(certifiedBlockToWire(certified));

export const decodeCertifiedBlock = (bytes: Uint8Array): CertifiedBlock =>
  certifiedBlockFromWire(
    decodeSsz(CertifiedBlockSchema, bytes, "certified block", MAX_FRAME_BYTES),
  );

export const encodeValidatorSet = (set: ValidatorSet): Uint8Array =>
  ValidatorSetSchema.serialize([...set]);
