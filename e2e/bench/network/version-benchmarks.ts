// net.versions: two older daemons beside two of this checkout, so each quorum needs both kinds. One of each kind is
// flooded with payments, while the other of each kind is killed and restarted. The entry nodes stay up, so every payment
// that they admit must become final. Then the older ones are upgraded on their data. They come from this checkout's
// history: one supported release after the other.

import { mkdtempDisposableSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import {
  allReach,
  type LocalNetwork,
  LocalNode,
  topHeight,
  withNetwork,
} from "../../tools/processes/local-network.ts";
import { Payments } from "../../tools/processes/payments.ts";
import { waitFor } from "../../tools/wait-for.ts";
import type { Benchmark, Say, SmallRun } from "../benchmark.ts";
import { OfferedLoad, type Outcome } from "../comparison/offered-load.ts";
import { paymentsOn } from "../comparison/timecoin-api.ts";
import { total } from "../comparison/total.ts";
import {
  checkOut,
  linkDependencies,
  PREVIOUS_RELEASE,
  RELEASE,
  RELEASE_0_2,
  RELEASE_WITH_INIT,
} from "../earlier-checkout.ts";
import { atLeast, exactly, figure } from "../figure.ts";

const WAIT_MS = 120_000;
const PLAN = { validators: 4, emptyBlockIntervalMs: 300 } as const;
const FLOOD = { mode: "flood", seconds: 600, drainMs: WAIT_MS } as const;
/** `chains` is the most payments under way. It is all that bounds an old entry node without an admission window. */
const WHOLE = { txPerSec: 20_000, signed: 150_000, chains: 10_000, blocks: 10, afterUpgrade: 50 };
const SMALL = { txPerSec: 10, signed: 3_000, chains: 100, blocks: 4, afterUpgrade: 1 };
type Size = typeof WHOLE;

interface OlderBuild {
  readonly commit: string;
  /** Of the chain that both kinds of daemon run. */
  readonly rulesVersion: 1 | 2 | 3;
}

const OLDER_BUILDS: readonly OlderBuild[] = [
  { commit: PREVIOUS_RELEASE, rulesVersion: 3 },
  { commit: RELEASE_0_2, rulesVersion: 2 },
  { commit: RELEASE_WITH_INIT, rulesVersion: 2 },
  { commit: RELEASE, rulesVersion: 1 },
];

interface Mixed {
  readonly network: LocalNetwork;
  /** Those at even positions are the entry nodes, and the last two are the older ones. */
  readonly nodes: readonly LocalNode[];
  readonly say: Say;
  readonly size: Size;
}

const lostIn = ({ sent }: Outcome): number =>
  sent.filter((one) => one.admittedHeight !== undefined && one.finalHeight === undefined).length;

/** Waits until all nodes have signed a later block, and returns its height. */
async function allSign({ nodes, say, size }: Mixed, stage: string): Promise<number> {
  const height = (await topHeight(nodes)) + size.blocks;
  await Promise.all(nodes.map((node) => node.waitForSignature(height - 1, WAIT_MS)));
  say(`${stage}: all sign at height ${height}`);
  return height;
}

async function floodAndRestart(mixed: Mixed, load: OfferedLoad) {
  const restartEach = async (): Promise<readonly number[]> => {
    const ends = [await allSign(mixed, "flooded")];
    for (const node of mixed.nodes.filter((_, i) => i % 2 === 1)) {
      await node.end("SIGKILL");
      node.start();
      ends.push(await allSign(mixed, `${node.plan.name} restarted`));
    }
    return ends;
  };
  const [outcome, ends] = await Promise.all([
    load.send({ ...FLOOD, txPerSec: mixed.size.txPerSec }),
    restartEach().finally(() => load.stop()),
  ]);
  const finalByStage = ends.map((end, i) =>
    total(
      outcome.blocks.map(({ height, count }) =>
        height > (ends[i - 1] ?? 0) && height <= end ? count : 0,
      ),
    ),
  );
  return { lost: lostIn(outcome), least: Math.min(...finalByStage) };
}

async function upgrade(mixed: Mixed): Promise<void> {
  const { network, nodes, size } = mixed;
  await using payments = new Payments(network, () => nodes, 50);
  for (const index of [2, 3]) {
    await nodes[index]?.end("SIGTERM");
    network.node(index).start();
    await allSign(mixed, `${network.node(index).plan.name} upgraded`);
    const wanted = payments.final + size.afterUpgrade;
    await waitFor("payments after the upgrade", WAIT_MS, async () =>
      payments.final >= wanted ? { done: undefined } : { waiting: `${payments.final} are final` },
    );
  }
}

async function runMixed(mixed: Mixed) {
  const { network, nodes, size } = mixed;
  for (const [index, node] of nodes.entries()) {
    // An older daemon begins its sign state itself, in the format that it knows.
    if (index >= 2) rmSync(node.dataDirectory, { recursive: true });
    node.start(...(index >= 2 ? ["--init"] : []));
  }
  await allReach(nodes, 1, WAIT_MS);
  const urls = network.rpcUrls.filter((_, i) => i % 2 === 0);
  const payments = await paymentsOn(network, urls, size.chains);
  const load = new OfferedLoad(urls, payments.prepare(size.signed));
  // The control: without a quorum, admitted payments stay pending.
  for (const index of [1, 3]) nodes[index]?.signal("SIGSTOP");
  const halted = lostIn(await load.send({ mode: "window", size: 4, seconds: 1 }));
  for (const index of [1, 3]) nodes[index]?.signal("SIGCONT");
  const flooded = await floodAndRestart(mixed, load);
  await upgrade(mixed);
  const forks = (await network.forks(await network.settle(WAIT_MS))).length;
  const banning = nodes.filter((node) => node.log().includes("PEER_BANNED")).length;
  return { ...flooded, forks, banning, halted };
}

async function besideOlder({ commit, rulesVersion }: OlderBuild, say: Say, size: Size) {
  using folder = mkdtempDisposableSync(join(tmpdir(), "timecoin-older-"));
  await checkOut(folder.path, commit);
  linkDependencies(folder.path);
  const entry = join(folder.path, "node/src/timed.ts");
  return await withNetwork({ ...PLAN, rulesVersion }, async (network) => {
    const older = network.nodes
      .slice(2)
      .map(({ plan }) => new LocalNode(plan, network.directory, { entry }));
    const nodes = [...network.nodes.slice(0, 2), ...older];
    try {
      return await runMixed({ network, nodes, say, size });
    } finally {
      await Promise.all(older.map((node) => node.end("SIGKILL")));
    }
  });
}

async function measure(say: Say, size: Size): Promise<SmallRun> {
  const runs: Awaited<ReturnType<typeof runMixed>>[] = [];
  for (const build of OLDER_BUILDS) runs.push(await besideOlder(build, say, size));
  const all = (count: keyof (typeof runs)[number]) => runs.map((run) => run[count]);
  const lostFigure = (count: number) => figure("admitted payments not final", count, exactly(0));
  return {
    figures: [
      figure("fewest payments final in a stage", Math.min(...all("least")), atLeast(1)),
      lostFigure(total(all("lost"))),
      figure("forks", total(all("forks")), exactly(0)),
      figure("nodes that banned a peer", total(all("banning")), exactly(0)),
    ],
    control: { fault: "no quorum", figure: lostFigure(total(all("halted"))) },
  };
}

export const VERSIONS_BENCHMARK: Benchmark = {
  name: "net.versions",
  aliases: ["net.mixed-flood"],
  target: "all sign at each stage, and every admitted payment is final; no fork, no ban",
  what: "two older daemons beside two of this version: flooded, restarted, then upgraded",
  measure: (say, scale) => measure(say, scale === 1 ? WHOLE : SMALL),
  small: (say) => measure(say, SMALL),
};
