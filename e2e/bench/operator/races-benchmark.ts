// operator.races: first three losses that need a person, at rest and during a rollout. Each must be reported, and is
// fixed by following the guide. Then disruptions of pods and workers: the chain must continue through each, and
// afterwards every validator must sign again without manual help.

import { setTimeout as delay } from "node:timers/promises";
import { followGuide } from "../../tools/network/guides.ts";
import type { Benchmark, Say, SmallRun } from "../benchmark.ts";
import { atMost, exactly, figure, timed } from "../figure.ts";
import { disruptions, freeze } from "./disruptions.ts";
import {
  gapFigure,
  onSpreadNetwork,
  rollOut,
  SETTLED_MS,
  type SpreadNetwork,
  secondsFor,
} from "./workers.ts";

const GAP_S = 10;
/** Gives a disruption time to take effect before recovery is checked. */
const BETWEEN_MS = 5_000;
const NO_NODE = JSON.stringify({ spec: { template: { spec: { nodeSelector: { no: "node" } } } } });

/** Each causes a loss and fixes it, and returns the seconds until the network reported it. */
function lossesOf(network: SpreadNetwork): readonly ((member: string) => Promise<number>)[] {
  const { kube } = network;
  const remove = async (object: string, type: string, reason: RegExp) =>
    await secondsFor(async () => {
      await kube.run(["annotate", object, "timecoin.dev/confirm-deletion=true"]);
      await kube.run(["delete", object, "--wait=false"]);
      await network.waitForReport(type, reason);
    });
  return [
    async (member) => {
      const took = await remove(`secret/demo-${member}-keys`, "Accepted", /^KeyMissing/);
      await followGuide(kube, "From a running pod", {
        page: "incidents/deleted-objects.md",
        member,
        timeoutMs: SETTLED_MS,
      });
      return took;
    },
    async (member) => {
      const took = await remove(`pvc/demo-${member}-data`, "DisruptionBlocked", /^DataAtRisk/);
      await followGuide(kube, "Keep the volume of a PVC that is being deleted", {
        page: "incidents/volumes.md",
        member,
        timeoutMs: SETTLED_MS,
      });
      return took;
    },
    async (member) => {
      await kube.run(["patch", `sts/demo-${member}`, "-p", NO_NODE]);
      const took = await remove(`pod/demo-${member}-0`, "Ready", /^MemberFailing/);
      await kube.run(["delete", `sts/demo-${member}`]);
      return took;
    },
  ];
}

async function slowestReport(network: SpreadNetwork, rolling: readonly boolean[]): Promise<number> {
  const times: number[] = [];
  for (const isRolling of rolling) {
    for (const lose of lossesOf(network)) {
      if (isRolling) await rollOut(network, `${52 + times.length}m`);
      // The loss hits a member that holds no permit.
      const permits = JSON.stringify((await network.object())?.status?.["disruptions"]);
      times.push(await lose(permits.includes("val-1") ? "val-3" : "val-1"));
      await network.waitUntilHealthy();
    }
  }
  return Math.max(...times);
}

const measure = (say: Say, share: number, rolling: readonly boolean[]): Promise<SmallRun> =>
  onSpreadNetwork("race-figures", async (network, product) => {
    const isKept = await network.rememberData();
    const reported = await slowestReport(network, rolling);
    const gaps: number[] = [];
    for (const [what, disrupt] of Object.entries(disruptions(share))) {
      const act = () => disrupt(network, product).then(() => delay(BETWEEN_MS * share));
      gaps.push(await network.gapDuring(act));
      say(`${what}: longest gap ${gaps.at(-1)} s`);
    }
    const figures = [
      figure("disruptions after which all validators sign", gaps.length, exactly(8)),
      gapFigure(GAP_S, ...gaps),
      timed("slowest report of a loss", reported, atMost(60), "s"),
      await isKept(),
    ];
    const frozen = await network.gapDuring(() => freeze(network, 2, 1_000 * (GAP_S + 2)));
    return {
      figures,
      control: { fault: "two validators frozen", figure: gapFigure(GAP_S, frozen) },
    };
  });

export const RACES_BENCHMARK: Benchmark = {
  name: "operator.races",
  target:
    "no gap over 10 s, and all validators sign after each; a lost key, claim or pod is reported within 60 s",
  what: "drain, rollout and restart at once; evictions, a frozen worker, a missing image, a quota, a sidecar",
  measure: (say, scale) => measure(say, scale, [false, true]),
  small: (say) => measure(say, 0.05, [false]),
};
