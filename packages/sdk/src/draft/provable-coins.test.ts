// The choice of coins at a node that has pruned the blocks of some. e2e/process/pruned-chain.test.ts has a real node.

import { encodeTransaction } from "@timecoin/protocol/codec/chain";
import { toHex } from "@timecoin/protocol/codec/hex";
import { addressOf } from "@timecoin/protocol/crypto/address";
import { payoutIdOf, txidOf } from "@timecoin/protocol/crypto/ids";
import { keyHashOf } from "@timecoin/protocol/crypto/pure-keys";
import { CodedError } from "@timecoin/protocol/types/errors";
import { expect, it } from "vitest";
import { generateKey } from "../keys/keys.ts";
import {
  type AttemptTerms,
  draftAttempt,
  draftCancellation,
  signAttempt,
} from "./draft-attempt.ts";
import type { Spending } from "./draft-transfer.ts";

const TIME = 100_000_000n;
const HASH = "ab".repeat(32);
const BASE = 100;
const key = generateKey();
const [to, address] = [addressOf(key.publicKey, "testnet"), keyHashOf(key.publicKey)];

function coin(time: bigint, height: number) {
  const inputs = [{ txid: new Uint8Array(32), index: height }];
  const outputs = [{ value: time * TIME, address }];
  const body = { version: 1, inputs, outputs, payload: new Uint8Array() };
  const hex = toHex(encodeTransaction({ body, witnesses: [] }));
  const satoshi = String(time * TIME);
  return { txid: toHex(txidOf(body)), vout: 0, satoshi, height, spentByPending: false, hex };
}
type Row = ReturnType<typeof coin>;

/** @param reportedBase differs from BASE at a node that prunes while the payment is drafted. */
function nodeWith(coins: readonly Row[], reportedBase = BASE) {
  const asked: unknown[] = [];
  const chain = { chainId: "test", genesisHash: HASH, profile: "Testnet", readyblockhash: HASH };
  const results: Record<string, unknown> = {
    getblockchaininfo: { ...chain, blocks: 200, baseHeight: reportedBase, caughtUp: true },
    getmempoolinfo: { minFeeSatoshi: "1000", feePermille: 0, dustSatoshi: "546", rulesVersion: 1 },
    listunspent: coins,
  };
  const call = (method: string, params: unknown): Promise<unknown> => {
    if (method in results) return Promise.resolve(results[method]);
    const { txid } = params as Row;
    asked.push(txid);
    const kept = coins.find((one) => one.txid === txid && one.height >= BASE);
    return kept ? Promise.resolve(kept) : Promise.reject(new CodedError("RPC_NOT_FOUND", "pruned"));
  };
  const terms: AttemptTerms = {
    client: { url: "node", call },
    keys: [key],
    genesisHash: HASH,
    genesis: undefined,
    leastFee: 0n,
    maxFee: undefined,
    isNodeTrusted: false,
    randomBytes: (sizeBytes) => new Uint8Array(sizeBytes),
  };
  return { terms, asked };
}

const pay = (time: bigint): Spending => ({ kind: "pay", receivers: [{ to, amount: time * TIME }] });

/** The values of the chosen coins, in TIME. */
const chosen = async (terms: AttemptTerms, spending: Spending) =>
  (await draftAttempt(terms, spending)).draft.inputs.map(({ value }) => value / TIME);

it("leaves out the coins of pruned blocks without asking for each", async () => {
  const old = Array.from({ length: BASE - 1 }, (_, n) => coin(2n, n + 1));
  const { terms, asked } = nodeWith([...old, coin(1_000n, BASE)]);
  expect([await chosen(terms, pay(1n)), asked.length]).toEqual([[1_000n], 1]);
  expect(await chosen({ ...terms, isNodeTrusted: true }, pay(1n))).toEqual([2n]);
});

it("spends a reward of a pruned block", async () => {
  const txid = toHex(payoutIdOf({ height: 5, value: 3n * TIME, address }));
  const { terms } = nodeWith([coin(2n, 4), { ...coin(3n, 5), txid }, coin(1_000n, BASE)]);
  expect(await chosen(terms, pay(1n))).toEqual([3n]);
});

it("chooses again if the node has pruned a chosen coin meanwhile, but not without end", async () => {
  const { terms } = nodeWith([coin(2n, 98), coin(3n, 99), coin(1_000n, BASE)], 98);
  expect(await chosen(terms, pay(1n))).toEqual([1_000n]);
  const rising = Array.from({ length: BASE - 1 }, (_, n) => coin(BigInt(n + 2), n + 1));
  const losing = nodeWith(rising, 1);
  await expect(chosen(losing.terms, pay(1n))).rejects.toMatchObject({ code: "COIN_UNPROVEN" });
  expect(losing.asked.length).toBeLessThan(10);
});

it("reports a pruned coin only if the payment needs one", async () => {
  const { terms } = nodeWith([coin(50n, 1), coin(3n, BASE), coin(4n, BASE)]);
  expect(await chosen(terms, { kind: "merge" })).toEqual([3n, 4n]);
  await expect(chosen(terms, pay(10n))).rejects.toMatchObject({
    code: "COIN_UNPROVEN",
    message: expect.stringContaining("Without the coins of pruned blocks, 7 TIME can be spent"),
  });
  await expect(chosen(terms, { kind: "all", to })).rejects.toMatchObject({ code: "COIN_UNPROVEN" });
  await expect(chosen(terms, pay(60n))).rejects.toMatchObject({ code: "FUNDS_INSUFFICIENT" });
});

it("cancels a payment with its coin that is still provable", async () => {
  const { terms } = nodeWith([coin(2n, 1), coin(3n, BASE)]);
  const drafted = await draftAttempt({ ...terms, isNodeTrusted: true }, pay(4n));
  const { transfer } = await signAttempt(drafted, [key]);
  const cancellation = await draftCancellation(terms, transfer);
  expect(cancellation?.draft.inputs).toMatchObject([{ value: 3n * TIME }]);
});
