// Draws which steps of a height's first rounds are blocked on which links, for every third height or more. The cuts
// are random, or arranged so that a lock has to move.

import { quorumPower } from "@timecoin/protocol/crypto/certificate";
import type { Rng } from "../world/rng.ts";
import type { RoundCut } from "./plan.ts";

const STEPS = ["proposal", "prevote", "precommit"] as const;
/** The share of directed links on which a step is blocked. */
const SHARES = [0, 0.15, 0.3, 0.5] as const;
const LARGE_SHARE = 0.5;
/** How often one validator's nil prevotes are dropped: usually, and if silent culprits make every vote necessary. */
const DROP_NIL = 0.15;
const DROP_NEEDED_NIL = 0.7;
/** Otherwise, how often only one validator sees the polka of the first round. */
const LONE = 0.6;
/** In that case, how often only some validators see the second round's polka, and their share. */
const SPLIT = 0.6;
const SEES = 0.4;

/** @param silent the culprits, if all of them are silent. */
export function drawRoundCuts(
  nodes: number,
  silent: readonly number[],
  rng: Rng,
): readonly RoundCut[] {
  if (rng.chance(silent.length > 0 ? DROP_NEEDED_NIL : DROP_NIL))
    return droppedNil(nodes, silent, rng);
  const heights = rng.pick([1, 1, 2, 3]);
  const first = rng.int(3);
  return Array.from({ length: heights }, (_, position) => (first + position) % 3).flatMap(
    (heightOfThree) =>
      rng.chance(LONE)
        ? lonePolka(nodes, heightOfThree, rng)
        : randomCuts(nodes, heightOfThree, rng),
  );
}

/**
 * With a silent leader all prevote nil. One validator's prevote is dropped, so if its vote is needed, it alone sees the
 * round end. When its messages arrive again it is in the next round, and must justify that.
 */
function droppedNil(nodes: number, silent: readonly number[], rng: Rng): readonly RoundCut[] {
  const one = rng.pick([...Array(nodes).keys()].filter((index) => !silent.includes(index)));
  const ways = waysOf(nodes, (from) => from === one);
  return [0, 1, 2].map((heightOfThree) => ({ round: 0, step: "nil", heightOfThree, ways }));
}

function randomCuts(nodes: number, heightOfThree: number, rng: Rng): readonly RoundCut[] {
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
 * As many validators as a quorum can spare miss the proposal and prevote nil. The prevote of one other is dropped, so
 * it alone has the polka and locks. The next round has a new block, for which all others can vote.
 */
function lonePolka(nodes: number, heightOfThree: number, rng: Rng): readonly RoundCut[] {
  const lone = rng.int(nodes);
  const blind = nodes - quorumPower(nodes);
  const isBlind = (index: number): boolean => {
    const position = (index - lone + nodes) % nodes;
    return position > 0 && position <= blind;
  };
  return [
    { round: 0, step: "proposal", heightOfThree, ways: waysOf(nodes, (_, to) => isBlind(to)) },
    { round: 0, step: "prevote", heightOfThree, ways: waysOf(nodes, (from) => from === lone) },
    ...(rng.chance(SPLIT)
      ? splitPolka({ nodes, lone, heightOfThree }, rng)
      : [droppedPrecommits(nodes, heightOfThree, rng)]),
  ];
}

/** All lock on the second block, and seldom decide it at once. */
const droppedPrecommits = (nodes: number, heightOfThree: number, rng: Rng): RoundCut => ({
  round: 1,
  step: "precommit",
  heightOfThree,
  ways: waysOf(nodes, () => rng.chance(LARGE_SHARE)),
});

/**
 * Some see the polka of the second block and lock on it. The others receive a quorum of prevotes with too few for the
 * block, so they precommit nil and the round ends undecided. The next leader then has the first polka, the second or
 * none, and finds others locked.
 */
function splitPolka(
  { nodes, lone, heightOfThree }: { nodes: number; lone: number; heightOfThree: number },
  rng: Rng,
): readonly RoundCut[] {
  const dropped = nodes - quorumPower(nodes);
  const sees = Array.from({ length: nodes }, () => rng.chance(SEES));
  const isDropped = (from: number, to: number): boolean => {
    const voters = [...sees.keys()].filter((index) => index !== lone && index !== to);
    return voters.slice(0, dropped).includes(from);
  };
  const prevotes = waysOf(nodes, (from, to) => sees[to] !== true && isDropped(from, to));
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
