// The engine keeps the port of this machine on which a cluster's API server is reached, also while the cluster
// stands still. Whoever takes that port meanwhile keeps the cluster from starting again. Pure; called by
// kind-cluster.ts.
import { ToolingError } from "../../coded-error.ts";

/** The address of this machine that the engine could not have, by its own words; undefined where that is not why. */
export function takenAddress(words: string): string | undefined {
  if (!/already in use|already allocated/.test(words)) return undefined;
  return /\b((?:\d{1,3}\.){3}\d{1,3}:\d{1,5})\b/.exec(words)?.[1];
}

export function portTaken(cluster: string, address: string): ToolingError {
  const port = address.slice(address.lastIndexOf(":") + 1);
  return new ToolingError({
    code: "CLUSTER_PORT_TAKEN",
    thing: `port ${address}`,
    place: `the kind cluster ${cluster}`,
    reason: "the cluster is reached there, and another program has taken the port since",
    action: `End that program (\`ss -ltnp 'sport = :${port}'\` names it), then run the same command again. Or \`npm run down\` removes the cluster with all that is in it, and a new one takes another port.`,
  });
}
