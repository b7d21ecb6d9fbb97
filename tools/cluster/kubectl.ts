// Runs kubectl with an explicit kubeconfig and context, never the user's current one.
import { type RunOptions, type RunResult, run } from "../programs/run-command.ts";

export interface KubectlTarget {
  readonly kubectlPath: string;
  readonly kubeconfigPath: string;
  readonly context: string;
}

export async function kubectl(
  target: KubectlTarget,
  args: readonly string[],
  options: RunOptions,
): Promise<RunResult> {
  const flags = ["--kubeconfig", target.kubeconfigPath, "--context", target.context];
  return await run(target.kubectlPath, [...flags, ...args], options);
}
