// Where the pods of a kind cluster reach a server that runs on this machine.

import { docker } from "../docker.ts";

/** This machine's address on the bridge of the kind nodes, which only they and this machine reach. */
export async function bridgeAddress(clusterName: string): Promise<string> {
  const format = "--format={{range .NetworkSettings.Networks}}{{.Gateway}}{{end}}";
  const inspect = ["inspect", format, `${clusterName}-control-plane`];
  return (await docker(inspect, { timeoutMs: 60_000 })).stdout.trim();
}
