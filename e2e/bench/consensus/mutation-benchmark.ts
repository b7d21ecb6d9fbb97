// consensus.mutation: whether a test fails for each small change of the consensus rules (node/mutation/README.md).

import { mkdtempDisposableSync, readFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { runProgram } from "../../tools/run-command.ts";
import type { Benchmark, Measurement, Say } from "../benchmark.ts";
import { atLeast, exactly, type Figure, figure } from "../figure.ts";

interface Verdict {
  readonly mutant: { readonly id: string };
  readonly killedBy?: string;
}

async function verdictsOf(say: Say, flags: readonly string[]): Promise<readonly Verdict[]> {
  using scratch = mkdtempDisposableSync(join(tmpdir(), "timecoin-mutation-bench-"));
  const file = join(scratch.path, "result.json");
  await runProgram(["node/mutation/main.ts", ...flags, "--json", file], say);
  return (JSON.parse(readFileSync(file, "utf8")) as { verdicts: Verdict[] }).verdicts;
}

const survivors = (verdicts: readonly Verdict[]): readonly string[] =>
  verdicts.flatMap(({ mutant, killedBy }) => (killedBy === undefined ? mutant.id : []));

const survivorsFigure = (verdicts: readonly Verdict[]): Figure =>
  figure("surviving mutants", survivors(verdicts).length, exactly(0));

const measurementOf = (verdicts: readonly Verdict[]): Measurement => ({
  figures: [figure("mutants", verdicts.length, atLeast(1)), survivorsFigure(verdicts)],
  detail: survivors(verdicts).join("; "),
});

export const MUTATION_BENCHMARK: Benchmark = {
  name: "consensus.mutation",
  target: "every mutant is killed, except those known to be equivalent",
  what: "guards and comparisons of the consensus rules, changed one at a time",
  measure: async (say, scale) =>
    measurementOf(await verdictsOf(say, ["--every", `${Math.round(1 / scale)}`])),
  async small(say) {
    // The first mutant of the core, and then an equivalent one.
    const verdicts = await verdictsOf(say, ["--every", "1000000", "--equivalent", "sign-hold.ts"]);
    const control = { fault: "a mutant that no test can kill", figure: survivorsFigure(verdicts) };
    return { ...measurementOf(verdicts.slice(0, 1)), control };
  },
};
