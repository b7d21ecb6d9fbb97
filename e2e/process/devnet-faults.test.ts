// The examples of devnet.md that cause faults, as one test file of a user's project, and a devnet on another address.

import {
  mkdirSync,
  mkdtempDisposableSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { lockDataDir } from "@timecoin/node/adapters/data-dir-lock";
import { connect } from "@timecoin/sdk";
import { type DevnetOptions, startDevnet } from "@timecoin/sdk/testing";
import { execa } from "execa";
import { expect, it, onTestFinished, vi } from "vitest";
import { installPrograms, listingOf } from "../../tools/network/guides.ts";
import { fromRoot } from "../../tools/network/product-images.ts";
import { programPath } from "../../tools/programs/program-path.ts";

const HEADINGS = [
  "Cause faults",
  "Stop nodes",
  "Freeze nodes",
  "Halt the chain",
  "Restart a node",
  "Lose the response to a payment",
  "Go back to an earlier block",
];

const start = (options: DevnetOptions) =>
  startDevnet({ ...options, timed: [process.execPath, programPath("timed")] });

it("causes the error of each example", async () => {
  const project = mkdtempSync(join(tmpdir(), "timecoin-faults-"));
  onTestFinished(() => rmSync(project, { recursive: true }));
  for (const folder of [".bin", "@timecoin"])
    mkdirSync(join(project, "node_modules", folder), { recursive: true });
  installPrograms(join(project, "node_modules/.bin"));
  symlinkSync(fromRoot("packages/sdk"), join(project, "node_modules/@timecoin/sdk"));
  const listings = HEADINGS.map((heading) => listingOf("guides/testing/devnet.md", heading));
  writeFileSync(join(project, "faults.test.mjs"), listings.join("\n"));
  const { stdout } = await execa(process.execPath, ["--test", "--test-reporter=tap"], {
    cwd: project,
  });
  expect(stdout).toContain(`# pass ${HEADINGS.length - 1}\n`);
});

it("refuses an impossible fault without harm, and stops a frozen node", async () => {
  await using devnet = await start({ faults: true, validators: 1 });
  const { faults, network } = devnet;
  const refusal = (text: string) => ({
    code: "DEVNET_FAULT",
    message: expect.stringMatching(text),
  });
  await Promise.all([
    expect(faults.stop("node-2")).rejects.toMatchObject(refusal("has no node-2")),
    expect(faults.halt()).rejects.toMatchObject(refusal("at least 2 validators")),
    expect(faults.goBackTo(0)).rejects.toMatchObject(refusal("the earliest block")),
    expect(faults.goBackTo(1e6)).rejects.toMatchObject(refusal("the last block is")),
  ]);
  await faults.freeze();
  await expect(faults.goBackTo(1)).rejects.toMatchObject(refusal("not stopped or frozen"));
  await faults.restart();
  await faults.goBackTo(1);
  await network.fund(devnet.accounts[0]?.address ?? "", "1");
  await faults.freeze();
  await devnet.stop();
  await expect(faults.end()).rejects.toMatchObject({ code: "DEVNET_NODE_EXITED" });
});

it("leaves no frozen node behind if it is killed", async () => {
  using folder = mkdtempDisposableSync(join(tmpdir(), "timecoin-faults-"));
  const args = [programPath("timed"), "devnet", "-n", "1", "--faults", "--dir", folder.path];
  const devnet = execa(process.execPath, args, { reject: false });
  devnet.stdin.write('{"fault": "freeze"}\n');
  for await (const line of devnet) if (line === "{}") devnet.kill("SIGKILL");
  const lock = () => lockDataDir(join(folder.path, "node-1/data")).catch(() => undefined);
  await (await vi.waitUntil(lock, { timeout: 60_000, interval: 200 })).release();
  expect(readFileSync(join(folder.path, "node-1/node.log"), "utf8")).toContain("stopp");
});

it("serves clients on another address, with the given setting and parameter", async () => {
  const args = "--host 127.0.0.77 --set rpc.maxBatch=7 --parameter minFee=5000".split(" ");
  await using devnet = await start({ validators: 2, args });
  const urls = devnet.nodes.map(({ rpcUrl }) => rpcUrl);
  for (const url of [...urls, devnet.faucetUrl]) expect(url).toContain("//127.0.0.77:");
  const network = await connect(urls.slice(1), { faucet: devnet.faucetUrl });
  const [alice, bob] = devnet.accounts;
  if (alice === undefined || bob === undefined) throw new Error("a devnet has accounts");
  await network.fund(bob.address, "1");
  const receipt = await network.send({ from: alice.key, to: bob.address, amount: "0.001" });
  expect(Number(receipt.fee)).toBeGreaterThanOrEqual(0.000_05);
  const batch = Array.from({ length: 8 }, (_, id) => ({ jsonrpc: "2.0", id, method: "uptime" }));
  const response = await fetch(urls[0] ?? "", { method: "POST", body: JSON.stringify(batch) });
  expect(await response.text()).toMatch(/"error".*\b7\b/);
  await expect(devnet.faults.halt()).rejects.toMatchObject({ code: "SDK_USAGE" });
});
