// The amounts of a CSV file, in the number formats of any locale. `1.500` and `1,500` can each mean 1500 or 1.5. Such
// an amount is read only if the file's other amounts show which, and nothing in the file points the other way.

import { parseTime } from "@timecoin/protocol/codec/amount";
import type { Satoshi } from "@timecoin/protocol/types/chain";
import { fail, type Result } from "@timecoin/protocol/types/errors";

export type Mark = "." | ",";

/** How a file writes its numbers. */
export interface NumberFormat {
  /** The marks that some amount has before its decimals, beyond doubt. */
  readonly decimal: ReadonlySet<string>;
  /** The marks that some amount has between its thousands, beyond doubt. */
  readonly grouping: ReadonlySet<string>;
  /** The decimal marks that the rest of the file suggests. They can only prevent a reading. */
  readonly suggested: readonly Mark[];
}

interface Reading {
  /** Digits, with a point before any decimals. */
  readonly plain: string;
  readonly decimal: string | undefined;
  readonly grouping: string | undefined;
}

/** In parts of Latin America, 1'234.567 is more than a million. */
const AMBIGUOUS = /^[1-9]\d{0,2}(?:'\d{3})?([.,])\d{3}$/;
const UNGROUPED = /^(?<whole>\d+)(?:(?<decimal>[.,])(?<fraction>\d+))?$/;
/** Groups of three digits, or as in India of two before the last three. */
const GROUPED =
  /^(?<whole>[1-9]\d{0,2}(?<grouping>[., '])(?:(?:\d{3}\k<grouping>){0,5}|(?:\d{2}\k<grouping>){1,8})\d{3})(?:(?!\k<grouping>)(?<decimal>[.,])(?<fraction>\d+))?$/;
const SCIENTIFIC = /^(?<whole>\d)(?:(?<decimal>[.,])(?<fraction>\d+))?e(?<exponent>[+-]?\d{1,3})$/i;

/** Without its unit, and with one kind of space and of apostrophe. */
const bare = (cell: string): string =>
  cell
    .replace(/[\u00a0\u2009\u202f]/g, " ")
    .replaceAll("\u2019", "'")
    .replace(/^TIME ?| ?TIME$/, "");

/** Undefined if the text is no number, or ambiguous. */
function readingOf(text: string): Reading | undefined {
  if (AMBIGUOUS.test(text)) return undefined;
  const parts = (UNGROUPED.exec(text) ?? GROUPED.exec(text) ?? SCIENTIFIC.exec(text))?.groups;
  if (parts === undefined) return undefined;
  const { whole = "", fraction = "", exponent = "0", decimal, grouping } = parts;
  const digits = whole.replace(/\D/g, "") + fraction;
  const decimals = fraction.length - Number(exponent);
  // A spreadsheet shows 123456 as 1.23E+05.
  if (decimals < 0) return undefined;
  const padded = digits.padStart(decimals + 1, "0");
  const point = padded.length - decimals;
  const plain = `${padded.slice(0, point)}.${padded.slice(point)}`;
  return { plain: plain.replace(/\.(\d{8})0+$/, ".$1").replace(/\.$/, ""), decimal, grouping };
}

/** Whether the text is a number, even an ambiguous one. */
export const isNumber = (cell: string): boolean =>
  AMBIGUOUS.test(bare(cell)) || readingOf(bare(cell)) !== undefined;

export function formatOf(amounts: readonly string[], suggested: readonly Mark[]): NumberFormat {
  const readings = amounts.flatMap((cell) => readingOf(bare(cell)) ?? []);
  return {
    decimal: new Set(readings.flatMap(({ decimal }) => decimal ?? [])),
    grouping: new Set(readings.flatMap(({ grouping }) => grouping ?? [])),
    suggested,
  };
}

/** What the file uses a mark for; undefined if it does not show that, or contradicts itself. */
function roleOf(mark: Mark, format: NumberFormat): "decimal" | "grouping" | undefined {
  const { decimal, grouping, suggested } = format;
  const other = mark === "." ? "," : ".";
  const mayBeDecimal = decimal.has(mark) || grouping.has(other) || suggested.includes(mark);
  const mayGroup = grouping.has(mark) || decimal.has(other) || suggested.includes(other);
  if (decimal.has(mark) && !mayGroup) return "decimal";
  return grouping.has(mark) && !mayBeDecimal ? "grouping" : undefined;
}

/** The reason of a failure continues the words "the amount …". */
export function amountIn(cell: string, format: NumberFormat): Result<Satoshi, "AMOUNT_INVALID"> {
  const text = bare(cell);
  const mark = AMBIGUOUS.exec(text)?.[1] as Mark | undefined;
  if (mark !== undefined) {
    const [whole, role] = [text.replace(/\D/g, ""), roleOf(mark, format)];
    if (role === undefined)
      return fail(
        "AMOUNT_INVALID",
        `is ambiguous: write ${whole} or ${text}0, because "${mark}" can mark thousands or decimals`,
      );
    return parseTime(role === "grouping" ? whole : `${whole.slice(0, -3)}.${whole.slice(-3)}`);
  }
  const reading = readingOf(text);
  if (reading === undefined && SCIENTIFIC.test(text))
    return fail("AMOUNT_INVALID", "may have been rounded by a spreadsheet: write all its digits");
  return parseTime(reading?.plain ?? text);
}
