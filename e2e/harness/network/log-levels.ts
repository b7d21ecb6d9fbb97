// Runs `kubectl timecoin log-level` as a user does, and reads from the pods' own logs what it did.

import type { KubeAccess } from "../../../tools/network/kube-access.ts";
import { programPath } from "../../../tools/programs/program-path.ts";
import { run } from "../../../tools/programs/run-command.ts";

const SET = "log level port: log level";
const ENDED = "the temporary log level has ended";

export interface LogLine {
  readonly level: string;
  readonly message: string;
}

/** Returns its output. Throws unless every pod was changed. */
export async function runLogLevel(
  { cluster, namespace }: KubeAccess,
  args: readonly string[],
): Promise<string> {
  const plugin = programPath("kubectl-timecoin");
  const { kubeconfigPath, context, kubectlPath } = cluster;
  const target = [
    `--kubeconfig=${kubeconfigPath}`,
    `--context=${context}`,
    `--namespace=${namespace}`,
  ];
  const options = { env: { KUBECTL: kubectlPath }, timeoutMs: 120_000 };
  return (await run(process.execPath, [plugin, "log-level", ...args, ...target], options)).stdout;
}

/** The log of each member of a network, by the name of its pod. */
export async function memberLogs(
  kube: KubeAccess,
  network: string,
): Promise<ReadonlyMap<string, readonly LogLine[]>> {
  const selector = `--selector=timecoin.dev/network=${network},timecoin.dev/member`;
  const { stdout } = await kube.run(["logs", selector, "--prefix", "--tail=-1"]);
  const logs = new Map<string, LogLine[]>();
  for (const [, pod = "", line = ""] of stdout.matchAll(/^\[pod\/([^/]+)\/timed\] (\{.*\})$/gm)) {
    const lines = logs.get(pod) ?? [];
    lines.push(JSON.parse(line) as LogLine);
    logs.set(pod, lines);
  }
  return logs;
}

export const isDebug = ({ level }: LogLine): boolean => level === "debug";

/** The lines since the end of the latest temporary level; undefined if one has been set since, or none has ended. */
export function sinceReturn(lines: readonly LogLine[]): readonly LogLine[] | undefined {
  const end = lines.findLastIndex(({ message }) => message === ENDED);
  const later = lines.slice(end + 1);
  const isSetAgain = later.some(({ message }) => message === SET);
  return end === -1 || isSetAgain ? undefined : later;
}
