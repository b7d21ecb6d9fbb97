// The receivers of a payment, from arguments or from a CSV file as spreadsheets save it. A line that could mean two
// amounts is refused, and no line that could be a receiver is skipped.

import { decodeReceiver } from "@timecoin/protocol/crypto/address";
import { CodedError, invariant } from "@timecoin/protocol/types/errors";
import { shortened } from "@timecoin/protocol/types/user-text";
import { readText } from "@timecoin/runtime/local-files";
import { MAX_RECEIVERS } from "@timecoin/sdk/draft/build-transfer";
import type { Receiver, Spending } from "@timecoin/sdk/draft/draft-transfer";
import { amountOf } from "./commands/command-tools.ts";
import { amountIn, formatOf, isNumber, type Mark, type NumberFormat } from "./csv-amounts.ts";
import {
  columnsOf,
  isOtherUnit,
  isPlainName,
  namesAddress,
  namesNumbers,
  namesUnit,
} from "./csv-columns.ts";
import { type Row, readRows, refusal } from "./csv-rows.ts";

const MAX_CHARACTERS = 1024 * 1024;
const LIKE_ADDRESS = /[a-z\d]{30}/i;

interface Header extends Row {
  readonly addressAt: number;
  readonly amountAt: number;
}

interface Table {
  readonly delimiter: string;
  readonly header: Header | undefined;
  readonly format: NumberFormat;
}

const quoted = (cell: string): string => JSON.stringify(shortened(cell, 64));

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
function refuseSplitAmount({ line, cells, source }: Row, table: Table): void {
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
  const written = source.split(delimiter).map((piece) => piece.trim());
  const areUnquoted = written.some((piece, i) => piece === amount && written[i + 1] === next);
  if (!areUnquoted || !isNumber(joined)) return;
  const column = header.cells[at + 1] ?? "";
  const couldBeThousands = /^(\d{2},)*\d{3}(?!\d)/.test(cells.slice(at + 1).join(","));
  if (!couldBeThousands && (format.decimal.has(".") || namesNumbers(column))) return;
  throw refusal(
    line,
    `${quoted(joined)} could be one amount, or an amount and the column ${quoted(column)}. Write one amount as 1234.5. For two cells, put the second in quotes`,
  );
}

/** Spaces also split a name such as "Wallet address", which moves the columns after it. A short row may show that. */
function refuseShiftedAmount({ line, cells }: Row, { header, delimiter }: Table): void {
  if (delimiter !== " " || header === undefined) return;
  const isShort = cells.findLastIndex(isFilled) < header.cells.findLastIndex(isFilled);
  const earlier = cells.slice(header.addressAt, header.amountAt).find(isNumber);
  if (!isShort || earlier === undefined) return;
  const reason = `the amount could be ${quoted(earlier)}, because spaces separate the cells and the header has more of them. Separate the cells with commas`;
  throw refusal(line, reason);
}

function receiverIn(row: Row, table: Table): Receiver {
  const { line } = row;
  refuseSplitAmount(row, table);
  refuseShiftedAmount(row, table);
  const [to, cell] = cellsIn(row, table.header);
  if (to === "") throw refusal(line, "it has no address. Delete lines such as a total");
  const address = decodeReceiver(to, to.startsWith("TIME1") ? "mainnet" : "testnet");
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
  if (amount.value === 0n) throw refusal(line, "the amount is 0");
  return { to, amount: amount.value };
}

/** The indexes of the named columns that hold neither the addresses nor the amounts. */
const otherColumnsOf = ({ cells, addressAt, amountAt }: Header): readonly number[] =>
  cells.flatMap((name, at) => (isFilled(name) && at !== addressAt && at !== amountAt ? [at] : []));

/** A column states the unit if its name says so, or if a cell holds nothing but a unit. */
function refuseOtherUnit(header: Header, data: readonly Row[]): void {
  for (const at of otherColumnsOf(header)) {
    const name = header.cells[at] ?? "";
    const isOfUnits = namesUnit(name);
    for (const { line, cells } of data) {
      const cell = cells[at] ?? "";
      if (isOfUnits ? /^(TIME(COIN)?)?$/i.test(cell) : !isOtherUnit(cell)) continue;
      const reason = `the column ${quoted(name)} has ${quoted(cell)}, and amounts must be in TIME. Convert them, or delete that column if they are in TIME`;
      throw refusal(line, reason);
    }
  }
}

function refuseAddressInTitle({ line, cells }: Row): void {
  if (cells.some((cell) => LIKE_ADDRESS.test(cell)))
    throw refusal(line, "it has an address, and is above the header");
}

/** A title or a first comment such as "Payouts in EUR" states the unit too. */
function refuseUnitInTitle({ line, cells }: Row): void {
  const words: readonly string[] = cells.join(" ").match(/\p{L}+|\p{Sc}/gu) ?? [];
  const unit = words.find(isOtherUnit);
  if (unit !== undefined && !words.includes("TIME"))
    throw refusal(line, `the title names ${quoted(unit)}, and amounts must be in TIME`);
}

/** Without this check, a header such as "address, Amount (EUR)" would be read as a receiver. */
function refuseHeaderWithoutAmount(rows: readonly Row[]): void {
  const row = rows.find(({ cells }) =>
    cells.some((cell) => namesAddress(cell) || LIKE_ADDRESS.test(cell)),
  );
  if (row === undefined || row.cells.some((cell) => LIKE_ADDRESS.test(cell))) return;
  const names = row.cells.filter(isFilled).slice(0, 8).map(quoted).join(", ");
  const reason = `the header ${names} has no column of amounts in TIME. Convert amounts in any other unit, and name their column "amount"`;
  throw refusal(row.line, reason);
}

export interface ReceiverList {
  readonly receivers: readonly Receiver[];
  /** The names of the columns that were not read. */
  readonly ignoredColumns: readonly string[];
}

/** @throws CodedError RECEIVERS_INVALID */
export function parseReceivers(saved: string): ReceiverList {
  if (saved.length > MAX_CHARACTERS)
    throw new CodedError("RECEIVERS_INVALID", `it has more than ${MAX_CHARACTERS} characters`);
  const { delimiter, rows: all } = readRows(saved);
  const rows = all.filter((row) => row.cells.some(isFilled) && !isComment(row));
  const headerAt = rows.findIndex(isHeader);
  if (headerAt < 0) refuseHeaderWithoutAmount(rows);
  for (const title of rows.slice(0, Math.max(headerAt, 0))) refuseAddressInTitle(title);
  const firstLine = rows[Math.max(headerAt, 0)]?.line ?? 0;
  for (const above of all.filter(({ line }) => line < firstLine)) refuseUnitInTitle(above);
  const data = rows.slice(headerAt + 1);
  const excess = data[MAX_RECEIVERS];
  if (excess !== undefined)
    throw refusal(excess.line, `a payment has at most ${MAX_RECEIVERS} receivers; split the file`);
  const header = rows[headerAt] && headerOf(rows[headerAt], data);
  if (header !== undefined) refuseOtherUnit(header, data);
  const amounts = data.map((row) => cellsIn(row, header)[1]);
  const format = formatOf(amounts, suggestedMarks(data, delimiter, header));
  return {
    receivers: data.map((row) => receiverIn(row, { delimiter, header, format })),
    ignoredColumns: header ? otherColumnsOf(header).map((at) => header.cells[at] ?? "") : [],
  };
}

type Warn = (message: string) => void;

function receiversIn(path: string, warn?: Warn): readonly Receiver[] {
  const text = readText(path);
  try {
    // The file may hold a secret, which other errors would quote.
    if (!/TIME[01]\w{20}/i.test(text))
      throw new CodedError("RECEIVERS_INVALID", "it lists no receiver: no line has an address");
    const { receivers, ignoredColumns } = parseReceivers(text);
    if (ignoredColumns.length > 0)
      warn?.(`${path}: these columns are ignored: ${ignoredColumns.map(quoted).join(", ")}`);
    if (receivers.length > 0) return receivers;
    throw new CodedError("RECEIVERS_INVALID", "it lists no receiver");
  } catch (cause) {
    if (!(cause instanceof CodedError)) throw cause;
    throw new CodedError(cause.code, `${path}: ${cause.message}`, { cause });
  }
}

/** `words` are ADDRESS AMOUNT pairs, or one ADDRESS with `all`. `warn` gets the ignored columns of `csv`. */
export function spendingOf(words: readonly string[], csv?: string, warn?: Warn): Spending {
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
      : receiversIn(csv, warn);
  invariant(first !== undefined, "there is a receiver");
  return { kind: "pay", receivers: [first, ...others] };
}
