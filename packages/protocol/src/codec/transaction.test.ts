import { ListCompositeType, type Type, type ValueOf } from "@chainsafe/ssz";
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { idsOf, txidOf, witnessIdOf } from "../crypto/ids.ts";
import type { Transaction } from "../types/chain.ts";
import { MAX_TX_INPUTS, MAX_TX_OUTPUTS, MAX_TX_PAYLOAD_BYTES } from "../types/limits.ts";
import { concatBytes } from "./bytes.ts";
import { decodeTransaction, encodeTransaction } from "./chain.ts";
import { toHex } from "./hex.ts";
import { outPointKey, outPointText } from "./out-point.ts";
import { ParsedTransactionSchema, TransactionListType } from "./schemas.ts";
import { countsOf, detached } from "./transaction.ts";
import { TransactionSchema } from "./transaction-schemas.ts";

type Wire = ValueOf<typeof TransactionSchema>;

const RUNS = { numRuns: 300 };
const LIST_LIMIT = 3;
const LibraryList = new ListCompositeType(TransactionSchema, LIST_LIMIT);
const SharedList = new TransactionListType(LIST_LIMIT, "shared");
const SeparateList = new TransactionListType(LIST_LIMIT, "separate");

const sized = (size: number) => fc.uint8Array({ minLength: size, maxLength: size });
const outPoint = fc.record({ txid: sized(32), index: fc.integer({ min: 0, max: 0xffffffff }) });
const output = fc.record({ value: fc.bigInt(0n, 2n ** 64n - 1n), address: sized(20) });
const witness = fc.record({ publicKey: sized(32), signature: sized(64) });
const terms = fc.record({
  payer: sized(20),
  paymentId: sized(16),
  expiresAtMs: fc.maxSafeNat(),
  fee: fc.bigInt(0n, 2n ** 64n - 1n),
  orderHash: sized(8),
  references: fc.array(fc.record({ index: fc.nat(0xffff), reference: sized(16) }), {
    maxLength: 2,
  }),
});
const transaction: fc.Arbitrary<Wire> = fc.record({
  body: fc.record(
    {
      version: fc.nat(0xffff),
      inputs: fc.array(outPoint, { maxLength: 2 }),
      outputs: fc.array(output, { maxLength: 3 }),
      payload: fc.uint8Array({ maxLength: 40 }),
      terms,
    },
    { requiredKeys: ["version", "inputs", "outputs", "payload"] },
  ),
  witnesses: fc.array(witness, { maxLength: 2 }),
});

interface Counts {
  readonly inputs: number;
  readonly outputs: number;
  readonly payload: number;
  readonly witnesses: number;
  /** Set for the layout with terms. */
  readonly references?: number;
}

const PLAIN: Counts = { inputs: 1, outputs: 2, payload: 0, witnesses: 1 };
const WITH_TERMS: Counts = { ...PLAIN, references: 1 };

function sample(counts: Counts = PLAIN): Wire {
  const bytes = (size: number) => Uint8Array.from({ length: size }, (_, i) => i + size);
  const times = <T>(length: number, item: T): T[] => Array.from({ length }, () => item);
  const stated = { payer: bytes(20), paymentId: bytes(16), orderHash: bytes(8) };
  const references = times(counts.references ?? 0, { index: 1, reference: bytes(16) });
  const body = {
    version: 1,
    inputs: times(counts.inputs, { txid: bytes(32), index: 7 }),
    outputs: times(counts.outputs, { value: 5n, address: bytes(20) }),
    payload: bytes(counts.payload),
    ...(counts.references !== undefined && {
      terms: { ...stated, expiresAtMs: Number.MAX_SAFE_INTEGER, fee: 9n, references },
    }),
  };
  return {
    body,
    witnesses: times(counts.witnesses, { publicKey: bytes(32), signature: bytes(64) }),
  };
}

/** Steps that keep a list whole, that lead to the other layout, and that do neither. */
const STEPS = [1, 4, 18, 28, 36, 64, 96, 97, 252, 2 ** 31].flatMap((step) => [step, -step]);
/** Where a transaction has its offsets. */
const OFFSETS_AT = [0, 4, 10, 14, 18, 22];

function moved(bytes: Uint8Array, at: number, step: number): Uint8Array {
  const copy = bytes.slice();
  const view = new DataView(copy.buffer);
  if (at + 4 <= copy.length) view.setUint32(at, view.getUint32(at, true) + step, true);
  return copy;
}

/** Moves offsets at `places`, overwrites bytes, cuts the end off or appends to it, up to three times. */
function damaged(bytes: Uint8Array, places: readonly number[]): fc.Arbitrary<Uint8Array> {
  const damage = fc.oneof(
    fc
      .tuple(fc.constantFrom(...places), fc.constantFrom(...STEPS))
      .map((move) => (from: Uint8Array) => moved(from, ...move)),
    fc
      .tuple(fc.nat(bytes.length), fc.nat(255))
      .map((put) => (from: Uint8Array) => from.map((old, at) => (at === put[0] ? put[1] : old))),
    fc.nat(bytes.length).map((end) => (from: Uint8Array) => from.slice(0, end)),
    fc
      .constantFrom(1, 4, 96, 97)
      .map((size) => (from: Uint8Array) => concatBytes(from, new Uint8Array(size))),
  );
  return fc.array(damage, { maxLength: 3 }).map((all) => all.reduce((to, one) => one(to), bytes));
}

/** The value in `bytes`, read from the middle of a larger buffer as in a frame; undefined if it is refused. */
function read<T>(type: Type<T>, bytes: Uint8Array): T | undefined {
  const uint8Array = concatBytes(new Uint8Array(3), bytes, new Uint8Array(200));
  const data = { uint8Array, dataView: new DataView(uint8Array.buffer) };
  try {
    return type.value_deserializeFromBytes(data, 3, 3 + bytes.length);
  } catch {
    return undefined;
  }
}

/** Returns whether the bytes are accepted. */
function expectSame<T>(ours: Type<T>, library: Type<T>, bytes: Uint8Array): boolean {
  const [value, expected] = [read(ours, bytes), read(library, bytes)];
  expect(value === undefined, toHex(bytes)).toBe(expected === undefined);
  if (value === undefined || expected === undefined) return false;
  expect(value).toEqual(expected);
  expect(toHex(ours.serialize(value))).toBe(toHex(library.serialize(expected)));
  return true;
}

const isAccepted = (bytes: Uint8Array): boolean =>
  expectSame(ParsedTransactionSchema, TransactionSchema, bytes);

it("encodes a transaction as the SSZ library does", async () => {
  await fc.assert(
    fc.property(transaction, (tx) => {
      expect(toHex(encodeTransaction(tx))).toBe(toHex(TransactionSchema.serialize(tx)));
    }),
    RUNS,
  );
});

describe("the parser and the SSZ library", () => {
  it("agree on transactions, whole or damaged", async () => {
    const verdicts = new Set<boolean>();
    const bytes = transaction.chain((tx) => damaged(TransactionSchema.serialize(tx), OFFSETS_AT));
    await fc.assert(
      fc.property(bytes, (one) => void verdicts.add(isAccepted(one))),
      RUNS,
    );
    expect(verdicts.size).toBe(2);
  });

  it("agree on lists, whole, damaged or too long", async () => {
    const bytes = fc.array(transaction, { maxLength: LIST_LIMIT + 1 }).chain((list) => {
      const encoded = new ListCompositeType(TransactionSchema, LIST_LIMIT + 1).serialize(list);
      const starts = list.map((_, i) => new DataView(encoded.buffer).getUint32(4 * i, true));
      const inner = starts.flatMap((start) => OFFSETS_AT.map((at) => start + at));
      return damaged(encoded, [0, 4, 8, ...inner]);
    });
    await fc.assert(
      fc.property(bytes, fc.constantFrom(SharedList, SeparateList), (one, type) => {
        expectSame(type, LibraryList, one);
      }),
      RUNS,
    );
  });

  it.each([
    ["without terms", PLAIN, 96],
    ["with terms", WITH_TERMS, 97],
  ])("agree on every truncation, and on moved offsets, %s", (_layout, counts, witnessBytes) => {
    const bytes = TransactionSchema.serialize(sample(counts));
    const lengths = Array.from(bytes.keys()).filter((end) => isAccepted(bytes.slice(0, end)));
    expect(lengths).toEqual([bytes.length - witnessBytes]);
    // A second offset moves along, or the first is the only one that moves.
    for (const step of STEPS)
      for (const first of OFFSETS_AT)
        for (const second of OFFSETS_AT)
          isAccepted(moved(moved(bytes, first, step), second, first === second ? 0 : step));
  });

  it.each([
    ["inputs", MAX_TX_INPUTS, {}],
    ["outputs", MAX_TX_OUTPUTS, {}],
    ["payload", MAX_TX_PAYLOAD_BYTES, {}],
    ["witnesses", MAX_TX_INPUTS, {}],
    ["inputs", MAX_TX_INPUTS, { references: 0 }],
    ["outputs", MAX_TX_OUTPUTS, { references: 0 }],
    ["payload", MAX_TX_PAYLOAD_BYTES, { references: 0 }],
    ["witnesses", MAX_TX_INPUTS + 1, { references: 0 }],
    ["references", MAX_TX_OUTPUTS, {}],
  ])("agree on the limit of the %s: %i, with %j", (part, limit, layout) => {
    const none = { inputs: 0, outputs: 0, payload: 0, witnesses: 0, ...layout };
    const verdicts = [limit, limit + 1].map((count) =>
      isAccepted(TransactionSchema.serialize(sample({ ...none, [part]: count }))),
    );
    expect(verdicts).toEqual([true, false]);
  });

  it("refuse an unknown kind of witness, and an expiry above 2^53 - 1", () => {
    const bytes = TransactionSchema.serialize(sample(WITH_TERMS));
    const [kindAt, expiryAt] = [bytes.length - 97, 62];
    const others = [bytes.with(kindAt, 0), bytes.with(kindAt, 2), bytes.with(expiryAt + 6, 0x20)];
    expect([bytes, ...others].map(isAccepted)).toEqual([true, false, false, false]);
  });
});

describe.each([
  ["without terms", PLAIN],
  ["with terms", WITH_TERMS],
])("a decoded transaction %s", (_layout, counts) => {
  const plain = sample(counts);
  const decoded = (): Transaction => decodeTransaction(encodeTransaction(plain));

  it("has the ids of the plain one, and computes them once", () => {
    const tx = decoded();
    expect(tx).toEqual(plain);
    expect(idsOf(tx)).toEqual(idsOf(plain));
    expect(idsOf(tx).txid).toEqual(txidOf(plain.body));
    expect(idsOf(tx).witnessId).toEqual(witnessIdOf(plain));
    expect(idsOf(tx)).toBe(idsOf(tx));
  });

  it("gives neither its bytes nor its ids to a changed copy", () => {
    const tx = decoded();
    idsOf(tx);
    for (const change of [{ witnesses: [] }, { body: { ...plain.body, version: 2 } }]) {
      const [copy, expected] = [tx, plain].map((from): Transaction => ({ ...from, ...change }));
      expect(copy && encodeTransaction(copy)).toEqual(expected && encodeTransaction(expected));
      expect(copy && idsOf(copy)).toEqual(expected && idsOf(expected));
    }
  });

  it("is read and copied like a plain one when it is packed", () => {
    const large = sample({ ...counts, inputs: 9, outputs: 2, payload: 5, witnesses: 9 });
    const plains = [plain, large, sample({ inputs: 2, outputs: 1, payload: 3, witnesses: 2 })];
    const all = SharedList.deserialize(LibraryList.serialize(plains));
    for (const copy of [
      (tx: Wire) => tx,
      (tx: Wire) => ({ ...tx }),
      (tx: Wire) => structuredClone(tx),
    ])
      expect(all.map(copy)).toEqual(plains);
    expect(all.map(countsOf)).toEqual(plains.map(countsOf));
    // Only a large one keeps its parts while others are read.
    const bodies = all.map(({ body }) => body);
    expect(all.map(({ body }, i) => body === bodies[i])).toEqual([false, true, false]);
  });

  it("is encoded from its fields by encodeTransaction", () => {
    const tx = decoded();
    tx.body.outputs[0]?.address.fill(0xab);
    expect(encodeTransaction(tx)).not.toEqual(encodeTransaction(plain));
    expect(decodeTransaction(encodeTransaction(tx))).toEqual(tx);
  });

  it("shares no memory with the bytes that it is read from or written to", () => {
    const one = Buffer.from(encodeTransaction(plain));
    const list = Buffer.from(LibraryList.serialize([plain]));
    const all = [SharedList, SeparateList].flatMap((type): Transaction[] => type.deserialize(list));
    all.push(decodeTransaction(one));
    for (const bytes of [one, list, ...all.map(encodeTransaction)]) bytes.fill(0);
    for (const tx of all) expect(encodeTransaction(tx)).toEqual(encodeTransaction(plain));
  });

  it("keeps only its own bytes in memory once it is detached", () => {
    const heldBytes = (tx: Transaction) => tx.witnesses[0]?.signature.buffer.byteLength;
    const list = LibraryList.serialize([plain, plain]);
    for (const tx of SharedList.deserialize(list)) {
      expect(heldBytes(tx)).toBe(list.length);
      const ids = idsOf(tx);
      expect(heldBytes(detached(tx))).toBe(ids.sizeBytes);
      expect(idsOf(detached(tx))).toBe(ids);
      expect(detached(tx)).toEqual(plain);
    }
    for (const tx of SeparateList.deserialize(list)) expect(detached(tx)).toBe(tx);
  });
});

it("gives outpoints that differ in any bit different keys", () => {
  const txid = new Uint8Array(32);
  const all = [
    { txid, index: 0 },
    ...Array.from({ length: 32 }, (_, bit) => ({ txid, index: 2 ** bit })),
    ...Array.from({ length: 256 }, (_, bit) => ({
      txid: txid.with(bit >> 3, 1 << (bit & 7)),
      index: 0,
    })),
  ];
  expect(new Set(all.map(outPointKey)).size).toBe(all.length);
  expect(outPointText({ txid, index: 3 })).toBe(`${"00".repeat(32)}:3`);
});
