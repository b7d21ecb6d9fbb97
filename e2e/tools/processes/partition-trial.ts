// The method of the benchmark net.partition. The links of seven daemons are cut in one shape after another, and healed.
// For each cut it measures how soon the halted members commit a new block, and how soon all links are back. Unlike the
// partition scenarios, which drop frames inside the node, it cuts the TCP connections from outside.

import { setTimeout as sleep } from "node:timers/promises";
import type { NodeStatus } from "@timecoin/sdk/node/status-schema";
import { waitFor } from "../wait-for.ts";
import { groups, oneWay, ring, type Shape, silentAndClosed } from "./cuts.ts";
import { CuttableLinks } from "./cuttable-links.ts";
import { allReach, type LocalNetwork, withNetwork } from "./local-network.ts";
import { type Commit, commitsOf } from "./round-log.ts";

const MEMBERS = 7;
const SETTLED_HEIGHT = 5;
const INTERVAL_MS = 500;
const START_MS = 120_000;
const WAIT_MS = 60_000;
const POLL_MS = 200;
/** Links count as restored once all have been connected for this long. */
const STEADY_MS = 5_000;
const CUT_MS = 20_000;
const FLAPS = 6;
const FLAP_CUT_MS = 3_000;
const FLAP_HEALED_MS = 1_000;
/** The daemons' own defaults: consensus.timeoutGrowth and consensus.maxTimeoutMs. */
const TIMEOUT_GROWTH = 1.2;
const MAX_TIMEOUT_MS = 10_000;

/** Of seven, 2 | 5 leaves a quorum on one side, and 3 | 4 leaves none. */
const LASTING: readonly Shape[] = [
  ...silentAndClosed("33/67 (2 | 5)", groups(MEMBERS, 2)),
  ...silentAndClosed("50/50 (3 | 4)", groups(MEMBERS, 3)),
  { name: "one-way (3 unheard)", cuts: oneWay(MEMBERS, 3), isClosed: false },
  ...silentAndClosed("ring", ring(MEMBERS)),
];
const FLAPPING = silentAndClosed("flapping (3 | 4)", groups(MEMBERS, 3));

export interface CutReport {
  readonly cut: string;
  /** Blocks that were committed anywhere during the cut. */
  readonly blocks: number;
  /** The number of pairs of members without a link when it was healed. */
  readonly pairsApart: number;
  /** Members that had committed nothing in the second half of the last cut. */
  readonly stoodStill: number;
  /** From healing to a new block, at the member that came closest to its bound; undefined if none was halted. */
  readonly progressMs: number | undefined;
  /** Twice T_propose + T_prevote + T_precommit of that member's round. */
  readonly boundMs: number | undefined;
  readonly round: number | undefined;
  /** From the healing to the last moment without one of the links. */
  readonly linksMs: number;
}

export interface PartitionReport {
  readonly members: number;
  readonly heights: number;
  readonly forks: readonly number[];
  readonly cuts: readonly CutReport[];
}

/** @param share scales the duration of each cut. */
export async function partitionTrial(
  entry: string,
  share: number,
  say: (line: string) => void,
): Promise<PartitionReport> {
  const plan = { validators: MEMBERS, emptyBlockIntervalMs: INTERVAL_MS, entry };
  return await withNetwork(plan, async (network) => {
    const links = await CuttableLinks.open(network);
    try {
      await network.startAndReach(SETTLED_HEIGHT, START_MS);
      await linksSteady(network);
      const cuts: CutReport[] = [];
      for (const shape of [...LASTING, ...FLAPPING]) {
        const report = await cutAndHeal(network, links, shape, share);
        say(describeCut(report));
        cuts.push(report);
      }
      const heights = Math.min(...(await statusesOf(network)).map(({ height }) => height));
      return { members: MEMBERS, heights, forks: await network.forks(heights), cuts };
    } finally {
      await links.close();
    }
  });
}

export function describeCut(report: CutReport): string {
  const { cut, blocks, pairsApart, stoodStill, progressMs, boundMs, round, linksMs } = report;
  const progress =
    progressMs === undefined
      ? "no member halted"
      : `${stoodStill} halted, a new block after ${progressMs} ms (2 timeouts of round ${round}: ${boundMs} ms)`;
  return `${cut}: ${blocks} blocks meanwhile, ${pairsApart} pairs without a link; ${progress}, all links after ${linksMs} ms`;
}

/** Twice the sum of the timeouts of the member's current round. */
function twoTimeoutsMs({ round, timeouts }: NodeStatus): number {
  if (timeouts === undefined) throw new Error("a status without timeouts");
  const grown = (ms: number): number => Math.min(ms * TIMEOUT_GROWTH ** round, MAX_TIMEOUT_MS);
  return Math.round(2 * (grown(timeouts.proposeMs) + 2 * grown(timeouts.voteMs)));
}

const commitsIn = ({ nodes }: LocalNetwork) => nodes.map((node) => commitsOf(node.log()));

async function cutAndHeal(
  network: LocalNetwork,
  links: CuttableLinks,
  shape: Shape,
  share: number,
): Promise<CutReport> {
  const begunMs = Date.now();
  const isFlapping = FLAPPING.includes(shape);
  const flaps = isFlapping ? FLAPS : 1;
  for (let flap = 1; flap < flaps; flap++) {
    links.cut(shape);
    await sleep(FLAP_CUT_MS * share);
    links.heal();
    await sleep(FLAP_HEALED_MS * share);
  }
  const lastCutMs = Date.now();
  links.cut(shape);
  await sleep((isFlapping ? FLAP_CUT_MS : CUT_MS) * share);
  const before = await statusesOf(network);
  const healedMs = Date.now();
  links.heal();
  const linksMs = Math.max(0, Math.round((await linksSteady(network)) - healedMs));
  const commits = commitsIn(network);
  const top = Math.max(...commits.flat().map(({ height, atMs }) => (atMs < healedMs ? height : 0)));
  await allReach(network.nodes, top + 2, WAIT_MS);
  const secondHalfMs = (lastCutMs + healedMs) / 2;
  const halted = commitsIn(network).flatMap((ofMember, index) => {
    if (ofMember.some(({ atMs }) => atMs >= secondHalfMs && atMs < healedMs)) return [];
    const status = before[index];
    const next = ofMember.find(({ height, atMs }) => height > top && atMs >= healedMs);
    if (status === undefined || next === undefined) throw new Error("a log without its commits");
    return [
      { progressMs: next.atMs - healedMs, boundMs: twoTimeoutsMs(status), round: status.round },
    ];
  });
  const [slowest] = halted.toSorted(
    (a, b) => b.progressMs - b.boundMs - (a.progressMs - a.boundMs),
  );
  const linked = before.reduce((sum, { peers }) => sum + peers.validators, 0);
  return {
    cut: shape.name,
    blocks: blocksBetween(commits, begunMs, healedMs),
    pairsApart: (MEMBERS * (MEMBERS - 1) - linked) / 2,
    stoodStill: halted.length,
    progressMs: slowest?.progressMs,
    boundMs: slowest?.boundMs,
    round: slowest?.round,
    linksMs,
  };
}

/** Waits until all links have been connected for STEADY_MS. Returns since when, in Unix ms. */
async function linksSteady(network: LocalNetwork): Promise<number> {
  let sinceMs: number | undefined;
  const poll = async () => {
    const counts = (await statusesOf(network)).map(({ peers }) => peers.validators);
    sinceMs = counts.every((count) => count === MEMBERS - 1) ? (sinceMs ?? Date.now()) : undefined;
    return sinceMs !== undefined && Date.now() - sinceMs >= STEADY_MS
      ? { done: sinceMs }
      : { waiting: `links ${counts.join(", ")}` };
  };
  return await waitFor("all links", WAIT_MS, poll, POLL_MS);
}

async function statusesOf({ nodes }: LocalNetwork): Promise<readonly NodeStatus[]> {
  const statuses = await Promise.all(nodes.map((node) => node.status()));
  if (statuses.every((status) => status !== undefined)) return statuses;
  throw new Error(`${nodes[statuses.indexOf(undefined)]?.plan.name} does not respond`);
}

/** Heights that were first committed in this time. */
function blocksBetween(
  commits: readonly (readonly Commit[])[],
  fromMs: number,
  toMs: number,
): number {
  const first = new Map<number, number>();
  for (const { height, atMs } of commits.flat())
    first.set(height, Math.min(atMs, first.get(height) ?? atMs));
  return [...first.values()].filter((atMs) => atMs >= fromMs && atMs < toMs).length;
}
