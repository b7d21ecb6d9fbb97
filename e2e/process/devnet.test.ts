// `npm run devnet` as a developer uses it: a running network with funded accounts, a payment by time-cli, and a Ctrl-C
// that leaves no process behind.

import { type ChildProcess, spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { lockDataDir } from "@timecoin/node/adapters/data-dir-lock";
import { readDevnet } from "@timecoin/node/devnet/devnet-files";
import { devnetPaths, opsUrlOf, rpcUrlOf } from "@timecoin/node/devnet/devnet-plan";
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from "vitest";
import { blocksOf } from "../../tools/network/guides.ts";
import { fromRoot } from "../../tools/network/product-images.ts";
import { programPath } from "../../tools/programs/program-path.ts";
import { waitFor } from "../../tools/programs/wait-for.ts";

// From the sources, as the npm scripts run them.
const TIMED = fromRoot("node/src/timed.ts");
const TIME_CLI = fromRoot("node/src/time-cli.ts");

/** Its syncs fail once the devnet has released its process. */
const BREAK_DISK_OF_NODE_2 = `const fs = require("node:fs");
const { openSync, fdatasyncSync } = fs;
const paths = new Map();
let isReleased = false;
if (process.send) process.once("message", () => (isReleased = true));
fs.openSync = (path, ...rest) => {
  const file = openSync(path, ...rest);
  paths.set(file, String(path));
  return file;
};
fs.fdatasyncSync = (file) => {
  if (isReleased && paths.get(file)?.includes("node-2/data/wal")) throw new Error("broken disk");
  fdatasyncSync(file);
};
require("node:module").syncBuiltinESMExports();`;

describe("the devnet", () => {
  const directory = join(mkdtempSync(join(tmpdir(), "timecoin-devnet-")), "net");
  const lines: string[] = [];
  let devnet: ChildProcess;

  /** A block of the quickstart, in this test's directory and without npm's setup step. */
  const quickstart = (heading: string): string =>
    blocksOf("start/quickstart.md", heading)
      .join("")
      .replaceAll("/tmp/timecoin-devnet", directory)
      .replace("npm run devnet --", `'${process.execPath}' '${TIMED}' devnet`)
      .replaceAll("npm run -s time-cli --", `'${process.execPath}' '${TIME_CLI}'`);

  beforeAll(() => {
    devnet = spawn("bash", ["-c", `exec ${quickstart("Start a devnet")}`], {
      stdio: ["ignore", "pipe", "inherit"],
    });
    if (devnet.stdout !== null)
      createInterface({ input: devnet.stdout }).on("line", (line) => lines.push(line));
  });
  afterAll(() => {
    devnet.kill("SIGKILL");
    rmSync(directory, { recursive: true, force: true });
  });

  const plan = () => {
    const found = readDevnet(directory);
    if (found === undefined) throw new Error("the devnet has no plan yet");
    return found;
  };

  it("reports the first block, and lists nodes and funded accounts", async () => {
    await waitFor("the first block", 60_000, () =>
      Promise.resolve(
        lines.some((line) => /first block/i.test(line))
          ? { done: undefined }
          : { waiting: lines.join("\n") },
      ),
    );
    await waitFor("the report", 10_000, () =>
      Promise.resolve(
        plan().accounts.every(({ address }) => lines.join("\n").includes(address))
          ? { done: undefined }
          : { waiting: lines.join("\n") },
      ),
    );
    expect(lines.join("\n")).toContain(
      rpcUrlOf(plan().nodes[0] ?? plan().nodes[1] ?? ({} as never)),
    );
  });

  it("makes the payment of the quickstart final", () => {
    const [url] = plan().nodes.map(rpcUrlOf);
    const { status, stdout, stderr } = spawnSync("bash", ["-euc", quickstart("Make a payment")], {
      env: { ...process.env, TIME_RPC_URL: url },
      encoding: "utf8",
      timeout: 60_000,
    });
    expect(status, stderr).toBe(0);
    expect(stdout).toContain("1000002.5");
  });

  it("takes the payments of time-cli load, and makes them final", () => {
    const { accounts, nodes } = plan();
    const key = devnetPaths(directory).accountKey(accounts[0]?.name ?? "");
    const [url = "", ...others] = nodes.map(rpcUrlOf);
    const [block = ""] = blocksOf("guides/testing/load.md", "The load");
    const command = block
      .trim()
      .replace("time-cli", `'${process.execPath}' '${TIME_CLI}' --json`)
      .replace("http://127.0.0.1:24101", url)
      .replace("account.json", key)
      .replace(/--seconds \d+/, `--seconds 1 --also ${others.join(" ")}`);
    const { status, stdout, stderr } = spawnSync("bash", ["-euc", command], {
      encoding: "utf8",
      timeout: 60_000,
    });
    expect(status, stderr).toBe(0);
    const summary = JSON.parse(stdout) as { readonly offered: number };
    const { offered } = summary;
    expect(offered).toBeGreaterThan(0);
    expect(summary).toMatchObject({ accepted: offered, final: offered, pending: 0, refused: 0 });
    expect(Number((summary as { readonly returned?: string }).returned)).toBeGreaterThan(0);
  });

  it("changes the log level of all nodes and of one, which returns by itself", async () => {
    const shell = (commands: string): string => {
      const options = { encoding: "utf8", timeout: 60_000 } as const;
      const { status, stdout, stderr } = spawnSync("bash", ["-euc", commands], options);
      expect(status, stderr).toBe(0);
      return stdout;
    };
    const logOf = (name: string) => () => readFileSync(devnetPaths(directory).log(name), "utf8");
    const output = shell(quickstart("See more in the logs"));
    expect(output.match(/^node-\d +debug +info +\d+$/gm)).toHaveLength(4);
    expect(output).toMatch(/^node-2 +warn +info +-$/m);
    await expect.poll(logOf("node-4"), { timeout: 60_000 }).toContain('"level":"debug"');
    const printed = lines.find((line) => line.includes(" log-level ")) ?? "false";
    shell(printed.replace("10m", "1s"));
    await expect.poll(logOf("node-2"), { timeout: 60_000 }).toContain("log level has ended");
  });

  it("stops all nodes on Ctrl-C with code 0", async () => {
    const nodes = plan().nodes;
    const code = await new Promise<number | null>((resolve) => {
      devnet.once("exit", resolve);
      devnet.kill("SIGINT");
    });
    expect(code).toBe(0);
    for (const node of nodes) await expect(fetch(`${opsUrlOf(node)}/livez`)).rejects.toThrow();
  });

  describe("with shared processes, in the same directory", () => {
    const paths = devnetPaths(directory);
    const guide = (heading: string): string =>
      blocksOf("guides/testing/devnet.md", heading)
        .join("")
        .replaceAll("/tmp/large-devnet", directory)
        .replaceAll("node node/dist/timed.js", `'${process.execPath}' '${programPath("timed")}'`)
        .replaceAll(
          "node node/dist/time-cli.js",
          `'${process.execPath}' '${programPath("time-cli")}'`,
        );
    const timesLogged = (text: string) => () =>
      plan().nodes.map(({ name }) => readFileSync(paths.log(name), "utf8").split(text).length - 1);
    const pidOf = ({ name }: { readonly name: string }): number => {
      const holder = readFileSync(join(paths.dataDirectory(name), "lock-holder.json"), "utf8");
      return (JSON.parse(holder) as { readonly pid: number }).pid;
    };
    const LONG = { timeout: 60_000 };
    let output = "";

    function start(env = process.env): Promise<unknown[]> {
      output = "";
      devnet = spawn("bash", ["-c", `exec 2>&1 ${guide("Start the devnet")}`], { env });
      devnet.stdout?.on("data", (chunk: Buffer) => {
        output += chunk.toString();
      });
      return once(devnet, "close");
    }

    it("continues the chain in one process, and stops each node cleanly when its parent dies", async () => {
      const ended = start();
      await expect.poll(() => output, LONG).toContain("Ctrl-C stops it");
      const pids = [...new Set(plan().nodes.map(pidOf))];
      expect(pids).toHaveLength(1);
      const { status, stdout, stderr } = spawnSync("bash", ["-euc", guide("Make a payment")], {
        env: { ...process.env, TIME_RPC_URL: plan().nodes.map(rpcUrlOf)[0] },
        encoding: "utf8",
        ...LONG,
      });
      expect(status, stderr).toBe(0);
      expect(stdout).toContain("1000005");
      for (const pid of pids) process.kill(pid, "SIGHUP");
      await expect.poll(timesLogged("configuration reloaded"), LONG).toEqual([1, 1, 1, 1]);
      devnet.kill("SIGKILL");
      await ended;
      await expect.poll(timesLogged('"node stopped"'), LONG).toEqual([2, 2, 2, 2]);
    });

    it("names the node that cannot start, and stops the others cleanly", async () => {
      const lock = await lockDataDir(paths.dataDirectory("node-3"));
      onTestFinished(() => lock.release());
      expect(await start()).toEqual([1, null]);
      expect(output).toContain("DEVNET_NODE_EXITED: node-3 ended with exit code 1");
      expect(output).toContain("| error DATA_DIR_LOCKED");
      expect(timesLogged('"node stopped"')()).toEqual([3, 3, 2, 3]);
    });

    it("names the node whose disk fails", async () => {
      const broken = join(directory, "broken-disk.cjs");
      writeFileSync(broken, BREAK_DISK_OF_NODE_2);
      expect(await start({ ...process.env, NODE_OPTIONS: `--require ${broken}` })).toEqual([
        1,
        null,
      ]);
      expect(output).toContain("DEVNET_NODE_EXITED: node-2 ended with exit code 70");
      expect(output).toContain("use --restart instead of --shared-processes");
      expect(timesLogged("it cannot continue safely")()).toEqual([0, 1, 0, 0]);
    });
  });
});
