// The formula for the longest time of a height (docs/reference/pauses.md). It repeats the numbers of the product's
// rules instead of importing them, so a rule that waits longer than the page says fails the check.

/** The minimum rate at which a leader must deliver its block, and the most time that it can earn. */
const BYTES_PER_MS = (128 * 1024) / 1_000;
const MAX_TRANSFER_MS = 3_000;
/** The most T_vote, and the most link delays, that follow each other in one round. */
const VOTE_WAITS = 5;
const DELAYS = 4;
/** Lower settings do not lower the bound, because some waits are fixed, such as the 200 ms before a commit is sent. */
const DEFAULTS = { proposeMs: 300, voteMs: 100 };

/** T_propose and T_vote of round 0: P and V in the formula. */
export interface Timeouts {
  readonly proposeMs: number;
  readonly voteMs: number;
}

export interface Settings {
  readonly adaptive: boolean;
  readonly timeoutProposeMs: number;
  readonly timeoutVoteMs: number;
  readonly timeoutGrowth: number;
  readonly maxTimeoutMs: number;
  readonly validatorsPerCore?: number | undefined;
}

export interface BoundInputs extends Timeouts {
  readonly settings: Settings;
  /** I: the block interval. */
  readonly intervalMs: number;
  /** d: the longest one-way delay between two correct validators. */
  readonly delayMs: number;
  /** S. */
  readonly blockBytes: number;
  /** k. */
  readonly faultyLeaders: number;
  /** Above 0 if the height began during an outage. */
  readonly firstRound?: number;
}

/** A: the time for one exchange of frames between all validators. By default, those of a test chain share two cores. */
export const exchangeMs = (settings: Settings, validators: number): number =>
  Math.min(
    Math.max(10_000, 100 * validators),
    2 * validators * (settings.validatorsPerCore ?? validators / 2),
  );

/** The most that nodes choose on links with a constant delay. */
export function steadyTimeouts(settings: Settings, validators: number, delayMs: number): Timeouts {
  const sharingMs = exchangeMs(settings, validators);
  const measuredMs = settings.adaptive ? 3 * delayMs : 0;
  return {
    proposeMs: Math.max(DEFAULTS.proposeMs, settings.timeoutProposeMs, measuredMs, sharingMs),
    voteMs: Math.max(DEFAULTS.voteMs, settings.timeoutVoteMs, measuredMs, sharingMs / 2),
  };
}

/** A timeout of round 0, as it is in `round`. */
export const inRoundMs = (settings: Settings, timeoutMs: number, round: number): number =>
  Math.min(Math.max(settings.maxTimeoutMs, timeoutMs), timeoutMs * settings.timeoutGrowth ** round);

export function heightBoundMs(inputs: BoundInputs): number {
  const { settings, proposeMs, voteMs, delayMs, blockBytes, firstRound = 0 } = inputs;
  let boundMs = inputs.intervalMs;
  for (let round = firstRound; round <= firstRound + inputs.faultyLeaders; round++) {
    const waitsMs =
      inRoundMs(settings, proposeMs, round) + VOTE_WAITS * inRoundMs(settings, voteMs, round);
    boundMs += waitsMs + DELAYS * delayMs + Math.min(blockBytes / BYTES_PER_MS, MAX_TRANSFER_MS);
  }
  return Math.round(boundMs);
}
