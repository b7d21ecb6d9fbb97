// Who may join a chain that the operator has begun, and what its first validators have at stake. The ledger is real.

import { fromHex, toHex } from "@timecoin/protocol/codec/hex";
import { addressOf } from "@timecoin/protocol/crypto/address";
import { formatSeed } from "@timecoin/protocol/crypto/key-file";
import { admissionOf } from "@timecoin/protocol/crypto/member-request";
import { keyHashOf, publicKeyOf, signWithSeed } from "@timecoin/protocol/crypto/pure-keys";
import { afterEach, beforeEach, expect, it } from "vitest";
import { entryOf } from "../../../../test/key-holder.ts";
import { GRANTED } from "../../../../test/kube-harness.ts";
import { OperatorBench } from "../../../../test/operator-bench.ts";
import { saveFirstKeys } from "../../../../test/saved-keys.ts";
import type { Profile } from "../../../api/network-spec.ts";

const SEED = new Uint8Array(32).fill(9);
const HOLDER = {
  publicKey: publicKeyOf(SEED),
  sign: (message: Uint8Array) => signWithSeed(SEED, message),
};
const BOND = 100_000_000_000n;
const BANK = { treasurySecretRef: { name: "bank" } };
let bench: OperatorBench;

beforeEach(async () => {
  bench = await OperatorBench.start();
});
afterEach(() => bench.close());

function apply(create: object, validators: object = {}, profile: Profile = "Testnet"): void {
  const chain = { id: "demo-1", profile, genesis: { create } };
  const rules = "externalValidators" in create ? { version: 1 } : undefined;
  bench.applyNetwork({
    spec: { chain, rules, allowNoBackup: true, validators: { replicas: 4, ...validators } },
  });
}

const chain = () => bench.cluster.chainOf("demo");
const parameters = (): unknown =>
  JSON.parse(bench.object("ConfigMap", "demo-genesis")?.data?.["genesis.json"] ?? "").parameters;
const giveBank = () =>
  bench.createForeign("Secret", {
    apiVersion: "v1",
    kind: "Secret",
    metadata: { name: "bank", namespace: "chain", labels: GRANTED },
    data: { "treasury.json": btoa(formatSeed(SEED)) },
  });

it("waits for the treasury that the spec names, whose key then admits", async () => {
  apply({}, { membership: BANK });
  await bench.converge();
  expect(bench.condition("Ready").message).toContain("kubectl create secret generic bank");
  expect(bench.condition("Ready").message).toContain("within about four minutes");
  expect(bench.names("Secret")).not.toContain("demo-treasury");
  await giveBank();
  await bench.pauses.advance(240_000);
  await bench.converge();
  expect(parameters()).toMatchObject({ admissionKey: toHex(HOLDER.publicKey) });
});

it("admits with the key of the genesis if another treasury is named later", async () => {
  const create = {
    allocations: [{ address: addressOf(HOLDER.publicKey, "testnet"), amount: "1010" }],
  };
  apply(create);
  await bench.converge();
  await giveBank();
  apply(create, { replicas: 5, membership: BANK });
  await bench.settle();
  expect(chain()?.voters).toHaveLength(5);
});

it.each([
  ["goes with a chain that ends", "Delete", [], true],
  ["stays with the claims", "Retain", [], false],
  ["stays where others run validators", "Delete", [entryOf(0)], false],
] as const)("has an admission key that %s", async (_, deletionPolicy, others, isOwned) => {
  const genesis = { create: { externalValidators: [...others] } };
  bench.applyNetwork({
    spec: {
      chain: { id: "demo-1", profile: "Testnet", genesis },
      rules: { version: 3 },
      validators: { replicas: 4, keys: { deletionPolicy: "Delete" } },
      template: { storage: { deletionPolicy } },
    },
  });
  await bench.converge();
  const { metadata = { ownerReferences: "no Secret" } } =
    bench.object("Secret", "demo-treasury") ?? {};
  expect(metadata.ownerReferences?.length).toBe(isOwned ? 1 : undefined);
});

it.each(["Devnet", "Testnet"] as const)(
  "lets an external Silver validator of a %s own its bond",
  async (profile) => {
    const outsider = entryOf(0);
    apply({ externalValidators: [{ ...outsider, tier: "Silver" }] }, {}, profile);
    await bench.converge();
    const owner = keyHashOf(fromHex(outsider.publicKey, 32));
    const own = chain()?.head.validatorState.members.find(
      (each) => toHex(each.owner) === toHex(owner),
    );
    expect(own?.bond).toBe(10n * BOND);
  },
);

it("creates no Mainnet with an external validator that has no owner", async () => {
  apply({ externalValidators: [entryOf(0)] }, {}, "Mainnet");
  await bench.converge();
  expect(bench.condition("Accepted").message).toContain("outside0 needs an owner on a Mainnet");
  expect(bench.names("ConfigMap")).not.toContain("demo-genesis");
});

it("takes anybody only if the spec says so, and passes on the limit of silence", async () => {
  apply({ openToAll: true, maxSilentBlocks: 500 });
  await bench.converge();
  expect(parameters()).not.toHaveProperty("admissionKey");
  expect(parameters()).toMatchObject({ maxSilentBlocks: 500 });
  apply({ openToAll: true, maxSilentBlocks: 500 }, { replicas: 5 });
  await bench.settle();
  expect(chain()?.voters).toHaveLength(5);
});

it("asks for the admission of another key's holder, and joins with a true one only", async () => {
  const create = { admissionKey: toHex(HOLDER.publicKey) };
  apply(create);
  await bench.converge();
  apply(create, { replicas: 5 });
  await bench.converge();
  const { reason, message } = bench.condition("ScaleRefused");
  expect(reason).toBe("AwaitingAdmission");
  const [, vote = "", node = ""] = /^val-4 .* admit (\w+) (\w+)/.exec(message) ?? [];
  const admit = (genesisHash = "") => {
    const keys = { publicKey: fromHex(vote, 32), nodeKey: fromHex(node, 32) };
    const signature = toHex(admissionOf(HOLDER, fromHex(genesisHash, 32), keys));
    apply(create, { replicas: 5, membership: { admissions: [{ name: "val-4", signature }] } });
  };
  admit("0".repeat(64));
  await bench.converge();
  expect(bench.condition("ScaleRefused").reason).toBe("ChainRefused");
  admit(chain()?.genesisHash);
  await bench.settle();
  expect(chain()?.voters).toContain(vote);
});

it.each([
  ["Devnet", 0n],
  ["Testnet", BOND],
  ["Mainnet", BOND],
] as const)("gives each first Bronze validator of a %s a bond of %i", async (profile, bond) => {
  await giveBank();
  const outsider = entryOf(0);
  const groups = [
    { name: "a", weight: 3 },
    { name: "b", tier: "Silver" },
  ];
  const owner = profile === "Mainnet" && addressOf(fromHex(outsider.publicKey, 32), "mainnet");
  const externalValidators = [{ ...outsider, ...(owner && { owner }) }];
  apply({ externalValidators }, { groups, membership: BANK }, profile);
  await saveFirstKeys(bench);
  await bench.converge();
  const members = chain()?.head.validatorState.members ?? [];
  const bondsOf = (key: Uint8Array) =>
    members
      .filter((each) => each.bond > 0n && toHex(each.owner) === toHex(keyHashOf(key)))
      .reduce((sum, each) => sum + each.bond, 0n);
  expect(bondsOf(HOLDER.publicKey)).toBe(3n * bond + 10n * BOND);
  expect(bondsOf(fromHex(outsider.publicKey, 32))).toBe(bond);
});
