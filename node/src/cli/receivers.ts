// The receivers of a payment, from arguments or from a CSV file as spreadsheets save it. A line that could mean two
// amounts is refused, and no line that could be a receiver is skipped.

import { parseTime } from "@timecoin/protocol/codec/amount";
import { decodeAddress } from "@timecoin/protocol/crypto/address";
import { CodedError, invariant } from "@timecoin/protocol/types/errors";
import { shortened } from "@timecoin/protocol/types/user-text";
import { readText } from "@timecoin/runtime/local-files";
import { MAX_RECEIVERS } from "@timecoin/sdk/build-transfer";
import type { Receiver, Spending } from "@timecoin/sdk/draft-transfer";
import { amountOf } from "./commands/command-tools.ts";

const MAX_LINES = 10_000;
const MAX_CELLS = 1_000;
const ADDRESS_HEADER = /^(address|to|receiver|recipient)$/i;
const AMOUNT_HEADER = /^amount([ _]*[([]?time[)\]]?)?$/i;
const LIKE_ADDRESS = /[a-z\d]{30}/i;
/** With either mark, this is one and a bit or more than a thousand. */
const LIKE_THOUSANDS = /^[1-9]\d{0,2}[.,]\d{3}$/;

/** Thousands separators are beyond doubt only before a decimal mark of another kind. */
const GROUPED = /^[1-9]\d{0,2}([., \u00a0\u202f'])\d{3}(?:\1\d{3}){0,4}(?!\1)[.,]\d+$/;

interface Row {
  readonly line: number;
  readonly cells: readonly string[];
}

const refusal = (line: number, reason: string): CodedError =>
  new CodedError("RECEIVERS_INVALID", `line ${line}: ${reason}`);

const quoted = (cell: string): string => JSON.stringify(shortened(cell, 48));

/** The rows that are not empty or comments. A quoted cell may hold delimiters and line ends. */
function rowsOf(text: string, delimiter: string): readonly Row[] {
  const cellPattern = new RegExp(
    `(?: *"([^"]*(?:""[^"]*){0,999})" *|([^${delimiter}\\n]*))(${delimiter}|\\n)`,
    "gy",
  );
  const rows: Row[] = [];
  let cells: string[] = [];
  let [line, start] = [1, 1];
  for (const [whole, inQuotes, plain = "", end] of `${text}\n`.matchAll(cellPattern)) {
    if (cells.push((inQuotes ?? plain).trim()) > MAX_CELLS)
      throw refusal(start, `it has more than ${MAX_CELLS} cells`);
    if (/\n.*TIME[01]\w{30}/.test(inQuotes ?? ""))
      throw refusal(line, "a quoted cell goes on over a line with an address; is a quote missing?");
    line += whole.split("\n").length - 1;
    if (line > MAX_LINES) throw refusal(line, `the file has more than ${MAX_LINES} lines`);
    if (end !== "\n") continue;
    const row = { line: start, cells };
    if (cells.some(isFilled) && !isComment(row)) rows.push(row);
    [cells, start] = [[], line];
  }
  return rows;
}

const isFilled = (cell: string): boolean => cell !== "";

const columnsLike = ({ cells }: Row, name: RegExp): readonly number[] =>
  cells.flatMap((cell, at) => (name.test(cell) ? [at] : []));

const isHeader = (row: Row): boolean =>
  columnsLike(row, ADDRESS_HEADER).length === 1 && columnsLike(row, AMOUNT_HEADER).length === 1;

/** A spreadsheet's #N/A is no comment, and nor is a header whose first column is #. */
const isComment = (row: Row): boolean =>
  /^#(\s|$)/.test(row.cells[0] ?? "") &&
  !isHeader(row) &&
  !row.cells.slice(1).some((cell) => LIKE_ADDRESS.test(cell));

function amountIn(cell: string, line: number, mayHaveDecimalComma: boolean): bigint {
  if (LIKE_THOUSANDS.test(cell) && (mayHaveDecimalComma || cell.includes(","))) {
    const [whole, decimal] = [cell.replace(/[.,]/, ""), `${cell.replace(",", ".")}0`];
    throw refusal(line, `the amount ${quoted(cell)} is ambiguous: write ${whole} or ${decimal}`);
  }
  const separator = GROUPED.exec(cell)?.[1];
  const digits = separator === undefined ? cell : cell.replaceAll(separator, "");
  const amount = parseTime(digits.replace(",", "."));
  if (!amount.ok) throw refusal(line, `the amount ${quoted(cell)} ${amount.reason}`);
  if (amount.value === 0n) throw refusal(line, "the amount is 0");
  return amount.value;
}

function receiverIn({ line, cells }: Row, header: Row | undefined, hasCommas: boolean): Receiver {
  const filled = cells.filter(isFilled);
  // An unquoted 1,000 is two cells.
  const isTooWide =
    header === undefined
      ? filled.length > 2
      : cells.some((cell, at) => isFilled(cell) && !isFilled(header.cells[at] ?? ""));
  if (isTooWide) {
    const reason = `it has a cell too many. Write amounts as 1234.5, and name further columns in a header with "address" and "amount"`;
    throw refusal(line, reason);
  }
  const [to = "", amount = ""] =
    header === undefined
      ? filled
      : [ADDRESS_HEADER, AMOUNT_HEADER].map((name) => cells[columnsLike(header, name)[0] ?? 0]);
  const address = decodeAddress(to, to.startsWith("TIME1") ? "mainnet" : "testnet");
  if (!address.ok) {
    const hint = header === undefined ? `. A header has the columns "address" and "amount"` : "";
    throw refusal(line, `the address ${quoted(to)} ${address.reason}${hint}`);
  }
  return { to, amount: amountIn(amount, line, hasCommas) };
}

/** @throws CodedError RECEIVERS_INVALID */
export function parseReceivers(saved: string): readonly Receiver[] {
  // Excel's line that names the delimiter is blanked, which keeps the line numbers.
  const text = saved.replace(/\r\n?/g, "\n").replace(/^"?sep=.*/i, "");
  const delimiters = ["\t", ";", ",", " "].filter((one) => one === "," || text.includes(one));
  const tables = delimiters.map((delimiter) => ({ delimiter, rows: rowsOf(text, delimiter) }));
  const isAddress = (cell: string): boolean => /^TIME\w+$/.test(cell);
  const { rows = [], delimiter = "," } =
    tables.find((table) => table.rows.some(isHeader)) ??
    tables.find((table) => table.rows.some(({ cells }) => cells.some(isAddress))) ??
    tables.find((table) => table.delimiter === ",") ??
    {};
  const headerAt = rows.findIndex(isHeader);
  const above = rows.slice(0, Math.max(headerAt, 0));
  const stray = above.find(({ cells }) => cells.some((cell) => LIKE_ADDRESS.test(cell)));
  if (stray !== undefined) throw refusal(stray.line, "it has an address, and is above the header");
  const data = rows.slice(headerAt + 1);
  const excess = data[MAX_RECEIVERS];
  if (excess !== undefined)
    throw refusal(excess.line, `a payment has at most ${MAX_RECEIVERS} receivers; split the file`);
  const hasCommas =
    delimiter === ";" || data.some(({ cells }) => cells.some((cell) => /^\d+,\d+$/.test(cell)));
  return data.map((row) => receiverIn(row, rows[headerAt], hasCommas));
}

function receiversIn(path: string): readonly Receiver[] {
  const text = readText(path);
  try {
    const receivers = parseReceivers(text);
    if (receivers.length > 0) return receivers;
    throw new CodedError("RECEIVERS_INVALID", "it lists no receiver");
  } catch (cause) {
    if (!(cause instanceof CodedError)) throw cause;
    throw new CodedError(cause.code, `${path}: ${cause.message}`, { cause });
  }
}

/** `words` are ADDRESS AMOUNT pairs, or one ADDRESS with `all`. */
export function spendingOf(words: readonly string[], csv?: string): Spending {
  if (words.length % 2 !== 0 || (words.length === 0) === (csv === undefined))
    throw new CodedError(
      "CLI_USAGE",
      "give either an address and an amount for each receiver, or --csv",
    );
  const [address = "", amount = ""] = words;
  if (words.length === 2 && amount.toLowerCase() === "all")
    return { kind: "all", to: address.trim() };
  const [first, ...others] =
    csv === undefined
      ? words.flatMap((to, at) =>
          at % 2 === 0 ? [{ to: to.trim(), amount: amountOf(words[at + 1] ?? "") }] : [],
        )
      : receiversIn(csv);
  invariant(first !== undefined, "there is a receiver");
  return { kind: "pay", receivers: [first, ...others] };
}
