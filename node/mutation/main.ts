// Tries the mutants of the consensus rules, and lists the survivors. Exit code 0 if no mutant survives; 2 for a wrong
// option.

import { writeFileSync } from "node:fs";
import { createToolCommand, wholeFrom } from "../sim/command/tool-options.ts";
import { EQUIVALENTS } from "./equivalents.ts";
import { checkBaseline, runMutants } from "./run-mutants.ts";
import { allMutants } from "./targets.ts";

interface Flags {
  readonly only: string;
  readonly every: number;
  readonly equivalent?: string;
  readonly jobs?: number;
  readonly json?: string;
}

const values = createToolCommand("npm run mutation --")
  .option("--only <text>", "only the mutants whose id contains the text", "")
  .option("--every <N>", "only every Nth of them", wholeFrom(1), 1)
  .option("--equivalent <text>", "add the known equivalents whose id contains the text")
  .option("--jobs <count>", "parallel trials", wholeFrom(1))
  .option("--json <file>", "write the verdicts to this file")
  .parse()
  .opts<Flags>();

const equivalents = new Set(EQUIVALENTS.map(({ id }) => id));
const mutants = allMutants()
  .filter(({ id }) => id.includes(values.only) && !equivalents.has(id))
  .filter((_, place) => place % values.every === 0);
const { equivalent } = values;
if (equivalent !== undefined)
  mutants.push(...allMutants().filter(({ id }) => equivalents.has(id) && id.includes(equivalent)));

const broken = await checkBaseline();
if (broken !== undefined) throw new Error(`the unchanged core does not pass: ${broken}`);
const startedAtMs = performance.now();
const verdicts = await runMutants({
  mutants,
  ...(values.jobs === undefined ? {} : { jobs: values.jobs }),
  judged: ({ mutant, killedBy }, done) => {
    if (killedBy === undefined) console.log(`survives: ${mutant.file}:${mutant.line} ${mutant.id}`);
    else if (/no end after|timed out|Timeout waiting/.test(killedBy))
      console.error(`hangs: ${mutant.id}: ${killedBy}`);
    else if (done % 25 === 0) console.error(`${done} of ${mutants.length}`);
  },
});
const survivors = verdicts.filter(({ killedBy }) => killedBy === undefined);
const seconds = Math.round((performance.now() - startedAtMs) / 1_000);
console.log(
  `${verdicts.length - survivors.length} of ${verdicts.length} mutants killed, ${survivors.length} survive, ` +
    `${EQUIVALENTS.length} known to be equivalent; ${seconds} s`,
);
if (values.json !== undefined) {
  const result = { mutants: verdicts.length, equivalents: EQUIVALENTS.length, seconds, verdicts };
  writeFileSync(values.json, JSON.stringify(result));
}
process.exitCode = survivors.length === 0 ? 0 : 1;
