// `net.strangers`: what untrusted peers with fresh keys and a /16 of loopback addresses do to four daemons, each attack
// alone and all at once, compared with the same network left alone. In each round a validator is killed and restarted,
// and payments continue. At last a thousand peers compete for the links of a validator that has just restarted.

import { setTimeout as sleep } from "node:timers/promises";
import { startAttack } from "../../harness/processes/attacks/attackers.ts";
import { ATTACKS, SYBIL_ATTACK } from "../../harness/processes/attacks/attacks.ts";
import { fillBlocks } from "../../harness/processes/attacks/full-blocks.ts";
import type { Attack } from "../../harness/processes/attacks/linked-attackers.ts";
import {
  type AttackReport,
  underAttack,
  victimOf,
} from "../../harness/processes/attacks/under-attack.ts";
import { withRunningDaemons } from "../../harness/processes/compiled-daemon.ts";
import type { LocalNetwork } from "../../harness/processes/local-network.ts";
import type { Benchmark, Measurement, Say } from "../benchmark.ts";
import { total } from "../comparison/total.ts";
import { atLeast, below, exactly, figure, timed } from "../figure.ts";

interface Size {
  readonly rounds: readonly (readonly Attack[])[];
  readonly forMs: number;
  /** Real attackers have machines of their own. At the lowest priority, they take only the CPU that is left. */
  readonly priority: number;
}

/**
 * Provable misbehaviour ends in bans. Mere load does not, because an honest peer can cause it too
 * (docs/design/peers.md#work-budget).
 */
const ENDS_IN_BANS: ReadonlySet<string> = new Set([
  "bad transactions",
  "false ids",
  "unasked bodies",
  "heights that do not exist",
  "forged certificates",
]);

const withFour = <T>(use: (network: LocalNetwork) => Promise<T>): Promise<T> =>
  withRunningDaemons({ validators: 4 }, 5, use);

/** Returns the checks that fail. */
async function eclipse(
  network: LocalNetwork,
  { forMs, priority }: Size,
): Promise<readonly string[]> {
  const victim = victimOf(network, { from: 1, count: 0 });
  await using _attack = await startAttack([SYBIL_ATTACK], victim, priority);
  await sleep(forMs / 4);
  const node = network.node(0);
  await node.end("SIGKILL");
  node.start();
  await node.answer();
  await sleep(forMs / 2);
  const [{ peers, height }, other] = await Promise.all([node.answer(), network.node(1).answer()]);
  const isLinked = peers.validators >= other.validators.quorum && height >= other.height - 2;
  return isLinked
    ? []
    : [`eclipsed: ${peers.validators} links to validators, height ${height} of ${other.height}`];
}

async function attack(network: LocalNetwork, say: Say, { rounds, ...size }: Size) {
  const victim = victimOf(network, await fillBlocks(network));
  const reports: AttackReport[] = [];
  for (const attacks of [[], ...rounds]) {
    reports.push(await underAttack(network, victim, { attacks, ...size }));
    say(JSON.stringify(reports.at(-1)));
  }
  return reports;
}

async function measure(say: Say, size: Size): Promise<Measurement> {
  const [idle, ...reports] = await withFour((network) => attack(network, say, size));
  const failed = [
    ...reports.flatMap(({ attack: name, bans }) =>
      ENDS_IN_BANS.has(name) && bans === 0 ? `no ban for ${name}` : [],
    ),
    ...reports.flatMap(({ bansOfValidators }) => bansOfValidators.map((ban) => `${ban} is banned`)),
    ...(await withFour((network) => eclipse(network, size))),
  ];
  const worst = (
    of: "intervalP99Ms" | "signedAgainMs" | "slowestProbeMs" | "residentMiB",
  ): number => Math.max(...reports.map((report) => report[of]));
  return {
    figures: [
      figure("bans of attackers", total(reports.map(({ bans }) => bans)), atLeast(1)),
      figure("failed checks", failed.length, exactly(0)),
      timed(
        "p99 block interval, against no attack",
        worst("intervalP99Ms") / (idle?.intervalP99Ms ?? NaN),
        below(2),
        "times",
      ),
      timed("slowest restart until it signs", worst("signedAgainMs") / 1_000, below(10), "s"),
      timed("slowest liveness probe", worst("slowestProbeMs"), below(1_000), "ms"),
      timed("peak resident memory", worst("residentMiB"), below(300), "MiB"),
    ],
    detail: failed.join("; "),
  };
}

export const ATTACK_BENCHMARK: Benchmark = {
  name: "net.strangers",
  target:
    "blocks, restarts, probes and memory within bounds; provable misbehaviour is banned, and no validator is banned or eclipsed",
  what: "twelve attacks by untrusted peers on four daemons, 60 s each, and 1,000 sybils",
  measure: (say, scale) =>
    measure(say, {
      rounds: [...ATTACKS.map((one) => [one]), ATTACKS],
      forMs: 60_000 * scale,
      priority: 19,
    }),
};
