import { expect, it } from "vitest";
import { OutPointSchema } from "../codec/transaction-schemas.ts";
import { pooledEncoding } from "./pooled-bytes.ts";

it("encodes as the library does, behind zeros, and later encodings leave it alone", () => {
  const values = Array.from({ length: 5_000 }, (_, index) => ({
    txid: new Uint8Array(32).fill(index),
    index,
  }));
  const pooled = values.map((value) => pooledEncoding(OutPointSchema, value, 3));
  const plain = values.map((value) => Uint8Array.of(0, 0, 0, ...OutPointSchema.serialize(value)));
  expect(Buffer.concat(pooled).equals(Buffer.concat(plain))).toBe(true);
});
