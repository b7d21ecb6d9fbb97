// After a node's container restarts, the node still shows Ready for up to 40 seconds even if it is dead, and the
// scheduler and controllers wait for the leases of their previous processes to expire. Lease renewals show
// what is really running: a kubelet renews its lease every ten seconds, and a leader every two.
import { type KubectlTarget, kubectl } from "../kubectl.ts";

/** Were `count` leases renewed after `since`? `text` holds their renewal times. */
export function areRenewed(text: string, since: Date, count: number): boolean {
  const times = text.split(/\s+/).filter((time) => time !== "");
  return times.length >= count && times.every((time) => Date.parse(time) > since.getTime());
}

/** kubectl arguments that select leases, and how many are expected. */
interface LeaseQuery {
  readonly args: readonly string[];
  readonly count: number;
}

/** Have every node, the scheduler and the controllers renewed their leases after `since`? */
export async function haveHeartbeats(
  target: KubectlTarget,
  since: Date,
  nodes: number,
): Promise<boolean> {
  const leaders = ["kube-scheduler", "kube-controller-manager"];
  const queries: readonly LeaseQuery[] = [
    { args: ["-n", "kube-node-lease", "get", "leases"], count: nodes },
    { args: ["-n", "kube-system", "get", "leases", ...leaders], count: leaders.length },
  ];
  for (const query of queries) if (!(await isRenewed(target, since, query))) return false;
  return true;
}

async function isRenewed(target: KubectlTarget, since: Date, query: LeaseQuery): Promise<boolean> {
  const times = "jsonpath={.items[*].spec.renewTime}";
  const result = await kubectl(target, [...query.args, "-o", times], {
    timeoutMs: 20_000,
    allowFailure: true,
  });
  return result.exitCode === 0 && areRenewed(result.stdout, since, query.count);
}
