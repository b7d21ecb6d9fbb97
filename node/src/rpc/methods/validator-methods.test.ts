import { SATOSHI_PER_TIME } from "@timecoin/protocol/codec/amount";
import { toHex } from "@timecoin/protocol/codec/hex";
import { encodeAddress } from "@timecoin/protocol/crypto/address";
import { doubleSigned, ledgerWorld, walletOf } from "@timecoin/protocol/test/ledger-fixtures";
import { presentSetsOf } from "@timecoin/protocol/types/member-sets";
import { type Member, NEVER } from "@timecoin/protocol/types/validator-state";
import { expect, it } from "vitest";
import { FakeNode } from "../../../test/fake-node.ts";
import { methodNamed } from "../method-table.ts";
import type { NodeApi } from "../node-api.ts";

const context = { signal: new AbortController().signal, takeWaitingSlot: () => undefined };

/** A node after block `height`, whose members have these times. */
function apiWith(height: number, times: readonly Partial<Member>[]): NodeApi {
  const { api } = new FakeNode();
  const [founder] = ledgerWorld().head.validatorState.members as [Member];
  const members = times.map((time, i) => ({
    ...founder,
    validator: { ...founder.validator, publicKey: walletOf(i).key.publicKey },
    ...time,
  }));
  const head = api.head();
  const validatorState = {
    ...head.validatorState,
    members,
    ...presentSetsOf(members, height),
    setChanges: 1,
  };
  return { ...api, head: () => ({ ...head, height, validatorState }) };
}

async function ask(api: NodeApi, name: string, params: object) {
  const method = methodNamed(name);
  if (method === undefined) throw new Error(`there is no ${name}`);
  return method.result.parse(await method.call(api, params, context)) as Record<string, unknown>;
}

it("getvalidators lists active, joining, leaving and former validators", async () => {
  const owner = walletOf(9).address;
  const api = apiWith(50, [
    {},
    { from: NEVER, bond: 5n, owner },
    { from: 52 },
    { until: 52 },
    { until: 51, bond: 5n, owner, convictedAt: 49 },
  ]);
  const all = await ask(api, "getvalidators", {});
  expect(all).toMatchObject({ height: 50, setChanges: 1, maxSetChanges: 1, nextEpoch: 61 });
  const members = all["members"] as readonly Record<string, unknown>[];
  expect(members.map((member) => member["state"])).toEqual([
    "active",
    "registered",
    "joining",
    "leaving",
    "left",
  ]);
  expect(members[1]).not.toHaveProperty("from");
  expect(members[1]).not.toHaveProperty("bondFreeAt");
  expect(members[4]).toMatchObject({ until: 51, convictedAt: 49, bondFreeAt: 51 + 120_960 });
  const publicKey = toHex(walletOf(2).key.publicKey);
  const one = await ask(api, "getvalidators", { publicKey });
  expect(one["members"]).toEqual([members[2]]);
  // The next block begins an epoch.
  expect(await ask(apiWith(60, [{}]), "getvalidators", {})).toMatchObject({
    setChanges: 0,
    nextEpoch: 121,
  });
});

it("getcommit names who signed a block, by the set of its height", async () => {
  const node = new FakeNode();
  node.commit([]);
  const [validator] = node.api.consensus().validators;
  expect(await ask(node.api, "getcommit", { height: 1 })).toMatchObject({
    height: 1,
    validators: 1,
    signers: [
      { publicKey: toHex(validator?.publicKey ?? new Uint8Array()), signature: "00".repeat(64) },
    ],
  });
  await expect(ask(node.api, "getcommit", { height: 2 })).rejects.toThrow("no block at height 2");
});

it("getbonds sums up what is locked, for all or for one address", async () => {
  const [mine, other] = [walletOf(8).address, walletOf(9).address];
  const api = apiWith(50, [{}, { bond: 5n, owner: mine }, { bond: 7n, owner: other, until: 40 }]);
  const all = await ask(api, "getbonds", {});
  expect(all).toMatchObject({ total: { satoshi: "12" }, bonds: [{}, { freeAt: 40 + 120_960 }] });
  const address = encodeAddress(mine, "testnet");
  const own = await ask(api, "getbonds", { address });
  expect(own).toMatchObject({ total: { satoshi: "5" }, bonds: [{ owner: address }] });
  expect((own["bonds"] as object[])[0]).not.toHaveProperty("freeAt");
});

it("getvalidators and getbonds report the tier, also after a conviction", async () => {
  const bonds = [0n, 1_000n, 10_000n, 95_000n];
  const api = apiWith(
    50,
    bonds.map((time) => ({ bond: time * SATOSHI_PER_TIME })),
  );
  const tiers = ["Bronze", "Bronze", "Silver", "Gold"].map((tier) => ({ tier }));
  expect(await ask(api, "getvalidators", {})).toMatchObject({ members: tiers });
  expect(await ask(api, "getbonds", {})).toMatchObject({ bonds: tiers.slice(1) });
});

it("getevidence shows the proof as long as its block is kept", async () => {
  const { key } = walletOf(0);
  const evidence = [doubleSigned(key, { kind: "doublePrecommit", height: 3, round: 1 })];
  const api = apiWith(50, [{ convictedAt: 5 }, {}, { convictedAt: 6 }]);
  const block = (height: number) => (height === 5 ? { block: { evidence } } : undefined);
  const store = { ...api.store, block } as unknown as NodeApi["store"];
  const reply = (params: object) => ask({ ...api, store }, "getevidence", params);
  const proof = { kind: "doublePrecommit", height: 3, round: 1 };
  const keyAt = (i: number) => toHex(walletOf(i).key.publicKey);
  const first = { publicKey: keyAt(0), convictedAt: 5, proof };
  expect(await reply({})).toMatchObject([first, { publicKey: keyAt(2), convictedAt: 6 }]);
  expect(await reply({ publicKey: keyAt(1) })).toEqual([]);
  // The key that signed twice was replaced before the conviction.
  const former = { publicKey: key.publicKey, until: 4 };
  const rotated = { ...apiWith(50, [{}, { convictedAt: 5, former }]), store };
  for (const publicKey of [keyAt(0), keyAt(1)])
    expect(await ask(rotated, "getevidence", { publicKey })).toMatchObject([first]);
});
