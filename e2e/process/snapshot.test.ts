// A real node joins by snapshot: it takes the state from its peers, follows from there, and signs. Old blocks are
// pruned as configured. A node with a wrong trusted block follows no peer. The chain has inherited a state, of
// which the joining node has no chunk.

import { execFileSync } from "node:child_process";
import { mkdtempDisposableSync, readdirSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { stateDirectoryIn } from "@timecoin/node/daemon/state/state-directory";
import { openState } from "@timecoin/runtime/state-summary";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { fromRoot } from "../../tools/network/product-images.ts";
import { waitFor } from "../../tools/programs/wait-for.ts";
import { LocalNetwork, type LocalNode } from "../harness/processes/local-network.ts";

const WAIT_MS = 90_000;
const EVERY = ["--store-snapshot-every-blocks", "40"];
const FEW_BLOCKS = ["--store-snapshot-every-blocks", "10", "--store-retain-blocks", "30"];
/** A node keeps this many blocks below the oldest snapshot that it offers (node/src/daemon/sync/chain-upkeep.ts). */
const BELOW_SNAPSHOT = 100;

interface ChainInfo {
  readonly blocks: number;
  readonly baseHeight: number;
  readonly stateroot: string;
}

let network: LocalNetwork;
/** The lowest block that came with the snapshot. */
let joinedBase = 1;
const dataOf = (index: number): string =>
  join(network.paths.nodeDirectory(network.node(index).plan.name), "data");
const blockHash = (node: LocalNode, height: number): Promise<string> =>
  node.rpc<string>("getblockhash", [height]);
const infoOf = (node: LocalNode): Promise<ChainInfo> => node.rpc<ChainInfo>("getblockchaininfo");

async function recentBlock(node: LocalNode): Promise<{ height: number; trust: string }> {
  const height = await node.rpc<number>("getblockcount");
  return { height, trust: `${height}:${await blockHash(node, height)}` };
}

const signsAbove = (node: LocalNode, height: number) => node.waitForSignature(height, WAIT_MS);

beforeAll(async () => {
  using stored = mkdtempDisposableSync(join(tmpdir(), "timecoin-state-"));
  execFileSync("tar", ["-xzf", fromRoot("fixtures/state-1.tar.gz"), "-C", stored.path]);
  const state = openState(join(stored.path, "state"));
  network = await LocalNetwork.create(4, { emptyBlockIntervalMs: 150 }, { state });
  rmSync(stateDirectoryIn(dataOf(3)), { recursive: true });
  for (const node of network.nodes.slice(0, 3)) node.start(...EVERY);
  for (const node of network.nodes.slice(0, 3))
    await node.waitForLog("snapshot for joining nodes", WAIT_MS);
  await network.node(0).waitForHeight(45, WAIT_MS);
});
afterAll(() => network.remove());

describe("a node with a trusted block", () => {
  it("joins by snapshot, has no block from before, and signs", async () => {
    const { height, trust } = await recentBlock(network.node(0));
    const joiner = network.node(3);
    joiner.start("--trust", trust, ...EVERY);
    await signsAbove(joiner, height);
    expect(joiner.log()).toContain("joined by snapshot");
    joinedBase = (await infoOf(joiner)).baseHeight;
    expect(joinedBase).toBeGreaterThan(1);
    await expect(blockHash(joiner, 1)).rejects.toThrow(`keeps blocks from height ${joinedBase} on`);
    expect(await blockHash(joiner, height)).toBe(await blockHash(network.node(0), height));
  });

  it("restarts from its own data, and prunes old blocks", async () => {
    const joiner = network.node(3);
    await joiner.waitForHeight(joinedBase + BELOW_SNAPSHOT + 30, WAIT_MS);
    await joiner.end("SIGTERM");
    const { height, trust } = await recentBlock(network.node(1));
    joiner.start("--trust", trust, ...FEW_BLOCKS);
    await signsAbove(joiner, height);
    await waitFor("dropped blocks", WAIT_MS, async () => {
      const { baseHeight } = await infoOf(joiner);
      return baseHeight > joinedBase ? { done: undefined } : { waiting: `base ${baseHeight}` };
    });
    await expect(blockHash(joiner, joinedBase)).rejects.toThrow("keeps blocks from height");
    const { blocks } = await infoOf(joiner);
    const of = (node: LocalNode) => node.rpc<{ stateroot: string }>("getblock", [blocks]);
    expect((await of(joiner)).stateroot).toBe((await of(network.node(2))).stateroot);
  });

  it("follows a node that keeps all blocks if no snapshot is below the trusted one", async () => {
    const joiner = network.node(3);
    await joiner.end("SIGKILL");
    rmSync(join(dataOf(3), "chain"), { recursive: true });
    joiner.start("--trust", `2:${await blockHash(network.node(0), 2)}`, ...EVERY);
    await signsAbove(joiner, (await recentBlock(network.node(0))).height);
    expect(joiner.log()).toContain("following from block 1");
    expect((await infoOf(joiner)).baseHeight).toBe(1);
  });

  it("follows no peer if the trusted block is wrong, and bans none", async () => {
    const joiner = network.node(3);
    await joiner.end("SIGKILL");
    const height = (await recentBlock(network.node(0))).height + 5;
    const wrong = `${height}:${"ab".repeat(32)}`;
    joiner.start("--trust", wrong);
    // It has blocks already, and reaches the height by consensus.
    expect(await joiner.ended()).toMatchObject({ code: 70 });
    expect(joiner.log()).toContain("TRUST_MISMATCH");
    // It has not written that block, so it exits there again.
    joiner.start("--trust", wrong);
    expect(await joiner.ended()).toMatchObject({ code: 70 });
    rmSync(join(dataOf(3), "chain"), { recursive: true });
    joiner.start("--trust", wrong);
    expect(await joiner.ended()).toMatchObject({ code: 1 });
    expect(joiner.log()).toContain("no peer has the trusted block");
    for (const node of network.nodes) expect(node.log()).not.toContain("PEER_BANNED");
    // A start without the flag still remembers the trusted block.
    joiner.start();
    expect(await joiner.ended()).toMatchObject({ code: 70 });
    joiner.start("--trust", `${height}:${await blockHash(network.node(0), height)}`);
    await signsAbove(joiner, height);
    expect(readdirSync(dataOf(3))).not.toContain("pending-trust.json");
  });
});
