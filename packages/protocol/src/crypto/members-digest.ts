// Hashes of the validator list that `getvalidators` returns. Each node reports them in /status, so the operator can
// read the list from one node and see which others agree.

import { toHex } from "../codec/hex.ts";
import type { HashHex } from "../types/chain.ts";
import { sha256 } from "./hash.ts";

/** An absent field means that the event has not happened. */
export interface MemberTimes {
  readonly publicKey: HashHex;
  readonly from?: number | undefined;
  readonly until?: number | undefined;
  readonly convictedAt?: number | undefined;
  readonly formerKey?: HashHex | undefined;
  readonly signsFrom?: number | undefined;
}

/** The digest of the members in the chain's order, without their former keys. */
export function membersDigest(members: readonly MemberTimes[]): HashHex {
  const lines = members.map(({ publicKey, from, until, convictedAt }) =>
    [publicKey, from ?? "", until ?? "", convictedAt ?? ""].join(" "),
  );
  return digestOf(lines);
}

/** The digest with the former keys. It never equals a membersDigest, so the two cannot be confused. */
export function listDigest(members: readonly MemberTimes[]): HashHex {
  const former = members.map(({ formerKey, signsFrom }) => [formerKey ?? null, signsFrom ?? null]);
  return digestOf([JSON.stringify(former), membersDigest(members)]);
}

const digestOf = (lines: readonly string[]): HashHex =>
  toHex(sha256(new TextEncoder().encode(lines.join("\n"))));
