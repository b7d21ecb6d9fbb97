// Starts and stops the nodes of a devnet.

import { HELD_VARIABLE } from "../daemon/held-start.ts";
import { compileCacheDirectory } from "./compile-cache.ts";
import { type DevnetPlan, devnetPaths } from "./devnet-plan.ts";
import { memoryFlags } from "./memory-flags.ts";
import { type NodeProcess, type NodeProcessOptions, startNode } from "./node-process.ts";
import { limitForAllMs, sharedMachineFlags } from "./shared-machine.ts";

type Environment = Readonly<Record<string, string | undefined>>;

export interface StarterOptions {
  /** Path of timed.ts or timed.js. */
  readonly timedEntry: string;
  readonly env: Environment;
  /** The settings of this run, from checkSettings(). */
  readonly variables?: Environment | undefined;
}

/** How to run one node. TIMECOIN_* variables are removed: one that sets a port would set it for every node. */
export function nodeCommand(
  directory: string,
  name: string,
  { timedEntry, env, variables }: StarterOptions,
): NodeProcessOptions {
  const paths = devnetPaths(directory);
  const kept = Object.entries(env).filter(([variable]) => !variable.startsWith("TIMECOIN_"));
  return {
    name,
    logPath: paths.log(name),
    args: [...memoryFlags(env), timedEntry, "run", "--config", paths.config(name)],
    env: {
      NODE_COMPILE_CACHE: compileCacheDirectory(env),
      ...Object.fromEntries(kept),
      ...variables,
    },
  };
}

export const nodeStarter =
  (directory: string, options: StarterOptions, flags: readonly string[] = []) =>
  (name: string): NodeProcess => {
    const command = nodeCommand(directory, name, options);
    return startNode({ ...command, args: [...flags, ...command.args] });
  };

/** The first process of each node is held until its `release()`. */
export function heldStarter(
  directory: string,
  { nodes }: DevnetPlan,
  options: StarterOptions,
): (name: string) => NodeProcess {
  const started = new Set<string>();
  return (name) => {
    const env = { ...options.env, [HELD_VARIABLE]: started.has(name) ? "0" : "1" };
    started.add(name);
    return nodeStarter(directory, { ...options, env }, sharedMachineFlags(nodes.length))(name);
  };
}

export interface StopOptions {
  /** For each 25 nodes. */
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
  const limitMs = limitForAllMs(stopTimeoutMs, nodes.length);
  const seconds = limitMs / 1000;
  const tooSlow = `still running ${seconds} s after SIGTERM (DEVNET_STOP)`;
  const timer = setTimeout(() => kill(tooSlow), limitMs);
  const onNow = (): void => kill("stopped at once");
  stopNow.addEventListener("abort", onNow);
  if (stopNow.aborted) onNow();
  for (const node of nodes) if (node.isRunning()) node.kill("SIGTERM");
  await Promise.all(nodes.map(({ exited }) => exited));
  clearTimeout(timer);
  stopNow.removeEventListener("abort", onNow);
}
