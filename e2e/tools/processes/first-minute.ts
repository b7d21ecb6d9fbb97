// The first seconds of a new network: members start one after another, one is killed permanently, and the others must
// continue.

import { setTimeout as sleep } from "node:timers/promises";
import { waitFor } from "../wait-for.ts";
import {
  allReach,
  type LocalNetwork,
  type LocalNode,
  topHeight,
  withNetwork,
} from "./local-network.ts";

/** Blocks that every survivor must commit above the highest one at the kill. */
const BLOCKS_AFTER = 5;
const GO_ON_MS = 180_000;

export interface FirstMinutePlan {
  /** When each member starts; the first one at 0. */
  readonly startsAtMs: readonly number[];
  readonly victim: number;
  /** At the earliest at the victim's own start. */
  readonly killAtMs: number;
  /** What killAtMs counts from. A busy machine takes seconds from the first start to the first block. */
  readonly killAfter: "first start" | "first block";
}

export interface FirstMinuteReport {
  readonly heightAtKill: number;
  /** From the kill until all survivors are BLOCKS_AFTER higher; undefined if they never did. */
  readonly wentOnMs: number | undefined;
  /** The status of each survivor, if the chain halted. */
  readonly survivors: readonly string[];
}

export async function firstMinute(plan: FirstMinutePlan): Promise<FirstMinuteReport> {
  return await withNetwork({ validators: plan.startsAtMs.length }, async (network) => {
    const [heightAtKill] = await Promise.all([
      killVictim(network, plan),
      ...plan.startsAtMs.map(async (ms, i) => {
        await sleep(ms);
        network.node(i).start();
      }),
    ]);
    const killedMs = performance.now();
    const others = network.nodes.filter((_, i) => i !== plan.victim);
    const wentOn = await allReach(others, heightAtKill + BLOCKS_AFTER, GO_ON_MS).then(
      () => true,
      () => false,
    );
    const wentOnMs = wentOn ? performance.now() - killedMs : undefined;
    const survivors = wentOn ? [] : await Promise.all(others.map(describe));
    return { heightAtKill, wentOnMs, survivors };
  });
}

/** Returns the network's height at the kill. */
async function killVictim(network: LocalNetwork, plan: FirstMinutePlan): Promise<number> {
  const { victim, startsAtMs, killAtMs, killAfter } = plan;
  const beganMs = performance.now();
  if (killAfter === "first block") await firstBlock(network.nodes);
  await sleep(killAtMs);
  // A process that is not there yet cannot be killed.
  await sleep(Math.max(0, beganMs + (startsAtMs[victim] ?? 0) + 1 - performance.now()));
  const height = await topHeight(network.nodes);
  await network.node(victim).end("SIGKILL");
  return height;
}

async function firstBlock(nodes: readonly LocalNode[]): Promise<void> {
  await waitFor("the first block", GO_ON_MS, async () =>
    (await topHeight(nodes)) > 0 ? { done: undefined } : { waiting: "no block" },
  );
}

async function describe(node: LocalNode): Promise<string> {
  const status = await node.status();
  if (status === undefined) return `${node.plan.name} does not respond`;
  const { height, self } = status;
  const why = self.notSigning ?? "it may sign";
  return `${node.plan.name} at height ${height}, sign state ${self.signState}: ${why}`;
}
