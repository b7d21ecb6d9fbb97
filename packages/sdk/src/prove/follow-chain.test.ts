import { toHex } from "@timecoin/protocol/codec/hex";
import { encodeLightBlock } from "@timecoin/protocol/codec/light-block";
import { verifySignature } from "@timecoin/protocol/crypto/verify/verify";
import { GENESIS_HASH } from "@timecoin/protocol/test/ledger-fixtures";
import type { LightBlock } from "@timecoin/protocol/types/chain";
import { expect, it } from "vitest";
import { changingBlockAt as blockAt } from "../../test/changing-chain.ts";
import { RemoteError } from "../client/rpc-client.ts";
import { followChain } from "./follow-chain.ts";

const rules = { genesisHash: GENESIS_HASH, verify: verifySignature, latestMs: Infinity };

const nodeWith = (at: (height: number) => LightBlock) => ({
  url: "http://node",
  call: async (_method: string, params: unknown) => ({
    hex: toHex(encodeLightBlock(at((params as { height: number }).height))),
  }),
});

it("follows validators that have all changed, in a few steps", async () => {
  const { block, steps } = await followChain(nodeWith(blockAt), blockAt(3), 200, rules);
  expect(block).toEqual(blockAt(200));
  expect(steps).toBeGreaterThan(5);
  expect(steps).toBeLessThan(40);
});

it("fetches each block once", async () => {
  const heights: number[] = [];
  const node = nodeWith((height) => {
    heights.push(height);
    return blockAt(height);
  });
  const { steps } = await followChain(node, blockAt(3), 200, rules);
  expect([heights.length, new Set(heights).size]).toEqual([steps, steps]);
});

const nodeFrom = (oldest: number) =>
  nodeWith((height) => {
    if (height < oldest) throw new RemoteError("RPC_NOT_FOUND", "forgotten", "");
    return blockAt(height);
  });

it("passes blocks that the node has forgotten, if enough trusted validators signed a later one", async () => {
  const { block } = await followChain(nodeFrom(29), blockAt(3), 200, rules);
  expect(block).toEqual(blockAt(200));
});

it("names the missing block if too few trusted validators signed the oldest one that is shown", async () => {
  await expect(followChain(nodeFrom(30), blockAt(3), 200, rules)).rejects.toMatchObject({
    code: "CHAIN_UNPROVEN",
    details: { missingHeight: 29 },
  });
});

it("ends if the node shows the same distant block for every height", async () => {
  const byzantine = nodeWith(() => blockAt(200));
  await expect(followChain(byzantine, blockAt(3), 200, rules)).rejects.toThrow("another block");
});

it("does not follow a chain that other keys have signed", async () => {
  const byzantine = nodeWith((height) => blockAt(height, 60));
  await expect(followChain(byzantine, blockAt(3), 200, rules)).rejects.toThrow(
    "its validators are not those that the block before it names",
  );
});

it.each([
  ["no hex", "0"],
  ["no light block", "00".repeat(100)],
  ["far too much", "00".repeat(30_000_000)],
])("blames the node for a response that is %s", async (_, hex) => {
  const byzantine = { url: "http://node", call: async () => ({ hex }) };
  await expect(followChain(byzantine, blockAt(3), 200, rules)).rejects.toThrow(
    expect.objectContaining({ code: "RPC_BAD_ANSWER" }),
  );
});
