// Converts a fault of an experiment to the form of the admin API: durations in milliseconds, peers by id. Pure.

import type { Fault as NodeFault } from "./fault-spec.ts";
import type { Member } from "./member.ts";
import { cutOff, type Hit } from "./prediction.ts";
import { latencyRules } from "./regions.ts";

/** The faults to send to one target; empty if the fault is injected from outside the node. */
export function nodeFaultsOf(
  hit: Hit,
  target: Member,
  all: readonly Member[],
): readonly NodeFault[] {
  const { network, latency, partition, byzantine, clock, disk, dns, stress } = hit.fault;
  if (dns !== undefined) return [{ dns }];
  if (stress !== undefined) return [{ stress }];
  if (byzantine !== undefined) return [{ byzantine }];
  if (clock !== undefined) return [{ clock: { skewMs: clock.skew } }];
  if (disk !== undefined) return [{ disk: { action: disk.action, delayMs: disk.delay } }];
  if (latency !== undefined)
    return latencyRules(latency, target, all).map((rule) => ({ network: rule }));
  if (network !== undefined) {
    const { delay: delayMs, jitter: jitterMs, ...rest } = network;
    return [{ network: { delayMs, jitterMs, ...rest } }];
  }
  if (partition === undefined) return [];
  const peers = cutOff(hit, target, all).map(({ nodeId }) => nodeId);
  return peers.length === 0 ? [] : [{ partition: { peers, direction: partition.direction } }];
}
