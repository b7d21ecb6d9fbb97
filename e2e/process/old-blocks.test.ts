// A standalone validator goes back to an earlier time without its old blocks, and loads them while it runs. The commands
// are those of docs/guides/standalone/bucket.md, and the bucket is a real SeaweedFS.

import { cpSync, existsSync, rmSync } from "node:fs";
import { join } from "node:path";
import { opsUrlOf } from "@timecoin/node/devnet/devnet-plan";
import { toHex } from "@timecoin/protocol/codec/hex";
import { addressOf } from "@timecoin/protocol/crypto/address";
import { readKeyFile } from "@timecoin/runtime/local-files";
import { connect, generateKey } from "@timecoin/sdk";
import { execa } from "execa";
import { expect, it, onTestFinished } from "vitest";
import { blocksOf, installPrograms } from "../../tools/network/guides.ts";
import { Progress } from "../../tools/programs/progress.ts";
import { LocalNetwork } from "../harness/processes/local-network.ts";
import { ensureSeaweed, Seaweed } from "../harness/processes/seaweed.ts";

const WAIT_MS = 120_000;
const guide = (heading: string, count = 1): string =>
  blocksOf("guides/standalone/bucket.md", heading, count)[0]?.trimEnd() ?? "";

it("undoes a theft, continues at once, and lists the old payments after the loading", async () => {
  await using store = await Seaweed.start({ weed: await ensureSeaweed(new Progress()) });
  await store.createBucket("backups");
  const network = await LocalNetwork.create(1, { emptyBlockIntervalMs: 50 });
  onTestFinished(() => network.remove());
  const [node, { directory: cwd, paths }] = [network.node(0), network];
  node.start();
  await node.waitForHeight(1, WAIT_MS);
  installPrograms(cwd);
  cpSync(paths.nodeKey("node-1"), join(cwd, "node-key.json"));
  const env = {
    ...store.credentials,
    BUCKET: "s3://backups",
    ENDPOINT: store.url,
    GENESIS_HASH: (await node.answer()).genesisHash,
    PUBLIC_KEY: toHex(readKeyFile(paths.validatorKey("node-1")).publicKey),
    PATH: `${cwd}:${process.env["PATH"]}`,
    no_proxy: "*",
  };
  const type = (line: string) =>
    execa("bash", ["-c", line.replace("http://127.0.0.1:24103", opsUrlOf(node.plan))], {
      cwd,
      env,
      reject: false,
      stdin: "ignore",
    });
  const client = await connect(network.rpcUrls, { trustNode: true });
  const from = readKeyFile(paths.accountKey("account-1"));
  const [shop = "", thief = ""] = [1, 2].map(() => addressOf(generateKey().publicKey, "testnet"));
  const sale = await client.send({ from, to: shop, amount: "1" });
  await node.waitForHeight(sale.height + 120, WAIT_MS);
  expect((await type(guide("Make a backup", 2))).stdout).toMatch(/^verified/);
  await node.waitForHeight((await node.height()) + 2, WAIT_MS);
  const theft = await client.send({ from, to: thief, amount: "500" });
  const { timeMs } = await node.rpc<{ timeMs: number }>("getblock", [theft.height]);
  expect(
    (await type(guide("Make a backup", 2).replace("--keep 7", "--keep-for 1h"))).exitCode,
  ).toBe(0);
  await node.end("SIGKILL");

  const restore = `${guide("Restore")} --skip-old-blocks --to-time ${new Date(timeMs - 1).toISOString()}`;
  expect(await type(restore)).toMatchObject({
    exitCode: 2,
    stderr: expect.stringMatching(`${theft.txid} pays 500 TIME to ${thief}[^]*pass --yes`),
  });
  expect(existsSync(join(cwd, "data/chain"))).toBe(false);
  expect((await type(`${restore} --yes`)).stdout).toMatch(
    new RegExp(`blocks \\d\\d+ to ${theft.height - 1}; `),
  );
  rmSync(node.dataDirectory, { recursive: true });
  cpSync(join(cwd, "data"), node.dataDirectory, { recursive: true });
  const init = `timed init --config '${paths.config("node-1")}' --signed-up-to ${theft.height - 1}`;
  expect(await type(init)).toMatchObject({ exitCode: 0 });
  node.start();
  await node.waitForHeight(theft.height + 1, WAIT_MS);
  expect(await node.rpc("getbalance", [thief])).toMatchObject({ satoshi: "0" });
  await expect(node.rpc("getblock", [sale.height])).rejects.toThrow("keeps blocks from");

  expect((await type(guide("Load the old blocks later"))).stdout).toBe(
    "each node has the blocks from 1 on",
  );
  await expect
    .poll(() => node.rpc("listpayments", [shop]))
    .toMatchObject({ completeFrom: 0, payments: [{ txid: sale.txid }] });
});
