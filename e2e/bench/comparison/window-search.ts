// The search for the most that a network sustains, the same for every program. A client that keeps a window of
// transactions sent and not yet final cannot build up a backlog, so the rate that it sees is sustained. A window that
// is too small leaves the network idle, and one that is too large may slow it down. Pure.

/** A step gains if its rate is this many times the best one so far. */
const WORTH_A_STEP = 1.05;
/** Steps in a row without a gain that end a direction. One alone may be noise. */
const STEPS_WITHOUT_GAIN = 2;

export interface WindowRange {
  readonly least: number;
  readonly first: number;
  readonly most: number;
}

/**
 * Doubles the window until two steps in a row gain less than 5 %. If no doubling has gained, it halves the first window
 * in the same way. Returns the windows that it tried, the fastest first.
 */
export async function rankWindows(
  { least, first, most }: WindowRange,
  rateAt: (window: number) => Promise<number>,
): Promise<readonly number[]> {
  const rates = new Map([[first, await rateAt(first)]]);
  const gains = async (next: (window: number) => number): Promise<boolean> => {
    let [hasGained, misses] = [false, 0];
    for (let at = next(first); !rates.has(at) && misses < STEPS_WITHOUT_GAIN; at = next(at)) {
      const rate = await rateAt(at);
      if (rate > WORTH_A_STEP * Math.max(...rates.values())) [hasGained, misses] = [true, 0];
      else misses++;
      rates.set(at, rate);
    }
    return hasGained;
  };
  if (!(await gains((window) => Math.min(most, 2 * window))))
    await gains((window) => Math.max(least, Math.floor(window / 2)));
  return [...rates].toSorted(([, a], [, b]) => b - a).map(([window]) => window);
}
