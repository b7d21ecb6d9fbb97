// The search for the most that a network sustains, the same for every program. A client that keeps a window of
// transactions sent and not yet final cannot build up a backlog, so the rate that it sees is sustained. A window that
// is too small leaves the network idle, and one that is too large may slow it down. Pure.

/** A step must gain this much for the search to go on. */
const WORTH_A_STEP = 1.05;

export interface WindowRange {
  readonly least: number;
  readonly first: number;
  readonly most: number;
}

/**
 * Doubles the window while the rate gains 5 %. If the first doubling lowers the rate, it halves the first window in
 * the same way. Returns the window with the highest rate.
 */
export async function bestWindow(
  { least, first, most }: WindowRange,
  rateAt: (window: number) => Promise<number>,
): Promise<number> {
  let best = { window: first, rate: await rateAt(first) };
  const climb = async (next: (window: number) => number): Promise<void> => {
    for (let window = next(best.window); window !== best.window; window = next(window)) {
      const rate = await rateAt(window);
      const isGain = rate >= WORTH_A_STEP * best.rate;
      if (rate > best.rate) best = { window, rate };
      if (!isGain || best.window !== window) return;
    }
  };
  await climb((window) => Math.min(most, 2 * window));
  if (best.window === first) await climb((window) => Math.max(least, Math.floor(window / 2)));
  return best.window;
}
