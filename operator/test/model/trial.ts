/**
 * `node trial.ts one|parties STATES [FILE GUARD REPLACEMENT]`: random histories of one party or of several, until the
 * plan has decided on this many
 * states, with one guard of a file of src/plan replaced while it is loaded. Prints a line of JSON. Run by
 * e2e/release/operator-models.test.ts.
 */
import type { Counts } from "./histories.ts";
import { plantFault } from "./plant-fault.ts";

const [model, states, file, guard = "", replacement = ""] = process.argv.slice(2);
if (file !== undefined) plantFault(`plan/${file}`, guard, replacement);
const [checkHistories, numRuns] =
  model === "parties"
    ? [(await import("./party-histories.ts")).checkPartyHistories, 10]
    : [(await import("./histories.ts")).checkHistories, 50];
let counts: Counts | undefined;
let histories = 0;
let failure = "";
try {
  for (let seed = 1; (counts?.states ?? 0) < Number(states); seed++) {
    counts = await checkHistories({ numRuns, seed, endOnFailure: file !== undefined }, counts);
    histories += numRuns;
  }
} catch (error) {
  if (file === undefined) console.error(error);
  failure = String((error as Error).cause);
}
console.log(JSON.stringify({ states: 0, ...counts, histories, failure }));
