import { encodeTransaction } from "@timecoin/protocol/codec/chain";
import { toHex } from "@timecoin/protocol/codec/hex";
import { addressOf } from "@timecoin/protocol/crypto/address";
import { keyHashOf } from "@timecoin/protocol/crypto/pure-keys";
import type { Genesis } from "@timecoin/protocol/genesis";
import { connect, type Network, satoshiOf } from "@timecoin/sdk";
import { beforeEach, expect, it } from "vitest";
import { NODE, RICH } from "../../test/fake-node.ts";
import { LedgerNode } from "../../test/ledger-node.ts";
import { memoryFetch, runInMemory } from "../../test/memory-cli.ts";

const COIN = satoshiOf("500000");
const TO = addressOf(NODE.publicKey, "testnet");

let node: LedgerNode;
let network: Network;

const open = (): Promise<Network> =>
  connect("http://node.invalid", { fetch: memoryFetch({ node }, () => node.settle()) });

beforeEach(async () => {
  node = new LedgerNode();
  node.reward(RICH, COIN);
  network = await open();
});

/** The fake node's test of a transaction checks no signature. */
function rawPayment(amount: string, fee: string): string {
  const [paid, change] = [satoshiOf(amount), COIN - satoshiOf(amount) - satoshiOf(fee)];
  const outputs = [
    { address: keyHashOf(NODE.publicKey), value: paid },
    { address: keyHashOf(RICH.publicKey), value: change },
  ].filter(({ value }) => value > 0n);
  const inputs = node.utxos.map(({ outPoint }) => outPoint);
  const body = { version: 1, inputs, outputs, payload: new Uint8Array() };
  const witnesses = [{ publicKey: RICH.publicKey, signature: new Uint8Array(64) }];
  return toHex(encodeTransaction({ body, witnesses }));
}

const RULES_2 = { rulesVersion: 2, feePermille: 0, minFee: 1_000n };
it.each<[string, string, Partial<Genesis["parameters"]>, boolean]>([
  ["1", "499999", RULES_2, false],
  ["1", "0.1", RULES_2, true],
  ["1", "0.11", RULES_2, false],
  ["1000", "10", RULES_2, true],
  ["1000", "11", RULES_2, false],
  ["1", "100", { ...RULES_2, minFee: satoshiOf("1") }, true],
  ["1", "102", { ...RULES_2, minFee: satoshiOf("1") }, false],
  ["1", "499.6", { rulesVersion: 1, feePermille: 1 }, true],
  ["1", "501", { rulesVersion: 1, feePermille: 1 }, false],
])("judges %s TIME with a fee of %s by default (%#)", async (amount, fee, rules, allowed) => {
  Object.assign(node.genesis.parameters, rules);
  const rawtxs = [rawPayment(amount, fee)];
  expect(await network.call("testmempoolaccept", { rawtxs })).toMatchObject([
    allowed ? { allowed } : { allowed, "reject-reason": "FEE_TOO_HIGH" },
  ]);
  expect(await network.call("testmempoolaccept", { rawtxs, maxfeerate: 0 })).toMatchObject([
    { allowed: true },
  ]);
});

const ORDER = { from: RICH, to: TO, amount: "1", fee: "5000", maxFee: "5000" };

it.each(["1", "400000", "all"])("refuses a high fee for %s TIME without maxFee", async (amount) => {
  await expect(network.send({ from: RICH, to: TO, amount, fee: "1000" })).rejects.toMatchObject({
    code: "FEE_TOO_HIGH",
  });
  expect(node.pending.size).toBe(0);
});

it("lets the SDK pay a high fee that its caller has asked for", async () => {
  expect(await network.send(ORDER)).toMatchObject({ height: 1 });
  const prepared = await network.prepare(ORDER);
  expect(await (await open()).submit(prepared)).toMatchObject({ height: 2 });
});

it("refuses the bytes of such a payment until the fee is named", async () => {
  const { hex, txid } = await network.prepare(ORDER);
  const other = await open();
  await expect(other.call("sendrawtransaction", { hex })).rejects.toMatchObject({
    code: "FEE_TOO_HIGH",
    message: expect.stringContaining("maxfeerate 0"),
  });
  for (const signed of [hex, { hex, fee: "4000" }])
    await expect(other.submit(signed, { timeoutMs: 0 })).rejects.toMatchObject({
      details: { lastError: "FEE_TOO_HIGH" },
    });
  expect(node.pending.size).toBe(0);
  expect(await runInMemory(["send-raw-transaction", hex, "0"], { node })).toMatchObject({
    out: `${txid}\n`,
  });
});
