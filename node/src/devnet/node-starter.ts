// How the nodes of a devnet are started and ended, one by one or all together.

import { compileCacheDirectory } from "./compile-cache.ts";
import { devnetPaths } from "./devnet-plan.ts";
import { memoryFlags } from "./memory-flags.ts";
import { type NodeProcess, startNode } from "./node-process.ts";

type Environment = Readonly<Record<string, string | undefined>>;

export interface StarterOptions {
  /** Path of timed.ts or timed.js. */
  readonly timedEntry: string;
  readonly env: Environment;
}

/**
 * Without our variables: one that sets a port would set it for every node. With a compile cache, which
 * halves the processor time that a node's start takes (0.9 to 0.45 s measured).
 */
function nodeEnvironment(env: Environment): Environment {
  const kept = Object.entries(env).filter(([name]) => !name.startsWith("TIMECOIN_"));
  return { NODE_COMPILE_CACHE: compileCacheDirectory(env), ...Object.fromEntries(kept) };
}

/** Starts a node of the devnet in this directory by its name. */
export function nodeStarter(
  directory: string,
  { timedEntry, env }: StarterOptions,
): (name: string) => NodeProcess {
  const paths = devnetPaths(directory);
  const program = [...memoryFlags(env), timedEntry, "run", "--config"];
  const ownEnv = nodeEnvironment(env);
  return (name) =>
    startNode({
      name,
      logPath: paths.log(name),
      args: [...program, paths.config(name)],
      env: ownEnv,
    });
}

export interface StopOptions {
  readonly stopTimeoutMs: number;
  /** Kills what is left at once. */
  readonly stopNow: AbortSignal;
  readonly out: (text: string) => void;
}

/** Ends all nodes: SIGTERM, then SIGKILL after the timeout or at the second stop signal. */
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
  const tooSlow = `still ran ${seconds} s after SIGTERM (DEVNET_STOP)`;
  const timer = setTimeout(() => kill(tooSlow), stopTimeoutMs);
  const onNow = (): void => kill("stopped at once");
  stopNow.addEventListener("abort", onNow);
  if (stopNow.aborted) onNow();
  for (const node of nodes) if (node.isRunning()) node.kill("SIGTERM");
  await Promise.all(nodes.map(({ exited }) => exited));
  clearTimeout(timer);
  stopNow.removeEventListener("abort", onNow);
}
