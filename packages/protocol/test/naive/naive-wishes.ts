// Validator requests ("wishes") in the naive ledger, decoded by hand. Shares only types with src/ledger.

import { Point } from "@noble/ed25519";
import type { LedgerParams } from "../../src/ledger/params.ts";
import type { Transaction } from "../../src/types/chain.ts";
import type { verifyByOpenSsl } from "../crypto/verify-openssl.ts";
import { hexOf, little, precommitBytes, sha, tag } from "./naive-bytes.ts";
import { type Change, changeBytes, changeIn, NO_KEY } from "./naive-changes.ts";

/** What a reported header states. */
export interface Claim {
  readonly height: number;
  readonly timeMs: number;
  /** The hashes of its set and of the next one. */
  readonly sets: string;
  readonly hash: Buffer;
  /** Of the precommit. */
  readonly round: number;
}

/** A change of the members, in hex. The vote key of a removal is zeros. */
export interface Motion {
  readonly kind: "admit" | "remove";
  readonly node: string;
  readonly key: string;
}

export const motionBytes = ({ kind, node, key }: Motion): Buffer =>
  Buffer.from((kind === "admit" ? "01" : "02") + node + key, "hex");

/** A payload cut into its parts, in hex. */
export interface Wish {
  readonly kind: (typeof LAYOUT)[keyof typeof LAYOUT][0] | "approve" | "member";
  readonly key: string;
  /** Node key and owner, or the named block, or the new key, or the withdrawn node key. */
  readonly rest: readonly string[];
  readonly signatures: readonly string[];
  /** Bonds that it locks: none but where somebody registers. */
  readonly bonds: number;
  readonly change?: Change;
  readonly claim?: Claim;
  readonly motion?: Motion;
  readonly revokes?: boolean;
}

const LAYOUT = {
  1: ["register", [32, 20], 3, 1],
  2: ["ready", [32], 1, 0],
  3: ["exit", [], 1, 0],
  4: ["rotate", [32], 2, 0],
  5: ["register", [32, 20], 3, 10],
  6: ["register", [32, 20], 3, 100],
  8: ["report", [278, 4], 1, 0],
  11: ["withdraw", [32], 1, 0],
} as const;

function approvalIn(payload: Buffer): Wish | undefined {
  if (payload.length < 101 || payload.readUInt32LE(97) !== 100) return undefined;
  const change = changeIn(payload.subarray(101));
  const [key, signature] = [hexOf(payload.subarray(1, 33)), hexOf(payload.subarray(33, 97))];
  return change && { kind: "approve", key, rest: [], signatures: [signature], bonds: 0, change };
}

function voteIn(payload: Buffer): Wish | undefined {
  if (payload.length !== 162) return undefined;
  const cut = (from: number, size: number): string => hexOf(payload.subarray(from, from + size));
  const [node, key] = [cut(98, 32), cut(130, 32)];
  if (payload[97] !== 1 && (payload[97] !== 2 || key !== NO_KEY)) return undefined;
  const motion = { kind: payload[97] === 1 ? "admit" : "remove", node, key } as const;
  const signed = { key: cut(1, 32), signatures: [cut(33, 64)] };
  return { kind: "member", ...signed, rest: [], bonds: 0, motion, revokes: payload[0] === 10 };
}

function claimIn(payload: Buffer): Claim | undefined {
  const header = payload.subarray(33, 311);
  const claim = {
    height: Number(header.readBigUInt64LE(2)),
    timeMs: Number(header.readBigUInt64LE(270)),
    sets: hexOf(header.subarray(78, 142)),
    hash: sha(tag("TIME/header/2"), header),
    round: payload.readUInt32LE(311),
  };
  return [claim.height, claim.timeMs].every(Number.isSafeInteger) ? claim : undefined;
}

/** Undefined: the payload is no request. */
export function wishIn(payload: Uint8Array): Wish | undefined {
  if (payload[0] === 7) return approvalIn(Buffer.from(payload));
  if (payload[0] === 9 || payload[0] === 10) return voteIn(Buffer.from(payload));
  const layout = LAYOUT[payload[0] as keyof typeof LAYOUT];
  if (layout === undefined) return undefined;
  const [kind, sizes, signatures, bonds] = layout;
  const cuts = [32, ...sizes, ...Array<number>(signatures).fill(64)];
  if (payload.length !== 1 + cuts.reduce((sum, size) => sum + size, 0)) return undefined;
  let at = 1;
  const parts = cuts.map((size) => hexOf(payload.subarray(at, (at += size))));
  const [key = "", ...others] = parts;
  const rest = others.slice(0, sizes.length);
  const wish = { kind, key, bonds, rest, signatures: others.slice(sizes.length) };
  if (kind !== "report") return wish;
  const claim = claimIn(Buffer.from(payload));
  return claim && { ...wish, claim };
}

/** Points cost milliseconds, and the same few keys come again. */
const sound = new Map<string, boolean>();

function isSound(key: string): boolean {
  let known = sound.get(key);
  if (known !== undefined) return known;
  try {
    known = Point.fromHex(key).isTorsionFree();
  } catch {
    known = false;
  }
  sound.set(key, known);
  return known;
}

/** Whether the keys of a wish have signed it, in a transaction with this first input. */
export function isSigned(
  { kind, key, rest, signatures, bonds, change, claim, motion, revokes }: Wish,
  { inputs }: Transaction["body"],
  rules: Pick<LedgerParams, "genesisHash" | "admissionKey"> & {
    readonly admitsByVote: boolean;
    readonly verify: typeof verifyByOpenSsl;
  },
): boolean {
  const bytes = (hex: string) => Buffer.from(hex, "hex");
  const [first] = inputs;
  const place = first === undefined ? [] : [first.txid, little(first.index, 4)];
  const parts = {
    register: [...place, bytes(key), ...rest.map(bytes), ...(bonds > 1 ? [little(bonds, 1)] : [])],
    ready: [...place, ...rest.map(bytes)],
    exit: place,
    rotate: [...place, bytes(key), ...rest.map(bytes)],
    approve: change === undefined ? [] : [...place, changeBytes(change)],
    report: [],
    member: motion === undefined ? [] : [...place, motionBytes(motion), little(revokes ? 0 : 1, 1)],
    withdraw: [...place, ...rest.map(bytes)],
  };
  const message =
    claim === undefined
      ? Buffer.concat([tag(`TIME/${kind}/1`), rules.genesisHash, ...parts[kind]])
      : precommitBytes(rules.genesisHash, claim, claim.hash);
  if (change?.key !== undefined && change.key !== NO_KEY && !isSound(change.key)) return false;
  const hasTwo = kind === "register" || kind === "rotate";
  const signers = hasTwo ? [key, rest[0] ?? ""] : [key];
  if (kind === "register" && !isSound(key)) return false;
  if (hasTwo && !isSound(rest[0] ?? "")) return false;
  if (kind === "register" && rules.admissionKey !== undefined && !rules.admitsByVote) {
    const admitted = [tag("TIME/admission/1"), rules.genesisHash, ...signers.map(bytes)];
    const admission = bytes(signatures[2] ?? "");
    if (!rules.verify(admission, Buffer.concat(admitted), rules.admissionKey)) return false;
  }
  return signers.every((one, i) => rules.verify(bytes(signatures[i] ?? ""), message, bytes(one)));
}

/** Keys that a wish brings into the chain. */
export function newKeysIn({ kind, key, rest }: Wish): string[] {
  if (kind === "register") return [key, rest[0] ?? ""];
  return kind === "rotate" ? [rest[0] ?? ""] : [];
}
