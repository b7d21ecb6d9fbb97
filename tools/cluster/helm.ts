// Runs Helm in one namespace, with an explicit kubeconfig and context.
import { type RunOptions, type RunResult, run } from "../programs/run-command.ts";
import type { Cluster } from "./cluster.ts";

export function helm(
  { cluster, namespace }: { readonly cluster: Cluster; readonly namespace: string },
  args: readonly string[],
  options: Partial<RunOptions> = {},
): Promise<RunResult> {
  const target = ["--kubeconfig", cluster.kubeconfigPath, "--kube-context", cluster.context];
  const all = [...args, ...target, "--namespace", namespace];
  return run(cluster.helmPath, all, { timeoutMs: 600_000, ...options });
}
