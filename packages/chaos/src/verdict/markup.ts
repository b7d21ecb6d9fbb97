// Builds HTML, SVG and XML. Whatever is put into a template is escaped, unless a template made it. So names and
// messages stay text. Attributes must be in double quotes. Pure.

const ESCAPES: Readonly<Record<string, string>> = {
  "&": "&amp;",
  "<": "&lt;",
  ">": "&gt;",
  '"': "&quot;",
};

/** XML allows neither control characters, nor half of a surrogate pair, nor the last two code points of a plane. */
const escaped = (text: string): string =>
  text
    .replaceAll(/[\p{Cc}\p{Cs}\uFFFE\uFFFF]/gu, " ")
    .replaceAll(/[&<>"]/g, (sign) => ESCAPES[sign] ?? "");

export interface Markup {
  readonly source: string;
}

/** A list is joined by newlines. `false` and `undefined` leave nothing. */
export type Content = Markup | string | number | false | undefined | readonly Content[];

function sourceOf(content: Content): string {
  if (content === undefined || content === false) return "";
  if (typeof content !== "object") return escaped(String(content));
  if ("source" in content) return content.source;
  return content
    .map(sourceOf)
    .filter((part) => part !== "")
    .join("\n");
}

export const markup = (parts: TemplateStringsArray, ...values: readonly Content[]): Markup => ({
  source: parts.map((part, position) => part + sourceOf(values[position])).join(""),
});
