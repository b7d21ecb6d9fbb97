// Changes of the rules in the naive ledger, encoded and decoded by hand.

import { container, hexOf, little, optional } from "./naive-bytes.ts";

const TIME = 100_000_000n;
/** By number: the name, and which values a change may give. */
export const PARAMETERS = [
  ["minFee", (value: bigint) => value <= TIME],
  ["dust", (value: bigint) => value <= TIME],
  ["slotReward", (value: bigint) => value <= 1_000_000n * TIME],
  ["minValidators", (value: bigint) => value >= 1n && value <= 256n],
  ["setChangesPerEpoch", (value: bigint) => value >= 1n && value <= 256n],
  ["maxSilentBlocks", (value: bigint) => value === 0n || (value >= 100n && value <= 100_000_000n)],
  ["maxBlockBytes", (value: bigint) => value >= 65_536n && value <= 1_048_576n],
] as const;

export const NO_KEY = "00".repeat(32);

export interface Change {
  readonly version: number;
  readonly height: number;
  /** By number. */
  readonly values: ReadonlyMap<number, bigint>;
  /** The admission key, in hex. */
  readonly key?: string | undefined;
}

export function changeBytes({ version, height, values, key }: Change): Buffer {
  const ascending = [...values].sort(([a], [b]) => a - b);
  return container(
    little(version, 2),
    little(height, 8),
    [Buffer.concat(ascending.flatMap(([number, value]) => [little(number, 1), little(value, 8)]))],
    [optional(key === undefined ? undefined : Buffer.from(key, "hex"))],
  );
}

/** Undefined if the bytes are not the one encoding of a change. */
export function changeIn(bytes: Buffer): Change | undefined {
  if (bytes.length < 18) return undefined;
  const keyAt = bytes.readUInt32LE(14);
  if (bytes.length !== keyAt && bytes.length !== keyAt + 33) return undefined;
  const values = new Map<number, bigint>();
  for (let at = 18; at + 9 <= keyAt; at += 9) {
    const [number, value] = [bytes.readUInt8(at), bytes.readBigUInt64LE(at + 1)];
    if (PARAMETERS[number]?.[1](value) !== true) return undefined;
    values.set(number, value);
  }
  const height = Number(bytes.readBigUInt64LE(2));
  const key = bytes.length === keyAt ? undefined : hexOf(bytes.subarray(keyAt + 1));
  const change = { version: bytes.readUInt16LE(0), height, values, key };
  return Number.isSafeInteger(height) && changeBytes(change).equals(bytes) ? change : undefined;
}

export const isSameChange = (a: Change, b: Change | undefined): boolean =>
  b !== undefined && changeBytes(a).equals(changeBytes(b));
