import { expect, it } from "vitest";
import { Parties } from "./parties.ts";

const members = [{ name: "val-0", role: "Validator", publicKey: "k0", nodeId: "n0" }] as const;
const listed = ["active", "active", "leaving", "active", "left", "active"].map((state, index) => ({
  publicKey: `k${index}`,
  nodeId: `n${index}`,
  state,
}));
const partners = [
  { name: "east", nodeIds: ["n2", "n3", "n4"] },
  { name: "south", nodeIds: ["n0", "n1", "n2"] },
];
const parties = new Parties(
  { members, consortium: { party: "north", partners, parties: [], turn: "" } },
  listed,
);

it("names a validator after its party, and lets no partner claim a member", () => {
  expect(listed.map(({ publicKey }) => parties.nameOf(publicKey))).toEqual([
    "north/val-0",
    "south/k1",
    "south/k2",
    "east/k3",
    "east/k4",
    "k5",
  ]);
  expect(["k0", "k1", "k5", "k6"].map((key) => parties.of(key)?.kind)).toEqual([
    "Own",
    "Partner",
    "Unlisted",
    undefined,
  ]);
});

it("names the parties whose voting validators have not all approved", () => {
  const missing = (...keys: string[]) =>
    parties.missingIn(keys.map((publicKey) => ({ publicKey })));
  expect(missing("k0", "k1")).toEqual(["east", "k5", "south (1 of 2)"]);
  expect(missing("k0", "k1", "k2", "k3", "k5")).toEqual([]);
});

it("knows no party outside a consortium", () => {
  const alone = new Parties({ members }, []);
  expect([alone.nameOf("k0"), alone.nameOf("k1"), alone.of("k0")]).toEqual([
    "val-0",
    "k1",
    undefined,
  ]);
  expect(alone.missingIn([])).toEqual([]);
});
