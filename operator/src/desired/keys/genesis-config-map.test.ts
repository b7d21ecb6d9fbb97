import { formatTime, parseTime } from "@timecoin/protocol/codec/amount";
import { describe, expect, it } from "vitest";
import { networkOf } from "../../../test/facts-fixture.ts";
import { genesisPlanOf } from "./genesis-config-map.ts";

const ADDRESS = "TIME0J5Avkf2pe3agHVRK19g4VYt11RPiFdN1a";

function amountsOf(allocation: { amount: string; coins?: number }): readonly string[] {
  const allocations = [{ address: ADDRESS, ...allocation }];
  const chain = { id: "a", profile: "Devnet", genesis: { create: { allocations } } } as const;
  const { allocations: coins } = genesisPlanOf(networkOf({ spec: { chain } }));
  return coins.filter(({ address }) => address === ADDRESS).map(({ amount }) => amount);
}

describe("allocations of the genesis", () => {
  it("are one coin each, or as many as the spec asks for", () => {
    expect(amountsOf({ amount: "1000.5" })).toEqual(["1000.5"]);
    expect(amountsOf({ amount: "1000", coins: 3 })).toEqual(["500", "250", "250"]);
  });

  it("add up to the same amount however they are split", () => {
    const amount = "1234567.00000001";
    const coins = amountsOf({ amount, coins: 24 }).map((coin) => parseTime(coin));
    const sum = coins.reduce((total, coin) => total + (coin.ok ? coin.value : 0n), 0n);
    expect(formatTime(sum)).toBe(amount);
  });
});

describe("coins for the treasury", () => {
  const treasuryCoins = (profile: "Mainnet" | "Devnet", secret?: string) => {
    const membership = secret === undefined ? {} : { treasurySecretRef: { name: secret } };
    const spec = { chain: { id: "a", profile }, validators: { replicas: 4, membership } };
    return genesisPlanOf(networkOf({ spec })).allocations.length;
  };

  it("are in a non-Mainnet genesis, unless the spec names a treasury", () => {
    expect(treasuryCoins("Devnet")).toBe(120);
    expect(treasuryCoins("Devnet", "bank")).toBe(0);
    expect(treasuryCoins("Mainnet")).toBe(0);
  });
});
