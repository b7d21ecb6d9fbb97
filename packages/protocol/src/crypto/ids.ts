// Ids and hashes: each is SHA-256 over its own domain and SSZ, so values of different kinds never share an id.

import type { ValueOf } from "@chainsafe/ssz";
import { littleEndian } from "../codec/bytes.ts";
import { encodeCertificate, encodeHeader, encodeValidatorSet } from "../codec/chain.ts";
import { DOMAINS } from "../codec/domains.ts";
import { encodeTransactionBody } from "../codec/encode-transaction.ts";
import { encodeEvidence } from "../codec/evidence.ts";
import { outPointKey } from "../codec/out-point.ts";
import { encodeRuleChange } from "../codec/rules.ts";
import { LatePrecommitSchema } from "../codec/schemas.ts";
import { bodyWithin, ParsedTransaction } from "../codec/transaction.ts";
import { TransactionSchema } from "../codec/transaction-schemas.ts";
import { encodeValidatorState } from "../codec/validator-state.ts";
import type {
  BlockHeader,
  Certificate,
  CertifiedBlock,
  LatePrecommit,
  OutPoint,
  Transaction,
  TransactionBody,
  TransactionIds,
  ValidatorSet,
} from "../types/chain.ts";
import type { Evidence } from "../types/evidence.ts";
import type { StoredBlock, Utxo } from "../types/ledger.ts";
import { oncePer } from "../types/once-per.ts";
import type { RuleChange } from "../types/rules.ts";
import type { ValidatorState } from "../types/validator-state.ts";
import { sha256, sha256Hex, sharedDigestOf } from "./hash.ts";
import { markerOutPointOf } from "./payment-id.ts";
import { joinedOnce, pooledEncoding } from "./pooled-bytes.ts";

const bytesOf = (tx: Transaction): Uint8Array =>
  pooledEncoding(TransactionSchema, tx as ValueOf<typeof TransactionSchema>);

/** Covers everything but the witnesses, so a re-signed copy keeps its id. 32 bytes. */
export const txidOf = (body: TransactionBody): Uint8Array =>
  sha256(DOMAINS.transaction, encodeTransactionBody(body));

/**
 * The txid of a reward or released bond. It commits to the value, so a wallet need not trust a node for it. 32 bytes.
 */
export const payoutIdOf = ({ height, value, address }: Omit<Utxo, "outPoint">): Uint8Array =>
  sha256(DOMAINS.payout, littleEndian(height, 8), littleEndian(value, 8), address);

/** Id of a transaction with its witnesses; blocks and gossip name transactions by it. 32 bytes. */
export const witnessIdOf = (tx: Transaction): Uint8Array =>
  tx instanceof ParsedTransaction ? idsOf(tx).witnessId : sha256(DOMAINS.witness, bytesOf(tx));

/** A decoded transaction computes these once. Any other is encoded and hashed at each call. */
export const idsOf = (tx: Transaction): TransactionIds =>
  tx instanceof ParsedTransaction ? tx.ids(computeIds) : computeIds(tx, bytesOf(tx));

function computeIds(tx: Transaction, bytes: Uint8Array): TransactionIds {
  const txidHex = sha256Hex(joinedOnce(DOMAINS.transaction, bodyWithin(bytes)));
  const id = sha256Hex(joinedOnce(DOMAINS.witness, bytes));
  const { inputs, terms } = tx instanceof ParsedTransaction ? tx : tx.body;
  return {
    txid: sharedDigestOf(txidHex),
    witnessId: sharedDigestOf(id),
    id,
    txidHex,
    inputKeys: inputs.map(outPointKey),
    marker: terms && markerOutPointOf(terms),
    sizeBytes: bytes.length,
  };
}

/** The block hash of an encoded header. 32 bytes. */
export const hashEncodedHeader = (header: Uint8Array): Uint8Array => sha256(DOMAINS.header, header);

/** The block hash. 32 bytes. */
export const blockHashOf = (header: BlockHeader): Uint8Array =>
  hashEncodedHeader(encodeHeader(header));

/** Adds the hashes by which a block is indexed. */
export const storedBlockOf = (certified: CertifiedBlock): StoredBlock => ({
  certified,
  blockHash: blockHashOf(certified.block.header),
  txids: certified.block.transactions.map((tx) => idsOf(tx).txid),
});

/** What header.lastCommitHash holds. 32 bytes. */
export const certificateHashOf = (certificate: Certificate): Uint8Array =>
  sha256(DOMAINS.certificate, encodeCertificate(certificate));

/** The leaf of header.evidenceRoot. 32 bytes. */
export const evidenceIdOf = (evidence: Evidence): Uint8Array =>
  sha256(DOMAINS.evidence, encodeEvidence(evidence));

/** A further leaf of header.evidenceRoot. 32 bytes. */
export const latePrecommitIdOf = (precommit: LatePrecommit): Uint8Array =>
  sha256(DOMAINS.latePrecommit, LatePrecommitSchema.serialize(precommit));

/** The name of a proposal. 32 bytes. */
export const changeIdOf = /* @__PURE__ */ oncePer(
  (change: RuleChange): Uint8Array => sha256(DOMAINS.ruleChange, encodeRuleChange(change)),
);

/** What header.validatorsHash holds. 32 bytes. */
export const validatorsHashOf = /* @__PURE__ */ oncePer(
  (set: ValidatorSet): Uint8Array => sha256(DOMAINS.validatorSet, encodeValidatorSet(set)),
);

/** The validator state's part of the state root. 32 bytes. */
export const validatorStateHashOf = (state: ValidatorState): Uint8Array =>
  sha256(DOMAINS.validatorState, encodeValidatorState(state));

/** The outpoint of a used key's marker. No transaction has such an id. */
export const usedKeyMarkOf = (key: Uint8Array): OutPoint => ({
  txid: sha256(DOMAINS.usedKey, key),
  index: 0,
});
