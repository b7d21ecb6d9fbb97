// One hash for the chain's whole list of validators, as `getvalidators` gives it. Each node's /status has it, so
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
}

/** The digest of the members in the chain's order. */
export function membersDigest(members: readonly MemberTimes[]): HashHex {
  const lines = members.map(({ publicKey, from, until, convictedAt }) =>
    [publicKey, from ?? "", until ?? "", convictedAt ?? ""].join(" "),
  );
  return toHex(sha256(new TextEncoder().encode(lines.join("\n"))));
}
