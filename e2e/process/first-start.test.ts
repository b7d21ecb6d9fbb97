// The first start of validators by hand (docs/reference/cli.md): after `timed init`, with `timed run --init`, with a
// grant as the operator sends it, or with none of them, in which case the node reports how to fix it.

import { execFile } from "node:child_process";
import { readFileSync, rmSync, writeFileSync } from "node:fs";
import { promisify } from "node:util";
import { readSeedFile } from "@timecoin/node/adapters/signer/seed-file";
import { opsUrlOf } from "@timecoin/node/devnet/devnet-plan";
import { httpProbe } from "@timecoin/operator/observe/health/collector";
import { firstStartToken } from "@timecoin/runtime/daemon/first-start";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { parse, stringify } from "yaml";
import { waitFor } from "../../tools/programs/wait-for.ts";
import { LocalNetwork, TIMED } from "../harness/processes/local-network.ts";

const WAIT_MS = 60_000;
const run = promisify(execFile);

describe("validators that are started by hand", () => {
  let network: LocalNetwork;

  beforeAll(async () => {
    network = await LocalNetwork.create(4, { emptyBlockIntervalMs: 300 });
    // Only keys, genesis and configuration remain, as in a manual installation.
    for (const { name } of network.plan.nodes) {
      rmSync(network.paths.dataDirectory(name), { recursive: true });
    }
  });
  afterAll(async () => {
    await network.remove();
  });

  const init = async (index: number, ...options: readonly string[]): Promise<string> => {
    const config = network.paths.config(network.node(index).plan.name);
    const args = [TIMED, "init", "--config", config, ...options];
    const ended = await run(process.execPath, args).catch((error: unknown) => error);
    const { stdout, stderr } = ended as { stdout: string; stderr: string };
    return `${stdout}${stderr}`;
  };

  it("have signed nothing once they are initialised, and a second init changes nothing", async () => {
    expect(await init(0)).toContain("sign-state: created. The key has signed nothing");
    expect(await init(0)).toContain("nothing to do");
    expect(await init(1)).toContain("sign-state: created");
  });

  it("wait if they were not initialised, and log what to do", async () => {
    const node = network.node(2);
    for (const index of [0, 1, 2]) network.node(index).start();
    const status = await waitFor("node-3 is linked", WAIT_MS, async () => {
      const current = await node.status();
      if (current === undefined) return { waiting: "no response" };
      const { validators } = current.peers;
      return validators === 2 ? { done: current } : { waiting: `${validators} links` };
    });
    expect(status.height).toBe(0);
    expect(status.self).toMatchObject({ signState: "lost", signsFrom: 11 });
    expect(status.self.notSigning).toContain("timed init");
    expect(node.log()).toContain("SIGN_STATE_UNKNOWN");
    expect((await network.node(0).answer()).self.signState).not.toBe("lost");
  });

  it("begin once an administrator states what their keys have signed", async () => {
    await network.node(2).end("SIGTERM");
    expect(await init(2)).toContain("error SIGN_STATE_UNKNOWN");
    expect(await init(2, "--signed-up-to", "0")).toContain("signs above height 0");
    expect(await init(2, "--signed-up-to", "7")).toContain("error SIGN_STATE_KEPT");
    network.node(2).start();
    await network.node(0).waitForHeight(3, WAIT_MS);
  });

  it("start late with `run --init`, and keep the quorum when another is killed", async () => {
    network.node(3).start("--init");
    await network.node(3).waitForHeight(3, WAIT_MS);
    await network.node(0).end("SIGKILL");
    const { height } = await network.node(1).answer();
    await network.node(1).waitForHeight(height + 5, WAIT_MS);
    expect((await network.node(3).answer()).self.signState).toBe("kept");
  });

  it("need a key", async () => {
    const path = network.paths.config("node-1");
    const config = parse(readFileSync(path, "utf8")) as { keys: Record<string, unknown> };
    delete config.keys["validatorKeyFile"];
    writeFileSync(path, stringify(config));
    expect(await init(0)).toContain("error INIT_WITHOUT_KEY");
  });
});

it("a running validator begins with the token for its process, and only once", async () => {
  const network = await LocalNetwork.create(1, { emptyBlockIntervalMs: 300 });
  const node = network.node(0);
  const { seed } = readSeedFile(network.paths.validatorKey(node.plan.name));
  const startEmpty = async (): Promise<string> => {
    rmSync(network.paths.dataDirectory(node.plan.name), { recursive: true });
    node.start();
    const { genesisHash, self } = await waitFor("the node responds", WAIT_MS, async () => {
      const status = await node.status();
      return status === undefined ? { waiting: "no response" } : { done: status };
    });
    return firstStartToken(seed, { genesisHash, nonce: self.firstStartNonce ?? "" });
  };
  const grant = async (token: string): Promise<number> => {
    const request = { method: "POST", headers: { authorization: `Bearer ${token}` } };
    return (await fetch(`${opsUrlOf(node.plan)}/first-start`, request)).status;
  };
  try {
    const token = await startEmpty();
    await expect.poll(() => grant("0".repeat(64))).toBe(401);
    expect(await node.answer()).toMatchObject({ height: 0, self: { signState: "lost" } });
    // As the operator sends it.
    const target = { address: "127.0.0.1", port: Number(new URL(opsUrlOf(node.plan)).port) };
    const probe = httpProbe();
    expect((await probe.status(target, WAIT_MS))?.firstStartNonce).toMatch(/^[0-9a-f]{32}$/);
    expect(await probe.firstStart(target, token, WAIT_MS)).toBe(true);
    await node.waitForHeight(2, WAIT_MS);
    expect([await grant(token), (await node.answer()).self.firstStartNonce]).toEqual([409, null]);
    await node.end("SIGTERM");
    await startEmpty();
    await expect.poll(() => grant(token)).toBe(401);
    expect(await node.answer()).toMatchObject({ height: 0, self: { signState: "lost" } });
  } finally {
    await network.remove();
  }
});
