// The last lines of a program's output, as plain text of a bounded size.

import type { Readable } from "node:stream";
import { stripVTControlCharacters } from "node:util";
import { printable } from "@timecoin/runtime/pure/print";

const MAX_LINES = 50;
/** A longer line is wrapped. */
const MAX_LINE_LENGTH = 500;
/** On a devnet this process also sends the load, which a flood of output must not delay. */
const MAX_LINES_AT_ONCE = 1_000;
const FLOOD_PAUSE_MS = 50;

export class OutputTail {
  readonly lines: string[] = [];
  readonly #onLine: (line: string) => void;

  constructor(onLine: (line: string) => void) {
    this.#onLine = onLine;
  }

  follow(stream: Readable): void {
    let open = "";
    stream.setEncoding("utf8").on("data", (chunk: string) => {
      const lines = (open + chunk).split("\n");
      open = lines.pop() ?? "";
      if (lines.length > MAX_LINES_AT_ONCE) {
        this.#add(`(${lines.length - MAX_LINES_AT_ONCE} lines are left out)`);
        stream.pause();
        setTimeout(() => stream.resume(), FLOOD_PAUSE_MS);
      }
      for (const line of lines.slice(-MAX_LINES_AT_ONCE)) this.#add(line);
      if (open.length <= MAX_LINE_LENGTH) return;
      this.#add(open);
      open = "";
    });
    stream.on("close", () => {
      if (open !== "") this.#add(open);
    });
  }

  #add(written: string): void {
    const text = printable(stripVTControlCharacters(written).trimEnd().replaceAll("\t", "  "));
    for (let from = 0; from === 0 || from < text.length; from += MAX_LINE_LENGTH) {
      const line = text.slice(from, from + MAX_LINE_LENGTH);
      this.#onLine(line);
      if (this.lines.push(line) > MAX_LINES) this.lines.shift();
    }
  }
}
