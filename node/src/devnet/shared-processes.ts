// Starts the validators of a devnet in a few processes (docs/guides/testing/devnet.md#shared-processes). Callers still get one
// NodeProcess for each node. It stands for the whole process, so a signal reaches all of its nodes.

import { availableParallelism } from "node:os";
import * as z from "zod";
import { HELD_VARIABLE } from "../daemon/held-start.ts";
import { type DevnetPlan, devnetPaths } from "./devnet-plan.ts";
import { memoryFlags } from "./memory-flags.ts";
import { type NodeExit, type NodeProcess, startNode } from "./node-process.ts";
import { nodeCommand, type StarterOptions } from "./node-starter.ts";

/** A process for fewer nodes would save little. */
const MIN_NODES = 8;
/** A node waits for its disk on the main thread, so a second process keeps the core busy meanwhile. */
const PROCESSES_PER_CORE = 2;
/** A node's open files beside its links: databases, listeners, clients and handshakes. */
const OTHER_FILES = 128;
/** libuv's default, and the most that a process gets. The threads write the nodes' blocks. */
const [MIN_POOL_THREADS, MAX_POOL_THREADS] = [4, 16];

export interface Machine {
  readonly cores: number;
  /** The limit of one process. */
  readonly maxOpenFiles: number;
}

const Limits = z.object({ userLimits: z.object({ open_files: z.object({ soft: z.number() }) }) });

/** Node.js has already raised its soft limit as far as it may, and its children do the same. */
function thisMachine(): Machine {
  const limit = Limits.safeParse(process.report.getReport()).data?.userLimits.open_files.soft;
  return { cores: availableParallelism(), maxOpenFiles: limit ?? Infinity };
}

/** The names of each process. Neighbours are in different ones, so that a start in turn loads several at once. */
export function groupsOf(names: readonly string[], machine: Machine): readonly string[][] {
  const { length } = names;
  const wanted = Math.min(PROCESSES_PER_CORE * machine.cores, Math.floor(length / MIN_NODES));
  const mostInOne = Math.max(1, Math.floor(machine.maxOpenFiles / (length + OTHER_FILES)));
  const count = Math.max(1, wanted, Math.ceil(length / mostInOne));
  return Array.from({ length: count }, (_, group) => names.filter((__, i) => i % count === group));
}

const Ending = z.object({ ending: z.string() });

function startGroup(
  directory: string,
  names: readonly string[],
  options: StarterOptions,
): Omit<NodeProcess, "name" | "logPath"> {
  const [first = ""] = names;
  const paths = devnetPaths(directory);
  const { env, timedEntry } = options;
  const threads = Math.min(MAX_POOL_THREADS, Math.max(MIN_POOL_THREADS, names.length));
  const { child, ...started } = startNode({
    name: `the shared process of ${first}`,
    logPath: paths.processLog(first),
    args: [...memoryFlags(env, names.length), timedEntry, "devnet-nodes", directory, ...names],
    env: {
      UV_THREADPOOL_SIZE: `${threads}`,
      ...nodeCommand(directory, first, options).env,
      [HELD_VARIABLE]: "1",
    },
  });
  let ending: string | undefined;
  child.on("message", (message) => {
    ending ??= Ending.safeParse(message).data?.ending;
  });
  // The exit may be reported before the last message.
  const closed = new Promise((resolve) => child.once("close", resolve));
  const exited = Promise.all([started.exited, closed]).then(([exit]): NodeExit => {
    const { name, logPath } =
      ending === undefined ? started : { name: ending, logPath: paths.log(ending) };
    return { ...exit, source: { name, logPath } };
  });
  let isReleased = false;
  const release = (): void => {
    if (!isReleased) started.release();
    isReleased = true;
  };
  return { ...started, exited, release };
}

/** Starts a process when the first of its nodes is asked for, and holds it until `release()`. No node starts twice. */
export function sharedStarter(
  directory: string,
  { nodes }: DevnetPlan,
  options: StarterOptions,
): (name: string) => NodeProcess {
  const groups = groupsOf(
    nodes.map(({ name }) => name),
    thisMachine(),
  );
  const processes = new Map<readonly string[], ReturnType<typeof startGroup>>();
  return (name) => {
    const group = groups.find((names) => names.includes(name)) ?? [name];
    const started = processes.get(group) ?? startGroup(directory, group, options);
    processes.set(group, started);
    return { ...started, name, logPath: devnetPaths(directory).log(name) };
  };
}
