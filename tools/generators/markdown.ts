// The few Markdown shapes that the generated pages are made of.

/** The first lines of a generated page. `source` is the file that owns the list. */
export const pageHead = (title: string, source: string, intro: string): string =>
  `<!-- Generated from ${source} by \`npm run gen\`. Do not edit. -->\n\n# ${title}\n\n${intro.trimEnd()}\n`;

/** Text that is safe inside a table's cell. */
const cell = (text: string): string => text.replaceAll("|", "\\|").replaceAll("\n", " ");

/** A table; rows are cells in the order of `columns`. */
export function table(columns: readonly string[], rows: readonly (readonly string[])[]): string {
  const line = (cells: readonly string[]): string => `| ${cells.map(cell).join(" | ")} |`;
  return [line(columns), line(columns.map(() => "---")), ...rows.map(line)].join("\n");
}

export const code = (text: string): string => (text === "" ? "" : `\`${text}\``);

/** One name that a reader looks up: a field, code, option or metric. */
export interface Entry {
  /** Unique within its page. */
  readonly anchor: string;
  readonly name: string;
  /** Short notes beside the name, such as its type and default. Empty ones are left out. */
  readonly facts?: readonly string[];
  /** The meaning, and any further lines below it. Empty ones are left out. */
  readonly lines: readonly string[];
  /** A last line. Unlike `lines`, which come from a program, it is Markdown. */
  readonly note?: string;
}

/** Such as "tcn-spec-fullnodes-name" for "tcn" and "spec.fullNodes[].name". */
export const anchorOf = (...names: readonly string[]): string =>
  (names.join(" ").toLowerCase().match(/\w+/g) ?? []).join("-");

export const linkTo = ({ name, anchor }: Pick<Entry, "name" | "anchor">): string =>
  `[${code(name)}](#${anchor})`;

export const anchorTag = (anchor: string): string => `<a id="${anchor}"></a>`;

export const countWords = (text: string): number => text.match(/\S+/g)?.length ?? 0;

/** Ends a text with a full stop. */
export const sentence = (text: string): string => (/^$|[.?]$/.test(text) ? text : `${text}.`);

/** The texts of programs are not Markdown. Outside code, they name pages by their paths and may contain `<name>`. */
const fromProgram = (text: string): string =>
  text.replaceAll(
    /`[^`]*`|\bdocs\/([\w/-]+\.md(?:#[\w-]+)?)|<(?=\w)|\n/g,
    (found, page: string | undefined) => {
      if (page !== undefined) return `[${found}](../${page})`;
      return found === "<" ? "\\<" : found.replaceAll("\n", " ");
    },
  );

/** A list that is readable at any width, unlike a table. site/entries.ts recognizes its items. */
export function entryList(entries: readonly Entry[]): string {
  const items = entries.map(({ anchor, name, facts = [], lines, note = "" }) => {
    const beside = facts.filter((fact) => fact !== "").join("; ");
    const head = `${anchorTag(anchor)}**${code(name)}**${beside === "" ? "" : ` (${beside})`}`;
    const below = [...lines.map(fromProgram), note].filter((line) => line !== "");
    return `- ${[head, ...below].join(" <br>")}\n`;
  });
  return items.join("");
}
