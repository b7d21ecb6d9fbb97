// The input of a twins run, as in the Twins paper: for each of the rounds 0 to 6, who leads it and which processes
// reach each other. There are five processes: validators 0 to 3, and process 4 with the key of validator 0. Scenarios
// that differ only by renaming the three honest validators or the two copies are run once, so the first three rounds
// are covered exhaustively.

import { newRng } from "../world/rng.ts";

export const TWINS_ROUNDS = 7;
const EXHAUSTIVE_ROUNDS = 3;
export const TWINS_VALIDATORS = 4;
/** Holds the key of validator 0. */
const COPY = 4;

/** One round: its leader × 16, plus a bit for each of the processes 1 to 4 that is not in the group of process 0. */
type RoundCode = number;
const CODES = TWINS_VALIDATORS * 16;

export interface TwinsScenario {
  /** By round: a validator's index. */
  readonly leaders: readonly number[];
  /** By round and process: 0 or 1. */
  readonly groups: readonly (readonly number[])[];
}

const leaderIn = (code: RoundCode): number => code >> 4;
const groupIn = (code: RoundCode, process: number): number =>
  process === 0 ? 0 : (code >> (process - 1)) & 1;
const PROCESSES = [0, 1, 2, 3, COPY];

/** How each round code maps if process p is renamed to `names[p]`. */
function renamed(names: readonly number[]): readonly RoundCode[] {
  return Array.from({ length: CODES }, (_, code) => {
    const groups = PROCESSES.map((process) => groupIn(code, names.indexOf(process)));
    const leader = leaderIn(code) === 0 ? 0 : (names[leaderIn(code)] ?? 0);
    const apart = PROCESSES.slice(1).map((process) => (groups[process] === groups[0] ? 0 : 1));
    return leader * 16 + apart.reduce<number>((bits, bit, i) => bits | (bit << i), 0);
  });
}

const HONEST_ORDERS = [
  [1, 2, 3],
  [1, 3, 2],
  [2, 1, 3],
  [2, 3, 1],
  [3, 1, 2],
  [3, 2, 1],
];
const RENAMINGS = HONEST_ORDERS.flatMap((order) => [
  renamed([0, ...order, COPY]),
  renamed([COPY, ...order, 0]),
]);

const numberOf = (rounds: readonly RoundCode[]): number =>
  rounds.reduce((number, code) => number * CODES + code, 0);

let firstRounds: readonly (readonly RoundCode[])[] | undefined;

/** All scenarios of the first three rounds, up to renaming. Computed on first use. */
function beginnings(): readonly (readonly RoundCode[])[] {
  if (firstRounds !== undefined) return firstRounds;
  const made: (readonly RoundCode[])[] = [];
  for (let number = 0; number < CODES ** EXHAUSTIVE_ROUNDS; number++) {
    const rounds = [
      Math.floor(number / CODES ** 2),
      Math.floor(number / CODES) % CODES,
      number % CODES,
    ];
    const isFirst = RENAMINGS.every(
      (names) => numberOf(rounds.map((code) => names[code] ?? 0)) >= number,
    );
    if (isFirst) made.push(rounds);
  }
  firstRounds = made;
  return made;
}

/** Seeds below this cover the first three rounds exhaustively. Higher seeds are random. */
export const exhaustiveSeeds = (): number => beginnings().length;

/** The scenario of a seed. Rounds outside the exhaustive range are drawn at random. */
export function twinsScenario(seed: number): TwinsScenario {
  const rng = newRng(seed);
  const begun = beginnings()[seed] ?? [];
  const codes = Array.from(
    { length: TWINS_ROUNDS },
    (_, round): RoundCode => begun[round] ?? rng.int(CODES),
  );
  return {
    leaders: codes.map(leaderIn),
    groups: codes.map((code) => PROCESSES.map((process) => groupIn(code, process))),
  };
}

/** Formats a scenario as one line, round by round: `0 leads {0 1 | 2 3 0'}; …`. */
export function showTwins({ leaders, groups }: TwinsScenario): string {
  const names = PROCESSES.map((process) => (process === COPY ? "0'" : String(process)));
  const rounds = groups.map((sides, round) => {
    const side = (group: number) =>
      names.filter((_, process) => sides[process] === group).join(" ");
    const apart = side(1) === "" ? "" : ` | ${side(1)}`;
    return `${leaders[round] ?? 0} leads {${side(0)}${apart}}`;
  });
  return rounds.join("; ");
}
