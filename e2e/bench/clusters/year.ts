// ops.year: four pruning validators and an archive decide ten times their retention under payments, and then a fifth
// validator joins. A database frees space in steps, so the growth compares the largest size in each half of the run.

import { setTimeout as sleep } from "node:timers/promises";
import { waitFor } from "../../tools/wait-for.ts";
import type { Benchmark, Say, SmallRun } from "../benchmark.ts";
import { atLeast, atMost, below, check, exactly, type Figure, figure, timed } from "../figure.ts";
import { onCluster } from "../on-cluster.ts";
import { PayingNetwork, READY_MS } from "./paying-network.ts";

const VALIDATORS = ["val-0", "val-1", "val-2", "val-3"];
const ARCHIVE = "archive-0";
const SAMPLE_MS = 3_000;
/** An idle chain decides ten blocks a second. */
const LEAST_BLOCKS_PER_SEC = 5;

/** By member: the most bytes that its data took in the first half, and in the second. */
type Peaks = ReadonlyMap<string, readonly [number, number]>;

async function peaksUpTo({ gateway }: PayingNetwork, lastHeight: number, say: Say): Promise<Peaks> {
  const peaks = new Map(
    [...VALIDATORS, ARCHIVE].map((name): [string, [number, number]] => [name, [0, 0]]),
  );
  const deadlineMs = performance.now() + (1_000 * lastHeight) / LEAST_BLOCKS_PER_SEC;
  for (let round = 0, lowest = 0; lowest < lastHeight; round++) {
    if (performance.now() > deadlineMs) throw new Error(`the chain has only ${lowest} blocks`);
    await sleep(SAMPLE_MS);
    const samples = await Promise.all(
      [...peaks].map(async ([member, peak]) => {
        const { height = 0, disk } = (await gateway.status(`demo-${member}-0`)) ?? {};
        const half = height <= lastHeight / 2 ? 0 : 1;
        peak[half] = Math.max(peak[half], disk?.usedBytes ?? 0);
        return { height, text: `${member} ${Math.round((disk?.usedBytes ?? 0) / 1024)} KiB` };
      }),
    );
    lowest = Math.min(...samples.map(({ height }) => height));
    if (round % 10 !== 0) continue;
    const { store } = (await gateway.status("demo-val-0-0")) ?? {};
    const kept = `val-0 keeps blocks from ${store?.baseHeight}`;
    say(`height ${lowest}: ${samples.map(({ text }) => text).join(", ")}; ${kept}`);
  }
  return peaks;
}

function growthFigure(peaks: Peaks, members: readonly string[]): Figure {
  const percents = members.map((member) => {
    const [first = 0, second = 0] = peaks.get(member) ?? [];
    return first === 0 || second === 0 ? Number.NaN : 100 * (second / first - 1);
  });
  return timed(
    "largest growth of a disk in the second half",
    Math.max(...percents),
    below(10),
    "%",
  );
}

/** From the change of the spec to the newcomer's first signature. */
async function addValidator({ handle, gateway }: PayingNetwork, say: Say) {
  let lastStep = "";
  const startMs = performance.now();
  await handle.patch({ validators: { replicas: 5 } });
  await waitFor("val-4 signs", READY_MS, async () => {
    const now = await gateway.status("demo-val-4-0");
    const waiting = now?.sync.joining ?? `height ${now?.height}`;
    const step = now?.self.validator
      ? "it votes"
      : (now?.sync.joining ?? now?.sync.state ?? "no response");
    const seconds = Math.round((performance.now() - startMs) / 1_000);
    if (step !== lastStep) say(`after ${seconds} s, val-4 at height ${now?.height ?? 0}: ${step}`);
    lastStep = step;
    return now !== undefined && now.self.lastSignedHeight > 0 ? { done: undefined } : { waiting };
  });
  const seconds = (performance.now() - startMs) / 1_000;
  const log = await handle.kube.run(["logs", "demo-val-4-0"]);
  return { seconds, isBySnapshot: log.stdout.includes("joined by snapshot") };
}

function measure(say: Say, retainBlocks: number): Promise<SmallRun> {
  return onCluster("year", async (kube, product) => {
    using network = await PayingNetwork.start(kube, product, {
      retainBlocks,
      storage: { size: "1Gi", retainBlocks },
      spec: {
        fullNodes: [{ name: "archive", replicas: 1, archive: true }],
        expose: { rpc: { servedBy: "Groups", groups: ["archive"] } },
      },
    });
    const mostSeconds = (10 * retainBlocks) / LEAST_BLOCKS_PER_SEC + READY_MS / 1_000;
    const { result, payments } = await network.payDuring(mostSeconds, async () => ({
      peaks: await peaksUpTo(network, 10 * retainBlocks, say),
      newcomer: await addValidator(network, say),
    }));
    const { peaks, newcomer } = result;
    const archive = await network.gateway.status(`demo-${ARCHIVE}-0`);
    return {
      figures: [
        figure("blocks", archive?.height ?? Number.NaN, atLeast(10 * retainBlocks)),
        figure("final payments", payments.final, atLeast(1)),
        figure("lost payments", payments.lost, exactly(0)),
        growthFigure(peaks, VALIDATORS),
        timed("until the fifth validator signs", newcomer.seconds, atMost(60), "s"),
        check("it started from a snapshot", newcomer.isBySnapshot),
        check("the archive has every block", archive?.store?.baseHeight === 1),
      ],
      control: {
        fault: "the archive, which does not prune",
        figure: growthFigure(peaks, [ARCHIVE]),
      },
    };
  });
}

export const YEAR_BENCHMARK: Benchmark = {
  name: "ops.year",
  target:
    "pruning disks grow by under 10 % in the second half; a fifth validator signs within 60 s",
  what: "four pruning validators and an archive on kind, through ten times a retention of 1,200 blocks, under payments",
  measure: (say) => measure(say, 1_200),
  small: (say) => measure(say, 300),
};
