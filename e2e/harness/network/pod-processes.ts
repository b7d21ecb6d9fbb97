// Kills the processes of pods with SIGKILL from outside, as a crash would: no signal handler runs, and
// there is no drain or eviction. Works on kind, whose nodes are containers of the local engine.

import { docker } from "../../../tools/cluster/docker.ts";
import type { KubeAccess, KubeJson } from "../../../tools/network/kube-access.ts";

/** Finds the pods' processes by the cgroups that the kubelet named after their UIDs, then kills all at once. */
const KILL_BY_UID = `
found=
for file in $(grep -lsE "$1" /proc/[0-9]*/cgroup); do
  dir=\${file%/cgroup}
  if read -r name 2>/dev/null < "$dir/comm" && [ "$name" != pause ]; then
    found="$found \${dir#/proc/}"
  fi
done
[ -z "$found" ] || kill -9 $found 2>/dev/null
echo $found | wc -w
`;

const nodeOf = ({ spec }: KubeJson): string => (spec as { nodeName: string }).nodeName;

/** Kills all containers of a pod except its pause container. Returns the number of processes killed. */
export const killPodProcesses = (kube: KubeAccess, pod: KubeJson): Promise<number> =>
  killAllProcesses(kube, [pod]);

/** The same for many pods, all at once on each node. */
export async function killAllProcesses(
  kube: KubeAccess,
  pods: readonly KubeJson[],
): Promise<number> {
  const counts = await Promise.all(
    [...Map.groupBy(pods, nodeOf)].map(async ([node, there]) => {
      const uids = there.map(({ metadata }) => metadata.uid);
      const pattern = uids.flatMap((uid) => [uid, uid.replaceAll("-", "_")]).join("|");
      const { stdout } = await docker(
        ["exec", node, "bash", "-c", KILL_BY_UID, "kill-pods", pattern],
        { timeoutMs: 60_000 },
      );
      const killed = Number(stdout.trim());
      if (killed >= there.length) return killed;
      const names = there.map(({ metadata }) => metadata.name).join(", ");
      throw new Error(`${killed} processes of ${kube.namespace}/${names} were found on ${node}`);
    }),
  );
  return counts.reduce((sum, count) => sum + count, 0);
}
