import { listDigest, membersDigest } from "@timecoin/protocol/crypto/members-digest";
import { expect, it } from "vitest";
import { isHashOf } from "./validator-list.ts";

const first = { publicKey: "aa".repeat(32), from: 1 };
const rotated = { ...first, formerKey: "bb".repeat(32), signsFrom: 7 };

it.each([
  ["adds a former key", first, rotated],
  ["leaves a former key out", rotated, first],
  ["names another height", rotated, { ...rotated, signsFrom: 1e9 }],
])("a member that %s does not have the list that the others agree on", (_, real, reported) => {
  expect(isHashOf([real], listDigest([real]))).toBe(true);
  expect(isHashOf([reported], listDigest([real]))).toBe(false);
});

it("older nodes and operators keep their hash, with and without a rotation", () => {
  expect(membersDigest([rotated])).toBe(membersDigest([first]));
  expect(isHashOf([rotated], membersDigest([first]))).toBe(true);
});
