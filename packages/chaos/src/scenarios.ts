// The ready-made experiments that time-cli and kubectl timecoin include, by name.

import { CodedError } from "@timecoin/protocol/types/errors";
import { alignColumns } from "@timecoin/runtime/pure/print";
import { readScenarios } from "./scenario-files.ts";

/** @throws CodedError CHAOS_EXPERIMENT if no scenario has this name. */
export function readScenario(name: string): string {
  const scenarios = readScenarios();
  const yaml = scenarios.get(name);
  if (yaml !== undefined) return yaml;
  throw new CodedError("CHAOS_EXPERIMENT", `${name}: no such scenario`, {
    action: `Give the path of an experiment file, or one of: ${[...scenarios.keys()].join(", ")}.`,
  });
}

/** The first sentence of the comment that a scenario begins with. */
function summarize(yaml: string): string {
  const [comment = ""] = /^(#.*\n)*/.exec(yaml) ?? [];
  const text = comment.replaceAll(/^# ?/gm, "").replaceAll("\n", " ");
  return text.split(/(?<=\.) /, 1).join("");
}

/** The output of `chaos scenarios`: the list of all, or the YAML of one. */
export function showScenarios(name: string | undefined): {
  readonly value: object;
  readonly lines: readonly string[];
} {
  if (name !== undefined) {
    const yaml = readScenario(name);
    return { value: { name, yaml }, lines: yaml.trimEnd().split("\n") };
  }
  const rows = Array.from(readScenarios(), ([each, yaml]) => [each, summarize(yaml)] as const);
  const scenarios = rows.map(([each, summary]) => ({ name: each, summary }));
  return { value: { scenarios }, lines: alignColumns(rows) };
}
