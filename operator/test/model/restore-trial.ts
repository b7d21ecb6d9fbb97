/**
 * `node restore-trial.ts HISTORIES [FILE TEXT REPLACEMENT]...`: random histories of restores, with these replacements
 * in files of src. It ends at the first failure, and prints a line of JSON. Run by e2e/release/operator-models.test.ts.
 */
import { plantFaults } from "./plant-fault.ts";
import "./speed-ups.ts";

const [wanted, ...changes] = process.argv.slice(2);
plantFaults(changes);
const { checkRestores } = await import("./restore-histories.ts");
let histories = 0;
let failure = "";
try {
  while (histories < Number(wanted))
    await checkRestores({ numRuns: 1, seed: ++histories, endOnFailure: true });
} catch (error) {
  if (changes.length === 0) console.error(error);
  failure = String((error as Error).cause);
}
console.log(JSON.stringify({ histories, failure }));
