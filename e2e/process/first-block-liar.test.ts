// No snapshot fits, and a stranger gives a joining node block 1, and nothing after it. The node goes back to joining
// by itself, and joins by snapshot once its peers are there.

import { decodeFrame, encodeFrame, type Message } from "@timecoin/protocol/codec/frames";
import { afterAll, beforeAll, expect, it } from "vitest";
import { LocalNetwork, type LocalNode } from "../tools/processes/local-network.ts";
import {
  type AttackerLink,
  link,
  newIdentity,
  type Target,
} from "../tools/processes/strangers/stranger.ts";
import { waitFor } from "../tools/wait-for.ts";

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
    return done === undefined ? { waiting: "no answer" } : { done };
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

/** A stranger that says what `answer` says. */
async function stranger(
  node: LocalNode,
  answer: (asked: Message) => Message | undefined,
): Promise<AttackerLink> {
  const one = await link(newIdentity(), await targetOf(node), "127.0.0.1");
  if (one === undefined) throw new Error(`${node.plan.name} takes no stranger`);
  one.ws.on("message", (data: Buffer) => {
    const said = answer(decodeFrame(new Uint8Array(data)));
    if (said !== undefined) one.ws.send(encodeFrame(said));
  });
  return one;
}

/** Block 1, as a server sends it. */
async function firstBlock(): Promise<Extract<Message, { type: "blocks" }>> {
  const came = Promise.withResolvers<Extract<Message, { type: "blocks" }>>();
  const one = await stranger(network.node(0), (said) => {
    if (said.type === "blocks") came.resolve(said);
    return undefined;
  });
  one.ws.send(encodeFrame({ type: "getBlocks", request: { requestId: 1, ...FIRST } }));
  const answer = await came.promise;
  one.socket.destroy();
  return answer;
}

it("goes back to joining where nobody gives the blocks after the first", async () => {
  const first = await firstBlock();
  const trust = `20:${await network.node(0).rpc<string>("getblockhash", [20])}`;
  for (const server of servers) server.signal("SIGSTOP");
  const joiner = network.node(3);
  joiner.start("--trust", trust, ...EVERY);
  const says = (text: string) =>
    waitFor(`it says "${text}"`, WAIT_MS, async () =>
      joiner.log().includes(text) ? { done: undefined } : { waiting: joiner.log().slice(-300) },
    );
  let isGiven = false;
  const liar = await stranger(joiner, (asked) => {
    if (asked.type === "getSnapshot")
      return { type: "snapshot", requestId: asked.requestId, manifest: undefined };
    if (asked.type !== "getBlocks" || isGiven) return undefined;
    isGiven = true;
    return { ...first, requestId: asked.request.requestId };
  });
  const status = { height: 1_000, baseHeight: 1, blockHash: new Uint8Array(32) };
  liar.ws.send(encodeFrame({ type: "status", status }));
  await says("following from block 1");
  await says("restarting to join again");
  for (const server of servers) server.signal("SIGCONT");
  await says("joined by snapshot");
  await joiner.waitForHeight(21, WAIT_MS);
  expect(isGiven).toBe(true);
});
