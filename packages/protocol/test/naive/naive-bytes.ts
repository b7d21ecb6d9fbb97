// Bytes and hashes of the naive ledger, put together by hand.

import { createHash } from "node:crypto";

export const little = (value: bigint | number, size: number): Buffer => {
  const bytes = Buffer.alloc(size);
  for (let i = 0, rest = BigInt(value); i < size; i++, rest >>= 8n) bytes[i] = Number(rest & 255n);
  return bytes;
};
export const tag = (name: string): Buffer => Buffer.from(name.padEnd(16, "\0"), "latin1");
export const sha = (...parts: Uint8Array[]): Buffer =>
  createHash("sha256").update(Buffer.concat(parts)).digest();
export const hexOf = (bytes: Uint8Array): string => Buffer.from(bytes).toString("hex");
