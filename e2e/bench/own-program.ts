// Runs one of the project's programs, captures its standard output, and forwards its standard error.

import { spawn } from "node:child_process";
import { fromRoot } from "../tools/network/product-images.ts";

export interface ProgramEnd {
  readonly code: number;
  /** Standard output. */
  readonly output: string;
}

/** Runs `node <args>` from the project's root, to its end. */
export function runProgram(
  args: readonly string[],
  say: (line: string) => void,
): Promise<ProgramEnd> {
  return new Promise((resolve, reject) => {
    const child = spawn(process.execPath, args, {
      cwd: fromRoot(),
      stdio: ["ignore", "pipe", "pipe"],
    });
    let output = "";
    child.stdout.on("data", (chunk: Buffer) => {
      output += chunk.toString("utf8");
    });
    child.stderr.on("data", (chunk: Buffer) => {
      const text = chunk.toString("utf8").trim();
      if (text !== "") say(text);
    });
    child.once("error", reject);
    child.once("close", (code) => resolve({ code: code ?? 1, output }));
  });
}

/** Runs a program that must succeed, and parses the JSON that it prints. */
export async function resultOf<T>(
  args: readonly string[],
  say: (line: string) => void,
): Promise<T> {
  const { code, output } = await runProgram(args, say);
  if (code !== 0) throw new Error(`${args.join(" ")} exited with code ${code}`);
  return JSON.parse(output || "null") as T;
}

/** Writes a chain into the data directories of a stopped network. parts/made-chain.ts describes the options. */
export const writeChain = (
  directory: string,
  options: readonly string[],
  say: (line: string) => void,
): Promise<null> => resultOf(["e2e/bench/parts/made-chain.ts", directory, ...options], say);
