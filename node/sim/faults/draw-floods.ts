// Draws the clients that flood a run: one at a single honest validator, or one at each.

import { CLIENT_WALLETS } from "../world/flood-payments.ts";
import type { Rng } from "../world/rng.ts";
import type { FaultPlan, Flood } from "./plan.ts";

/** Floods begin within this time, so that they start before even a calm run ends. */
const BEGIN_MS = 150;
/** How often a client also has a payment with a high fee. */
const OUTBIDS = 0.3;
/** How often the payments are few and large, so that bytes limit a block and its leader sends it in parts. */
const LARGE = 0.12;
const LARGE_PAYMENTS = 24;
const LARGE_OUTPUTS = 128;
/** The share of floods with a steady load, which lasts for some turns of each leader. */
const STEADY = 0.35;
const STEADY_TURNS = 3;
const MOST_STEADY_BLOCKS = 30;
/** How often the chain under such a load asks for no fee. */
const FREE = 0.25;

export function drawFloods(
  { nodes, culprits }: Pick<FaultPlan, "culprits"> & { readonly nodes: number },
  rng: Rng,
): readonly Flood[] {
  const honest = [...Array(nodes).keys()].filter((i) => !culprits.some(({ index }) => index === i));
  if (honest.length === 0) return [];
  const isLarge = rng.chance(LARGE);
  const wallets = isLarge ? LARGE_PAYMENTS : CLIENT_WALLETS.count;
  const entries = rng.chance(0.5) ? [rng.pick(honest)] : honest.slice(0, wallets);
  const count = Math.floor(wallets / entries.length);
  // With more entry nodes each has fewer wallets, and needs longer chains to fill its window.
  const depth = rng.pick([1, 2]) * Math.ceil(entries.length / 4);
  const floods = entries.map((machine, i) => ({
    machine,
    atMs: rng.int(BEGIN_MS),
    wallets: { first: CLIENT_WALLETS.first + i * count, count },
    depth: Math.min(depth, 4),
    outputs: isLarge ? LARGE_OUTPUTS : 1,
    outbids: rng.chance(OUTBIDS),
  }));
  if (isLarge || !rng.chance(STEADY)) return floods;
  const blocks = Math.min(MOST_STEADY_BLOCKS, STEADY_TURNS * nodes + 4);
  const isFree = rng.chance(FREE);
  return floods.map((flood) => ({ ...flood, blocks, isFree }));
}
