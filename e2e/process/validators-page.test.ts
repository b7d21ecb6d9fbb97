// The page docs/operations/validators.md, done as it is written: a fifth daemon joins a running chain of four,
// signs, changes its key, and leaves again while the others go on. What they earn is spent, and proven to somebody who trusts no node.

import { execFile, spawn } from "node:child_process";
import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import { afterAll, beforeAll, expect, it } from "vitest";
import { endWithThisProcess } from "../tools/child-processes.ts";
import { fromRoot } from "../tools/network/product-images.ts";
import { LocalNetwork, TIMED } from "../tools/processes/local-network.ts";
import { waitFor } from "../tools/wait-for.ts";

const WAIT_MS = 120_000;
const CLI = fromRoot("node/src/time-cli.ts");
const page = readFileSync(fromRoot("docs/operations/validators.md"), "utf8");

interface Member {
  readonly publicKey: string;
  readonly state: string;
  readonly from?: number;
  readonly until?: number;
}
interface Commit {
  readonly validators: number;
  readonly signers: readonly { readonly publicKey: string }[];
}

let network: LocalNetwork;
let directory = "";
let rpcUrl = "";

async function cli(...args: readonly string[]): Promise<string> {
  const all = [CLI, "--rpc-url", rpcUrl, ...args];
  return (await promisify(execFile)(process.execPath, all, { cwd: directory })).stdout;
}

/** Runs the page's only command that begins so. */
async function asWritten(command: string): Promise<string> {
  const line = page.split("\n").find((one) => one.startsWith(`time-cli ${command}`)) ?? "";
  return await cli(...line.trim().split(/\s+/).slice(1));
}

const members = async (): Promise<readonly Member[]> =>
  (await network.node(0).rpc<{ members: readonly Member[] }>("getvalidators")).members;

interface Joiner {
  log(): string;
  /** Its exit code. */
  stop(): Promise<unknown>;
}

/** Once it follows the chain. */
async function startJoiner(): Promise<Joiner> {
  const run = [TIMED, "run", "--config", "node.yaml", "--rpc-port", "0", "--ops-port", "0"];
  const child = spawn(process.execPath, run, { cwd: directory, stdio: ["ignore", "pipe", "pipe"] });
  endWithThisProcess(child, "SIGKILL");
  let log = "";
  for (const stream of [child.stdout, child.stderr]) {
    stream.on("data", (bytes: Buffer) => {
      log += bytes.toString("utf8");
    });
  }
  await waitFor("the node follows", WAIT_MS, async () =>
    log.includes("block committed") ? { done: undefined } : { waiting: log.slice(-500) },
  );
  const ended = new Promise((resolve) => child.once("exit", resolve));
  return {
    log: () => log,
    stop: () => {
      child.kill("SIGTERM");
      return ended;
    },
  };
}

/** The certificate of the first new block that this key has signed. */
const commitWith = async (publicKey: string, joiner: Joiner): Promise<Commit> =>
  await waitFor("it signs", WAIT_MS, async () => {
    const height = await network.node(0).rpc<number>("getblockcount");
    const commit = await network.node(0).rpc<Commit>("getcommit", [height]);
    return commit.signers.some((signer) => signer.publicKey === publicKey)
      ? { done: commit }
      : {
          waiting: `${commit.signers.length} others signed ${height}; ${joiner.log().slice(-500)}`,
        };
  });

beforeAll(async () => {
  directory = mkdtempSync(join(tmpdir(), "timecoin-validator-"));
  network = await LocalNetwork.create(4, {
    emptyBlockIntervalMs: 300,
    setChangesPerEpoch: 4,
    rewardSlotMs: 5_000,
  });
  network.startAll();
  await network.node(0).waitForHeight(2, WAIT_MS);
  const { host, rpcPort } = network.node(0).plan;
  rpcUrl = `http://${host}:${rpcPort}`;
});
afterAll(async () => {
  await network.remove();
  rmSync(directory, { recursive: true });
});

it("leads to a validator that signs, and out again, while the chain goes on", async () => {
  cpSync(network.paths.genesis, join(directory, "genesis.json"));
  cpSync(network.paths.accountKey("account-1"), join(directory, "payer.json"));
  await promisify(execFile)(process.execPath, [CLI, "keys", "generate", "node-key.json"], {
    cwd: directory,
  });
  await asWritten("keys generate");
  const { nodeId } = await network.node(0).rpc<{ nodeId: string }>("getnetworkinfo");
  const { host, p2pPort } = network.node(0).plan;
  const [keys, bothKeys] = [...page.matchAll(/```yaml\n(.*?)```/gs)].map(([, text]) => text);
  const peers = `p2p:\n  host: 127.0.0.1\n  port: 0\n  peers:\n  - ${nodeId}@${host}:${p2pPort}\n`;
  const rest = `profile: Devnet\ndataDir: data\ngenesisFile: genesis.json\n${peers}`;
  writeFileSync(join(directory, "node.yaml"), `${rest}${keys}`);
  let joiner = await startJoiner();
  expect(joiner.log()).toContain("KEY_NOT_VALIDATOR");
  expect(joiner.log()).not.toContain("SIGN_STATE_UNKNOWN");

  const trust = (await cli("trusted-block")).trim();
  await asWritten("validator register");
  expect((await members()).filter(({ state }) => state === "registered")).toHaveLength(1);
  await asWritten("validator ready");
  const joined = (await members()).find(({ from = 0 }) => from > 0);
  const { publicKey: firstKey = "", from = 0 } = joined ?? {};
  expect(await asWritten("validator status")).toContain(`votes from ${from}`);
  expect((await commitWith(firstKey, joiner)).validators).toBe(5);

  await asWritten("keys generate new-validator-key.json");
  expect(await joiner.stop()).toBe(0);
  writeFileSync(join(directory, "node.yaml"), `${rest}${bothKeys}`);
  joiner = await startJoiner();
  // The page asks the validator's own node.
  const othersUrl = rpcUrl;
  rpcUrl = /"rpc":"(.*?)"/.exec(joiner.log())?.[1] ?? "";
  await asWritten("validator rotate");
  rpcUrl = othersUrl;
  const { publicKey = "" } = (await members()).find((member) => member.from === from) ?? {};
  expect(publicKey).not.toBe(firstKey);
  expect((await commitWith(publicKey, joiner)).validators).toBe(5);

  // From here on the page's command means the new key.
  cpSync(join(directory, "new-validator-key.json"), join(directory, "validator-key.json"));
  await asWritten("validator exit");
  const { until = 0 } = (await members()).find((member) => member.publicKey === publicKey) ?? {};
  await network.node(0).waitForHeight(until + 3, WAIT_MS);
  expect(await asWritten("validator status")).toContain("left");
  const after = await network.node(0).rpc<Commit>("getcommit", [until + 1]);
  expect(after.validators).toBe(4);
  expect(after.signers.map((signer) => signer.publicKey)).not.toContain(publicKey);
  expect(await joiner.stop()).toBe(0);

  // The validators of the genesis have earned for the address of their own key. No node's word is needed for that.
  const address = network.plan.accounts[0]?.address ?? "";
  const founder = network.paths.validatorKey("node-1");
  const sent = JSON.parse(await cli("--json", "send", address, "1", "--key", founder)) as {
    txid: string;
  };
  const proof = ["verify", sent.txid, "--genesis", "genesis.json", "--trust", trust];
  expect(JSON.parse(await cli("--json", ...proof))).toMatchObject({
    final: true,
    provenFrom: trust,
  });
});
