// Measures four daemons under attack by untrusted peers: block intervals, probe latency, memory, bans, and whether a
// validator that restarts meanwhile signs again.

import { setTimeout as sleep } from "node:timers/promises";
import { opsUrlOf } from "@timecoin/node/devnet/devnet-plan";
import { genesisHashOf } from "@timecoin/protocol/genesis";
import { isInRange, parseIp, parseIpRange } from "@timecoin/protocol/types/ip-range";
import { readKeyFile } from "@timecoin/runtime/local-files";
import { metricSum } from "@timecoin/runtime/pure/prometheus-text";
import { quantile } from "@timecoin/runtime/pure/quantile";
import { type LocalNetwork, type LocalNode, topHeight } from "../local-network.ts";
import { Payments } from "../payments.ts";
import { startAttack } from "./attackers.ts";
import type { Attack, Victim } from "./linked-attackers.ts";

const SIGNS_MS = 60_000;
const PROBE_EVERY_MS = 200;
const PROBE_TIMEOUT_MS = 10_000;
const PAY_EVERY_MS = 200;

interface Observation {
  readonly intervalP99Ms: number;
  readonly blocks: number;
  readonly slowestProbeMs: number;
  readonly residentMiB: number;
  /** CPU time of the first node, per second. */
  readonly cpuMsPerSec: number;
}

export interface AttackReport extends Observation {
  readonly attack: string;
  /** By the nodes that are not restarted: bans of node ids and ranges. */
  readonly bans: number;
  /** Bans on any node that are active at the end and exclude a validator. */
  readonly bansOfValidators: readonly string[];
  /** From the start of a killed validator until it had signed; Infinity if it never did. */
  readonly signedAgainMs: number;
  /** Payments that became final meanwhile, and those that did not in their time. */
  readonly paid: number;
  readonly notPaid: number;
}

interface Round {
  readonly attacks: readonly Attack[];
  readonly forMs: number;
  readonly priority: number;
}

/** The network as the attackers see it. */
export function victimOf(network: LocalNetwork, fullBlocks: Victim["fullBlocks"]): Victim {
  const { chainId, allocations } = network.genesis;
  const genesisHash = genesisHashOf(network.genesis);
  const targets = network.nodes.map((node) => {
    const { host, p2pPort } = node.plan;
    return { nodeId: network.nodeIdOf(node), host, port: p2pPort, chainId, genesisHash };
  });
  const owner = readKeyFile(network.paths.accountKey("account-2")).publicKey;
  // The second half is that of the second account.
  const half = allocations.length / 2;
  const coins = Array.from({ length: half }, (_, i) => ({ index: half + i, owner }));
  return { targets, coins, fullBlocks };
}

/** Observes the network for a while. */
async function observe(network: LocalNetwork, forMs: number): Promise<Observation> {
  const from = await network.node(0).height();
  const endMs = performance.now() + forMs;
  const cpuBeforeMs = network.node(0).cpuMs();
  let slowestProbeMs = 0;
  let residentMiB = 0;
  const probing = network.nodes.map(async (node) => {
    while (performance.now() < endMs) {
      slowestProbeMs = Math.max(slowestProbeMs, await probeMs(node));
      residentMiB = Math.max(residentMiB, node.residentMiB());
      await sleep(PROBE_EVERY_MS);
    }
  });
  await Promise.all(probing);
  const cpuMsPerSec = (network.node(0).cpuMs() - cpuBeforeMs) / (forMs / 1_000);
  const times: number[] = [];
  const to = await network.node(0).height();
  for (let height = from; height <= to; height++)
    times.push((await network.node(0).rpc<{ timeMs: number }>("getblock", [height])).timeMs);
  const intervals = times.slice(1).map((timeMs, i) => timeMs - (times[i] ?? 0));
  const intervalP99Ms = intervals.length === 0 ? forMs : quantile(intervals, 0.99);
  return { intervalP99Ms, blocks: intervals.length, slowestProbeMs, residentMiB, cpuMsPerSec };
}

/** Observes the network under attacks, which may be none. After a third of the time the last validator is restarted. */
export async function underAttack(
  network: LocalNetwork,
  victim: Victim,
  { attacks, forMs, priority }: Round,
): Promise<AttackReport> {
  const bansBefore = await bansOf(network);
  await using _attack = await startAttack(attacks, victim, priority);
  await using payments = new Payments(network, () => [network.node(0)], PAY_EVERY_MS);
  const [observation, signedAgainMs] = await Promise.all([
    observe(network, forMs),
    sleep(forMs / 3).then(() => restart(network)),
  ]);
  return {
    attack: attacks.map(({ name }) => name).join(" + ") || "left alone",
    ...observation,
    bans: (await bansOf(network)) - bansBefore,
    bansOfValidators: await bansOfValidators(network, victim),
    signedAgainMs,
    paid: payments.final,
    notPaid: payments.failed,
  };
}

/** Excludes the last node, which loses its counters when it restarts. */
async function bansOf({ nodes }: LocalNetwork): Promise<number> {
  const texts = await Promise.all(nodes.slice(0, -1).map((node) => node.metrics()));
  return metricSum(texts.join("\n"), "timecoin_p2p_bans_total");
}

/** Node ids of validators, and ranges with an address of one. Each ban lasts a minute or more, as long as an attack. */
async function bansOfValidators(
  { nodes }: LocalNetwork,
  { targets }: Victim,
): Promise<readonly string[]> {
  const lists = nodes.map((node) => node.rpc<readonly { target: string }[]>("listbanned"));
  const keepsOut = (target: string): boolean => {
    const range = parseIpRange(target);
    return targets.some(
      ({ nodeId, host }) =>
        nodeId === target || (range !== undefined && isInRange(parseIp(host) ?? [], range)),
    );
  };
  return (await Promise.all(lists))
    .flat()
    .flatMap(({ target }) => (keepsOut(target) ? target : []));
}

async function restart(network: LocalNetwork): Promise<number> {
  const node = network.node(network.nodes.length - 1);
  await node.end("SIGKILL");
  const from = await topHeight(network.nodes);
  const startMs = performance.now();
  node.start();
  return await node.waitForSignature(from, SIGNS_MS).then(
    () => performance.now() - startMs,
    () => Infinity,
  );
}

async function probeMs(node: LocalNode): Promise<number> {
  const startMs = performance.now();
  try {
    const signal = AbortSignal.timeout(PROBE_TIMEOUT_MS);
    await (await fetch(`${opsUrlOf(node.plan)}/livez`, { signal })).text();
  } catch (error) {
    // The one that is being restarted does not listen.
    if (!(error instanceof DOMException)) return 0;
  }
  return performance.now() - startMs;
}
