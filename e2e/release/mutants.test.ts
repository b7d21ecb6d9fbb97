// A test must fail for each small change of the consensus rules (node/mutation/README.md).

import { mkdtempDisposableSync, readFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it } from "vitest";
import { runProgram } from "../../tools/programs/run-command.ts";
import { workShare } from "./work-share.ts";

const SCALE = workShare(import.meta.filename);
interface Verdict {
  readonly mutant: { readonly id: string };
  readonly killedBy?: string;
}

it("kills every mutant, except those that are known to be equivalent", async () => {
  using scratch = mkdtempDisposableSync(join(tmpdir(), "timecoin-mutants-"));
  const file = join(scratch.path, "result.json");
  const every = `${Math.round(1 / SCALE)}`;
  await runProgram(["node/mutation/main.ts", "--every", every, "--json", file], console.error);
  const { verdicts } = JSON.parse(readFileSync(file, "utf8")) as { verdicts: Verdict[] };
  expect(verdicts).not.toEqual([]);
  expect(
    verdicts.filter(({ killedBy }) => killedBy === undefined).map(({ mutant }) => mutant.id),
  ).toEqual([]);
});
