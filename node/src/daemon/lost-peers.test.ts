// What the guard of an exit and a backup learn from a real node, while its three peers stop one after another.

import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createRpcClient } from "@timecoin/sdk/client/rpc-client";
import { requireQuorumWithoutAll } from "@timecoin/sdk/validators/validator-checks";
import { expect, it, onTestFinished } from "vitest";
import { type TestDaemon, writeDaemons } from "../../test/daemon-network.ts";
import { whyBehind } from "../backup/behind.ts";

it("refuses an exit as soon as a peer is gone, and distinguishes a halted chain from lost links", async () => {
  const root = mkdtempSync(join(tmpdir(), "timecoin-lost-peers-"));
  const { daemons, claim } = await writeDaemons(root, 4);
  onTestFinished(async () => {
    await Promise.all(daemons.map((daemon) => daemon.stop()));
    claim.release();
    rmSync(root, { recursive: true });
  });
  await Promise.all(daemons.map((daemon) => daemon.start({ TIMECOIN_VERIFY_THREADS: "0" })));
  const [node, ...peers] = daemons as [TestDaemon, ...TestDaemon[]];
  const stopPeer = async (): Promise<void> => {
    await peers.pop()?.stop();
    await expect.poll(async () => (await node.status()).peers.validators).toBe(peers.length);
  };

  const client = createRpcClient(node.urls.rpcUrl ?? "", { timeoutMs: 30_000 });
  const { self } = await node.status();
  const exit = () => requireQuorumWithoutAll(client, [self.publicKey ?? ""]);
  await expect.poll(() => exit().catch(String)).toBeUndefined();
  await stopPeer();
  await expect(exit()).rejects.toMatchObject({ code: "VALIDATOR_NEEDED" });

  const source = {
    from: new URL(node.urls.opsUrl),
    token: "",
    signal: new AbortController().signal,
  };
  const old = { height: 1, blockHash: "", blockTime: new Date(0).toISOString() };
  await stopPeer();
  await expect.poll(() => whyBehind(source, old)).toBeUndefined();
  await stopPeer();
  expect(await whyBehind(source, old)).toContain("no link to 3 of 4 validators");
});
