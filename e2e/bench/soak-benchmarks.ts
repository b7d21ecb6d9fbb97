// net.soak: the heap and external memory of the largest of four daemons after a forced collection, as blocks go by at
// the fastest interval under payments. The growth is the slope of the line through the samples. For hours instead of
// blocks: `npm run soak -- --hours 8`.

import { parseArgs } from "node:util";
import { withRunningDaemons } from "../tools/processes/compiled-daemon.ts";
import { INSPECT_FLAGS, retainedMiB } from "../tools/processes/inspected-heap.ts";
import type { LocalNetwork } from "../tools/processes/local-network.ts";
import { Payments } from "../tools/processes/payments.ts";
import type { Benchmark, Say } from "./benchmark.ts";
import { total } from "./comparison/total.ts";
import { atLeast, below, describeFigure, type Figure, figure, timed } from "./figure.ts";

const PLAN = { validators: 4, emptyBlockIntervalMs: 10, minBlockMs: 10, nodeFlags: INSPECT_FLAGS };
const BLOCKS = 86_400;
const SAMPLE_BLOCKS = 2_000;
/** The first samples do not count, because caches fill. */
const WARM_SAMPLES = 5;
const PAYMENT_PAUSE_MS = 500;
const WAIT_MS = 600_000;

interface Sample {
  readonly height: number;
  readonly mib: number;
}

/** By least squares. It is not measured with fewer than two samples. */
function growthFigure(samples: readonly Sample[]): Figure {
  const mean = total(samples.map(({ height }) => height)) / samples.length;
  const spread = total(samples.map(({ height }) => (height - mean) ** 2));
  const slope = total(samples.map(({ height, mib }) => (height - mean) * mib)) / spread;
  return timed("growth in 10,000 blocks", 10_000 * slope, below(0.5), "MiB");
}

/** @param expression runs in each daemon first. */
async function sampleAt(
  network: LocalNetwork,
  height: number,
  expression?: string,
): Promise<Sample> {
  await network.node(0).waitForHeight(height, WAIT_MS);
  const sizes = await Promise.all(network.nodes.map((node) => retainedMiB(node, expression)));
  return { height, mib: Math.max(...sizes) };
}

async function soak(
  network: LocalNetwork,
  say: Say,
  step: number,
  isOver: (height: number) => boolean,
) {
  await using payments = new Payments(network, () => network.nodes, PAYMENT_PAUSE_MS);
  const samples: Sample[] = [];
  for (let height = step; !isOver(height - step); height += step) {
    const sample = await sampleAt(network, height);
    samples.push(sample);
    say(`height ${height}: ${sample.mib.toFixed(2)} MiB`);
  }
  await payments.stop();
  return {
    figures: [
      figure("payments final", payments.final, atLeast(1)),
      growthFigure(samples.slice(WARM_SAMPLES)),
    ],
  };
}

const measure = (say: Say, isOver: (height: number) => boolean) =>
  withRunningDaemons(PLAN, 1, (network) => soak(network, say, SAMPLE_BLOCKS, isOver));

export const SOAK_BENCHMARK: Benchmark = {
  name: "net.soak",
  target: "heap and external memory grow by under 0.5 MiB in 10,000 blocks",
  what: "four daemons over 86,400 blocks at the fastest interval, under payments",
  measure: (say, scale) => measure(say, (height) => height >= BLOCKS * scale),
  small: (say) =>
    withRunningDaemons(PLAN, 1, async (network) => {
      const measured = await soak(network, say, 5, (height) => height >= 5 * (WARM_SAMPLES + 2));
      const before = await sampleAt(network, await network.node(0).height());
      const { mib } = await sampleAt(
        network,
        before.height,
        "globalThis.leak = Buffer.alloc(32 << 20)",
      );
      // Spread over a whole run. Over a few blocks, mere warming up would miss the target too.
      const leaking = growthFigure([before, { height: before.height + BLOCKS, mib }]);
      return { ...measured, control: { fault: "a leak of 32 MiB", figure: leaking } };
    }),
};

if (import.meta.main) {
  const { values } = parseArgs({ options: { hours: { type: "string", default: "1" } } });
  const endMs = performance.now() + Number(values.hours) * 3_600_000;
  const { figures } = await measure(console.log, () => performance.now() >= endMs);
  console.log(figures.map(describeFigure).join("; "));
}
