/**
 * `node planner-trial.ts STATES [FILE GUARD REPLACEMENT]`: random histories until the plan has decided on so many
 * states, with one guard of a file of src/plan replaced while it is loaded. Prints a line of JSON. Run by the
 * benchmark operator.planner.
 */
import { registerHooks } from "node:module";

const [states, file, guard = "", replacement = ""] = process.argv.slice(2);
registerHooks({
  load(url, context, next) {
    const loaded = next(url, context);
    if (!url.endsWith(`/src/plan/${file}`)) return loaded;
    const source = Buffer.from(loaded.source as Uint8Array).toString();
    if (!source.includes(guard)) throw new Error(`${file} has no "${guard}"`);
    return { ...loaded, source: source.replace(guard, replacement) };
  },
});
const { checkHistories } = await import("./rollout-histories.ts");
const result = { states: 0, stops: 0, histories: 0, failure: "" };
const numRuns = 50;
try {
  for (let seed = 1; result.states < Number(states); seed++) {
    const { passes, stops } = checkHistories({ numRuns, seed, endOnFailure: file !== undefined });
    result.states += passes;
    result.stops += stops;
    result.histories += numRuns;
  }
} catch (error) {
  if (file === undefined) console.error(error);
  result.failure = String((error as Error).cause);
}
console.log(JSON.stringify(result));
