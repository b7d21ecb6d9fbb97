// Bytes and hashes of the naive ledger, put together by hand.

import { createHash } from "node:crypto";

export const little = (value: bigint | number, size: number): Buffer => {
  const bytes = Buffer.allocUnsafe(8);
  bytes.writeBigUInt64LE(BigInt.asUintN(64, BigInt(value)));
  return bytes.subarray(0, size);
};
export const tag = (name: string): Buffer => Buffer.from(name.padEnd(16, "\0"), "latin1");
export const sha = (...parts: Uint8Array[]): Buffer =>
  createHash("sha256").update(Buffer.concat(parts)).digest();
export const hexOf = (bytes: Uint8Array): string => Buffer.from(bytes).toString("hex");

/** An SSZ container, or a list of values of variable size. A field in brackets has a variable size. */
export function container(...fields: readonly (Uint8Array | readonly [Uint8Array])[]): Buffer {
  let offset = fields.reduce((sum, one) => sum + (one instanceof Uint8Array ? one.length : 4), 0);
  const tails: Uint8Array[] = [];
  const heads = fields.map((one) => {
    if (one instanceof Uint8Array) return one;
    tails.push(one[0]);
    offset += one[0].length;
    return little(offset - one[0].length, 4);
  });
  return Buffer.concat([...heads, ...tails]);
}

export const optional = (bytes: Uint8Array | undefined): Buffer =>
  bytes === undefined ? Buffer.alloc(0) : Buffer.concat([little(1, 1), bytes]);

/** An SSZ bit list: one more set bit marks its end. */
export function bitList(flags: readonly boolean[]): Buffer {
  const packed = Buffer.alloc((flags.length >> 3) + 1);
  for (const [i, isSet] of [...flags, true].entries())
    if (isSet) packed[i >> 3] = (packed[i >> 3] ?? 0) | (1 << (i & 7));
  return packed;
}

/** What the signature of a precommit covers. */
export const precommitBytes = (
  genesisHash: Uint8Array,
  { height, round }: { readonly height: number; readonly round: number },
  blockHash: Uint8Array,
): Buffer =>
  Buffer.concat([
    tag("TIME/vote/1"),
    genesisHash,
    little(2, 1),
    little(height, 8),
    little(round, 4),
    blockHash,
  ]);
