// The scene of a takeover run, as data drawn from its seed (takeover.ts). Validators are named by their index in the
// chain. Times count in blocks from the first one under rules version 3 or later.

import { newRng, type Rng, shuffled } from "../world/rng.ts";

export interface TakeoverScene {
  /** The version of the genesis. */
  readonly from: number;
  /** If true, the culprits hold the admission key until a vote adopts admission by vote. */
  readonly hasAdmissionKey: boolean;
  /** The vote for that adoption waits until the culprits have registered their puppet. */
  readonly hasSleeper: boolean;
  readonly minValidators: number;
  readonly setChangesPerEpoch: number;
  readonly startHeight: number;
  /** The first is the target, which must leave. */
  readonly culprits: readonly number[];
  readonly honest: readonly number[];
  /** What the culprits vote for: a seat for their puppet, or the eviction of the last honest founder. */
  readonly aim: "seat" | "eviction";
  /** How many honest validators vote with them. The seed leaves the aim one approval short. */
  readonly sympathizers: number;
  /** A withdrawal treats the target as a thief of the validator's key. */
  readonly departure: "removal" | "withdrawal";
  /** The target rotates after its first approval, or once its departure is under way. */
  readonly rotation: "never" | "early" | "late";
  /** Another culprit exits, to use up the epoch's changes: at once, or in the first block of the next epoch. */
  readonly exit: "never" | "early" | "nextEpoch";
  /** The culprits have a request for each block, and first fill their lists of approvals. */
  readonly isBusy: boolean;
  /** As leaders, they leave out the requests that others forward. */
  readonly censors: boolean;
  readonly admitAfter: number;
  readonly departAfter: number;
  /** The majority then votes to lower minValidators. */
  readonly lowerAfter: number;
  /** How many blocks ahead the activation heights are; 0 leaves them open. */
  readonly ahead: number;
  /** A full node joins by a snapshot of this time. */
  readonly snapshotAfter: number | undefined;
  /** The chance for each block that an honest validator dies. */
  readonly deaths: number;
  readonly delayMs: number;
}

/** Each kind of run needs a Byzantine validator. */
export const LEAST_NODES = 4;

const ADMISSION_KEY = 0.5;
const SLEEPER = 0.7;
const LIMITED = 0.2;
const SNAPSHOT = 0.3;

export function drawTakeoverScene(seed: number, nodes: number): TakeoverScene {
  const rng = newRng(seed, "takeover");
  const faulty = Math.floor((nodes - 1) / 3);
  const order = shuffled([...Array(nodes).keys()], rng);
  const hasAdmissionKey = rng.chance(ADMISSION_KEY);
  return {
    from: hasAdmissionKey ? rng.pick([1, 2, 2, 3]) : 3 + (seed % 2),
    hasAdmissionKey,
    hasSleeper: hasAdmissionKey && rng.chance(SLEEPER),
    minValidators: rng.pick([3, nodes]),
    culprits: order.slice(0, faulty),
    honest: order.slice(faulty),
    aim: rng.pick(["seat", "seat", "eviction"]),
    sympathizers: nodes - 2 * faulty - 1,
    departure: rng.pick(["removal", "removal", "withdrawal"]),
    rotation: rng.pick(["never", "never", "early", "late"]),
    isBusy: rng.chance(0.5),
    censors: rng.chance(0.5),
    lowerAfter: rng.int(16),
    ahead: rng.pick([0, 6]),
    snapshotAfter: rng.chance(SNAPSHOT) ? 2 + rng.int(8) : undefined,
    deaths: rng.pick([0, 0.1]),
    delayMs: rng.pick([1, 5, 20]),
    ...drawLimits(faulty > 1, rng),
  };
}

/** A run whose changes do not fit into one epoch begins near the end of the first, and admits before it removes. */
function drawLimits(hasAccomplice: boolean, rng: Rng) {
  if (!rng.chance(hasAccomplice ? 2 * LIMITED : LIMITED)) {
    const times = { admitAfter: rng.pick([0, 8, 18]), departAfter: rng.pick([0, 6, 10, 22]) };
    return { ...times, setChangesPerEpoch: 8, startHeight: 2, exit: "never" } as const;
  }
  const exit = hasAccomplice ? rng.pick(["early", "nextEpoch"] as const) : "never";
  const setChangesPerEpoch = exit === "early" ? 2 : 1;
  return { admitAfter: 0, departAfter: 10, setChangesPerEpoch, startHeight: 36, exit } as const;
}
