// The hashes by which things are known: each is SHA-256 over a domain of its own and SSZ, so that no
// two kinds of thing can share an id.

import type { ValueOf } from "@chainsafe/ssz";
import {
  bodyWithin,
  encodeCertificate,
  encodeHeader,
  encodeTransactionBody,
  encodeValidatorSet,
} from "../codec/chain.ts";
import { DOMAINS } from "../codec/domains.ts";
import { encodeEvidence } from "../codec/evidence.ts";
import { PayoutSchema, TransactionSchema } from "../codec/schemas.ts";
import { encodeValidatorState } from "../codec/validator-state.ts";
import type {
  BlockHeader,
  Certificate,
  CertifiedBlock,
  Transaction,
  TransactionBody,
  ValidatorSet,
} from "../types/chain.ts";
import type { Evidence } from "../types/evidence.ts";
import type { StoredBlock, Utxo } from "../types/ledger.ts";
import type { ValidatorState } from "../types/validator-state.ts";
import { sha256 } from "./hash.ts";
import { pooledEncoding } from "./pooled-bytes.ts";

const bytesOf = (tx: Transaction): Uint8Array =>
  pooledEncoding(TransactionSchema, tx as ValueOf<typeof TransactionSchema>);

/** Id of a transaction: all of it but the witnesses, so a re-signed copy keeps its id. 32 bytes. */
export const txidOf = (body: TransactionBody): Uint8Array =>
  sha256(DOMAINS.transaction, encodeTransactionBody(body));

/**
 * What stands for the txid of coins that a block pays out by itself: it commits to their worth, so that no wallet
 * takes a node's word for it. 32 bytes.
 */
export const payoutIdOf = ({ height, value, address }: Omit<Utxo, "outPoint">): Uint8Array =>
  sha256(DOMAINS.payout, PayoutSchema.serialize({ height, value, address }));

/** Id of a transaction with its witnesses; blocks and gossip name transactions by it. 32 bytes. */
export const witnessIdOf = (tx: Transaction): Uint8Array => sha256(DOMAINS.witness, bytesOf(tx));

/** Both ids of a transaction and its size, from one encoding. */
export function idsOf(tx: Transaction) {
  const bytes = bytesOf(tx);
  const txid = sha256(DOMAINS.transaction, bodyWithin(bytes));
  return { txid, witnessId: sha256(DOMAINS.witness, bytes), sizeBytes: bytes.length };
}

/** The block hash. 32 bytes. */
export const blockHashOf = (header: BlockHeader): Uint8Array =>
  sha256(DOMAINS.header, encodeHeader(header));

/** A block with the hashes by which it is found. */
export const storedBlockOf = (certified: CertifiedBlock): StoredBlock => ({
  certified,
  blockHash: blockHashOf(certified.block.header),
  txids: certified.block.transactions.map(({ body }) => txidOf(body)),
});

/** What header.lastCommitHash holds. 32 bytes. */
export const certificateHashOf = (certificate: Certificate): Uint8Array =>
  sha256(DOMAINS.certificate, encodeCertificate(certificate));

/** The leaf of header.evidenceRoot. 32 bytes. */
export const evidenceIdOf = (evidence: Evidence): Uint8Array =>
  sha256(DOMAINS.evidence, encodeEvidence(evidence));

/** What header.validatorsHash holds. 32 bytes. */
export const validatorsHashOf = (set: ValidatorSet): Uint8Array =>
  sha256(DOMAINS.validatorSet, encodeValidatorSet(set));

/** What the state root covers of the validators. 32 bytes. */
export const validatorStateHashOf = (state: ValidatorState): Uint8Array =>
  sha256(DOMAINS.validatorState, encodeValidatorState(state));
