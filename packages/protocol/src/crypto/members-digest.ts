// Hashes of the chain's whole list of validators, as `getvalidators` gives it. Each node's /status has them, so
// that the operator reads the list from one node and sees which others have the same.

import { toHex } from "../codec/hex.ts";
import type { HashHex } from "../types/chain.ts";
import { sha256 } from "./hash.ts";

/** What is absent has not happened. */
export interface MemberTimes {
  readonly publicKey: HashHex;
  readonly from?: number | undefined;
  readonly until?: number | undefined;
  readonly convictedAt?: number | undefined;
  readonly formerKey?: HashHex | undefined;
  readonly signsFrom?: number | undefined;
}

/** The digest of the members in the chain's order, without their former keys. Older operators and nodes know only this one. */
export function membersDigest(members: readonly MemberTimes[]): HashHex {
  const lines = members.map(({ publicKey, from, until, convictedAt }) =>
    [publicKey, from ?? "", until ?? "", convictedAt ?? ""].join(" "),
  );
  return digestOf(lines);
}

/** The digest with the former keys. It never equals a membersDigest, so a hash tells which of the two it is. */
export function listDigest(members: readonly MemberTimes[]): HashHex {
  const former = members.map(({ formerKey, signsFrom }) => [formerKey ?? null, signsFrom ?? null]);
  return digestOf([JSON.stringify(former), membersDigest(members)]);
}

const digestOf = (lines: readonly string[]): HashHex =>
  toHex(sha256(new TextEncoder().encode(lines.join("\n"))));
