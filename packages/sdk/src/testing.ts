// Starts a devnet for a test (docs/guides/testing/devnet.md#test-against-a-devnet). It needs Node, and the program `timed`. The
// devnet stops with the process that started it, also if that is killed.

/// <reference lib="esnext.disposable" preserve="true" />

import { type ChildProcessWithoutNullStreams, spawn } from "node:child_process";
import { readFileSync } from "node:fs";
import { delimiter, dirname, join } from "node:path";
import { createInterface } from "node:readline";
// The package's main entry has its own copy of each class, and needs no other package.
import { CodedError, connect, type KeyPair, type Network, parseKey } from "./index.ts";
import { type RunningDevnet, RunningDevnetSchema } from "./node/devnet-schema.ts";

export interface DevnetOptions {
  /** Default: 1, which starts fastest. 4 tolerate a fault. */
  readonly validators?: number;
  /** Funded accounts. Default: 3. */
  readonly accounts?: number;
  /** TIME of each account. Default: "1000000". */
  readonly amount?: string;
  /** Further arguments of `timed devnet`, such as ["--cors-origin", "http://localhost:5173"]. */
  readonly args?: readonly string[];
  /** The program, with its first arguments. Default: `timed` of the project, or on PATH. */
  readonly timed?: readonly [string, ...string[]];
}

export interface TestDevnet extends Omit<RunningDevnet, "accounts">, AsyncDisposable {
  /** Connected to all nodes and the faucet. */
  readonly network: Network;
  readonly accounts: readonly { readonly address: string; readonly key: KeyPair }[];
  /** Resolves when all its processes have ended and its directory is removed. */
  stop(): Promise<void>;
}

const MAX_LOG_CHARACTERS = 4_000;

/** As in an npm script: the programs of this project and of those above it, and then PATH. */
function searchPath(): string {
  const folders: string[] = [];
  for (let folder = process.cwd(); !folders.includes(folder); folder = dirname(folder))
    folders.push(folder);
  const programs = folders.map((folder) => join(folder, "node_modules", ".bin"));
  return [...programs, dirname(process.execPath), process.env["PATH"] ?? ""].join(delimiter);
}

/** @throws CodedError DEVNET_NODE_EXITED with the end of the output, or SDK_USAGE if there is no such program. */
function untilRunning(child: ChildProcessWithoutNullStreams): Promise<string> {
  let log = "";
  child.stderr.setEncoding("utf8").on("data", (text: string) => {
    log = (log + text).slice(-MAX_LOG_CHARACTERS);
  });
  return new Promise((resolve, reject) => {
    createInterface({ input: child.stdout }).once("line", resolve);
    child.once("error", (cause) => {
      const reason = `${child.spawnfile} does not start (${cause.message}): install @timecoin/node, or set the option timed`;
      reject(new CodedError("SDK_USAGE", reason, { cause }));
    });
    child.once("close", (code) =>
      reject(
        new CodedError("DEVNET_NODE_EXITED", `timed devnet exited with code ${code}:\n${log}`),
      ),
    );
  });
}

/** Resolves when every node has a block. Any number of devnets can run at once, each on ports of its own. */
export async function startDevnet(options: DevnetOptions = {}): Promise<TestDevnet> {
  const { validators = 1, accounts = 3, amount = "1000000", args = [] } = options;
  const [program, ...first] = options.timed ?? ["timed"];
  const sizes = [`--validators=${validators}`, `--accounts=${accounts}`, `--amount=${amount}`];
  const child = spawn(
    program,
    [...first, "devnet", "--json", "--stop-with-stdin", ...sizes, ...args],
    {
      env: { ...process.env, PATH: searchPath() },
    },
  );
  const ended = new Promise<void>((resolve) => child.once("close", () => resolve()));
  const stop = (): Promise<void> => {
    child.stdin.destroy();
    return ended;
  };
  try {
    const running = RunningDevnetSchema.parse(JSON.parse(await untilRunning(child)));
    const network = await connect(
      running.nodes.map(({ rpcUrl }) => rpcUrl),
      { faucet: running.faucetUrl, genesis: readFileSync(running.genesisFile, "utf8") },
    );
    const funded = running.accounts.map(({ address, keyFile }) => ({
      address,
      key: parseKey(readFileSync(keyFile, "utf8")),
    }));
    return { ...running, network, accounts: funded, stop, [Symbol.asyncDispose]: stop };
  } catch (error) {
    await stop();
    throw error;
  }
}
