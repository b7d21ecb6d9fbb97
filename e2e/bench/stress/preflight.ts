// Checks before the start that a cluster has the capacity for the members. Without it, pods would hang minutes later,
// with no clear reason. Pure, except for `capacityOf`.

import { docker } from "../../../tools/cluster/docker.ts";
import type { KubeAccess, KubeJson } from "../../../tools/network/kube-access.ts";
import { ToolingError } from "../../../tools/programs/coded-error.ts";
import { FULL_PACE_VALIDATORS, type Members } from "./targets.ts";

export interface Capacity {
  /** How many more pods the nodes accept. */
  readonly pods: number;
  /** The resources of the machine behind the nodes; undefined if they cannot be read. */
  readonly machine?: {
    readonly cores: number;
    readonly memoryMiB: number;
    readonly inotifyInstances: number;
    readonly openFiles: number;
  };
}

/** Of a member with its container and its share of the kubelet's work, under load. */
const MEMBER_MIB = 170;
/** The shim of a container watches its memory, and systemd its group. */
const MEMBER_INOTIFY = 2;
const SYSTEM_INOTIFY = 100;
/** Links to all others, the store, and what the shim holds. */
const MEMBER_FILES = 300;
const VALIDATORS_OF_CORE = 25;

/** What is missing for these members, each as a sentence; without it they do not start. */
export function lacksOf({ pods, machine }: Capacity, { validators, fullNodes }: Members): string[] {
  const members = validators + fullNodes;
  const needs = [
    { what: "free pod slots", has: pods, needs: members },
    ...(machine === undefined
      ? []
      : [
          { what: "MiB of free memory", has: machine.memoryMiB, needs: members * MEMBER_MIB },
          {
            what: "inotify instances (sysctl fs.inotify.max_user_instances)",
            has: machine.inotifyInstances,
            needs: SYSTEM_INOTIFY + members * MEMBER_INOTIFY,
          },
          {
            what: "open files (sysctl fs.file-max)",
            has: machine.openFiles,
            needs: members * MEMBER_FILES,
          },
        ]),
  ];
  return needs
    .filter((each) => each.has < each.needs)
    .map((each) => `${each.needs} ${each.what} are needed, and there are ${each.has}`);
}

/** A warning if the members will run slowly. */
export function warningOf({ machine }: Capacity, { validators }: Members): string | undefined {
  const cores = Math.ceil(Math.min(validators, FULL_PACE_VALIDATORS) / VALIDATORS_OF_CORE);
  if (machine === undefined || machine.cores >= cores) return undefined;
  return `${validators} validators keep about ${cores} cores busy, and there are ${machine.cores}: blocks will come late`;
}

/** Throws STRESS_MACHINE if the members would not start. */
export function requireCapacity(capacity: Capacity, members: Members): void {
  const lacks = lacksOf(capacity, members);
  if (lacks.length === 0) return;
  throw new ToolingError({
    code: "STRESS_MACHINE",
    thing: `${members.validators + members.fullNodes} members`,
    place: "this cluster",
    reason: lacks.join("; "),
  });
}

/** The figures of a node's /proc, as `capacityOf` reads them. */
export function machineOf(text: string): NonNullable<Capacity["machine"]> {
  const [cores = 0, memoryKiB = 0, inotifyInstances = 0, openFiles = 0] = text
    .trim()
    .split(/\s+/)
    .map(Number);
  return { cores, memoryMiB: Math.floor(memoryKiB / 1_024), inotifyInstances, openFiles };
}

const PROC = `
nproc
awk '/^MemAvailable/ {print $2}' /proc/meminfo
cat /proc/sys/fs/inotify/max_user_instances /proc/sys/fs/file-max
`;

const allocatablePods = ({ status }: KubeJson): number =>
  Number(((status?.["allocatable"] ?? {}) as { pods?: string }).pods ?? 0);

export async function capacityOf(kube: KubeAccess): Promise<Capacity> {
  const nodes = await kube.list("nodes");
  const running = JSON.parse((await kube.run(["get", "pods", "-A", "-o", "json"])).stdout) as {
    readonly items: readonly unknown[];
  };
  const slots = nodes.reduce((sum, node) => sum + allocatablePods(node), 0);
  const pods = slots - running.items.length;
  const [first] = nodes;
  if (!kube.cluster.isKind || first === undefined) return { pods };
  const { stdout } = await docker(["exec", first.metadata.name, "sh", "-c", PROC], {
    timeoutMs: 30_000,
  });
  return { pods, machine: machineOf(stdout) };
}
