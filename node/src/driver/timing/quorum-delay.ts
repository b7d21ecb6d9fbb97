// The delay within which a quorum lies. Up to f Byzantine validators can neither raise it above the slowest honest
// validator's, nor lower it below that of the (q - f)-th fastest.

/** What was measured of a validator; Infinity if nothing was. */
export interface DelaySample {
  readonly power: number;
  readonly delayMs: number;
}

/** The least delay within which samples of `quorum` power lie, or undefined if too few are known. */
export function quorumDelayMs(samples: readonly DelaySample[], quorum: number): number | undefined {
  let power = 0;
  for (const sample of samples.toSorted((a, b) => a.delayMs - b.delayMs)) {
    if (!Number.isFinite(sample.delayMs)) return undefined;
    power += sample.power;
    if (power >= quorum) return sample.delayMs;
  }
  return undefined;
}
