// The faults of a trial that cut TCP links. After each cut it measures how soon the halted nodes commit a new block,
// and how soon all links are back.

import { setTimeout as sleep } from "node:timers/promises";
import type { NodeStatus } from "@timecoin/sdk/node/status-schema";
import { waitFor } from "../../../../tools/programs/wait-for.ts";
import { allReach, type LocalNetwork } from "../local-network.ts";
import { commitsOf } from "../round-log.ts";
import type { Shape } from "./cuts.ts";
import { type Fault, type Trial, WAIT_MS } from "./trial.ts";

const POLL_MS = 200;
/** Links count as restored once all have been connected for this long. */
const STEADY_MS = 5_000;
/** The defaults of consensus.timeoutGrowth and consensus.maxTimeoutMs. */
const TIMEOUT_GROWTH = 1.2;
const MAX_TIMEOUT_MS = 10_000;

/** Cuts the links until `work` is done. */
export async function cutDuring<T>(
  { links }: Trial,
  shape: Shape,
  work: () => Promise<T>,
): Promise<T> {
  if (links === undefined) throw new Error("the plan has no cuttable links");
  links.cut(shape);
  return await work().finally(() => links.heal());
}

/** Twice the sum of T_propose, T_prevote and T_precommit in the node's current round. */
function twoTimeoutsMs({ round, timeouts }: NodeStatus): number {
  if (timeouts === undefined) throw new Error("a status without timeouts");
  const grown = (ms: number): number => Math.min(ms * TIMEOUT_GROWTH ** round, MAX_TIMEOUT_MS);
  return Math.round(2 * (grown(timeouts.proposeMs) + 2 * grown(timeouts.voteMs)));
}

/** Waits until all links have been connected for STEADY_MS. Returns since when, in Unix ms. */
async function linksSteady({ nodes }: LocalNetwork): Promise<number> {
  let sinceMs: number | undefined;
  const poll = async () => {
    const statuses = await Promise.all(nodes.map((node) => node.status()));
    const counts = statuses.map((status) => status?.peers.validators);
    const isMesh = counts.every((count) => count === nodes.length - 1);
    sinceMs = isMesh ? (sinceMs ?? Date.now()) : undefined;
    return sinceMs !== undefined && Date.now() - sinceMs >= STEADY_MS
      ? { done: sinceMs }
      : { waiting: `links ${counts.join(", ")}` };
  };
  return await waitFor("all links", WAIT_MS, poll, POLL_MS);
}

/** Cuts the links `flaps` times for `cutMs`, and heals them for a third of that in between. */
export const cutAndHealed = (shape: Shape, cutMs: number, flaps = 1): Fault => ({
  name: `links cut ${flaps === 1 ? "once" : `${flaps} times`}: ${shape.name}`,
  async inject(trial) {
    const { network } = trial;
    const { nodes } = network;
    if (trial.report.cuts.length === 0) await linksSteady(network);
    for (let flap = 1; flap < flaps; flap++) {
      await cutDuring(trial, shape, () => sleep(cutMs));
      await sleep(cutMs / 3);
    }
    const cutAtMs = Date.now();
    const before = await cutDuring(trial, shape, async () => {
      await sleep(cutMs);
      return await Promise.all(nodes.map(async (node) => ({ node, status: await node.answer() })));
    });
    const healedMs = Date.now();
    const linksMs = Math.max(0, (await linksSteady(network)) - healedMs);
    const earlier = nodes.flatMap((node) => commitsOf(node.log())).filter((c) => c.atMs < healedMs);
    const top = Math.max(...earlier.map(({ height }) => height));
    await allReach(nodes, top + 2, WAIT_MS);
    // A node counts as halted if it committed nothing in the second half of the cut.
    const halted = before.flatMap(({ node, status }) => {
      const commits = commitsOf(node.log()).filter(({ atMs }) => atMs >= (cutAtMs + healedMs) / 2);
      if (commits.some(({ atMs }) => atMs < healedMs)) return [];
      const progressMs = (commits.find(({ height }) => height > top)?.atMs ?? Infinity) - healedMs;
      const boundMs = twoTimeoutsMs(status);
      return { progressMs, boundMs, round: status.round, share: progressMs / boundMs };
    });
    const [slowest] = halted.toSorted((a, b) => b.share - a.share);
    if (slowest !== undefined) trial.time("progressShare", slowest.share);
    trial.time("linksMs", linksMs);
    const linked = before.reduce((sum, { status }) => sum + status.peers.validators, 0);
    const row = {
      cut: `${flaps === 1 ? "" : "flapping "}${shape.name}`,
      blocks: top - Math.max(...earlier.map(({ height, atMs }) => (atMs < cutAtMs ? height : 0))),
      pairsApart: (nodes.length * (nodes.length - 1) - linked) / 2,
      stoodStill: halted.length,
      ...slowest,
      linksMs,
    };
    trial.report.cuts.push(row);
    trial.say(JSON.stringify(row));
  },
});

/**
 * Puts the nodes on a circle, where each refuses all but `reach` neighbours on either side. All can start if that is at
 * least half of f + 1.
 */
export function linkNeighboursOnly(network: LocalNetwork, reach: number): void {
  const ids = network.nodes.map((node) => network.nodeIdOf(node));
  for (const [index, node] of network.nodes.entries()) {
    const refuse = ids.filter((_, other) => {
      const apart = Math.abs(index - other);
      return Math.min(apart, ids.length - apart) > reach;
    });
    node.editConfig("p2p", (p2p) => {
      // A configuration that refuses one of its own peers is invalid.
      const peers = (p2p.peers ?? []).filter((peer) => !refuse.some((id) => peer.startsWith(id)));
      return { ...p2p, peers, refuse };
    });
  }
}
