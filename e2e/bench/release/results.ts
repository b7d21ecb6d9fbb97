// The latest result of each release check, as one file in the cache. A result counts only for the code that it ran on.
// A file is replaced atomically and flushed, so a crash leaves the old result or the new one.

import { existsSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { z } from "zod";
import { cachePath } from "../../tools/cluster/cache.ts";
import { contentKey } from "../../tools/cluster/content-key.ts";
import { isSameProcess } from "../../tools/cluster/process-identity.ts";
import { codeKey } from "../record/conditions.ts";
import type { ReleaseCheck } from "./plan.ts";

const Result = z.object({
  key: z.string(),
  state: z.enum(["running", "passed", "failed"]),
  runner: z.object({ pid: z.number(), startTicks: z.string(), bootId: z.string() }).optional(),
  /** The duration of the last pass, on any code. */
  minutes: z.number().optional(),
  /** Missed targets, or why the check ended without figures. */
  notes: z.array(z.string()),
});
type Result = z.infer<typeof Result>;

export interface CheckStatus extends ReleaseCheck {
  /** Identifies today's code, and the commands of the check's guides. */
  readonly key: string;
  readonly state: Result["state"] | "not run" | "outdated" | "interrupted";
  readonly notes: readonly string[];
}

const pathOf = (name: string): string => cachePath("release-checks", `${name}.json`);

/** A damaged file counts as no result, so its check runs again. */
export function readResult(name: string): Result | undefined {
  if (!existsSync(pathOf(name))) return undefined;
  try {
    return Result.safeParse(JSON.parse(readFileSync(pathOf(name), "utf8"))).data;
  } catch (error) {
    if (error instanceof SyntaxError) return undefined;
    throw error;
  }
}

export function writeResult(name: string, result: Result): void {
  const draft = `${pathOf(name)}.new`;
  writeFileSync(draft, JSON.stringify(result), { flush: true });
  renameSync(draft, pathOf(name));
}

function stateOf(result: Result | undefined, key: string): CheckStatus["state"] {
  if (result === undefined) return "not run";
  if (result.state === "running")
    return result.runner !== undefined && isSameProcess(result.runner) ? "running" : "interrupted";
  return result.key === key ? result.state : "outdated";
}

export function statusesOf(checks: readonly ReleaseCheck[], root: string): readonly CheckStatus[] {
  const code = codeKey(root);
  const commandsOf = (guide: string): readonly string[] => {
    const text = readFileSync(join(root, "docs", guide), "utf8");
    return guide.endsWith(".md") ? (text.match(/^ *```sh\n.*?^ *```$/gms) ?? []) : [text];
  };
  return checks.map((check) => {
    const key = contentKey({ code, commands: (check.guides ?? []).flatMap(commandsOf) });
    const result = readResult(check.name);
    const notes = result?.key === key ? result.notes : [];
    const minutes = result?.minutes ?? check.minutes;
    return { ...check, key, state: stateOf(result, key), minutes, notes };
  });
}
