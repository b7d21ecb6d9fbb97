// Runs the steps of a plan, and starts each lane of the background at its time.

import type { Plan, Step } from "./plans.ts";

/** The results of the foreground, and then those of each lane. */
export async function runPlan<T>(
  { foreground, background }: Plan,
  run: (step: Step, isBackground: boolean) => Promise<T>,
): Promise<T[]> {
  const runLane = async (steps: readonly Step[]): Promise<T[]> => {
    const results = [];
    for (const step of steps) results.push(await run(step, true));
    return results;
  };
  const startAfter = (ended: Step | undefined) =>
    background.filter(({ after }) => after === ended).map(({ steps }) => runLane(steps));
  const lanes = startAfter(undefined);
  const results = [];
  for (const step of foreground) {
    results.push(await run(step, false));
    lanes.push(...startAfter(step));
  }
  return [...results, ...(await Promise.all(lanes)).flat()];
}
