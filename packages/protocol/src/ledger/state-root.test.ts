import { ContainerType } from "@chainsafe/ssz";
import * as fc from "fast-check";
import { expect, it } from "vitest";
import { bytes20, uint64, uint64Big } from "../codec/basic-types.ts";
import { concatBytes } from "../codec/bytes.ts";
import { DOMAINS } from "../codec/domains.ts";
import { OutPointSchema } from "../codec/transaction-schemas.ts";
import { utxoElement } from "./state-root.ts";

it("writes an output's element as the SSZ library does", async () => {
  const schema = new ContainerType({
    outPoint: OutPointSchema,
    value: uint64Big,
    address: bytes20,
    height: uint64,
  });
  const sized = (size: number) => fc.uint8Array({ minLength: size, maxLength: size });
  const utxo = fc.record({
    outPoint: fc.record({ txid: sized(32), index: fc.integer({ min: 0, max: 0xffffffff }) }),
    value: fc.bigInt(0n, 2n ** 64n - 1n),
    address: sized(20),
    height: fc.maxSafeNat(),
  });
  await fc.assert(
    fc.property(utxo, (one) => {
      expect(utxoElement(one)).toEqual(concatBytes(DOMAINS.utxo, schema.serialize(one)));
    }),
  );
});
