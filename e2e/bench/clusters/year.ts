// ops.year: four pruning validators and an archive decide ten times their retention under payments, and then a fifth
// validator joins. Each receiver spends its coin, so the number of unspent outputs is constant. A database frees space
// in steps, so the size at the end of each half is the mean over the quarter of the run before it.

import { setTimeout as sleep } from "node:timers/promises";
import { waitFor } from "../../tools/wait-for.ts";
import type { Benchmark, Say, SmallRun } from "../benchmark.ts";
import { wholeCoinPaymentMaker } from "../comparison/signed-payments.ts";
import { total } from "../comparison/total.ts";
import { atLeast, atMost, below, check, exactly, type Figure, figure, timed } from "../figure.ts";
import { onCluster } from "../on-cluster.ts";
import { PayingNetwork, READY_MS } from "./paying-network.ts";

const VALIDATORS = ["val-0", "val-1", "val-2", "val-3"];
const ARCHIVE = "archive-0";
const SAMPLE_MS = 3_000;
/** An idle chain decides ten blocks a second. */
const LEAST_BLOCKS_PER_SEC = 5;
/** Each validator gets one output for its rewards. */
const REWARD_OUTPUTS = VALIDATORS.length;

interface DiskSample {
  readonly member: string;
  /** Of the run's blocks, from 1. */
  readonly quarter: number;
  readonly usedBytes: number;
}

async function sizesUpTo(
  { gateway }: PayingNetwork,
  lastHeight: number,
  say: Say,
): Promise<DiskSample[]> {
  const sizes: DiskSample[] = [];
  const deadlineMs = performance.now() + (1_000 * lastHeight) / LEAST_BLOCKS_PER_SEC;
  for (let round = 0, lowest = 0; lowest < lastHeight; round++) {
    if (performance.now() > deadlineMs) throw new Error(`the chain has only ${lowest} blocks`);
    await sleep(SAMPLE_MS);
    const samples = await Promise.all(
      [...VALIDATORS, ARCHIVE].map(async (member) => {
        const { height = 0, disk } = (await gateway.status(`demo-${member}-0`)) ?? {};
        const quarter = Math.ceil((4 * height) / lastHeight);
        if (disk !== undefined) sizes.push({ member, quarter, usedBytes: disk.usedBytes });
        return { height, text: `${member} ${Math.round((disk?.usedBytes ?? 0) / 1024)} KiB` };
      }),
    );
    lowest = Math.min(...samples.map(({ height }) => height));
    if (round % 10 !== 0) continue;
    const { store } = (await gateway.status("demo-val-0-0")) ?? {};
    const kept = `val-0 keeps blocks from ${store?.baseHeight}`;
    say(`height ${lowest}: ${samples.map(({ text }) => text).join(", ")}; ${kept}`);
  }
  return sizes;
}

function growthFigure(sizes: readonly DiskSample[], members: readonly string[]): Figure {
  const meanOf = (member: string, quarter: number): number => {
    const chosen = sizes.filter((one) => one.member === member && one.quarter === quarter);
    return total(chosen.map(({ usedBytes }) => usedBytes)) / chosen.length;
  };
  const percents = members.map((member) => 100 * (meanOf(member, 4) / meanOf(member, 2) - 1));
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
      maker: wholeCoinPaymentMaker,
      storage: { size: "1Gi", retainBlocks },
      spec: {
        fullNodes: [{ name: "archive", replicas: 1, archive: true }],
        expose: { rpc: { servedBy: "Groups", groups: ["archive"] } },
      },
    });
    const outputs = async () =>
      (await network.gateway.rpc<{ txouts: number }>("gettxoutsetinfo")).txouts;
    const firstOutputs = await outputs();
    const mostSeconds = (10 * retainBlocks) / LEAST_BLOCKS_PER_SEC + READY_MS / 1_000;
    const { result, payments } = await network.payDuring(mostSeconds, async () => ({
      sizes: await sizesUpTo(network, 10 * retainBlocks, say),
      addedOutputs: (await outputs()) - firstOutputs,
      newcomer: await addValidator(network, say),
    }));
    const { sizes, addedOutputs, newcomer } = result;
    const archive = await network.gateway.status(`demo-${ARCHIVE}-0`);
    return {
      figures: [
        figure("blocks", archive?.height ?? Number.NaN, atLeast(10 * retainBlocks)),
        figure("final payments", payments.final, atLeast(1)),
        figure("lost payments", payments.lost, exactly(0)),
        figure("unspent outputs added", addedOutputs, atMost(REWARD_OUTPUTS)),
        growthFigure(sizes, VALIDATORS),
        timed("until the fifth validator signs", newcomer.seconds, atMost(60), "s"),
        check("it started from a snapshot", newcomer.isBySnapshot),
        check("the archive has every block", archive?.store?.baseHeight === 1),
      ],
      control: {
        fault: "the archive, which does not prune",
        figure: growthFigure(sizes, [ARCHIVE]),
      },
    };
  });
}

export const YEAR_BENCHMARK: Benchmark = {
  name: "ops.year",
  target:
    "pruning disks grow by under 10 % in the second half; a fifth validator signs within 60 s",
  what: "four pruning validators and an archive on kind, through ten times a retention of 1,200 blocks, under payments whose receivers spend their coins",
  measure: (say) => measure(say, 1_200),
  small: (say) => measure(say, 300),
};
