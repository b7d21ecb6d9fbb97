// Starts a devnet for a test (docs/guides/testing/devnet.md#test-against-a-devnet). It needs Node, and the program `timed`. The
// devnet stops with the process that started it, also if that is killed.

/// <reference lib="esnext.disposable" preserve="true" />

import { type ChildProcessWithoutNullStreams, spawn } from "node:child_process";
import { readFileSync } from "node:fs";
import { delimiter, dirname, join } from "node:path";
import { createInterface } from "node:readline";
// The package's main entry has its own copy of each class, and needs no other package.
import { CodedError, connect, type KeyPair, type Network, parseKey } from "./index.ts";
import {
  type FaultRequest,
  FaultResponseSchema,
  type RunningDevnet,
  RunningDevnetSchema,
} from "./node/devnet-schema.ts";

export interface DevnetOptions {
  /** Default: 1, which starts fastest, or 4 with `faults`. 4 tolerate a fault. */
  readonly validators?: number;
  /** Enables the devnet's `faults`. Default: false. */
  readonly faults?: boolean;
  /** Funded accounts. Default: 3. */
  readonly accounts?: number;
  /** TIME of each account. Default: "1000000". */
  readonly amount?: string;
  /** Further arguments of `timed devnet`, such as ["--cors-origin", "http://localhost:5173"]. */
  readonly args?: readonly string[];
  /** The program, with its first arguments. Default: `timed` of the project, or on PATH. */
  readonly timed?: readonly [string, ...string[]];
}

/** Each method resolves once its fault is in effect. Nodes are named `node-1`, `node-2` and so on; no name means all. */
export interface DevnetFaults {
  /** Kills nodes. They refuse connections until `restart` or `end`. */
  stop(...nodes: readonly string[]): Promise<void>;
  /** Nodes accept connections, and do not respond until `restart` or `end`. */
  freeze(...nodes: readonly string[]): Promise<void>;
  /** Kills nodes and starts them again. They lose their connections and their pending payments. */
  restart(...nodes: readonly string[]): Promise<void>;
  /** The nodes respond and accept payments, but decide no block until `end`. */
  halt(): Promise<void>;
  /** From the next payment until `end`, the nodes run each request, but no response arrives. */
  loseResponses(): Promise<void>;
  /** Undoes every block above `height`, as a restore from a backup does. Then it ends all faults. */
  goBackTo(height: number): Promise<void>;
  /** Ends all faults, and resolves once every node has a new block. */
  end(): Promise<void>;
}

export interface TestDevnet extends Omit<RunningDevnet, "accounts">, AsyncDisposable {
  /** Connected to all nodes and the faucet. */
  readonly network: Network;
  readonly accounts: readonly { readonly address: string; readonly key: KeyPair }[];
  /** Needs the option `faults`. */
  readonly faults: DevnetFaults;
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

/**
 * Each call of the result returns the next line of the output.
 * @throws CodedError DEVNET_NODE_EXITED with the end of the log, or SDK_USAGE if there is no such program.
 */
function readerOf(child: ChildProcessWithoutNullStreams): () => Promise<unknown> {
  let log = "";
  child.stderr.setEncoding("utf8").on("data", (text: string) => {
    log = (log + text).slice(-MAX_LOG_CHARACTERS);
  });
  const ending = new Promise<CodedError>((resolve) => {
    child.once("error", (cause) => {
      const reason = `${child.spawnfile} does not start (${cause.message}): install @timecoin/node, or set the option timed`;
      resolve(new CodedError("SDK_USAGE", reason, { cause }));
    });
    child.once("close", (code) =>
      resolve(
        new CodedError("DEVNET_NODE_EXITED", `timed devnet exited with code ${code}:\n${log}`),
      ),
    );
  });
  const lines = createInterface({ input: child.stdout })[Symbol.asyncIterator]();
  return async (): Promise<unknown> => {
    const { done, value } = await lines.next();
    if (done === true) throw await ending;
    // What it has printed so far does not explain a later exit.
    log = "";
    return JSON.parse(value);
  };
}

const faultsOf = (request: (fault: FaultRequest) => Promise<void>): DevnetFaults => ({
  stop: (...nodes) => request({ fault: "stop", nodes }),
  freeze: (...nodes) => request({ fault: "freeze", nodes }),
  restart: (...nodes) => request({ fault: "restart", nodes }),
  halt: () => request({ fault: "halt" }),
  loseResponses: () => request({ fault: "loseResponses" }),
  goBackTo: (height) => request({ fault: "goBackTo", height }),
  end: () => request({ fault: "end" }),
});

/** Resolves when every node has a block. Any number of devnets can run at once, each on ports of its own. */
export async function startDevnet(options: DevnetOptions = {}): Promise<TestDevnet> {
  const { faults = false, accounts = 3, amount = "1000000", args = [] } = options;
  const { validators = faults ? 4 : 1 } = options;
  const [program, ...first] = options.timed ?? ["timed"];
  const sizes = [`--validators=${validators}`, `--accounts=${accounts}`, `--amount=${amount}`];
  const channel = faults ? ["--faults"] : ["--json", "--stop-with-stdin"];
  const child = spawn(program, [...first, "devnet", ...channel, ...sizes, ...args], {
    env: { ...process.env, PATH: searchPath() },
    // It must outlive a kill of this process group, to stop its nodes and remove its directory.
    detached: true,
  });
  const readLine = readerOf(child);
  // If the devnet has ended, readLine() reports why.
  child.stdin.on("error", () => undefined);
  const request = async (fault: FaultRequest): Promise<void> => {
    if (!faults) throw new CodedError("SDK_USAGE", "a fault needs startDevnet({ faults: true })");
    child.stdin.write(`${JSON.stringify(fault)}\n`);
    const { error } = FaultResponseSchema.parse(await readLine());
    if (error !== undefined) throw new CodedError("DEVNET_FAULT", error);
  };
  const ended = new Promise<void>((resolve) => child.once("close", () => resolve()));
  const stop = (): Promise<void> => {
    child.stdin.destroy();
    return ended;
  };
  try {
    const running = RunningDevnetSchema.parse(await readLine());
    const network = await connect(
      running.nodes.map(({ rpcUrl }) => rpcUrl),
      { faucet: running.faucetUrl, genesis: readFileSync(running.genesisFile, "utf8") },
    );
    const funded = running.accounts.map(({ address, keyFile }) => ({
      address,
      key: parseKey(readFileSync(keyFile, "utf8")),
    }));
    const handles = { network, accounts: funded, faults: faultsOf(request) };
    return { ...running, ...handles, stop, [Symbol.asyncDispose]: stop };
  } catch (error) {
    await stop();
    throw error;
  }
}
