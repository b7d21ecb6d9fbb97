// The examples of docs/guides/testing, as far as they can be tried without GitHub, Tekton or a cluster.

import { spawnSync } from "node:child_process";
import { globSync, readFileSync } from "node:fs";
import { readScenarios } from "@timecoin/chaos/scenario-files";
import type { CliIo } from "@timecoin/node/cli/cli-io";
import { createProgram } from "@timecoin/node/cli/program";
import { createPlugin, type PluginIo } from "@timecoin/operator/plugin/program";
import type { Command } from "commander";
import { expect, it } from "vitest";
import { parse } from "yaml";

const page = globSync(["docs/guides/testing/*.md", "docs/reference/experiments.md"])
  .map((path) => readFileSync(path, "utf8"))
  .join("");
const blocks = Array.from(page.matchAll(/^```(\w*)\n(.*?)^```$/gms), ([, kind, text = ""]) => ({
  kind,
  text,
}));
const yamlWith = (word: string): readonly string[] =>
  blocks.filter(({ kind, text }) => kind === "yaml" && text.includes(word)).map(({ text }) => text);

const calls = blocks.flatMap(({ text }) =>
  Array.from(
    text
      .replaceAll("\\\n", "")
      .matchAll(/\b(time-cli|kubectl timecoin|kt) (?:-- )?(.+?)(?: > .*)?$/gm),
    ([, program = "", line = ""]) => [program, line] as const,
  ),
);

/** Makes the command parse its arguments without running. */
function idle(command: Command): Command {
  if (command.commands.length === 0) command.action(() => undefined);
  for (const inner of command.commands) idle(inner);
  return command;
}

it("has YAML in its YAML blocks, and names scenarios that exist", () => {
  for (const text of yamlWith("")) expect(parse(text)).toBeTypeOf("object");
  const names = page.match(/(?<=chaos (?:run|validate|scenarios) )[a-z][\w-]+(?=\s)/g) ?? [];
  expect(names).not.toEqual([]);
  expect(names.filter((name) => !readScenarios().has(name))).toEqual([]);
});

it("has command lines that the programs take", () => {
  expect(new Set(calls.map(([program]) => program)).size).toBe(3);
  const io = { env: {}, out: () => undefined, err: () => undefined };
  for (const [name, line] of calls) {
    const program =
      name === "time-cli"
        ? createProgram(io as unknown as CliIo, "")
        : createPlugin(io as unknown as PluginIo);
    expect(() => idle(program).parse(line.split(/ +/), { from: "user" }), line).not.toThrow();
  }
});

it("keeps the folder of the report in GitHub Actions, also after a failure", () => {
  const jobs = yamlWith("# GitHub Actions");
  expect(jobs).not.toEqual([]);
  for (const text of jobs) {
    const [{ run }, upload] = (parse(text) as unknown[]).slice(-2) as [{ run: string }, unknown];
    expect(upload).toMatchObject({ if: "always()", with: { path: /--out (\S+)/.exec(run)?.[1] } });
  }
});

it.each([
  ["Passed", 0],
  ["Failed", 1],
  ["Inconclusive", 1],
])("ends the script of the Tekton task after %s with %i", (verdict, status) => {
  const task = parse(yamlWith("tekton.dev")[0] ?? "") as { spec: { steps: [{ script: string }] } };
  const script = `FILE=a.yaml; kubectl() { echo ${verdict}; }\n${task.spec.steps[0].script}`;
  expect(spawnSync("sh", ["-c", script]).status).toBe(status);
});
