/** A command's output: a value for --json, lines of text, and files that only their owner can read. */
import { writeFileSync } from "node:fs";
import { PluginError } from "./errors.ts";

export interface Output {
  readonly value: unknown;
  readonly lines: readonly string[];
}

/** Aligns the cells in columns. */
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
