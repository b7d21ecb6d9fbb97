// The receivers of a payment, from arguments or from a CSV file as spreadsheets save it. A line that could mean two
// amounts is refused, and no line that could be a receiver is skipped.

import { decodeAddress } from "@timecoin/protocol/crypto/address";
import { CodedError, invariant } from "@timecoin/protocol/types/errors";
import { shortened } from "@timecoin/protocol/types/user-text";
import { readText } from "@timecoin/runtime/local-files";
import { MAX_RECEIVERS } from "@timecoin/sdk/build-transfer";
import type { Receiver, Spending } from "@timecoin/sdk/draft-transfer";
import { amountOf } from "./commands/command-tools.ts";
import { amountIn, formatOf, isNumber, type Mark, type NumberFormat } from "./csv-amounts.ts";
import { columnsOf, isPlainName, namesCurrency, namesNumbers } from "./csv-columns.ts";

const MAX_LINES = 10_000;
const MAX_CELLS = 1_000;
const LIKE_ADDRESS = /[a-z\d]{30}/i;

interface Row {
  readonly line: number;
  readonly cells: readonly string[];
  /** For each cell, whether it was in quotes. */
  readonly inQuotes: readonly boolean[];
}

interface Header extends Row {
  readonly addressAt: number;
  readonly amountAt: number;
}

interface Table {
  readonly delimiter: string;
  readonly header: Header | undefined;
  readonly format: NumberFormat;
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
  let quotes: boolean[] = [];
  let [line, start] = [1, 1];
  for (const [whole, inQuotes, plain = "", end] of `${text}\n`.matchAll(cellPattern)) {
    if (cells.push((inQuotes ?? plain).trim()) > MAX_CELLS)
      throw refusal(start, `it has more than ${MAX_CELLS} cells`);
    quotes.push(inQuotes !== undefined);
    if (/\n.*TIME[01]\w{30}/.test(inQuotes ?? ""))
      throw refusal(line, "a quoted cell goes on over a line with an address; is a quote missing?");
    line += whole.split("\n").length - 1;
    if (line > MAX_LINES) throw refusal(line, `the file has more than ${MAX_LINES} lines`);
    if (end !== "\n") continue;
    const row = { line: start, cells, inQuotes: quotes };
    if (cells.some(isFilled) && !isComment(row)) rows.push(row);
    [cells, quotes, start] = [[], [], line];
  }
  return rows;
}

const isFilled = (cell: string): boolean => cell !== "";

const isHeader = ({ cells }: Row): boolean => columnsOf(cells) !== undefined;

/** A spreadsheet's #N/A is no comment, and nor is a header whose first column is #. */
const isComment = (row: Row): boolean =>
  /^#(\s|$)/.test(row.cells[0] ?? "") &&
  !isHeader(row) &&
  !row.cells.slice(1).some((cell) => LIKE_ADDRESS.test(cell));

/** Of several columns named like an address, one may have the receivers' names. */
function headerOf(row: Row, data: readonly Row[]): Header {
  const { address = [], amount = [] } = columnsOf(row.cells) ?? {};
  const only = (what: string, columns: readonly number[]): number => {
    const plain = columns.filter((at) => isPlainName(row.cells[at] ?? ""));
    const [first, ...others] = plain.length > 0 ? plain : columns;
    if (first !== undefined && others.length === 0) return first;
    const names = columns.map((at) => quoted(row.cells[at] ?? "")).join(" or ");
    throw refusal(row.line, `the ${what} could be in ${names}. Name only one column "${what}"`);
  };
  const filled = address.filter((at) =>
    data.some(({ cells }) => LIKE_ADDRESS.test(cells[at] ?? "")),
  );
  const addressAt = only("address", filled.length > 0 ? filled : address);
  return { ...row, addressAt, amountAt: only("amount", amount) };
}

function cellsIn(
  { cells }: Row,
  header: Header | undefined,
): readonly [to: string, amount: string] {
  const [to = "", amount = ""] =
    header === undefined
      ? cells.filter(isFilled)
      : [cells[header.addressAt], cells[header.amountAt]];
  return [to, amount];
}

/** The decimal marks that the delimiter and the numbers of other columns suggest. */
function suggestedMarks(data: readonly Row[], delimiter: string, header?: Header): readonly Mark[] {
  const others = data.flatMap(({ cells }) =>
    header === undefined ? [] : cells.filter((_, at) => at !== header.amountAt),
  );
  return delimiter === ";" || formatOf(others, []).decimal.has(",") ? [","] : [];
}

/** Without quotes, the delimiter makes two cells of 1,500 or of 1 500. The second may land in a named column. */
function refuseSplitAmount({ line, cells, inQuotes }: Row, table: Table): void {
  const { header, delimiter, format } = table;
  const isTooWide =
    header === undefined
      ? cells.filter(isFilled).length > 2
      : cells.some((cell, at) => isFilled(cell) && !isFilled(header.cells[at] ?? ""));
  if (isTooWide) {
    const reason = `it has a cell too many. Write amounts as 1234.5, and name further columns in a header with "address" and "amount"`;
    throw refusal(line, reason);
  }
  if (header === undefined) return;
  const at = header.amountAt;
  const [amount = "", next = ""] = cells.slice(at);
  const joined = amount + delimiter + next;
  if (inQuotes[at] === true || inQuotes[at + 1] === true || !isNumber(joined)) return;
  const column = header.cells[at + 1] ?? "";
  const couldBeThousands = /^(\d{2},)*\d{3}(?!\d)/.test(cells.slice(at + 1).join(","));
  if (!couldBeThousands && (format.decimal.has(".") || namesNumbers(column))) return;
  throw refusal(
    line,
    `${quoted(joined)} could be one amount, or an amount and the column ${quoted(column)}. Write one amount as 1234.5. For two cells, put the second in quotes`,
  );
}

function receiverIn(row: Row, table: Table): Receiver {
  const { line } = row;
  refuseSplitAmount(row, table);
  const [to, cell] = cellsIn(row, table.header);
  const address = decodeAddress(to, to.startsWith("TIME1") ? "mainnet" : "testnet");
  if (!address.ok) {
    const hint =
      table.header === undefined
        ? `. A header has the columns "address" and "amount", in TIME`
        : "";
    throw refusal(line, `the address ${quoted(to)} ${address.reason}${hint}`);
  }
  const amount = amountIn(cell, table.format);
  if (!amount.ok) {
    const hint = cell.includes("\ufffd") ? ". Save the file as UTF-8" : "";
    throw refusal(line, `the amount ${quoted(cell)} ${amount.reason}${hint}`);
  }
  const currency = row.cells[table.header?.cells.findIndex(namesCurrency) ?? -1] ?? "";
  if (!/^(TIME(COIN)?)?$/i.test(currency))
    throw refusal(line, `the currency is ${quoted(currency)}, and amounts must be in TIME`);
  if (amount.value === 0n) throw refusal(line, "the amount is 0");
  return { to, amount: amount.value };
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
  const header = rows[headerAt] && headerOf(rows[headerAt], data);
  const amounts = data.map((row) => cellsIn(row, header)[1]);
  const format = formatOf(amounts, suggestedMarks(data, delimiter, header));
  return data.map((row) => receiverIn(row, { delimiter, header, format }));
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
