// Proofs on a chain whose validators were all replaced longer ago than the evidence age, so that no node knows the
// sets in between.

import { ReplayingClient } from "@timecoin/node/cli/replaying-client";
import { rpcUrlOf } from "@timecoin/node/devnet/devnet-plan";
import { encodeBlock } from "@timecoin/protocol/codec/chain";
import { toHex } from "@timecoin/protocol/codec/hex";
import { EPOCH_BLOCKS } from "@timecoin/protocol/ledger/epochs";
import { MIN_EVIDENCE_AGE_BLOCKS } from "@timecoin/protocol/types/limits";
import { createRpcClient, type RpcClient } from "@timecoin/sdk/client/rpc-client";
import { blockAt, lightBlockAt } from "@timecoin/sdk/prove/follow-chain";
import {
  anchorOfGenesis,
  proveFinality,
  type TrustedBlock,
} from "@timecoin/sdk/prove/prove-finality";
import { afterAll, beforeAll, expect, it } from "vitest";
import { run } from "../../tools/programs/run-command.ts";
import { flagsForMadeChain, writeMadeChain } from "../bench/chain/write-chain.ts";
import { LocalNetwork, TIME_CLI } from "../harness/processes/local-network.ts";

const WAIT_MS = 90_000;
const DAY_MS = 86_400_000;
const NEWER_BLOCK = "`time-cli trusted-block` prints one";
const BLOCKS = MIN_EVIDENCE_AGE_BLOCKS + 60;
/** Its validators are neither those of the genesis, nor in the node's state. */
const OLD_HEIGHT = 30;

let network: LocalNetwork;

beforeAll(async () => {
  network = await LocalNetwork.create(4, {
    setChangesPerEpoch: EPOCH_BLOCKS,
    validatorBond: 1_000_000,
    maxEvidenceAgeBlocks: MIN_EVIDENCE_AGE_BLOCKS,
    maxEvidenceAgeMs: 1,
  });
  await writeMadeChain(network, { blocks: BLOCKS, nodes: 1, turnover: true }, () => undefined);
  network.node(0).start(...flagsForMadeChain(BLOCKS));
  await network.node(0).waitForHeight(BLOCKS, WAIT_MS);
});

afterAll(() => network.remove());

const hashAt = (height: number): Promise<string> => network.node(0).rpc("getblockhash", [height]);

function verify(...args: readonly string[]) {
  const cli = [TIME_CLI, "--json", "-r", rpcUrlOf(network.node(0).plan)];
  const command = [...cli, "verify", "--genesis", network.paths.genesis, ...args];
  return run(process.execPath, command, { timeoutMs: WAIT_MS, allowFailure: true });
}

async function prove(...args: readonly string[]): Promise<unknown> {
  const { exitCode, stdout, stderr } = await verify(...args, "--old-trust");
  expect(exitCode, stdout + stderr).toBe(0);
  return JSON.parse(stdout);
}

it("--old-trust proves the newest block from the genesis, and from an old block", async () => {
  const newest = { height: BLOCKS, hash: await hashAt(BLOCKS) };
  const trust = `${OLD_HEIGHT}:${await hashAt(OLD_HEIGHT)}`;
  expect(await prove()).toMatchObject(newest);
  expect(await prove("--trust", trust)).toMatchObject({ ...newest, provenFrom: trust });
});

it("--old-trust proves an old transaction", async () => {
  const { tx } = await network.node(0).rpc<{ tx: string[] }>("getblock", [OLD_HEIGHT]);
  expect(await prove(...tx)).toMatchObject({ txid: tx[0], hash: await hashAt(OLD_HEIGHT) });
});

it("proves nothing without the flag, and asks for a newer trusted block", async () => {
  const { exitCode, stdout, stderr } = await verify();
  expect(exitCode).not.toBe(0);
  expect(stdout + stderr).toContain(NEWER_BLOCK);
});

it("names a node that lacks the trusted block", async () => {
  const { stdout, stderr } = await verify("--trust", `999999:${await hashAt(BLOCKS)}`);
  expect(stdout + stderr).toContain("is behind or on another chain");
});

it("the SDK asks for a newer trusted block, and proves an old block from it", async () => {
  const client = createRpcClient(rpcUrlOf(network.node(0).plan), { timeoutMs: WAIT_MS });
  const proveFrom = (trust: TrustedBlock | undefined, height: number, oldTrust: boolean) => {
    const anchor = anchorOfGenesis(network.genesis, trust);
    const nowMs = Date.now() + DAY_MS;
    return proveFinality(client, { anchor, txid: undefined, height, oldTrust, nowMs });
  };
  const old = { height: OLD_HEIGHT, hash: await hashAt(OLD_HEIGHT) };
  await expect(proveFrom(undefined, BLOCKS, false)).rejects.toMatchObject({ code: "TRUST_OLD" });
  for (const trust of [undefined, old])
    await expect(proveFrom(trust, BLOCKS, true)).rejects.toMatchObject({
      code: "CHAIN_UNPROVEN",
      action: expect.stringContaining(NEWER_BLOCK),
      details: { missingHeight: expect.any(Number) },
    });
  const newest = { height: BLOCKS, hash: await hashAt(BLOCKS) };
  expect(await proveFrom(newest, OLD_HEIGHT, false)).toMatchObject(old);
});

it("the replay refuses a block whose requests the node has left out", async () => {
  const honest = createRpcClient(rpcUrlOf(network.node(0).plan), { timeoutMs: WAIT_MS });
  const emptied = { ...(await blockAt(honest, 2)), transactions: [] };
  const byzantine: RpcClient = {
    url: honest.url,
    call: async (method, params) =>
      "block" in params && params["block"] === 2
        ? toHex(encodeBlock(emptied))
        : await honest.call(method, params),
  };
  const client = new ReplayingClient(byzantine, network.genesis, () => undefined);
  await expect(lightBlockAt(client, OLD_HEIGHT)).rejects.toMatchObject({
    code: "CHAIN_UNPROVEN",
    message: expect.stringContaining("block 2: its body does not match"),
  });
});
