import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempDisposableSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it } from "vitest";
import { readExperiment } from "./experiment-file.ts";
import { readScenarios } from "./scenario-files.ts";
import { readScenario, showScenarios } from "./scenarios.ts";

it("reads a scenario by its name as by its path", async () => {
  const byPath = await readExperiment("e2e/scenarios/ring.yaml", undefined);
  expect(await readExperiment("ring", undefined)).toEqual(byPath);
});

it("lists every scenario with one whole sentence", () => {
  const { lines } = showScenarios(undefined);
  expect(lines).toEqual(
    Array.from(readScenarios().keys(), (name) => expect.stringMatching(`^${name} +[A-Z][^#]+\\.$`)),
  );
  expect(lines.join("\n")).toMatch(
    /^all-crash +All members are killed at once, as by a power cut\.$/m,
  );
});

it("offers the scenarios for an unknown name, but not for a missing path", async () => {
  await expect(readExperiment("leader-crush", undefined)).rejects.toMatchObject({
    code: "CHAOS_EXPERIMENT",
    action: expect.stringContaining("leader-crash"),
  });
  for (const path of ["./ring", "ring.yaml"])
    await expect(readExperiment(path, undefined)).rejects.toMatchObject({ code: "CLI_FILE" });
});

it("prefers a file to the scenario of its name, but not a directory", () => {
  using folder = mkdtempDisposableSync(join(tmpdir(), "timecoin-scenarios-"));
  writeFileSync(join(folder.path, "ring"), readScenario("flapping"));
  mkdirSync(join(folder.path, "split"));
  const script = `
    const { readExperiment } = await import("${import.meta.resolve("./experiment-file.ts")}");
    for (const name of ["ring", "split"]) console.log((await readExperiment(name)).name);`;
  const options = { cwd: folder.path, encoding: "utf8" } as const;
  expect(execFileSync(process.execPath, ["--eval", script], options)).toBe("flapping\nsplit\n");
});
