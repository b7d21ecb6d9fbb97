// The SDK's deprecated payment functions, called as a program for version 0.1.0 calls them.

import { addressOf } from "@timecoin/protocol/crypto/address";
import { fail } from "@timecoin/protocol/types/errors";
import { type Delivery, deliverTransfer, isPaymentOpen } from "@timecoin/sdk/deliver-transfer";
import { Endpoint } from "@timecoin/sdk/endpoint";
import { type Followed, type FollowOptions, followTransfer } from "@timecoin/sdk/follow-transfer";
import { NodePool } from "@timecoin/sdk/node-pool";
import { Payer } from "@timecoin/sdk/payer";
import { checkOrder } from "@timecoin/sdk/payment-order";
import { createRpcClient, RemoteError, type RpcClient } from "@timecoin/sdk/rpc-client";
import { type PreparedTransfer, prepareTransfer } from "@timecoin/sdk/send-transfer";
import { type Submitted, saltOf, submitNew, type Unclear } from "@timecoin/sdk/submit-transfer";
import { beforeEach, describe, expect, it } from "vitest";
import { NODE, RICH } from "../../test/fake-node.ts";
import { LedgerNode } from "../../test/ledger-node.ts";
import { memoryFetch } from "../../test/memory-cli.ts";

let node: LedgerNode;
let nowMs: number;
/** From this time on, each wait makes a block. */
let firstBlockMs: number;
let signed: number;
let isDown: boolean;

function wait(delayMs: number): void {
  nowMs += Math.max(delayMs, 1);
  if (nowMs >= firstBlockMs) node.settle();
}
const pause = (delayMs: number): Promise<void> => Promise.resolve(wait(delayMs));
const endpoint = new Endpoint("http://node.invalid", {
  fetch: (url, request) =>
    isDown
      ? Promise.reject(new TypeError("fetch failed"))
      : memoryFetch({ node }, wait)(url, request),
});
const client = createRpcClient(endpoint, { timeoutMs: 60_000 });
const send = async ({ hex }: PreparedTransfer): Promise<void> =>
  void (await client.call("sendrawtransaction", { hex }));

const prepare = (): Promise<PreparedTransfer> =>
  prepareTransfer({
    client,
    key: RICH,
    to: addressOf(NODE.publicKey, "testnet"),
    amount: 100_000_000n,
    leastFee: 0n,
    maxFee: undefined,
    salt: saltOf(Uint8Array.of(0, ++signed)),
    genesis: undefined,
    isNodeTrusted: false,
  });

/** A payment whose coin another pending payment has taken. */
async function prepareLoser(): Promise<PreparedTransfer> {
  const loser = await prepare();
  await send(await prepare());
  return loser;
}

beforeEach(() => {
  [node, nowMs, firstBlockMs, signed, isDown] = [new LedgerNode(), 0, 0, 0, false];
  node.reward(RICH, 500_000_000n, 900_000_000n);
});

describe("submitNew", () => {
  it("resolves when the node accepts the payment, and refuses an identical one", async () => {
    const { prepared, unclear }: Submitted = await submitNew(client, prepare, pause);
    expect([unclear, [...node.pending.keys()]]).toEqual([undefined, [prepared.txid]]);
    await expect(submitNew(client, () => Promise.resolve(prepared), pause)).rejects.toMatchObject({
      code: "PAYMENT_KNOWN",
      details: { txid: prepared.txid, hex: prepared.hex },
      action: expect.stringContaining("Do not pay again"),
    });
  });

  it("throws the node's rejection", async () => {
    node.submit = () => fail("TX_FEE_TOO_LOW", "no");
    await expect(submitNew(client, prepare, pause)).rejects.toMatchObject({
      name: "RemoteError",
      code: "TX_FEE_TOO_LOW",
      details: { txid: expect.any(String), hex: expect.any(String) },
    });
  });

  it("returns the error of a node that does not respond", async () => {
    const prepared = await prepare();
    isDown = true;
    const unclear: Unclear | undefined = (
      await submitNew(client, () => Promise.resolve(prepared), pause)
    ).unclear;
    expect(unclear?.code).toBe("RPC_UNREACHABLE");
  });

  it.each(["TX_CONFLICT", "TX_INPUT_MISSING", "MEMPOOL_FULL"] as const)(
    "pays once if an accepted payment is reported as %s",
    async (code) => {
      const call: RpcClient["call"] = async (method, params) => {
        const result = await client.call(method, params);
        if (method === "sendrawtransaction") throw new RemoteError(code, "no", "");
        return result;
      };
      const { unclear } = await submitNew({ ...client, call }, prepare, pause);
      expect([unclear, signed, node.pending.size]).toEqual([undefined, 1, 1]);
    },
  );

  it.each([
    ["signs again after the payment that took its coin is final", 500, undefined, 3],
    [
      "stays unclear while the payment that took its coin is pending",
      Infinity,
      "TX_INPUT_MISSING",
      2,
    ],
  ])("%s", async (_, blockMs, code, signatures) => {
    firstBlockMs = blockMs;
    const { unclear } = await submitNew(
      client,
      () => (signed === 0 ? prepareLoser() : prepare()),
      pause,
    );
    expect([unclear?.code, signed]).toEqual([code, signatures]);
  });
});

describe("deliverTransfer with a pool", () => {
  function deliver(delivery: Delivery) {
    const pool = new NodePool({
      urls: [endpoint],
      genesisHash: undefined,
      requestTimeoutMs: 60_000,
    });
    return deliverTransfer(pool, delivery, {
      leftMs: () => 2_000 - nowMs,
      pause,
      signal: undefined,
    });
  }

  it("resolves with the block", async () => {
    const final = await deliver({ ...(await prepare()), isAccepted: false });
    expect(final).toEqual({ height: node.blocks.length, blockhash: expect.any(String) });
  });

  it.each([
    [true, "PAYMENT_PENDING"],
    [false, "PAYMENT_UNKNOWN"],
  ])("with isAccepted %s, throws %s when the time is over", async (isAccepted, code) => {
    const { txid, hex } = await prepare();
    isDown = true;
    const delivery = deliver({ txid, hex, isAccepted });
    await expect(delivery).rejects.toMatchObject({ code, details: { txid, hex } });
    await expect(delivery).rejects.toSatisfy(isPaymentOpen);
  });

  it("throws if the payment can never be final", async () => {
    await expect(deliver({ ...(await prepareLoser()), isAccepted: true })).rejects.toMatchObject({
      code: "PAYMENT_CONFLICT",
    });
  });
});

it("followTransfer reports silence, and sends the same bytes to a node that lacks them", async () => {
  const prepared = await prepare();
  const silences: boolean[] = [];
  const options: FollowOptions = {
    monotonicMs: () => nowMs,
    pause,
    sendAgain: () => send(prepared),
    onSilence(reason) {
      silences.push(reason !== undefined);
      isDown = false;
    },
  };
  expect(await followTransfer(client, prepared.txid, 0, options)).toEqual({ wasSeen: false });
  isDown = true;
  const followed: Followed = await followTransfer(client, prepared.txid, 60_000, options);
  expect(followed).toMatchObject({ wasSeen: true, final: { height: expect.any(Number) } });
  expect(silences).toEqual([true, false]);
});

it("a Payer takes a pool and budgets, and submits hex", async () => {
  const pool = new NodePool({ urls: [endpoint], genesisHash: undefined, requestTimeoutMs: 60_000 });
  const payer = new Payer(pool, { genesis: undefined, isNodeTrusted: false });
  const budget = { leftMs: () => 60_000, pause, signal: undefined };
  const order = checkOrder({ from: RICH, to: addressOf(NODE.publicKey, "testnet"), amount: "1" });
  const { txid, hex, height } = await payer.send(order, budget);
  expect(await payer.submit(hex, budget)).toMatchObject({ txid, height });
});
