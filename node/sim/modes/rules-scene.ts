// The scene of a run with rule changes, as data drawn from its seed (rules.ts): the changes that the validators
// approve, and whether one of them is silent for long enough to be removed.

import type { RuleSettings } from "@timecoin/protocol/types/rules";
import { ADMISSION_KEY } from "../world/chain.ts";
import { newRng, type Rng } from "../world/rng.ts";

/** What a change may set beside the version. */
const SETTINGS = {
  /** More than the payments of a flood pay. */
  dearFee: { parameters: { minFee: 15_000n } },
  cheapFee: { parameters: { minFee: 100n, slotReward: 2_000_000n } },
  dust: { parameters: { dust: 2_000n } },
  /** Half of the limit in the genesis. */
  smallBlocks: { parameters: { maxBlockBytes: 65_536n } },
  admission: { parameters: {}, admissionKey: ADMISSION_KEY },
} as const;
type SettingName = keyof typeof SETTINGS;

export interface Ballot {
  readonly version: number;
  readonly settings?: SettingName | undefined;
  /** How many blocks ahead the first proposed activation height is; 0 leaves it open. */
  readonly ahead: number;
}

export interface Scene {
  /** The version of the genesis. */
  readonly from: number;
  /** Each is voted on once the one before it is active. */
  readonly ballots: readonly Ballot[];
  /** Blocks of the run before the first vote. */
  readonly quietBlocks: number;
  /** The chance that a validator sends its missing approval after a block. */
  readonly eagerness: number;
  /** Whether more is pending at an activation than a small block holds. */
  readonly isHeavy: boolean;
  /** Validator 0 signs nothing after block `lastSigned` of the history, whose blocks are `intervalMs` apart. */
  readonly silence?: { readonly lastSigned: number; readonly intervalMs: number } | undefined;
}

/** The newest version that nodes must execute. Stated here, because the product's may be the bug. */
export const KNOWN_VERSION = 4;

const FROM_VERSION_1 = 0.75;
const SECOND_BALLOT = 0.3;
const UNKNOWN_VERSION = 0.12;
const SILENCE = 0.15;
const HEAVY = 0.15;

export const settingsOf = ({ version, settings }: Ballot): RuleSettings => ({
  version,
  ...(settings === undefined ? { parameters: {} } : SETTINGS[settings]),
});

export function drawScene(seed: number): Scene {
  const rng = newRng(seed, "rules");
  const hasSilence = rng.chance(SILENCE);
  const versions = newRng(seed, "rules versions");
  // Version 1 has no time limit for silence.
  const isFirst = rng.chance(hasSilence ? 1 - FROM_VERSION_1 : FROM_VERSION_1);
  const from = isFirst ? 1 : versions.pick([2, 3, 3, 4]);
  const ballots = drawBallots(from, rng, versions);
  // The limit of 50 blocks has passed at height 61 for a last signature up to height 10.
  const silence = hasSilence
    ? { lastSigned: rng.pick([0, 10, 10, 11]), intervalMs: rng.pick([2, 1_000]) }
    : undefined;
  return {
    from,
    ballots,
    quietBlocks: rng.int(silence === undefined ? 4 : 8),
    eagerness: rng.pick([1, 0.6]),
    isHeavy: ballots.some(({ settings }) => settings === "smallBlocks") && rng.chance(HEAVY),
    silence,
  };
}

function drawBallots(from: number, rng: Rng, versions: Rng): readonly Ballot[] {
  const count = rng.chance(SECOND_BALLOT) ? 2 : 1;
  const ballots: Ballot[] = [];
  for (let version = from; ballots.length < count;) {
    const before = version;
    if (rng.chance(0.75)) version = Math.max(version, versions.pick([2, 3, 4, 4]));
    if (ballots.length === count - 1 && rng.chance(UNKNOWN_VERSION)) version = KNOWN_VERSION + 1;
    const names = Object.keys(SETTINGS) as SettingName[];
    const unused = names.filter((name) => name !== ballots[0]?.settings);
    const settings = version === before || rng.chance(0.5) ? rng.pick(unused) : undefined;
    ballots.push({ version, settings, ahead: rng.pick([0, 0, 4, 7]) });
  }
  return ballots;
}
