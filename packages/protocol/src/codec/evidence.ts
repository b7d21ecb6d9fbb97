// Encodes and decodes evidence. There is only one valid encoding: the two statements are ordered by their bytes, and a
// vote has no valid round. ledger/evidence.ts decides whether the evidence proves anything.

import type { ValueOf } from "@chainsafe/ssz";
import { CodedError } from "../types/errors.ts";
import type { Evidence, EvidenceKind, SignedStatement } from "../types/evidence.ts";
import { compareBytes } from "./bytes.ts";
import { EvidenceSchema, SignedStatementSchema } from "./schemas.ts";

/** All evidence has this encoded size. */
export const EVIDENCE_BYTES = 245;

/** The number on the wire is the index + 1. */
const KINDS: readonly EvidenceKind[] = ["doublePrevote", "doublePrecommit", "doubleProposal"];

type StatementWire = ValueOf<typeof SignedStatementSchema>;
type EvidenceWire = ValueOf<typeof EvidenceSchema>;

const statementToWire = ({ validRound, blockHash, signature }: SignedStatement): StatementWire => ({
  validRoundPlusOne: validRound + 1,
  blockHash,
  signature,
});

const compareStatements = (a: StatementWire, b: StatementWire): number =>
  compareBytes(SignedStatementSchema.serialize(a), SignedStatementSchema.serialize(b));

/** Builds the same evidence from two statements, whichever came first. */
export function newEvidence(
  position: Pick<Evidence, "kind" | "publicKey" | "height" | "round">,
  one: SignedStatement,
  other: SignedStatement,
): Evidence {
  const { kind, publicKey, height, round } = position;
  const inOrder = compareStatements(statementToWire(one), statementToWire(other)) < 0;
  const [first, second] = inOrder ? [one, other] : [other, one];
  return { kind, publicKey, height, round, first, second };
}

export function evidenceToWire(evidence: Evidence): EvidenceWire {
  return {
    kind: KINDS.indexOf(evidence.kind) + 1,
    publicKey: evidence.publicKey,
    height: evidence.height,
    round: evidence.round,
    first: statementToWire(evidence.first),
    second: statementToWire(evidence.second),
  };
}

/** @throws CodedError CODEC_MALFORMED if the encoding is not canonical. */
export function evidenceFromWire(wire: EvidenceWire): Evidence {
  const kind = KINDS[wire.kind - 1];
  if (kind === undefined) throw malformed(`kind ${wire.kind} does not exist`);
  if (compareStatements(wire.first, wire.second) >= 0) throw malformed("the pair is not in order");
  const statement = ({ validRoundPlusOne, blockHash, signature }: StatementWire) => {
    if (kind !== "doubleProposal" && validRoundPlusOne !== 0) {
      throw malformed("a vote has no valid round");
    }
    return { validRound: validRoundPlusOne - 1, blockHash, signature };
  };
  return {
    kind,
    publicKey: wire.publicKey,
    height: wire.height,
    round: wire.round,
    first: statement(wire.first),
    second: statement(wire.second),
  };
}

const malformed = (reason: string): CodedError =>
  new CodedError("CODEC_MALFORMED", `evidence: ${reason}`);

export const encodeEvidence = (evidence: Evidence): Uint8Array =>
  EvidenceSchema.serialize(evidenceToWire(evidence));
