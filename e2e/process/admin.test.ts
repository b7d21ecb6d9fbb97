// An administrator changes a running node: through the admin API with time-cli, and by SIGHUP.

import { execFile } from "node:child_process";
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { opsUrlOf, rpcUrlOf } from "@timecoin/node/devnet/devnet-plan";
import { callAdmin } from "@timecoin/sdk/client/admin-client";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { parse, stringify } from "yaml";
import { waitFor } from "../../tools/programs/wait-for.ts";
import { freePort } from "../harness/processes/free-port.ts";
import { LocalNetwork, LocalNode, TIME_CLI } from "../harness/processes/local-network.ts";

const WAIT_MS = 60_000;

describe("a node and its administrator", () => {
  let network: LocalNetwork;
  let admin: readonly string[];

  beforeAll(async () => {
    network = await LocalNetwork.create(1, { emptyBlockIntervalMs: 500 });
    const port = await freePort();
    const tokenFile = join(network.directory, "admin-token");
    writeFileSync(tokenFile, "t".repeat(40));
    change((config) => Object.assign(config, { admin: { tokenFile, port } }));
    admin = ["--admin-url", `https://127.0.0.1:${port}`, "--token-file", tokenFile];
    network.startAll();
    await network.node(0).waitForHeight(1, WAIT_MS);
  });
  afterAll(() => network.remove());

  function change(edit: (config: Record<string, unknown>) => void): void {
    const path = network.paths.config("node-1");
    const config = parse(readFileSync(path, "utf8")) as Record<string, unknown>;
    edit(config);
    writeFileSync(path, stringify(config));
  }

  // Not spawnSync: while it blocks, this process does not notice that the node closed an idle connection.
  const cli = (...args: readonly string[]) =>
    new Promise<{ status: number; stdout: string; stderr: string }>((resolve) => {
      execFile(process.execPath, [TIME_CLI, "--json", ...args], (error, stdout, stderr) => {
        resolve({ status: Number(error?.code ?? 0), stdout, stderr });
      });
    });

  /** The result of an admin command, which must print nothing on standard error. */
  async function adminCommand(...args: readonly string[]): Promise<unknown> {
    const { stdout, stderr } = await cli(...args, ...admin);
    expect(stderr).toBe("");
    return JSON.parse(stdout);
  }

  it("proves its node id before the client sends the token", async () => {
    const nodeId = (await network.node(0).answer()).self.nodeId;
    expect(await adminCommand("log-level", "--node-id", nodeId)).toMatchObject({ level: "info" });
    const { status, stderr } = await cli("log-level", "--node-id", "ab".repeat(20), ...admin);
    expect([status, stderr.includes("ADMIN_IDENTITY")]).toEqual([4, true]);
  });

  it("changes its log level", async () => {
    expect(await adminCommand("log-level", "debug")).toMatchObject({ level: "debug" });
    await network.node(0).waitForLog('"level":"debug"', WAIT_MS);
  });

  it("is not ready while it drains, but keeps making blocks", async () => {
    await adminCommand("drain", "on");
    const drained = await fetch(`${opsUrlOf(network.node(0).plan)}/readyz`);
    expect(drained.status).toBe(503);
    const height = (await network.node(0).answer()).height;
    await network.node(0).waitForHeight(height + 2, WAIT_MS);
    await adminCommand("drain", "off");
    expect((await fetch(`${opsUrlOf(network.node(0).plan)}/readyz`)).status).toBe(200);
  });

  it("keeps bans, and shows them by RPC", async () => {
    const target = "ef".repeat(20);
    expect(await adminCommand("set-ban", target, "60", "--reason", "tried it")).toMatchObject({
      target,
    });
    const { stdout } = await cli("-r", rpcUrlOf(network.node(0).plan), "list-banned");
    expect(JSON.parse(stdout)).toMatchObject([{ target, by: "operator", reason: "tried it" }]);
    expect(await adminCommand("lift-ban", target)).toEqual({ lifted: target });
    expect(await adminCommand("clear-bans")).toEqual({ ended: 0 });
  });

  it("accepts a new token at once, and the old token no longer", async () => {
    const oldFile = join(network.directory, "old-token");
    writeFileSync(oldFile, "t".repeat(40));
    writeFileSync(join(network.directory, "admin-token"), "u".repeat(40));
    expect(await adminCommand("clear-bans")).toEqual({ ended: 0 });
    const { stderr } = await cli("reload", ...admin.slice(0, -1), oldFile);
    expect(stderr).toContain("ADMIN_UNAUTHORIZED");
  });

  it("reads its configuration again on SIGHUP, and survives an invalid one", async () => {
    change((config) => Object.assign(config, { log: { level: "warn" }, shutdownTimeoutMs: 7000 }));
    network.node(0).signal("SIGHUP");
    await waitFor("level warn", WAIT_MS, async () => {
      const { level } = (await adminCommand("log-level")) as { level: string };
      return level === "warn" ? { done: undefined } : { waiting: level };
    });
    change((config) => Object.assign(config, { prc: 1 }));
    network.node(0).signal("SIGHUP");
    await network.node(0).waitForLog("CONFIG_INVALID", WAIT_MS);
    expect(await adminCommand("log-level")).toMatchObject({ level: "warn" });
    const { status, stderr } = await cli("reload", ...admin);
    expect([status, stderr.includes("CONFIG_INVALID")]).toEqual([5, true]);
  });
});

describe("a node with a wallet", () => {
  let network: LocalNetwork;
  let joiner: LocalNode;
  let url = "";
  const TOKEN = "w".repeat(40);
  const inDirectory = (file: string) => join(network.directory, file);

  interface RpcResponse {
    readonly result?: { readonly status: string; readonly txid?: string };
    readonly error?: { readonly data: { readonly code: string } };
  }
  const call = async (method: string, params = {}, token = TOKEN) =>
    (await callAdmin(
      { url, nodeId: undefined, token },
      { method: "POST", path: "/rpc", body: { jsonrpc: "2.0", id: 1, method, params } },
    )) as RpcResponse;
  const untilDone = (method: string) =>
    waitFor(`${method} is done`, WAIT_MS, async () => {
      const response = await call(method);
      expect(response.result?.status).toMatch(/pending|done/);
      return response.result?.status === "done" ? { done: undefined } : { waiting: "pending" };
    });
  const states = async () =>
    (await joiner.rpc<{ members: readonly { state: string }[] }>("getvalidators")).members
      .map(({ state }) => state)
      .toSorted();

  beforeAll(async () => {
    network = await LocalNetwork.create(1, {
      emptyBlockIntervalMs: 300,
      setChangesPerEpoch: 4,
      minValidators: 1,
    });
    const [rpcPort, opsPort, port] = [await freePort(), await freePort(), await freePort()];
    const founder = network.node(0).plan;
    network.startAll();
    await network.node(0).waitForHeight(1, WAIT_MS);
    const { nodeId } = await network.node(0).rpc<{ nodeId: string }>("getnetworkinfo");
    for (const file of ["vote.json", "next.json", "node.json"])
      await promisify(execFile)(process.execPath, [
        TIME_CLI,
        "keys",
        "generate",
        inDirectory(file),
      ]);
    writeFileSync(inDirectory("token"), TOKEN);
    const plan = { ...founder, name: "joiner", host: "127.0.0.1", rpcPort, opsPort };
    mkdirSync(network.paths.nodeDirectory("joiner"), { recursive: true });
    const config = {
      profile: "Devnet",
      dataDir: "data",
      genesisFile: network.paths.genesis,
      keys: {
        validatorKeyFile: inDirectory("vote.json"),
        nextValidatorKeyFile: inDirectory("next.json"),
        nodeKeyFile: inDirectory("node.json"),
      },
      p2p: { port: 0, peers: [`${nodeId}@${founder.host}:${founder.p2pPort}`] },
      rpc: { port: rpcPort },
      ops: { port: opsPort },
      admin: { port, tokenFile: inDirectory("token"), walletKeyFile: inDirectory("payer.json") },
    };
    writeFileSync(network.paths.config("joiner"), stringify(config));
    joiner = new LocalNode(plan, network.directory);
    joiner.start();
    url = `https://127.0.0.1:${port}`;
    await waitFor("the joiner has caught up", WAIT_MS, async () =>
      (await joiner.status())?.sync.state === "caughtUp" && joiner.log().includes("node started")
        ? { done: undefined }
        : { waiting: joiner.log().slice(-500) },
    );
  });
  afterAll(async () => {
    await joiner.end("SIGKILL");
    await network.remove();
  });

  it("spends nothing without the token, also on loopback, and reports a missing key", async () => {
    expect((await call("registervalidator")).error?.data.code).toBe("WALLET_UNUSABLE");
    writeFileSync(inDirectory("payer.json"), network.payerKeyText, { mode: 0o600 });
    for (const method of ["registervalidator", "readyvalidator", "exitvalidator"]) {
      await expect(joiner.rpc(method)).rejects.toMatchObject({ code: "WALLET_NEEDS_TOKEN" });
      await expect(call(method, {}, "x".repeat(40))).rejects.toMatchObject({
        code: "ADMIN_UNAUTHORIZED",
      });
    }
    const cheap = await call("registervalidator", { maxFee: "0.00000001" });
    expect(cheap.error?.data.code).toBe("FEE_TOO_HIGH");
  });

  it("locks one bond, however often it is called", async () => {
    // No block is made meanwhile, so the first request stays pending.
    network.node(0).signal("SIGSTOP");
    const responses = await Promise.all(
      [1, 2, 3].map(() => call("registervalidator", { maxFee: "9" })),
    );
    const others = [{ tier: "Silver" }, { owner: network.plan.accounts[1]?.address }];
    const refusals = () => Promise.all(others.map((terms) => call("registervalidator", terms)));
    const whileItWaits = await refusals();
    network.node(0).signal("SIGCONT");
    const statuses = responses.map(({ result, error }) => result?.status ?? JSON.stringify(error));
    expect(statuses.toSorted()).toEqual(["pending", "pending", "sent"]);
    expect(new Set(responses.map(({ result }) => result?.txid)).size).toBe(1);
    await untilDone("registervalidator");
    for (const { error } of [...whileItWaits, ...(await refusals())])
      expect(error?.data.code).toBe("RPC_INVALID_PARAMS");
    const owner = network.plan.accounts[0]?.address;
    expect(await joiner.rpc("getbonds", [owner])).toMatchObject({ bonds: [{ amount: "1000" }] });
  });

  it("lets its validator vote, and leave after a change of its key", async () => {
    const send = async (method: string) => {
      expect(await call(method)).toMatchObject({ result: { status: "sent" } });
      await untilDone(method);
    };
    await send("readyvalidator");
    // The validator joins the set some heights after the block of its request.
    await expect
      .poll(() => joiner.rpc("getconsensusinfo"))
      .toHaveProperty("self", expect.any(String));
    const rotate = ["--rpc-url", `http://127.0.0.1:${joiner.plan.rpcPort}`, "validator", "rotate"];
    const keys = ["--key", "payer.json", "--validator-key", "vote.json", "--new-key", "next.json"];
    const cwd = inDirectory(".");
    await promisify(execFile)(process.execPath, [TIME_CLI, ...rotate, ...keys], { cwd });
    await send("exitvalidator");
    expect((await states()).join()).toMatch(/leaving|left/);
    expect((await call("registervalidator", { maxFee: "9" })).error?.data.code).toBe(
      "TX_MEMBERSHIP",
    );
  });
});
