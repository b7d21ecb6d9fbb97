// A treasury that has got a reward every ten minutes for a year. The ledger, the mempool and the RPC methods are real.

import { addressOf } from "@timecoin/protocol/crypto/address";
import { isNamed } from "@timecoin/protocol/crypto/payment-id";
import { generateKeyPair, keyHashOf, publicKeyOf } from "@timecoin/protocol/crypto/pure-keys";
import { payoutsAt } from "@timecoin/protocol/ledger/rewards";
import type { RpcClient } from "@timecoin/sdk/client/rpc-client";
import { keyringOf } from "@timecoin/sdk/keys/signer";
import { cancelPayment } from "@timecoin/sdk/pay/make-payment";
import { signerOf } from "@timecoin/sdk/validators/validator-requests";
import { expect, it } from "vitest";
import { FakeChain } from "../../../test/fake-chain.ts";
import { entryOf, seedsOf } from "../../../test/key-holder.ts";
import { isWithoutVote, sendRequest } from "./member-requests.ts";
import { openTreasuryRoute } from "./treasury-coins.ts";

const TIME = 100_000_000n;
const seed = new Uint8Array(32).fill(9);
const key = { seed, publicKey: publicKeyOf(seed) };
const treasury = { key, address: addressOf(key.publicKey, "testnet") };
const { validatorSeed, nodeSeed } = seedsOf(4);
const keys = {
  validator: signerOf(generateKeyPair(validatorSeed)),
  node: signerOf(generateKeyPair(nodeSeed)),
};
const GENESIS = JSON.stringify({
  chainId: "demo-1",
  profile: "Testnet",
  nonce: "11".repeat(32),
  timeMs: 1,
  validators: [0, 1, 2, 3].map(entryOf),
  allocations: [
    { address: addressOf(publicKeyOf(new Uint8Array(32)), "testnet"), amount: "10000" },
  ],
});

// 150 TIME: a reward with many fees in it. From such a coin `ready` costs more than the usual limit.
it.each([25n, 150n])(
  "lets a validator join from 50,000 coins of %i TIME, and sees each request wait",
  async (worth) => {
    const address = keyHashOf(key.publicKey);
    // The fees in them differ.
    const coins = Array.from({ length: 50_000 }, (_, i) =>
      payoutsAt(i + 1, [{ value: worth * TIME + BigInt(i), address }]),
    ).flat();
    const chain = new FakeChain(GENESIS, coins);
    const sent: string[] = [];
    const client: RpcClient = {
      url: "fake",
      call(method, params) {
        if (method === "sendrawtransaction") sent.push(method);
        return chain.client().call(method, params);
      },
    };
    const roster = { nextNumber: 0, validators: [] };
    const hash = chain.genesisHash;
    const genesis = { uid: "", hash, chainId: "demo-1", validators: [], roster, firstClaims: {} };
    const { publicKey } = entryOf(4);
    for (const kind of ["Register", "Begin"] as const) {
      const request = { kind, publicKey, keys, treasury, genesis };
      expect(await sendRequest(client, request)).toBeDefined();
      expect(await sendRequest(client, request)).toBeUndefined();
      expect(await isWithoutVote(client, { ...request, treasury: treasury.address }, [])).toBe(
        false,
      );
      chain.grow();
    }
    chain.grow();
    expect(sent).toHaveLength(2);
    expect(chain.voters).toContain(publicKey);
  },
);

it("pays a bond under rules version 4 with one id, which blocks no later need", async () => {
  const coins = payoutsAt(1, [{ value: 2_000n * TIME, address: keyHashOf(key.publicKey) }]);
  const { publicKey } = entryOf(4);
  const begin = (timeMs: number) => {
    const file = { ...JSON.parse(GENESIS), timeMs, parameters: { rulesVersion: 4 } };
    return new FakeChain(JSON.stringify(file), coins);
  };
  const register = async (chain: FakeChain) => {
    const roster = { nextNumber: 0, validators: [] };
    const hash = chain.genesisHash;
    const genesis = { uid: "", hash, chainId: "demo-1", validators: [], roster, firstClaims: {} };
    const request = { kind: "Register", publicKey, keys, treasury, genesis } as const;
    expect(await sendRequest(chain.client(), request)).toBeDefined();
    return chain.requests.at(-1)?.body.terms ?? expect.unreachable();
  };
  const chain = begin(1);
  const first = await register(chain);
  chain.grow(undefined, first.expiresAtMs + 1);
  expect(chain.head.validatorState.members).toHaveLength(4);
  expect((await register(chain)).paymentId).toEqual(first.paymentId);
  chain.grow();
  expect(chain.head.validatorState.members).toHaveLength(5);
  const other = begin(2);
  expect((await register(other)).paymentId).not.toEqual(first.paymentId);

  other.dropPending();
  const route = await openTreasuryRoute(other.client());
  const idempotencyKey = `bond/${other.genesisHash}/${publicKey}`;
  await cancelPayment(route, { idempotencyKey }, { keyring: keyringOf([key]) });
  other.grow();
  expect(isNamed(await register(other))).toBe(false);
});

it("keeps a validator whose registration only another member knows of", async () => {
  const coins = payoutsAt(1, [{ value: 2_000n * TIME, address: keyHashOf(key.publicKey) }]);
  const [unaware, holder] = [new FakeChain(GENESIS, coins), new FakeChain(GENESIS, coins)];
  const client = { ...unaware.client(), url: "unaware" };
  const other = { ...holder.client(), url: "holder" };
  const roster = { nextNumber: 0, validators: [] };
  const hash = holder.genesisHash;
  const genesis = { uid: "", hash, chainId: "demo-1", validators: [], roster, firstClaims: {} };
  const subject = { publicKey: entryOf(4).publicKey, genesis };
  const mayDelete = (member: RpcClient): Promise<boolean> =>
    isWithoutVote(client, { ...subject, treasury: treasury.address }, [client, member]);
  expect(await mayDelete(other)).toBe(true);
  const silent = { url: "silent", call: () => Promise.reject(new Error("no response")) };
  await expect(mayDelete(silent)).rejects.toThrow("no response");
  const request = { ...subject, kind: "Register", keys, treasury } as const;
  expect(await sendRequest(other, request)).toBeDefined();
  expect(await mayDelete(other)).toBe(false);
  holder.grow();
  expect(await mayDelete(other)).toBe(false);
});
