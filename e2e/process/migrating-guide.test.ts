// The stopped devnet of the rules-0 build under today's programs, with the commands of docs/guides/standalone/migrating.md.

import { cpSync, mkdirSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { readDevnet } from "@timecoin/node/devnet/devnet-files";
import { rpcUrlOf } from "@timecoin/node/devnet/devnet-plan";
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from "vitest";
import { blocksOf, installPrograms } from "../../tools/network/guides.ts";
import { run } from "../../tools/programs/run-command.ts";
import { FIRST_RELEASE } from "../compatibility/fixtures.ts";
import { StoredDevnet } from "../compatibility/stored-devnet.ts";
import { DaemonProcess } from "../harness/processes/daemon-process.ts";
import { TIMED } from "../harness/processes/local-network.ts";

const WAIT_MS = 120_000;
const FINAL = '"final":true';
const section = (heading: string): string => blocksOf("migrating", heading).join("");

describe("its nodes, one by one", () => {
  let devnet: StoredDevnet;
  const path = (file: string): string => join(devnet.directory, file);

  /** Runs commands of the guide in a node's folder. */
  async function type(number: number, commands: string): Promise<string> {
    const url = rpcUrlOf(devnet.node(1).plan);
    const settings = `PATH="$PWD/..:$PATH" TIME_RPC_URL=${url} NODE_OPTIONS="${devnet.clock}"`;
    const script = ["-euc", `export ${settings}\n${commands}`];
    return (await run("bash", script, { cwd: path(`node-${number}`), timeoutMs: WAIT_MS })).stdout;
  }

  beforeAll(async () => {
    devnet = await StoredDevnet.unpack(FIRST_RELEASE);
    installPrograms(devnet.directory);
    cpSync(path("genesis.json"), path("node-1/genesis.json"));
    for (const number of [1, 2, 3])
      symlinkSync("../accounts/account-2.json", path(`node-${number}/payer.json`));
  });
  afterAll(() => devnet.remove());

  it("have the same blocks, payments and balances after the migration", async () => {
    const { genesisHash } = devnet.facts;
    expect(await devnet.timed("run", "-c", "node-1/config.yaml")).toMatch(
      /STORE_VERSION.*timed migrate/,
    );
    expect(await type(1, section("Migrate a node"))).toMatch(/from format 2[^]*added "type"/);
    expect(await type(1, section("The genesis file"))).toBe(`${genesisHash}\n`);
    // The file that the nodes share still has no type.
    expect(await devnet.cli("genesis", "hash", "genesis.json")).toContain(`is then ${genesisHash}`);
    devnet.start(1, "--store-audit=full");
    expect(await devnet.differences()).toEqual([]);
  });

  it("make a payment final, for which they need the validator that stopped a block behind", async () => {
    for (const number of [2, 3]) devnet.start(number, "--store-migrate");
    await devnet.node(2).waitForSignature(devnet.facts.height, WAIT_MS);
    expect(await devnet.pay()).toContain(FINAL);
    for (const number of [1, 2, 3])
      expect((await devnet.node(number).answer()).self.signState).toBe("kept");
  });

  it("vote for version 2, and continue", async () => {
    const first = devnet.node(1);
    await devnet
      .start(4, "--store-migrate")
      .waitForSignature((await first.answer()).height, WAIT_MS);
    expect(await devnet.cli("governance", "status")).toMatch(/version 0[^]*no validator can join/);
    const [propose = "", approve = ""] = blocksOf("migrating", "Vote for current rules", 2);
    await type(1, propose);
    const { proposals } = await first.rpc<{ proposals: { id: string }[] }>("getrules");
    for (const number of [2, 3]) await type(number, approve.replace("ID", proposals[0]?.id ?? ""));
    await first.waitForHeight((await first.answer()).height + 3, WAIT_MS);
    expect(await first.rpc("getrules")).toMatchObject({ active: { version: 2 } });
    expect(await devnet.pay("node-1/genesis.json")).toContain(FINAL);
  });

  it("serve a new node from the genesis, whose backup is proven", async () => {
    mkdirSync(path("node-6"));
    await devnet.cli("keys", "generate", "node-6/node-key.json");
    const config = readFileSync(path("node-2/config.yaml"), "utf8");
    writeFileSync(path("node-6/config.yaml"), config.replace(/.*validatorKeyFile.*\n/, ""));
    const { height } = await devnet.node(1).answer();
    const fresh = devnet.start(6, `--genesis-hash=${devnet.facts.genesisHash}`);
    await fresh.waitForHeight(height, WAIT_MS);
    await fresh.end("SIGTERM");
    const backup = ["-d", "node-6/data", "--genesis-file", "genesis.json", "--backup", "backup"];
    expect(await devnet.timed("chain", "save", ...backup)).toMatch(/^saved blocks 1 to /);
    expect(await devnet.timed("chain", "check", ...backup)).toMatch(/^checked blocks 1 to /);
    const lines = [1, 2, 3, 4, 6].flatMap((number) => devnet.node(number).log().split("\n"));
    expect(lines.filter((line) => /"(error|fatal)"|SIGN_STATE|WAL_/.test(line))).toEqual([
      expect.stringContaining('"height":4,"isSelf":false,"message":"a validator is ejected'),
    ]);
  });
});

class DevnetProcess extends DaemonProcess {
  start({ directory, clock }: StoredDevnet): void {
    const env = { ...process.env, NODE_OPTIONS: clock };
    this.run(process.execPath, [TIMED, "devnet", "--dir", directory], env);
  }
}

/** The fixture's own ports may be taken. */
function moveToFreePorts(devnet: StoredDevnet): void {
  const { nodes = [] } = readDevnet(devnet.directory) ?? {};
  const offset = devnet.node(1).plan.p2pPort - (nodes[0]?.p2pPort ?? 0);
  for (const file of ["devnet.json", ...nodes.map(({ name }) => `${name}/config.yaml`)]) {
    const text = readFileSync(join(devnet.directory, file), "utf8");
    const moved = text.replace(/\b2490\d\b/g, (port) => `${Number(port) + offset}`);
    writeFileSync(join(devnet.directory, file), moved);
  }
}

it("`timed devnet --dir` migrates it by itself", async () => {
  // Below the ranges that other tests choose from, because one of them would take a released range.
  const devnet = await StoredDevnet.unpack(FIRST_RELEASE, TIMED, 20_000 + 100 * (process.pid % 20));
  const timed = new DevnetProcess(join(devnet.directory, "devnet.log"));
  onTestFinished(async () => {
    await timed.end("SIGTERM");
    await devnet.remove();
  });
  moveToFreePorts(devnet);
  devnet.releasePorts();
  timed.start(devnet);
  await devnet.node(2).waitForHeight(devnet.facts.height + 2, WAIT_MS);
  expect(timed.log().match(/migrated from format 2/g)).toHaveLength(5);
  expect(await devnet.cli("genesis", "hash", "genesis.json")).toBe(`${devnet.facts.genesisHash}\n`);
});
