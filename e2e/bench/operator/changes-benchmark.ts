// operator.changes: how changes of the spec affect a chain under load. Each has a new network: a rollout of a new image,
// `kubectl scale` up and down, and rollouts of an image that crashes and of one that slows finality.

import { loadVariant } from "../../tools/network/image-variants.ts";
import { NetworkHandle } from "../../tools/network/network-handle.ts";
import { smallNetwork } from "../../tools/network/small-network.ts";
import type { Benchmark, Say, SmallRun } from "../benchmark.ts";
import { below, check, exactly, figure, timed } from "../figure.ts";
import { onCluster } from "../on-cluster.ts";
import { Payer } from "../stress/stress-network.ts";
import { CHANGE_MS, changeUnderLoad, type LoadFigures } from "./under-load.ts";
import { gapFigure } from "./workers.ts";

/** Validators, payments per second, and the block interval. */
type Load = readonly [replicas: number, txPerSec: number, blockInterval: string];

interface Size {
  readonly rollout: Load;
  readonly scale: Load;
  readonly scaledTo: number;
}

/** Waits until the operator is idle after `act`. Returns its reason, and how many remaining pods have restarted. */
async function change(network: NetworkHandle, act: () => Promise<unknown>, say: Say) {
  const before = await network.lives();
  await act();
  const { reason, message } = await network.waitForRest(CHANGE_MS);
  say(`${network.name}: ${reason}: ${message}`);
  const after = Object.entries(await network.lives());
  const restarts = after.filter(([name, life]) => (before[name] ?? life) !== life).length;
  return { reason, restarts, pods: after.length };
}

/** How many validators the image has replaced; 0 unless the operator ends with `wanted`. */
async function give(network: NetworkHandle, tag: string, wanted: string, say: Say) {
  const { reason, restarts } = await change(network, () => network.patch({ image: { tag } }), say);
  return reason === wanted ? restarts : 0;
}

async function scalesAlone(network: NetworkHandle, replicas: number, say: Say): Promise<boolean> {
  const scale = () => network.kube.run(["scale", `tcn/${network.name}`, `--replicas=${replicas}`]);
  const { pods, restarts } = await change(network, scale, say);
  return pods === replicas && restarts === 0;
}

const measure = (say: Say, size: Size): Promise<SmallRun> =>
  onCluster("under-load", async (kube, product) => {
    const loads: LoadFigures[] = [];
    const results = { replaced: 0, unchanged: NaN, scaled: 0, crashing: 0, slow: 0 };
    const underLoad = async (load: Load, act: (network: NetworkHandle) => Promise<void>) => {
      const [replicas, txPerSec, blockInterval] = load;
      const [network, payer] = [new NetworkHandle(kube, `demo-${loads.length}`), new Payer()];
      const create = { allocations: payer.allocations, blockInterval };
      const chain = { id: network.name, profile: "Devnet", genesis: { create } };
      const spec = { chain, validators: { replicas }, upgrade: { observe: "15s" } };
      await kube.apply(smallNetwork(network.name, product, spec));
      await network.waitForCondition("Ready", "True", CHANGE_MS);
      loads.push(await changeUnderLoad(network, { payer, txPerSec }, () => act(network)));
      await network.delete();
    };
    const next = await loadVariant(kube.cluster, "next");
    const crashing = await loadVariant(kube.cluster, "crashing");
    const slow = await loadVariant(kube.cluster, "slow");
    await underLoad(size.rollout, async (network) => {
      results.replaced = await give(network, next, "Complete", say);
      results.unchanged = await give(network, next, "Complete", say);
    });
    await underLoad(size.scale, async (network) => {
      for (const replicas of [size.scaledTo, size.scale[0]])
        results.scaled += Number(await scalesAlone(network, replicas, say));
    });
    await underLoad([4, 10, "50ms"], async (network) => {
      results.crashing = await give(network, crashing, "RolledBack", say);
      results.slow = await give(network, slow, "RolledBack", say);
    });
    const replaced = (count: number) =>
      figure("validators that got the new image", count, exactly(size.rollout[0]));
    const lost = loads.reduce((sum, load) => sum + load.lost, 0);
    const refused = Math.max(...loads.map((load) => (100 * load.refused) / load.sent));
    const slowestMs = loads[0]?.slowestMs ?? NaN;
    return {
      figures: [
        replaced(results.replaced),
        check("scaling restarted no other member", results.scaled === 2),
        figure("members reached by the crashing image", results.crashing, exactly(1)),
        // On a loaded machine its delay disappears in the noise.
        timed("members reached by the slow image", results.slow, exactly(1)),
        figure("lost payments", lost, exactly(0)),
        timed("refused payments", refused, below(10), "%"),
        gapFigure(3, ...loads.map((load) => load.longestIntervalMs / 1_000)),
        timed("slowest payment in the rollout", slowestMs / 1_000, below(5), "s"),
      ],
      control: { fault: "the same image again", figure: replaced(results.unchanged) },
    };
  });

export const CHANGES_BENCHMARK: Benchmark = {
  name: "operator.changes",
  aliases: ["operator.rollout", "operator.scale", "operator.bad-image"],
  target:
    "no payment lost, no gap over 3 s, no other member restarted; a bad image reaches one member and is rolled back",
  what: "a new image for 7 validators at 100 payments per second; 4 to 10 and back at 50; two bad images at 10",
  measure: (say) =>
    measure(say, { rollout: [7, 100, "500ms"], scale: [4, 50, "500ms"], scaledTo: 10 }),
  small: (say) => measure(say, { rollout: [4, 10, "500ms"], scale: [4, 10, "500ms"], scaledTo: 5 }),
};
