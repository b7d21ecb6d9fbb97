/**
 * `node recovery-trial.ts SEEDS [FILE TEXT REPLACEMENT]...` runs the histories of operator.recovery, and prints a line
 * of JSON. SEEDS is a list such as 1-200,317. With features, as in 1-200:restore=true:age=old, only the seeds that draw
 * those features run. A single seed prints its whole history. With replacements in files of src, the trial ends at its
 * first failure. If RECOVERY_TRACES names a folder, each history is written there.
 */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { plantFaults } from "./plant-fault.ts";
import "./speed-ups.ts";

const [selection = "", ...changes] = process.argv.slice(2);
const [list = "", ...wanted] = selection.split(":");
if (!/^\d+(-\d+)?(,\d+(-\d+)?)*$/.test(list)) throw new Error("name seeds, such as 1-200,317");
plantFaults(changes);
const { runRecovery } = await import("./recovery-histories.ts");
const { drawsAll, pairsOf, validPairs } = await import("./recovery-features.ts");

const listed = list.split(",").flatMap((range) => {
  const [first = 0, last = first] = range.split("-").map(Number);
  return Array.from({ length: last - first + 1 }, (_, i) => first + i);
});
const seeds = listed.filter((seed) => drawsAll(seed, wanted));
const folder = process.env["RECOVERY_TRACES"];
if (seeds.length === 0) console.error(`no seed of the list draws ${wanted.join(" and ")}`);
const isTraced = listed.length === 1 || folder !== undefined;
const valid = [...validPairs()];
/** The positions in `valid` of the pairs that a history has had. */
const covered = new Set<number>();
const failures: { seed: number; failure: string }[] = [];
const outcomes: Record<string, number> = {};
const actions: Record<string, number> = {};
let histories = 0;
for (const seed of seeds) {
  const lines: string[] = [];
  const trace = isTraced ? (line: string) => void lines.push(line) : undefined;
  const { features, steps, outcome = "Failed", failure } = await runRecovery(seed, trace);
  histories += 1;
  if (histories % 100 === 0) console.error(`${histories} of ${seeds.length} histories have run`);
  if (listed.length === 1) console.error(lines.join("\n"));
  if (folder !== undefined) writeFileSync(join(folder, `${seed}.log`), `${lines.join("\n")}\n`);
  outcomes[outcome] = (outcomes[outcome] ?? 0) + 1;
  for (const [action = ""] of steps.map((step) => step.split(" ")))
    actions[action] = (actions[action] ?? 0) + 1;
  for (const pair of pairsOf(features)) covered.add(valid.indexOf(pair));
  if (failure === undefined) continue;
  failures.push({ seed, failure });
  if (changes.length > 0) break;
  console.error(`node operator/test/model/recovery-trial.ts ${seed} # ${failure}`);
}
const pairs = { valid: valid.length, covered: [...covered] };
console.log(JSON.stringify({ histories, pairs, outcomes, actions, failures }));
