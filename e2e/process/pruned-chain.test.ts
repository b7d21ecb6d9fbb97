// All nodes keep few blocks, and restart without the pruned ones. A node that was down for a long time logs that no
// peer has its next block, and joins by snapshot once its old chain is moved away.

import { renameSync, rmSync } from "node:fs";
import { join } from "node:path";
import { rpcUrlOf } from "@timecoin/node/devnet/devnet-plan";
import { systemClock } from "@timecoin/operator/kube/clock";
import { BlockProver } from "@timecoin/operator/observe/health/block-prover";
import { connect, generateKey, parseKey } from "@timecoin/sdk";
import { createRpcClient } from "@timecoin/sdk/client/rpc-client";
import { afterAll, beforeAll, expect, it } from "vitest";
import { LocalNetwork, type LocalNode } from "../harness/processes/local-network.ts";

const WAIT_MS = 90_000;
const EVERY_BLOCKS = 10;
const KEPT_BLOCKS = 30;
const FEW_BLOCKS = [
  `--store-snapshot-every-blocks=${EVERY_BLOCKS}`,
  `--store-retain-blocks=${KEPT_BLOCKS}`,
];

let network: LocalNetwork;
let servers: readonly LocalNode[] = [];
const payer = generateKey();
/** The block that has made the payer's first coin. */
let oldHeight: number;

async function fundPayer(amount: string): Promise<number> {
  const client = await connect(rpcUrlOf(network.node(0).plan));
  const from = parseKey(network.payerKeyText);
  return (await client.send({ from, to: client.addressOf(payer), amount, maxFee: "1" })).height;
}

/** The node that is down while the others continue. */
const late = (): LocalNode => network.node(3);

/** Waits for a text in the part of the log that follows `before`. */
const baseOf = async (node: LocalNode): Promise<number> =>
  (await node.rpc<{ baseHeight: number }>("getblockchaininfo")).baseHeight;

/** The block that the operator of a small party proves through this member. */
async function provenThrough(node: LocalNode, height: number, trust: string) {
  const genesis = { hash: (await node.answer()).genesisHash, text: network.genesisText };
  const task = { genesis, trusted: [trust] };
  const prover = new BlockProver(systemClock);
  prover.follow(task);
  await prover.advance(() => [
    { client: createRpcClient(rpcUrlOf(node.plan), { timeoutMs: WAIT_MS }), height },
  ]);
  return prover.follow(task);
}

beforeAll(async () => {
  network = await LocalNetwork.create(4, { emptyBlockIntervalMs: 150 });
  servers = network.nodes.slice(0, 3);
  for (const node of network.nodes) node.start(...FEW_BLOCKS);
  await late().waitForHeight(2, WAIT_MS);
  await late().end("SIGTERM");
  oldHeight = await fundPayer("2");
  for (const server of servers)
    await server.waitForHeight(oldHeight + KEPT_BLOCKS + EVERY_BLOCKS, WAIT_MS);
});
afterAll(() => network.remove());

it("continues after a restart of all its nodes, without the blocks that they dropped", async () => {
  // A snapshot that is offered keeps the blocks below it; a restart discards it.
  await Promise.all(servers.map((server) => server.end("SIGTERM")));
  const logs = servers.map((server) => server.log());
  for (const server of servers) server.start(...FEW_BLOCKS);
  for (const [i, server] of servers.entries()) {
    await server.waitForLog("snapshot for joining nodes is ready", WAIT_MS, logs[i]);
    const base = await baseOf(server);
    expect(base).toBeGreaterThan(1);
    await expect(server.rpc("getblockhash", [base - 1])).rejects.toThrow("keeps blocks from");
    expect(await server.rpc("getblockhash", [base])).toMatch(/^[0-9a-f]{64}$/);
    await expect
      .poll(async () => (await server.answer()).disk?.usedBytes, { timeout: WAIT_MS })
      .toBeGreaterThan(0);
  }
});

it("pays from a coin whose block is pruned", async () => {
  const server = network.node(0);
  await expect.poll(() => baseOf(server), { timeout: WAIT_MS }).toBeGreaterThan(oldHeight);
  const client = await connect(rpcUrlOf(server.plan));
  const order = { from: payer, to: client.addressOf(generateKey()), amount: "1" };
  expect(await client.send(order)).toMatchObject({ inputs: 1 });
});

it("lets a light client go on from a trusted block that is pruned", async () => {
  const server = network.node(0);
  const { store } = await server.answer();
  expect([store?.headerBaseHeight, await baseOf(server)]).toEqual([
    1,
    expect.toSatisfy((base) => base > 2),
  ]);
  const { blockhash } = await server.rpc<{ blockhash: string }>("getcommit", [2]);
  const client = await connect(rpcUrlOf(server.plan), { genesis: network.genesisText });
  const proof = await client.verify({ trust: `2:${blockhash}` });
  expect(proof).toMatchObject({ final: true, provenFrom: `2:${blockhash}` });
  await expect(server.rpc("gettransaction", ["ab".repeat(32)])).rejects.toThrow("may be final");
});

it("lets a node that was down for long report that no peer has its next block, and join by snapshot", async () => {
  const node = late();
  node.start(...FEW_BLOCKS);
  await node.waitForLog("SYNC_PRUNED", WAIT_MS);
  expect((await node.answer()).sync.lowestPeerBlock).toBeGreaterThan(3);
  await node.end("SIGTERM");
  const data = join(network.paths.nodeDirectory(node.plan.name), "data");
  renameSync(join(data, "chain"), join(data, "chain.old"));
  const height = await network.node(0).rpc<number>("getblockcount");
  const hash = await network.node(0).rpc<string>("getblockhash", [height]);
  node.start("--trust", `${height}:${hash}`, ...FEW_BLOCKS);
  await node.waitForLog("joined by snapshot", WAIT_MS);
  await node.waitForHeight(height + 1, WAIT_MS);
  expect(await baseOf(node)).toBeGreaterThan(1);
  expect(await provenThrough(node, height + 1, `${height}:${hash}`)).toBe(
    `${height + 1}:${await network.node(0).rpc<string>("getblockhash", [height + 1])}`,
  );
  const address = network.plan.accounts[0]?.address;
  const history = () => node.rpc<{ completeFrom: number }>("listpayments", [address]);
  await expect.poll(async () => (await history()).completeFrom).toBeGreaterThan(1);
  await expect(node.rpc("listpayments", [address, 1, "0:0"])).rejects.toMatchObject({
    code: "HISTORY_INCOMPLETE",
  });
});

it("lets a node join while the chain is halted, from a peer that has restarted since", async () => {
  const [server, node] = [network.node(0), late()];
  await Promise.all(network.nodes.map((one) => one.end("SIGTERM")));
  rmSync(join(node.dataDirectory, "chain"), { recursive: true });
  const [serverLog, log] = [server.log(), node.log()];
  server.start(...FEW_BLOCKS);
  await server.waitForLog("snapshot for joining nodes is ready", WAIT_MS, serverLog);
  const { height, blockHash } = await server.answer();
  node.start("--trust", `${height}:${blockHash}`, ...FEW_BLOCKS);
  await node.waitForLog("joined by snapshot", WAIT_MS, log);
  // Three of four are a quorum, so the next block needs the signature of the node that has joined.
  network.node(1).start(...FEW_BLOCKS);
  await node.waitForSignature(height + 1, WAIT_MS);
});
