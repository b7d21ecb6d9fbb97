// Whole daemons in the test's own process, on the files of a devnet: real LevelDB, logs, sign states and loopback links.
// A start costs a fraction of a new process's.

import { randomBytes } from "node:crypto";
import { CodedError, orThrow } from "@timecoin/protocol/types/errors";
import { readStatus } from "@timecoin/sdk/client/ops-client";
import type { NodeStatus } from "@timecoin/sdk/node/status-schema";
import { createLog } from "../src/adapters/log.ts";
import { loadConfig } from "../src/config/load.ts";
import { type Daemon, startDaemon } from "../src/daemon/daemon.ts";
import { writeDevnet } from "../src/devnet/devnet-files.ts";
import { devnetPaths } from "../src/devnet/devnet-plan.ts";
import { choosePorts, type PortClaim } from "../src/devnet/devnet-ports.ts";

export class TestDaemon {
  readonly configFile: string;
  readonly dataDir: string;
  /** The log since the last start. */
  log = "";
  /** The code with which a process would have exited since the last start. */
  exitCode: string | undefined;
  #daemon: Daemon | undefined;

  constructor(directory: string, name: string) {
    this.configFile = devnetPaths(directory).config(name);
    this.dataDir = devnetPaths(directory).dataDirectory(name);
  }

  /** @param env settings for this start, as environment variables. */
  async start(env: Readonly<Record<string, string>> = {}): Promise<void> {
    await this.stop();
    [this.log, this.exitCode] = ["", undefined];
    const { config } = orThrow(loadConfig({ file: this.configFile, env, directory: "." }));
    const stream = { write: (line: string) => void (this.log += line) };
    const exit = (error: unknown): void => {
      this.exitCode ??= error instanceof CodedError ? error.code : String(error);
    };
    try {
      this.#daemon = await startDaemon({
        config,
        log: createLog({ ...config.log, stream }),
        env,
        isFirstStart: false,
        readConfig: () => ({ ok: true, value: config }),
        stopRequested: new AbortController().signal,
        requestStop: () => undefined,
        onFatal: exit,
        onNoBlocks: () => exit("no peer provides block 1"),
        sharesProcess: true,
      });
    } catch (error) {
      exit(error);
    }
  }

  /** Also releases the files of a daemon that has failed. */
  async stop(): Promise<void> {
    await this.#daemon?.stop();
    this.#daemon = undefined;
  }

  /** @throws Error if the daemon is not running. */
  get urls(): Pick<Daemon, "opsUrl" | "rpcUrl"> {
    if (this.#daemon === undefined) throw new Error(`not running; exit code ${this.exitCode}`);
    return this.#daemon;
  }

  /** @throws Error if the daemon is not running. */
  async status(): Promise<NodeStatus> {
    const status = this.#daemon && (await readStatus(this.#daemon.opsUrl, 10_000));
    if (status === undefined) throw new Error(`no status; exit code ${this.exitCode}`);
    return status;
  }
}

/** Writes a devnet into an empty directory. The caller starts and stops the daemons, and releases the ports. */
export async function writeDaemons(
  directory: string,
  count: number,
): Promise<{ readonly daemons: readonly TestDaemon[]; readonly claim: PortClaim }> {
  const { nodes, claim } = await choosePorts(count, undefined);
  writeDevnet({
    directory,
    nodes,
    accounts: 1,
    amount: "1000",
    logLevel: "warn",
    parameters: { emptyBlockIntervalMs: 100 },
    randomBytes: (sizeBytes) => new Uint8Array(randomBytes(sizeBytes)),
    nowMs: Date.now(),
  });
  return { daemons: nodes.map(({ name }) => new TestDaemon(directory, name)), claim };
}
