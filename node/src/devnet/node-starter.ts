// Starts and stops the nodes of a devnet.

import { compileCacheDirectory } from "./compile-cache.ts";
import { devnetPaths } from "./devnet-plan.ts";
import { memoryFlags } from "./memory-flags.ts";
import { type NodeProcess, type NodeProcessOptions, startNode } from "./node-process.ts";

type Environment = Readonly<Record<string, string | undefined>>;

export interface StarterOptions {
  /** Path of timed.ts or timed.js. */
  readonly timedEntry: string;
  readonly env: Environment;
  /** Replaces rpc.corsOrigins for this run. */
  readonly corsOrigins?: readonly string[] | undefined;
}

/** How to run one node. TIMECOIN_* variables are removed: one that sets a port would set it for every node. */
export function nodeCommand(
  directory: string,
  name: string,
  { timedEntry, env, corsOrigins }: StarterOptions,
): NodeProcessOptions {
  const paths = devnetPaths(directory);
  const kept = Object.entries(env).filter(([variable]) => !variable.startsWith("TIMECOIN_"));
  const cors =
    corsOrigins === undefined ? {} : { TIMECOIN_RPC_CORS_ORIGINS: corsOrigins.join(",") };
  return {
    name,
    logPath: paths.log(name),
    args: [...memoryFlags(env), timedEntry, "run", "--config", paths.config(name)],
    env: { NODE_COMPILE_CACHE: compileCacheDirectory(env), ...Object.fromEntries(kept), ...cors },
  };
}

export const nodeStarter =
  (directory: string, options: StarterOptions) =>
  (name: string): NodeProcess =>
    startNode(nodeCommand(directory, name, options));

export interface StopOptions {
  readonly stopTimeoutMs: number;
  /** Kills the remaining nodes immediately. */
  readonly stopNow: AbortSignal;
  readonly out: (text: string) => void;
}

/** Stops all nodes: SIGTERM, then SIGKILL after the timeout or at the second stop signal. */
export async function stopNodes(
  nodes: readonly NodeProcess[],
  { stopTimeoutMs, stopNow, out }: StopOptions,
): Promise<void> {
  const kill = (reason: string): void => {
    for (const node of nodes.filter((one) => one.isRunning())) {
      out(`==> ${node.name} killed: ${reason}; the end of its log: ${node.logPath}\n`);
      node.kill("SIGKILL");
    }
  };
  const seconds = stopTimeoutMs / 1000;
  const tooSlow = `still running ${seconds} s after SIGTERM (DEVNET_STOP)`;
  const timer = setTimeout(() => kill(tooSlow), stopTimeoutMs);
  const onNow = (): void => kill("stopped at once");
  stopNow.addEventListener("abort", onNow);
  if (stopNow.aborted) onNow();
  for (const node of nodes) if (node.isRunning()) node.kill("SIGTERM");
  await Promise.all(nodes.map(({ exited }) => exited));
  clearTimeout(timer);
  stopNow.removeEventListener("abort", onNow);
}
