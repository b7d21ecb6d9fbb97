// The waits of a large set follow `consensus.validatorsPerCore`, whose default depends on the profile.

import { expect, it } from "vitest";
import { DriverNetwork } from "../../../test/driver-network.ts";
import { allToAllMs, isLargeSet, quietMs } from "./all-to-all.ts";

it.each([
  { profile: "Mainnet", validatorsPerCore: undefined, proposeMs: 300 },
  { profile: "Mainnet", validatorsPerCore: 10, proposeMs: 640 },
  { profile: "Testnet", validatorsPerCore: undefined, proposeMs: 1_024 },
  { profile: "Devnet", validatorsPerCore: undefined, proposeMs: 1_024 },
  { profile: "Testnet", validatorsPerCore: 1, proposeMs: 300 },
] as const)(
  "one of 32 on $profile with $validatorsPerCore per core starts with a T_propose of $proposeMs ms",
  ({ profile, validatorsPerCore, proposeMs }) => {
    const network = new DriverNetwork({
      validators: 32,
      profile,
      consensus: { validatorsPerCore },
    });
    network.start(network.at(0));
    expect(network.at(0).node.driver.core.proposeMs).toBe(proposeMs);
  },
);

it("grants an exchange at most 10 s or 100 ms a validator, and a quiet link four exchanges", () => {
  expect(allToAllMs({ length: 60 }, { validatorsPerCore: 120 })).toBe(10_000);
  expect(allToAllMs({ length: 256 }, {})).toBe(25_600);
  expect(quietMs({ length: 50 }, { validatorsPerCore: 1 })).toBe(400);
});

it("counts a set as large from 32 validators on", () => {
  expect([31, 32].map((length) => isLargeSet({ length }))).toEqual([false, true]);
});
