// Reads secrets from this process's standard input: typed on a terminal without echo, or piped.

import { createInterface } from "node:readline";
import { Writable } from "node:stream";
import type { CliIo } from "./cli-io.ts";

/** Ends a paste that has no end. */
const MAX_LINES = 100;

async function askHidden(prompt: string, until: "line" | "emptyLine"): Promise<string> {
  const output = new Writable({ write: (_chunk, _encoding, done) => done() });
  // This turns the terminal's echo off, so it comes before the prompt.
  const reader = createInterface({ input: process.stdin, output, terminal: true, historySize: 0 });
  reader.on("SIGINT", () => {
    process.stdin.setRawMode(false);
    process.stderr.write("\n");
    process.kill(process.pid, "SIGINT");
  });
  process.stderr.write(prompt);
  const lines: string[] = [];
  for await (const line of reader) {
    const isEnd = line.trim() === "" && lines.some((one) => one.trim() !== "");
    if (lines.push(line) === MAX_LINES || until === "line" || isEnd) break;
  }
  reader.close();
  process.stderr.write("\n");
  return lines.join("\n");
}

async function readInput(maxBytes: number): Promise<Uint8Array> {
  let bytes = Buffer.alloc(0);
  for await (const chunk of process.stdin as AsyncIterable<Buffer>) {
    bytes = Buffer.concat([bytes, chunk]);
    if (bytes.length > maxBytes) throw new Error(`holds more than ${maxBytes} bytes`);
  }
  return bytes;
}

export const standardInput = (isTerminal: boolean): Pick<CliIo, "askHidden" | "readInput"> =>
  isTerminal ? { askHidden } : { readInput };
