import { listDigest } from "@timecoin/protocol/crypto/members-digest";
import { expect, it } from "vitest";
import { agreeingMembers, isHashOf } from "./validator-list.ts";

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

it.each([
  ["a member that is behind", ["a old 5", "a new 90"], "new"],
  ["a majority that is behind", ["a old 5", "a old 5", "a new 90"], "new"],
  ["a list that only one of four reports", ["a old 5", "a old 5", "a old 5", "a new 90"], "old"],
  ["a height that only one of four reports", ["a old 99", "a old 5", "a new 9", "a new 9"], "new"],
  ["a longer chain with another genesis", ["b other 90", "a own 5", "a own 5"], "own"],
])("the agreed list is not decided by %s", (_, responses, hash) => {
  const [source] = agreeingMembers(responses, (response) => {
    const [genesisHash = "", membersHash = "", height] = response.split(" ");
    const idle = { lastCommitAtMs: undefined, lastSignedHeight: undefined, isStateLost: false };
    return { genesisHash, membersHash, height: Number(height), ...idle };
  });
  expect(source?.status.membersHash).toBe(hash);
});
