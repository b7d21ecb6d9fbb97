// Turns schema issues into actionable lines: the key, where it was set, what is wrong, and the key
// that was probably meant. A value is shown only if it cannot be a secret.

import { firstFaults } from "@timecoin/protocol/types/errors";
import { closest } from "@timecoin/protocol/types/errors/closest";
import { shortened } from "@timecoin/protocol/types/user-text";
import type { z } from "zod";
import { DURATION_EXAMPLES } from "../pure/duration.ts";
import { type ConfigLayer, type Path, valueAt } from "./config-layer.ts";
import { CONFIG_LEAVES, leafAt } from "./config-leaves.ts";

type Issue = z.core.$ZodIssue;

/** Characters of a key or a value. */
const MAX_SHOWN = 120;

/** Where the last layer that sets `path` wrote it. Layers are in rising order of precedence. */
export function sourceOf(layers: readonly ConfigLayer[], path: Path): string | undefined {
  return layers.reduce<string | undefined>(
    (found, layer) => layer.locate(path) ?? found,
    undefined,
  );
}

/** The source as " (source)", or "" if there is none. */
function sourceSuffix(layers: readonly ConfigLayer[], path: Path): string {
  const source = sourceOf(layers, path);
  return source === undefined ? "" : ` (${source})`;
}

/** Keys that exist beside `path`'s parent: sections and leaves. */
function siblings(parent: string): readonly string[] {
  const prefix = parent === "" ? "" : `${parent}.`;
  const inside = CONFIG_LEAVES.filter(({ path }) => path.startsWith(prefix));
  return [...new Set(inside.map(({ path }) => path.slice(prefix.length).split(".")[0] ?? ""))];
}

function suggestion(parent: string, key: string): string {
  const near = closest(key, siblings(parent));
  if (near !== undefined) return `; did you mean ${near}?`;
  const elsewhere = CONFIG_LEAVES.find(({ path }) => path.split(".").at(-1) === key);
  return elsewhere === undefined ? "" : `; did you mean ${elsewhere.path}?`;
}

function describeIssue(issue: Issue, value: unknown, isShown: boolean): string {
  // A URL may hold a password.
  const isUrl = typeof value === "string" && value.includes("//");
  const got =
    isShown && !isUrl && value !== undefined && typeof value !== "object"
      ? `, got ${shortened(JSON.stringify(value), MAX_SHOWN)}`
      : "";
  if (issue.code === "invalid_type" && String(issue.path.at(-1)).endsWith("Ms"))
    return `expected whole milliseconds, or a duration such as ${DURATION_EXAMPLES}${got}`;
  const message = issue.message.replace(/^Invalid (input|option|string): /, "");
  const plain = message.replace(/, received .*$/, "").replace(/^Too (small|big): /, "");
  return `${plain}${got}`;
}

/** The required leaves at or below a path that has no value, each with the ways to set it. */
function missing(path: string, where: string): readonly string[] {
  return CONFIG_LEAVES.filter((leaf) => leaf.required)
    .filter((leaf) => leaf.path === path || leaf.path.startsWith(`${path}.`))
    .map(
      ({ path: name, variable, flag }) =>
        `${name}${where}: is required (set it in the file, as ${variable} or ${flag})`,
    );
}

/** One line for each of the first problems, in the order of the schema. */
export function explainIssues(
  issues: readonly Issue[],
  values: unknown,
  layers: readonly ConfigLayer[],
): readonly string[] {
  const lines = issues.flatMap((issue) => {
    const path = issue.path.join(".");
    if (issue.code === "unrecognized_keys") {
      return issue.keys.map((key) => {
        const where = sourceSuffix(layers, [...issue.path, key]);
        const shown = shortened(key, MAX_SHOWN);
        const name = path === "" ? shown : `${path}.${shown}`;
        return `${name}${where}: unknown key${suggestion(path, shown)}`;
      });
    }
    const value = valueAt(values, issue.path);
    const where = sourceSuffix(layers, issue.path);
    // A value that contradicts another one may be a default.
    if (value === undefined && issue.code !== "custom") return missing(path, where);
    const leaf = leafAt(issue.path.filter((part) => typeof part === "string").join("."));
    const reason = describeIssue(issue, value, leaf !== undefined && !leaf.isPath);
    return [`${path}${where}: ${reason}`];
  });
  return firstFaults(lines);
}
