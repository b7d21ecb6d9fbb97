// Four real daemons on loopback: they commit, survive crashes, catch up, and shut down cleanly.

import { spawnSync } from "node:child_process";
import { rmSync } from "node:fs";
import { rpcUrlOf } from "@timecoin/node/devnet/devnet-plan";
import { toHex } from "@timecoin/protocol/codec/hex";
import { txidOf } from "@timecoin/protocol/crypto/ids";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { LocalNetwork, TIME_CLI } from "../harness/processes/local-network.ts";
import { SpreadCoins } from "../harness/processes/spread-coins.ts";
import { unwritableOutput } from "../harness/processes/unwritable-output.ts";

const WAIT_MS = 60_000;

describe("four daemons", () => {
  let network: LocalNetwork;

  beforeAll(async () => {
    network = await LocalNetwork.create(4, { emptyBlockIntervalMs: 200 });
    // The fourth comes late, on purpose.
    for (const node of network.nodes.slice(0, 3)) node.start();
  });
  afterAll(async () => {
    await network.remove();
  });

  const topHeight = async (): Promise<number> =>
    Math.max(
      0,
      ...(await Promise.all(network.nodes.map(async (node) => (await node.status())?.height ?? 0))),
    );

  it("commit with three of four, and the late one catches up and signs", async () => {
    await network.node(0).waitForHeight(10, WAIT_MS);
    network.node(3).start();
    await network.node(3).waitForSignature(10, WAIT_MS);
  });

  it("agree on every block", async () => {
    const height = await topHeight();
    await Promise.all(network.nodes.map((node) => node.waitForHeight(height, WAIT_MS)));
    for (const at of [1, Math.floor(height / 2), height]) {
      const hashes = await Promise.all(
        network.nodes.map((node) => node.rpc<string>("getblockhash", [at])),
      );
      expect(new Set(hashes).size).toBe(1);
    }
  });

  it("lose no payment if one is stopped, or if all are stopped without a quorum", async () => {
    const coins = new SpreadCoins(network);
    const payments = (await coins.split(coins.coin(0), 20)).map((coin) => coins.spread(coin, 1).tx);
    const [first, second] = [payments.slice(0, 10), payments.slice(10)];
    const final = (tx: (typeof payments)[number]) =>
      network.node(1).rpc("waitfortransaction", [toHex(txidOf(tx.body)), 30_000]);
    for (const tx of first) await coins.send(tx);
    await network.node(0).end("SIGTERM");
    for (const tx of first) await final(tx);

    await network.node(3).end("SIGTERM");
    for (const tx of second) await coins.send(tx, 1);
    const before = await topHeight();
    await Promise.all([1, 2].map((index) => network.node(index).end("SIGTERM")));
    network.startAll();
    await Promise.all(
      [0, 1, 2, 3].map((index) => network.node(index).waitForSignature(before + 1, WAIT_MS)),
    );
    for (const tx of second) await final(tx);
  });

  it("report a payment as pending, not as failed, if its txid cannot be printed", () => {
    const unwritable = unwritableOutput();
    const { address } = network.plan.accounts[1] ?? {};
    const rpcUrl = rpcUrlOf(network.node(0).plan);
    const send = ["-r", rpcUrl, "send", address ?? "", "1", "--key"];
    const args = [TIME_CLI, ...send, network.paths.accountKey("account-1")];
    const sendWith = (stderr: number | "pipe") =>
      spawnSync(process.execPath, args, {
        encoding: "utf8",
        stdio: ["ignore", unwritable, stderr],
      });
    const { status, stderr } = sendWith("pipe");
    expect(stderr).toMatch(
      /^pending PAYMENT_PENDING: standard output: EBADF.*; payment [0-9a-f]{64} may be final, or may still become final\nnext: Do not pay again/,
    );
    expect(status).toBe(7);
    expect(sendWith(unwritable).status).toBe(7);
  });

  it.each([0, 3])(
    "continue when node %i is killed with SIGKILL, which comes back and signs",
    async (victim) => {
      const before = await topHeight();
      await network.node(victim).end("SIGKILL");
      await network.node((victim + 1) % 4).waitForHeight(before + 5, WAIT_MS);
      network.node(victim).start();
      await network.node(victim).waitForSignature(before + 5, WAIT_MS);
    },
  );

  it("continue after all four were killed at once", async () => {
    const before = await topHeight();
    await Promise.all(network.nodes.map((node) => node.end("SIGKILL")));
    network.startAll();
    await Promise.all(network.nodes.map((node) => node.waitForHeight(before + 5, WAIT_MS)));
  });

  it("bring back a validator whose disk was wiped, which first follows and then signs", async () => {
    await network.node(2).end("SIGKILL");
    const before = await topHeight();
    rmSync(`${network.paths.nodeDirectory("node-3")}/data`, { recursive: true });
    network.node(2).start();
    await network.node(2).waitForSignature(before + 10, WAIT_MS);
  });

  it("exit with code 0 on SIGTERM, and nobody refused a signature", async () => {
    const ends = await Promise.all(network.nodes.map((node) => node.end("SIGTERM")));
    expect(ends).toEqual(network.nodes.map(() => ({ code: 0, signal: null })));
    for (const node of network.nodes) {
      expect(node.log()).not.toContain("signature refused");
      expect(node.log()).not.toContain("a shutdown step failed");
      expect(node.log()).not.toContain("exclude each other");
    }
  });
});
