// The SSZ schemas of a transaction, in its two layouts. The first offset of the body is the size of its fixed part, so
// it shows which layout follows. transaction.ts parses the same bytes by hand, and encode-transaction.ts writes them.

import {
  ByteListType,
  ByteVectorType,
  type ByteViews,
  ContainerType,
  ListCompositeType,
  type ValueOf,
} from "@chainsafe/ssz";
import type { Transaction, TransactionBody } from "../types/chain.ts";
import {
  MAX_TX_INPUTS,
  MAX_TX_OUTPUTS,
  MAX_TX_PAYLOAD_BYTES,
  ORDER_HASH_BYTES,
  PAYMENT_ID_BYTES,
  REFERENCE_BYTES,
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
import { ED25519_WITNESS, hasTermsAt } from "./transaction.ts";

export const OutPointSchema = new ContainerType({ txid: bytes32, index: uint32 });

const BODY = {
  version: uint16,
  inputs: new ListCompositeType(OutPointSchema, MAX_TX_INPUTS),
  outputs: new ListCompositeType(
    new ContainerType({ value: uint64Big, address: bytes20 }),
    MAX_TX_OUTPUTS,
  ),
  payload: new ByteListType(MAX_TX_PAYLOAD_BYTES),
};
const WITNESS = { publicKey: bytes32, signature: bytes64 };

const BodyWithoutTerms = new ContainerType(BODY);

const BodyWithTerms = new ContainerType({
  ...BODY,
  references: new ListCompositeType(
    new ContainerType({ index: uint16, reference: new ByteVectorType(REFERENCE_BYTES) }),
    MAX_TX_OUTPUTS,
  ),
  payer: bytes20,
  paymentId: new ByteVectorType(PAYMENT_ID_BYTES),
  expiresAtMs: uint64,
  fee: uint64Big,
  orderHash: new ByteVectorType(ORDER_HASH_BYTES),
});

const WITHOUT_TERMS = {
  body: BodyWithoutTerms,
  witnesses: new ListCompositeType(new ContainerType(WITNESS), MAX_TX_INPUTS),
};

/** The payer may sign besides the owner of each input. */
const WithTerms = new ContainerType({
  body: BodyWithTerms,
  witnesses: new ListCompositeType(
    new ContainerType({ kind: uint8, ...WITNESS }),
    MAX_TX_INPUTS + 1,
  ),
});

export type TransactionWire = ValueOf<ContainerType<typeof WITHOUT_TERMS>>;

const flatten = ({ terms, ...body }: TransactionBody) =>
  ({ ...body, ...terms }) as ValueOf<typeof BodyWithTerms>;

const hasTerms = (tx: Transaction): boolean => tx.body.terms !== undefined;

const withTermsToWire = ({ body, witnesses }: Transaction): ValueOf<typeof WithTerms> => ({
  body: flatten(body),
  witnesses: witnesses.map((witness) => ({ kind: ED25519_WITNESS, ...witness })),
});

function withTermsFromWire(wire: ValueOf<typeof WithTerms>): Transaction {
  const { version, inputs, outputs, payload, ...terms } = wire.body;
  const witnesses = wire.witnesses.map(({ kind, ...witness }) => {
    if (kind !== ED25519_WITNESS) throw new RangeError(`a witness of kind ${kind}`);
    return witness;
  });
  return { body: { version, inputs, outputs, payload, terms }, witnesses };
}

export class TransactionType extends ContainerType<typeof WITHOUT_TERMS> {
  override readonly maxSize: number = WithTerms.maxSize;

  constructor() {
    super(WITHOUT_TERMS);
  }

  override value_serializedSize(tx: TransactionWire): number {
    return hasTerms(tx)
      ? WithTerms.value_serializedSize(withTermsToWire(tx))
      : super.value_serializedSize(tx);
  }

  override value_serializeToBytes(output: ByteViews, offset: number, tx: TransactionWire): number {
    return hasTerms(tx)
      ? WithTerms.value_serializeToBytes(output, offset, withTermsToWire(tx))
      : super.value_serializeToBytes(output, offset, tx);
  }

  override value_deserializeFromBytes(
    data: ByteViews,
    start: number,
    end: number,
    reuseBytes?: boolean,
  ): TransactionWire {
    if (!hasTermsAt(data.dataView, start, end))
      return super.value_deserializeFromBytes(data, start, end, reuseBytes);
    const wire = WithTerms.value_deserializeFromBytes(data, start, end, reuseBytes);
    return withTermsFromWire(wire) as TransactionWire;
  }
}

export const TransactionSchema = new TransactionType();
