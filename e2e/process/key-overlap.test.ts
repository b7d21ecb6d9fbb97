// A validator rotates its key while the chain needs each of its votes: one of the four validators never starts.

import { execFile } from "node:child_process";
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { promisify } from "node:util";
import { afterAll, beforeAll, expect, it } from "vitest";
import { LocalNetwork, TIME_CLI } from "../harness/processes/local-network.ts";

const WAIT_MS = 120_000;

let network: LocalNetwork;

beforeAll(async () => {
  network = await LocalNetwork.create(4, { emptyBlockIntervalMs: 300 });
  for (const index of [0, 1, 2]) network.node(index).start();
  await network.node(0).waitForHeight(2, WAIT_MS);
});
afterAll(() => network.remove());

it("signs every height across the change, and continues after a kill and without the old key", async () => {
  const node = network.node(0);
  const { name, host, rpcPort } = node.plan;
  const file = network.paths.config(name);
  const [cwd, config] = [dirname(file), readFileSync(file, "utf8")];
  const program = [TIME_CLI, "--rpc-url", `http://${host}:${rpcPort}`];
  const cli = (...args: readonly string[]) =>
    promisify(execFile)(process.execPath, [...program, ...args], { cwd });
  const keys = ["--validator-key", "validator-key.json", "--new-key", "next.json"];
  const rotate = () =>
    cli("validator", "rotate", "--key", network.paths.accountKey("account-1"), ...keys);
  const threeMoreBlocks = async () =>
    node.waitForHeight((await network.node(1).rpc<number>("getblockcount")) + 3, WAIT_MS);
  async function restartWith(lines: string, signal: NodeJS.Signals): Promise<void> {
    await node.end(signal);
    writeFileSync(file, config.replace("validatorKeyFile: validator-key.json", lines));
    node.start();
    await threeMoreBlocks();
  }
  const self = async () => (await node.answer()).self;

  await cli("keys", "generate", "next.json");
  await expect(rotate()).rejects.toThrow("NEXT_KEY_NOT_LOADED");
  const both = "validatorKeyFile: validator-key.json\n  nextValidatorKeyFile: next.json";
  await restartWith(both, "SIGTERM");
  const { publicKey: oldKey, nextPublicKey: newKey } = await self();
  expect(newKey).not.toBe(oldKey);

  await rotate();
  await threeMoreBlocks();
  expect(await self()).toMatchObject({ publicKey: newKey, signState: "kept", notSigning: null });
  expect(node.log()).toContain("signing with the next key");

  await restartWith(both, "SIGKILL");
  // If the second line is left in by mistake, the node has one key and one sign state.
  await restartWith("validatorKeyFile: next.json\n  nextValidatorKeyFile: next.json", "SIGKILL");
  expect(await self()).toMatchObject({ publicKey: newKey, nextPublicKey: null });
  const aside = readdirSync(join(cwd, "data")).filter((one) => one.startsWith("sign-state."));
  expect(aside.map((one) => one.slice(-8))).toEqual([oldKey?.slice(0, 8)]);
  expect(node.log()).not.toMatch(/signature refused|SIGN_STATE|KEY_NOT_VALIDATOR/);
});
