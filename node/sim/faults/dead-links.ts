// Permanently dead links. It draws any topology in which the honest validators are still connected over two-way
// links, while up to f others, usually f, are silent. In half of the runs the silent ones have no links. The chain
// must still start and advance (docs/concepts/consensus.md).

import { faultyPower } from "@timecoin/protocol/crypto/certificate";
import { newRng, type Rng, shuffled } from "../world/rng.ts";

/** The share of runs with fewer than f silent validators. More votes then arrive, so rounds fail in other ways. */
const FEWER = 0.4;

/** The validators that are silent in a run with dead links. */
export function silentOnes(seed: number, nodes: number): readonly number[] {
  const rng = newRng(seed, "silent");
  const first = rng.int(nodes);
  const most = faultyPower(nodes);
  const length = rng.chance(FEWER) ? rng.int(most + 1) : most;
  return Array.from({ length }, (_, i) => (first + i) % nodes);
}

type Way = readonly [from: number, to: number];

/** A ring, a star or a random connected graph. Of the remaining links some work, and some work one way only. */
export function drawDeadLinks(nodes: number, silent: readonly number[], rng: Rng): readonly Way[] {
  const honest = shuffled(
    [...Array(nodes).keys()].filter((index) => !silent.includes(index)),
    rng,
  );
  const working = new Set(linksOf(honest, rng).flatMap(([a, b]) => [keyOf(a, b), keyOf(b, a)]));
  const kept = rng.pick([0, 0, 0.2, 0.5]);
  const dead: Way[] = [];
  for (const from of honest) {
    for (const to of honest) {
      if (from !== to && !working.has(keyOf(from, to)) && !rng.chance(kept)) dead.push([from, to]);
    }
  }
  for (const down of rng.chance(0.5) ? silent : []) {
    for (const other of honest) dead.push([down, other], [other, down]);
  }
  return dead;
}

/** Links that connect all of `members`. */
function linksOf(members: readonly number[], rng: Rng): readonly Way[] {
  const at = (i: number): number => members[i % members.length] ?? 0;
  switch (rng.pick(["ring", "star", "graph", "graph"])) {
    case "ring":
      return members.map((member, i) => [member, at(i + 1)]);
    case "star":
      return members.slice(1).map((member) => [at(0), member]);
    default:
      // A random tree: each member links to an earlier one.
      return members.slice(1).map((member, i) => [at(rng.int(i + 1)), member]);
  }
}

const keyOf = (from: number, to: number): number => from * 1_000 + to;
