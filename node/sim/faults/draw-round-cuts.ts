// Draws which steps of a height's first rounds are blocked on which links, for every third height or more. The cuts
// are random, or arranged so that a lock has to move.

import { quorumPower } from "@timecoin/protocol/crypto/certificate";
import type { Rng } from "../world/rng.ts";
import type { RoundCut } from "./plan.ts";

const STEPS = ["proposal", "prevote", "precommit"] as const;
/** The share of directed links on which a step is blocked. */
const SHARES = [0, 0.15, 0.3, 0.5] as const;
const LARGE_SHARE = 0.5;
/** How often nobody hears one validator prevote nil; and if all culprits are silent, so that each is needed. */
const UNHEARD = 0.15;
const NEEDED_UNHEARD = 0.7;
/** How often one validator alone is to see the first round's polka, if all are heard. */
const LONE = 0.6;
/** How often only some see the second round's polka then, and how many. */
const SPLIT = 0.6;
const SEES = 0.4;

/** @param silent validators that say nothing, if nobody else is Byzantine. */
export function drawRoundCuts(
  nodes: number,
  silent: readonly number[],
  rng: Rng,
): readonly RoundCut[] {
  if (rng.chance(silent.length > 0 ? NEEDED_UNHEARD : UNHEARD)) return unheard(nodes, silent, rng);
  const heights = rng.pick([1, 1, 2, 3]);
  const first = rng.int(3);
  return Array.from({ length: heights }, (_, place) => (first + place) % 3).flatMap(
    (heightOfThree) =>
      rng.chance(LONE) ? lonePolka(nodes, heightOfThree, rng) : anyWays(nodes, heightOfThree, rng),
  );
}

/**
 * With a silent leader all prevote nil. One validator is not heard, so if its vote is needed, it alone sees the round
 * end. When the others hear it again it is in the next round, and must justify that.
 */
function unheard(nodes: number, silent: readonly number[], rng: Rng): readonly RoundCut[] {
  const one = rng.pick([...Array(nodes).keys()].filter((index) => !silent.includes(index)));
  const ways = waysOf(nodes, (from) => from === one);
  return [0, 1, 2].map((heightOfThree) => ({ round: 0, step: "nil", heightOfThree, ways }));
}

function anyWays(nodes: number, heightOfThree: number, rng: Rng): readonly RoundCut[] {
  const rounds = [0, 1, 2].slice(0, rng.pick([1, 2, 2, 3]));
  return rounds.flatMap((round) =>
    STEPS.flatMap((step) => {
      const share = rng.pick(SHARES);
      const ways = waysOf(nodes, () => rng.chance(share));
      return share > 0 ? [{ round, step, heightOfThree, ways }] : [];
    }),
  );
}

/**
 * As many validators as a quorum can spare miss the proposal and prevote nil. One of the others is not heard, so it
 * alone has the polka and locks. The next round has a new block, for which all others can vote.
 */
function lonePolka(nodes: number, heightOfThree: number, rng: Rng): readonly RoundCut[] {
  const lone = rng.int(nodes);
  const blind = nodes - quorumPower(nodes);
  const isBlind = (index: number): boolean => {
    const place = (index - lone + nodes) % nodes;
    return place > 0 && place <= blind;
  };
  return [
    { round: 0, step: "proposal", heightOfThree, ways: waysOf(nodes, (_, to) => isBlind(to)) },
    { round: 0, step: "prevote", heightOfThree, ways: waysOf(nodes, (from) => from === lone) },
    ...(rng.chance(SPLIT)
      ? splitPolka({ nodes, lone, heightOfThree }, rng)
      : [unheardPrecommits(nodes, heightOfThree, rng)]),
  ];
}

/** All lock on the second block, and seldom decide it at once. */
const unheardPrecommits = (nodes: number, heightOfThree: number, rng: Rng): RoundCut => ({
  round: 1,
  step: "precommit",
  heightOfThree,
  ways: waysOf(nodes, () => rng.chance(LARGE_SHARE)),
});

/**
 * Some see the polka of the second block and lock on it. The others hear a quorum vote, and too few of them for the
 * block: they precommit nil, and the round ends undecided. Whoever leads then has the first polka, the second or
 * none, and finds others locked.
 */
function splitPolka(
  { nodes, lone, heightOfThree }: { nodes: number; lone: number; heightOfThree: number },
  rng: Rng,
): readonly RoundCut[] {
  const unheard = nodes - quorumPower(nodes);
  const sees = Array.from({ length: nodes }, () => rng.chance(SEES));
  const isUnheard = (from: number, to: number): boolean => {
    const voters = [...sees.keys()].filter((index) => index !== lone && index !== to);
    return voters.slice(0, unheard).includes(from);
  };
  const prevotes = waysOf(nodes, (from, to) => sees[to] !== true && isUnheard(from, to));
  const polcs = waysOf(nodes, (_, to) => sees[to] !== true);
  return [
    { round: 1, step: "prevote", heightOfThree, ways: prevotes },
    { round: 1, step: "polc", heightOfThree, ways: polcs },
  ];
}

/** By from × nodes + to: 1 if blocked. */
const waysOf = (nodes: number, isCut: (from: number, to: number) => boolean): readonly number[] =>
  Array.from({ length: nodes * nodes }, (_, way) =>
    Number(isCut(Math.floor(way / nodes), way % nodes)),
  );
