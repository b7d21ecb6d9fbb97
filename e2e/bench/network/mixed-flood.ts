// net.mixed-flood: two daemons of the oldest supported release beside two of this checkout, so each quorum needs both
// kinds. One of each kind is flooded with payments, while the other of each kind is killed and restarted. The entry
// nodes stay up, so every payment that they admit must become final.

import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { rpcUrlOf } from "@timecoin/node/devnet/devnet-plan";
import {
  allReach,
  LocalNetwork,
  LocalNode,
  topHeight,
} from "../../tools/processes/local-network.ts";
import type { Benchmark, Measurement, Say } from "../benchmark.ts";
import { OfferedLoad, type Outcome, refusedIn } from "../comparison/offered-load.ts";
import { paymentsOn } from "../comparison/timecoin-api.ts";
import { checkOut, linkDependencies, RELEASE } from "../earlier-checkout.ts";

const WAIT_MS = 120_000;
const PAYMENTS = 150_000;
/** The most payments under way. It is all that bounds the old entry node, which has no admission window. */
const CHAINS = 10_000;
const FLOOD = { mode: "flood", txPerSec: 20_000, seconds: 600, drainMs: WAIT_MS } as const;
const BLOCKS_A_STAGE = 10;

interface Kind {
  readonly name: string;
  readonly entry: LocalNode;
  readonly restarted: LocalNode;
}

/** Runs the stages, and returns the height at which each ended. */
async function restartEach(kinds: readonly Kind[], blocks: number, say: Say): Promise<number[]> {
  const nodes = kinds.flatMap(({ entry, restarted }) => [entry, restarted]);
  const ends: number[] = [];
  const allSign = async (stage: string): Promise<void> => {
    const height = (await topHeight(nodes)) + blocks;
    await Promise.all(nodes.map((node) => node.waitForSignature(height - 1, WAIT_MS)));
    say(`${stage}: all sign at height ${height}`);
    ends.push(height);
  };
  await allSign("flooded");
  for (const { name, restarted } of kinds) {
    await restarted.end("SIGKILL");
    restarted.start();
    await allSign(`a daemon of ${name} restarted`);
  }
  return ends;
}

/** The payments that became final in each stage. */
const finalByStage = ({ blocks }: Outcome, ends: readonly number[]): number[] =>
  ends.map((end, i) =>
    blocks
      .filter(({ height }) => height > (ends[i - 1] ?? 0) && height <= end)
      .reduce((sum, { count }) => sum + count, 0),
  );

async function flood(network: LocalNetwork, kinds: readonly Kind[], say: Say, scale: number) {
  const urls = kinds.map(({ entry }) => rpcUrlOf(entry.plan));
  const payments = await paymentsOn(network, urls, Math.ceil(CHAINS * scale));
  const load = new OfferedLoad(urls, payments.prepare(Math.ceil(PAYMENTS * scale)));
  const stages = restartEach(kinds, Math.ceil(BLOCKS_A_STAGE * scale), say);
  const [outcome, ends] = await Promise.all([load.send(FLOOD), stages.finally(() => load.stop())]);
  const admitted = outcome.sent.filter(({ admittedHeight }) => admittedHeight !== undefined);
  return {
    admitted: admitted.length,
    lost: admitted.filter(({ finalHeight }) => finalHeight === undefined).length,
    refused: refusedIn(outcome),
    byStage: finalByStage(outcome, ends),
  };
}

async function judge(network: LocalNetwork, kinds: readonly Kind[], say: Say, scale: number) {
  const nodes = kinds.flatMap(({ entry, restarted }) => [entry, restarted]);
  await allReach(nodes, 1, WAIT_MS);
  const { admitted, lost, refused, byStage } = await flood(network, kinds, say, scale);
  const height = await topHeight(nodes);
  await allReach(nodes, height, WAIT_MS);
  const forks = (await network.forks(height, nodes)).length;
  const banning = nodes.filter((node) => node.log().includes("PEER_BANNED")).length;
  return {
    figure: `${admitted} payments admitted, ${lost} not final, ${forks} forks, ${banning} nodes banned a peer`,
    pass: scale === 1 && lost + forks + banning === 0 && byStage.every((count) => count > 0),
    detail: `${height} blocks; final before the restarts and after each: ${byStage.join(", ")}; ${refused} calls refused`,
  };
}

async function measure(say: Say, scale: number): Promise<Measurement> {
  const folder = mkdtempSync(join(tmpdir(), "timecoin-release-"));
  const network = await LocalNetwork.create(4, { rulesVersion: 1, emptyBlockIntervalMs: 300 });
  const program = { entry: join(folder, "node/src/timed.ts") };
  const oldNode = (i: number) => new LocalNode(network.node(i).plan, network.directory, program);
  const current = { name: "this checkout", entry: network.node(0), restarted: network.node(1) };
  const old = { name: RELEASE, entry: oldNode(2), restarted: oldNode(3) };
  try {
    await checkOut(folder, RELEASE);
    linkDependencies(folder);
    for (const node of [current.entry, current.restarted]) node.start();
    for (const node of [old.entry, old.restarted]) {
      // It begins its sign state itself, as it would have before an upgrade.
      rmSync(network.paths.dataDirectory(node.plan.name), { recursive: true });
      node.start("--init");
    }
    return await judge(network, [current, old], say, scale);
  } finally {
    await Promise.all([old.entry.end("SIGKILL"), old.restarted.end("SIGKILL")]);
    await network.remove();
    rmSync(folder, { recursive: true, force: true });
  }
}

export const MIXED_FLOOD: Benchmark = {
  name: "net.mixed-flood",
  target: "every admitted payment final, and some at each stage; no fork, no ban",
  what: `two daemons of ${RELEASE} beside two of this checkout, flooded through one of each, with a restart of each kind`,
  measure,
};
