// The history and subscriptions of real daemons. One node indexes each block as it is committed. The other has its
// history switched off at first, and must later derive the same from its stored blocks.

import { randomBytes } from "node:crypto";
import { join } from "node:path";
import { rpcUrlOf } from "@timecoin/node/devnet/devnet-plan";
import { encodeAddress } from "@timecoin/protocol/crypto/address";
import { readKeyFile } from "@timecoin/runtime/local-files";
import { connect, type ListedPayment } from "@timecoin/sdk";
import type { Payment } from "@timecoin/sdk/node/payment-schema";
import { afterAll, beforeAll, expect, it } from "vitest";
import { LocalNetwork, type LocalNode } from "../harness/processes/local-network.ts";
import { Reader } from "../harness/processes/reader.ts";

const WAIT_MS = 90_000;
const PAGE = "http://localhost:5173";

interface Page {
  readonly payments: readonly Payment[];
  readonly next: string | null;
  readonly completeTo: number;
}

let network: LocalNetwork;
let reader: Reader;

const cli = async <T>(line: string): Promise<T> =>
  JSON.parse(await reader.type(`time-cli --json ${line}`)) as T;
const list = (node: LocalNode, address: string): Promise<Page> =>
  node.rpc<Page>("listpayments", [address, 1_000]);

beforeAll(async () => {
  reader = await Reader.create();
  network = await LocalNetwork.create(2, { emptyBlockIntervalMs: 200, rewardSlotMs: 500 });
  network.node(0).start("--rpc-cors-origins", PAGE);
  network.node(1).start("--history-enabled", "false");
  for (const node of network.nodes) await node.waitForHeight(2, WAIT_MS);
  reader.rpcUrl = rpcUrlOf(network.node(0).plan);
});
afterAll(async () => {
  await reader.remove();
  await network.remove();
});

it("lets a listed page read its responses", async () => {
  const response = await fetch(reader.rpcUrl, { method: "OPTIONS", headers: { origin: PAGE } });
  expect(response.headers.get("access-control-allow-origin")).toBe(PAGE);
});

it("reports the same payments by page, by subscription and on every node, also after a crash", async () => {
  const [live, late] = [network.node(0), network.node(1)];
  const sdk = await connect(reader.rpcUrl);
  const key = readKeyFile(network.paths.accountKey("account-1"));
  const payer = sdk.addressOf(key);
  const owner = sdk.addressOf(readKeyFile(network.paths.validatorKey(live.plan.name)));
  await expect(list(late, payer)).rejects.toMatchObject({ code: "HISTORY_OFF" });
  const events = sdk.payments(payer, { fromHeight: 0 });
  const seen = [(await events.next()).value];

  const { txid } = await sdk.send({ from: key, to: owner, amount: "5" });
  const { payments: paid } = await list(live, owner);
  expect(paid.find((one) => one.txid === txid)).toMatchObject({ amount: "5", from: [payer] });
  await live.end("SIGKILL");
  await late.end("SIGTERM");
  live.start("--rpc-max-subscribed-addresses", "12000");
  late.start();
  await sdk.send({ from: key, to: owner, amount: "7" });

  const { payments, completeTo } = await list(live, payer);
  const { satoshi } = await live.rpc<Payment>("getbalance", [payer]);
  expect(payments.reduce((sum, one) => sum + BigInt(one.satoshi), 0n)).toBe(BigInt(satoshi));
  while (seen.length < payments.length) seen.push((await events.next()).value);
  await events.return();
  const reported = payments.map((one) => ({
    ...one,
    cursor: one.blockCursor,
    networkCursor: one.blockCursor,
  }));
  expect(seen).toEqual(reported);

  const upTo = async (node: LocalNode, address: string) =>
    (await list(node, address)).payments.filter(({ height }) => height <= completeTo);
  await expect.poll(async () => (await list(late, payer)).completeTo).toBeGreaterThan(completeTo);
  expect(await upTo(late, payer)).toEqual(payments);
  expect(await upTo(late, owner)).toEqual(await upTo(live, owner));
  expect((await upTo(late, owner)).map(({ kind }) => kind)).toContain("payout");
  expect(live.log()).not.toContain(join(network.paths.dataDirectory(live.plan.name), "history"));

  const refusals = [
    [["TIME0x"], "ADDRESS_LENGTH"],
    [[payer, 0], "RPC_INVALID_PARAMS"],
    [[payer, 1, "1:0", "asc", 1], "RPC_INVALID_PARAMS"],
    [[payer, 1, "999999999999999:0", "desc"], "NODE_BEHIND"],
    [[payer, 1, "999999999999999:0"], "NODE_BEHIND"],
    [[payer, 1, `1:0@${sdk.genesisHash.slice(0, 16)}.${"0".repeat(16)}.1`], "CURSOR_UNDONE"],
  ] as const;
  for (const [params, code] of refusals)
    await expect(live.rpc("listpayments", params)).rejects.toMatchObject({ code });
  const beyond = await live.rpc<Page>("listpayments", [payer, 1, null, "asc", 2 ** 53 - 1]);
  expect(beyond).toMatchObject({ payments: [], next: null });

  const newest = await cli<Page>(`list-payments ${payer} 2 --order desc`);
  expect(newest.payments).toEqual(reported.slice(-2).toReversed());
  const text = await reader.type(`time-cli list-payments ${payer} 1 --after 0:0 2>&1`);
  expect(text).toMatch(/^0 .* genesis .*\nnote: .* --after 0:1@\w{16}$/m);
});

it("follows a growing list of addresses with one cursor, across a crash and within a transaction", async () => {
  const live = network.node(0);
  const sdk = await connect(reader.rpcUrl, { timeoutMs: WAIT_MS });
  const from = readKeyFile(network.paths.accountKey("account-1"));
  const newAddresses = (length: number): string[] =>
    Array.from({ length }, () => encodeAddress(randomBytes(20), "testnet"));
  // More than a client may send in a burst, unless the node paces it.
  const addresses = newAddresses(5_000);
  const wanted: object[] = [];
  const pay = async (paid: readonly string[]): Promise<void> => {
    const receivers = [...paid, ...newAddresses(1)].map((to) => ({ to, amount: "1" }));
    const { txid } = await sdk.send({ from, receivers });
    wanted.push(...paid.map((address) => ({ txid, address, amount: "1" })));
  };
  const seen: ListedPayment[] = [];
  const read = async (events: AsyncIterator<ListedPayment, void>, count: number) => {
    while (seen.length < count)
      seen.push((await events.next()).value ?? expect.unreachable("it ended"));
  };

  const first = sdk.payments(addresses);
  await pay(addresses.slice(-3));
  await read(first, 3);
  const added = newAddresses(2);
  await first.add(added);
  addresses.unshift(...added);
  await pay(addresses.slice(0, 100).toReversed());
  await read(first, 103);

  const tooMany = sdk.payments(newAddresses(7_000), { timeoutMs: 0, fromHeight: 0 });
  await expect(tooMany.next()).rejects.toMatchObject({ code: "SUBSCRIPTION_LIMIT" });

  await live.end("SIGKILL");
  live.start();
  await pay(addresses.slice(50, 53));
  await read(first, 104);
  await first.return();
  // The cursor lies between two addresses of one transaction. It holds at another node, with a list in another order.
  await pay(addresses.slice(0, 1));
  const other = await connect(rpcUrlOf(network.node(1).plan));
  const second = other.payments(addresses.toReversed(), { after: seen.at(-1)?.cursor });
  await read(second, wanted.length);
  await second.return();
  expect(seen).toMatchObject(wanted);
});

it("reports a payment as never final once the next reward has replaced its coin", async () => {
  const sdk = await connect(reader.rpcUrl, { timeoutMs: WAIT_MS });
  const from = readKeyFile(network.paths.validatorKey(network.node(1).plan.name));
  const [address, to] = [sdk.addressOf(from), encodeAddress(randomBytes(20), "testnet")];
  const prepared = await sdk.prepare({ from, to, amount: "20" });
  const { vin } = await sdk.call("decoderawtransaction", { hex: prepared.hex });
  const coin = { txid: vin[0]?.txid ?? "", n: vin[0]?.vout ?? 0 };
  await expect.poll(() => sdk.call("gettxout", coin)).toBeNull();
  const error = await sdk.submit(prepared).catch((cause: unknown) => cause);
  const txids = (await list(network.node(0), address)).payments.map(({ txid }) => txid);
  const conflictTxid = txids[txids.indexOf(coin.txid) + 1];
  expect(error).toMatchObject({ code: "PAYMENT_CONFLICT", details: { conflictTxid } });
  const strict = await connect(reader.rpcUrl, { genesis: network.genesisText });
  await expect(strict.submit(prepared, { timeoutMs: 0 })).rejects.toMatchObject({
    code: "PAYMENT_UNKNOWN",
    details: { lastError: "CHAIN_UNPROVEN" },
  });
});
