/** What a command gives: a value for --json, lines for people, and files that only their owner reads. */
import { writeFileSync } from "node:fs";
import { PluginError } from "./errors.ts";

export interface Output {
  readonly value: unknown;
  readonly lines: readonly string[];
}

/** Rows with their cells below each other. */
export function columns(rows: readonly (readonly (string | number | undefined)[])[]): string[] {
  const cells = rows.map((row) => row.map((cell) => String(cell ?? "-")));
  const widthOf = (i: number) => Math.max(...cells.map((row) => row[i]?.length ?? 0));
  return cells.map((row) =>
    row
      .map((cell, i) => cell.padEnd(widthOf(i)))
      .join("  ")
      .trimEnd(),
  );
}

export function writePrivate(file: string, content: string | Uint8Array): Output {
  try {
    writeFileSync(file, content, { flag: "wx", mode: 0o600 });
  } catch (error) {
    throw new PluginError("PLUGIN_FILE", (error as Error).message);
  }
  return { value: { file }, lines: [`wrote ${file}`] };
}
