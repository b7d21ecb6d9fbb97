// No snapshot fits, and an untrusted peer sends a joining node block 1 but nothing after it. The node restarts its join
// by itself, and joins by snapshot once its other peers respond.

import { decodeFrame, encodeFrame, type Message } from "@timecoin/protocol/codec/frames";
import { afterAll, beforeAll, expect, it } from "vitest";
import { waitFor } from "../../tools/programs/wait-for.ts";
import {
  type AttackerLink,
  link,
  newIdentity,
  type Target,
} from "../harness/processes/attacks/untrusted-peer.ts";
import { LocalNetwork, type LocalNode } from "../harness/processes/local-network.ts";

const WAIT_MS = 90_000;
const EVERY = ["--store-snapshot-every-blocks", "10"];
const FIRST = { fromHeight: 1, count: 1 };

let network: LocalNetwork;
let servers: readonly LocalNode[] = [];

beforeAll(async () => {
  network = await LocalNetwork.create(4, { emptyBlockIntervalMs: 150 });
  servers = network.nodes.slice(0, 3);
  for (const server of servers) server.start(...EVERY);
  for (const server of servers) await server.waitForHeight(20, WAIT_MS);
});
afterAll(() => network.remove());

async function targetOf(node: LocalNode): Promise<Target> {
  const { host, p2pPort: port } = node.plan;
  const status = await waitFor("its status", WAIT_MS, async () => {
    const done = await node.status();
    return done === undefined ? { waiting: "no response" } : { done };
  });
  const { chainId, genesisHash, self } = status;
  return {
    host,
    port,
    chainId,
    nodeId: self.nodeId,
    genesisHash: new Uint8Array(Buffer.from(genesisHash, "hex")),
  };
}

/** An untrusted peer that replies with what `respond` returns. */
async function untrustedPeer(
  node: LocalNode,
  respond: (request: Message) => Message | undefined,
): Promise<AttackerLink> {
  const one = await link(newIdentity(), await targetOf(node), "127.0.0.1");
  if (one === undefined) throw new Error(`${node.plan.name} accepts no untrusted peer`);
  one.ws.on("message", (data: Buffer) => {
    const message = respond(decodeFrame(new Uint8Array(data)));
    if (message !== undefined) one.ws.send(encodeFrame(message));
  });
  return one;
}

/** Block 1, as a server sends it. */
async function firstBlock(): Promise<Extract<Message, { type: "blocks" }>> {
  const came = Promise.withResolvers<Extract<Message, { type: "blocks" }>>();
  const one = await untrustedPeer(network.node(0), (message) => {
    if (message.type === "blocks") came.resolve(message);
    return undefined;
  });
  one.ws.send(encodeFrame({ type: "getBlocks", request: { requestId: 1, ...FIRST } }));
  const response = await came.promise;
  one.socket.destroy();
  return response;
}

it("joins again if no peer sends the blocks after the first", async () => {
  const first = await firstBlock();
  const trust = `20:${await network.node(0).rpc<string>("getblockhash", [20])}`;
  for (const server of servers) server.signal("SIGSTOP");
  const joiner = network.node(3);
  joiner.start("--trust", trust, ...EVERY);
  let isSent = false;
  const withholder = await untrustedPeer(joiner, (request) => {
    if (request.type === "getSnapshot")
      return { type: "snapshot", requestId: request.requestId, manifest: undefined };
    if (request.type !== "getBlocks" || isSent) return undefined;
    isSent = true;
    return { ...first, requestId: request.request.requestId };
  });
  const status = { height: 1_000, baseHeight: 1, blockHash: new Uint8Array(32) };
  withholder.ws.send(encodeFrame({ type: "status", status }));
  await joiner.waitForLog("following from block 1", WAIT_MS);
  await joiner.waitForLog("restarting to join again", WAIT_MS);
  for (const server of servers) server.signal("SIGCONT");
  await joiner.waitForLog("joined by snapshot", WAIT_MS);
  await joiner.waitForHeight(21, WAIT_MS);
  expect(isSent).toBe(true);
});
