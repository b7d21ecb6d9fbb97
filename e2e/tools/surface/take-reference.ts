// What no single run shows in full: all error codes, condition reasons, labels, and optional fields of RPC results.
// It is read from the pages that `npm run gen` writes from the programs' tables, and that a test keeps up to date.

import { readText } from "./programs.ts";
import { enumEntry, typeText } from "./shapes.ts";
import type { NamedEntry } from "./surface.ts";

interface Section {
  readonly title: string;
  readonly text: string;
  /** The rows of all its tables, by the names of their columns. */
  readonly rows: readonly Readonly<Record<string, string | undefined>>[];
}

function sectionsOf(page: string): Section[] {
  return readText(`docs/reference/${page}.md`)
    .split(/^## /m)
    .map((text) => ({
      title: text.slice(0, text.indexOf("\n")),
      text,
      rows: (text.match(/(?:^\|.*\n)+/gm) ?? []).flatMap(rowsOf),
    }));
}

function rowsOf(table: string): Section["rows"] {
  const [columns = [], , ...rows] = table
    .trimEnd()
    .split("\n")
    .map((line) => line.split(/(?<!\\)\|/).map((cell) => cell.replaceAll("`", "").trim()));
  return rows.map((cells) =>
    Object.fromEntries(columns.map((name, index) => [name, cells[index]])),
  );
}

const wordsOf = (cell: string | undefined): string[] => cell?.match(/[\w-]+/g) ?? [];

/** From a type such as `"a" or "b"`, `integer 0 to 2` or `hash, optional`. */
function* rpcEntries(name: string, cell: string, fallback?: string): Generator<NamedEntry> {
  const alternatives = cell.replaceAll(/, optional| -?\d+ to \d+/g, "").split(" or ");
  const isRequired = fallback === "**required**";
  yield [
    name,
    {
      type: typeText(alternatives.map((one) => one.replace(/".*"/, "string"))),
      default: isRequired || fallback === "optional" ? undefined : fallback,
      required: isRequired || undefined,
      optional: cell.endsWith(", optional") || undefined,
    },
  ];
  for (const [, value] of cell.matchAll(/"([^"]*)"/g)) yield enumEntry(name, value);
}

const methodSections = (): (Section & { readonly method: string })[] =>
  sectionsOf("rpc").flatMap((section) => {
    const [, method] = /^(\w+) \(.*\)$/.exec(section.title) ?? [];
    return method === undefined ? [] : [{ ...section, method }];
  });

export const rpcMethods = (): string[] => methodSections().map(({ method }) => method);

function* takeRpc(): Generator<NamedEntry> {
  const sections = methodSections();
  for (const { method, title, text, rows } of sections) {
    const [, sameResultAs] = /the fields of `(\w+)`\.$/m.exec(text) ?? [];
    const otherRows = sections.find((other) => other.method === sameResultAs)?.rows ?? [];
    const resultRows = otherRows.filter(({ field }) => field !== undefined);
    const [, result = ""] = /^Result: ([^:.\n]+)/m.exec(text) ?? [];
    yield* rpcEntries(`rpc ${method} result`, result);
    yield [`rpc ${method} params`, {}];
    for (const [index, name] of wordsOf(title).slice(1).entries())
      yield [`rpc ${method} position ${index + 1} is ${name}`, {}];
    for (const { parameter, field, type = "", default: fallback } of [...rows, ...resultRows]) {
      const path = parameter === undefined ? `result.${field}` : `params.${parameter}`;
      yield* rpcEntries(`rpc ${method} ${path}`, type, fallback);
    }
  }
  for (const { number, codes } of sectionsOf("rpc").flatMap(({ rows }) => rows))
    for (const code of wordsOf(codes)) yield [`errors RPC number of ${code}`, { type: number }];
}

export function* takeReference(): Generator<NamedEntry> {
  yield* takeRpc();
  for (const { title, rows } of sectionsOf("errors"))
    for (const { code } of rows) yield [`errors ${title} ${code}`, {}];
  for (const { title, rows } of sectionsOf("conditions")) {
    for (const { reason } of rows)
      if (reason !== undefined) yield enumEntry(`conditions ${title}`, reason);
  }
  for (const { title, rows } of sectionsOf("cli")) {
    if (!title.startsWith("Exit codes")) continue;
    const program = title.endsWith("timed") ? "timed" : "time-cli";
    for (const { code } of rows) yield enumEntry(`exits ${program}`, code);
  }
  for (const { metric, type, labels } of sectionsOf("metrics").flatMap(({ rows }) => rows)) {
    if (type === undefined) continue;
    const program = metric?.startsWith("timecoin_operator_") ? "timecoin-operator" : "timed";
    for (const label of wordsOf(labels)) yield [`metrics ${program} ${metric} label ${label}`, {}];
  }
  for (const row of sectionsOf("config").flatMap(({ rows }) => rows)) {
    for (const word of wordsOf(row["variable and flag"]))
      yield [`config file.${row["key"]} set by ${word}`, {}];
    for (const port of row["profile"] === undefined ? [] : ["peers", "RPC", "operations", "admin"])
      yield [`config port for ${port} of ${row["profile"]}`, { default: Number(row[port]) }];
  }
}
