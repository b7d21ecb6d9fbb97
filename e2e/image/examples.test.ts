// Runs the Compose network of docs/examples/README.md with the commands of that page.

import { cpSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type NodeStatus, NodeStatusSchema } from "@timecoin/sdk/node/status-schema";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { ensureImageBuilder } from "../../tools/cluster/cluster.ts";
import { docker } from "../../tools/cluster/docker.ts";
import { ensureCompose } from "../../tools/cluster/packages/compose-program.ts";
import { blocksOf } from "../../tools/network/guides.ts";
import { fromRoot, nodeImage } from "../../tools/network/product-images.ts";
import { Progress } from "../../tools/programs/progress.ts";
import { run } from "../../tools/programs/run-command.ts";
import { freePort } from "../harness/processes/free-port.ts";

const PAGE = "examples/README.md";
const OPTIONS = { timeoutMs: 180_000 };
const { image } = nodeImage().spec;

beforeAll(async () => {
  const builder = await ensureImageBuilder({ yes: true });
  await builder.buildImage(nodeImage().spec);
});

describe("compose.yaml", () => {
  const [start = "", restart = "", remove = ""] = blocksOf(PAGE, "Docker Compose", 3);
  const cwd = mkdtempSync(join(tmpdir(), "timecoin-compose-"));
  const project = `timecoin-compose-${process.pid}`;
  const ofProject = ["--filter", `label=com.docker.compose.project=${project}`];
  let compose: readonly string[];
  let ports: { readonly rpc: number; readonly ops: number };
  let recipient = "";

  /** Returns the output of the commands. `docker compose` is whichever Compose this machine has. */
  async function type(commands: string): Promise<string> {
    const script = commands.replaceAll("docker compose", `'${compose.join("' '")}'`);
    const env = { COMPOSE_PROJECT_NAME: project, IMAGE: image, RECIPIENT: recipient };
    return (await run("bash", ["-euc", script], { ...OPTIONS, cwd, env })).stdout;
  }

  const status = async (): Promise<NodeStatus> =>
    NodeStatusSchema.parse(await (await fetch(`http://127.0.0.1:${ports.ops}/status`)).json());

  async function waitUntilAllSignAbove(height: number): Promise<void> {
    await expect.poll(async () => (await status()).height).toBeGreaterThan(height);
    await expect.poll(async () => (await status()).validators.signedRecently).toHaveLength(4);
  }

  beforeAll(async () => {
    compose = await ensureCompose(new Progress());
    ports = { rpc: await freePort(), ops: await freePort() };
    cpSync(fromRoot("docs/examples/compose.yaml"), join(cwd, "compose.yaml"));
    writeFileSync(join(cwd, ".env"), `RPC_PORT=${ports.rpc}\nOPS_PORT=${ports.ops}\n`);
  });
  afterAll(async () => {
    if (compose !== undefined) await type(`export TIMED_IMAGE=$IMAGE\n${remove}`);
    rmSync(cwd, { recursive: true });
  });

  it("makes blocks at the first start, and a payment", async () => {
    const printed = await type(`${start}echo "$RECIPIENT"`);
    recipient = printed.trim().split("\n").at(-1) ?? "";
    expect(recipient).toMatch(/^TIME0\w{33}$/);
    await waitUntilAllSignAbove(0);
  });

  it("publishes RPC and status, on loopback only", async () => {
    const { stdout } = await docker(["ps", ...ofProject, "--format", "{{.Ports}}"], OPTIONS);
    expect(stdout.match(/\S+(?=->)/g)?.toSorted()).toEqual(
      [`127.0.0.1:${ports.rpc}`, `127.0.0.1:${ports.ops}`].toSorted(),
    );
    const response = await fetch(`http://127.0.0.1:${ports.rpc}`, {
      method: "POST",
      headers: { "content-type": "application/json" },
      body: JSON.stringify({ jsonrpc: "2.0", id: 1, method: "getblockcount" }),
    });
    expect(await response.json()).toMatchObject({ result: expect.any(Number) });
  });

  it("continues the same chain after down and up", async () => {
    const { genesisHash } = await status();
    expect(await type(restart)).toMatch(/\b2\.50*\b/);
    const after = await status();
    expect(after).toMatchObject({ genesisHash, self: { signState: "kept" } });
    await waitUntilAllSignAbove(after.height);
  });

  it("leaves nothing when it is deleted", async () => {
    await type(remove);
    for (const list of ["container ls --all", "volume ls", "network ls"]) {
      const { stdout } = await docker([...list.split(" "), "--quiet", ...ofProject], OPTIONS);
      expect(stdout, list).toBe("");
    }
  });
});
