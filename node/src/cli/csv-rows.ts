// Splits the text of a CSV file of receivers into rows and cells.

import { CodedError } from "@timecoin/protocol/types/errors";
import Papa from "papaparse";

const MAX_LINES = 10_000;
const MAX_CELLS = 1_000;
const COMMENT = /^# [^\t,;\n]*/gm;
/** An address with the punctuation before it if it ends its line, and else with the punctuation after it. */
const ADDRESS_WITH_PUNCTUATION =
  /[\t,; ][\t "]{0,64}TIME[01]\w{20,}[ "]*$|TIME[01]\w{20}[^\t,; \n]*[ "]*[\t,;]?/im;

export interface Row {
  readonly line: number;
  /** Without quotes and surrounding spaces. */
  readonly cells: readonly string[];
  /** The row as it is written, with its quotes. */
  readonly source: string;
}

export const refusal = (line: number, reason: string): CodedError =>
  new CodedError("RECEIVERS_INVALID", `line ${line}: ${reason}`);

/** The parser guesses from an address alone, because titles, notes and decimal commas would mislead it. */
function findDelimiter(text: string): string {
  const [sample = ""] = ADDRESS_WITH_PUNCTUATION.exec(text.replace(COMMENT, "")) ?? [];
  const { meta, errors } = Papa.parse(sample.replaceAll('"', ""), {
    delimitersToGuess: [",", ";", "\t"],
  });
  // Spaces also pad the other delimiters.
  return errors.length > 0 && sample.includes(" ") ? " " : meta.delimiter;
}

/**
 * For the parser, a cell is quoted if its first character is a quote. People type a space before a quoted cell, and
 * begin unquoted cells with a quote, as in `"Al" Smith`. The first loses its spaces, and the second gets a no-break space.
 */
function repairQuotes(text: string, delimiter: string): string {
  const border = `[\\n${delimiter}]`;
  const quotedCell = ` {0,64}("(?:[^"]|"")*") {0,64}(${border})`;
  const quoteAtStart = new RegExp(`(?<=^|${border})(?:${quotedCell}|")`, "g");
  return text.replace(quoteAtStart, (_, cell: string | undefined, end: string) =>
    cell === undefined ? '\u00a0"' : cell + end,
  );
}

/** A quoted cell may hold delimiters and line ends. @throws CodedError RECEIVERS_INVALID */
export function readRows(saved: string): { delimiter: string; rows: readonly Row[] } {
  // Excel's line that names the delimiter is blanked, which keeps the line numbers.
  const plain = `${saved}\n`.replace(/\r\n?/g, "\n").replace(/^\ufeff*(?:"?sep=.*)?/i, "");
  const delimiter = findDelimiter(plain);
  const text = repairQuotes(plain, delimiter);
  const rows: Row[] = [];
  let [line, offset] = [1, 0];
  Papa.parse<string[]>(text, {
    delimiter,
    newline: "\n",
    step({ data, meta }) {
      if (line > MAX_LINES) throw refusal(line, `the file has more than ${MAX_LINES} lines`);
      if (data.length > MAX_CELLS) throw refusal(line, `it has more than ${MAX_CELLS} cells`);
      if (data.some((cell) => /\n.*TIME[01]\w{30}/.test(cell)))
        throw refusal(
          line,
          "a quoted cell goes on over a line with an address; is a quote missing?",
        );
      const source = text.slice(offset, meta.cursor);
      rows.push({ line, cells: data.map((cell) => cell.trim()), source });
      line += source.split("\n").length - 1;
      offset = meta.cursor;
    },
  });
  return { delimiter, rows };
}
