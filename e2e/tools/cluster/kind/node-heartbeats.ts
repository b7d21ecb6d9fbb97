// After a node's container restarts, the node still shows Ready for up to 40 seconds even if it is dead, and the
// scheduler and controllers wait for the leases of their previous processes to expire. Lease renewals show
// what is really running: a kubelet renews its lease every ten seconds, and a leader every two.
import { setTimeout as delay } from "node:timers/promises";
import { type KubectlTarget, kubectl } from "../kubectl.ts";

const limitMs = 120_000;
const pollMs = 500;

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

/**
 * Waits until every node, the scheduler and the controllers have renewed their leases after
 * `since`; returns false on timeout.
 */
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
  const deadlineMs = performance.now() + limitMs;
  for (const query of queries) {
    while (!(await isRenewed(target, since, query))) {
      if (performance.now() > deadlineMs) return false;
      await delay(pollMs);
    }
  }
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
