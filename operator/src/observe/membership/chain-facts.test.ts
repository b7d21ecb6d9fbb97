import { expect, it } from "vitest";
import { GENESIS_HASH, genesisOf, publicKeyOf } from "../../../test/facts-fixture.ts";
import { chainFactsOf, chainStatesOf } from "./chain-facts.ts";
import type { KnownList } from "./validator-list.ts";

const genesis = { state: "Present", genesis: genesisOf(5) } as const;

const listOf = (members: KnownList["members"]): KnownList => ({
  hash: "",
  genesisHash: GENESIS_HASH,
  height: 50,
  members,
  validatorBond: { satoshi: "1" },
  minValidators: 4,
  setChanges: 0,
  maxSetChanges: 1,
  nextEpoch: 61,
});

const keyOf = publicKeyOf;
const foreign = "aa".repeat(32);

it("reports the state of each validator", () => {
  const list = listOf([
    { publicKey: keyOf(0), from: 1 },
    { publicKey: keyOf(1) },
    { publicKey: keyOf(2), from: 1, until: 51 },
    { publicKey: keyOf(3), from: 1, until: 50 },
    { publicKey: keyOf(4), from: 1, until: 50, convictedAt: 48 },
  ]);
  const chainStates = [...chainStatesOf(genesis, list).values()];
  expect(chainStates).toEqual(["Voting", "Registered", "Leaving", "Left", "Ejected"]);
  expect(chainStatesOf(genesis, listOf([])).get("val-0")).toBe("Left");
  expect(chainStatesOf(genesis, { ...list, genesisHash: "another" }).size).toBe(0);
});

it("knows a member by its node id after the chain has forgotten its stolen key", () => {
  const nodeId = genesis.genesis.validators[0]?.nodeID;
  const list = listOf([{ publicKey: foreign, nodeId, from: 1 }]);
  expect(chainStatesOf(genesis, list).get("val-0")).toBe("Voting");
  expect(chainFactsOf(genesis, list, () => [])?.others).toBe(0);
});

it("reports from which height the newest validator votes", () => {
  const list = listOf([
    { publicKey: keyOf(0), from: 51 },
    { publicKey: keyOf(1), from: 1 },
    { publicKey: keyOf(2) },
  ]);
  expect(chainFactsOf(genesis, list, () => [])?.lastJoinHeight).toBe(51);
});

it("counts validators of others, who sign if more than a third of the members say so", () => {
  const own = [0, 1, 2].map((i) => ({ publicKey: keyOf(i), from: 1 }));
  const rotated = { publicKey: "bb".repeat(32), formerKey: keyOf(3), from: 1 };
  const list = listOf([...own, rotated, { publicKey: foreign, from: 1 }]);
  const seen = (times: number) => () => [0, 1, 2, 3].map((i) => (i < times ? [foreign] : []));
  expect(chainFactsOf(genesis, list, seen(2))).toMatchObject({ others: 1, othersSigning: 1 });
  expect(chainFactsOf(genesis, list, seen(1))).toMatchObject({ others: 1, othersSigning: 0 });
});
