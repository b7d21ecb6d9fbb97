// Derives the sidebar from the manual's index. A heading becomes a group, and a link to a whole page becomes an entry.

import MarkdownIt from "markdown-it";
import type Token from "markdown-it/lib/token.mjs";
import type { DefaultTheme } from "vitepress";
import { INDEX, targetOf, urlOf } from "./paths.ts";

type Item = DefaultTheme.SidebarItem;

const parser = new MarkdownIt();

/** The theme treats a label as HTML. */
function labelOf(tokens: readonly Token[]): string {
  const text = tokens.map(({ content }) => content).join("");
  // The names of programs stay in lower case.
  const label = text.replace(/^(?!kubectl|npm|timed|time-cli)./, (first) => first.toUpperCase());
  return parser.utils.escapeHtml(label);
}

function entriesIn(inline: readonly Token[]): Item[] {
  return inline.flatMap((token, start) => {
    const href = token.attrGet("href");
    const target = href === null ? undefined : targetOf(INDEX, href);
    if (target?.hash !== "" || !target.file.endsWith(".md")) return [];
    const end = inline.findIndex(({ type }, i) => i > start && type === "link_close");
    return [{ text: labelOf(inline.slice(start, end)), link: urlOf(target.file) }];
  });
}

export function sidebarOf(index: string): Item[] {
  const sidebar: Item[] = [];
  // Links above the first section belong to no group.
  let items: Item[] = [];
  const tokens = parser.parse(index, {});
  for (const [i, { children }] of tokens.entries()) {
    if (children === null) continue;
    const tag = tokens[i - 1]?.tag;
    if (tag === "h2" || tag === "h3") {
      items = [];
      const parent = tag === "h2" ? sidebar : sidebar.at(-1)?.items;
      parent?.push({ text: labelOf(children), collapsed: true, items });
    }
    for (const entry of entriesIn(children)) {
      if (!items.some(({ link }) => link === entry.link)) items.push(entry);
    }
  }
  return sidebar;
}
