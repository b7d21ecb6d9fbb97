// What the search covers: each section and each entry of the manual is one result. ranking.ts orders them.

import type { DefaultTheme, MarkdownRenderer } from "vitepress";
import { entryName, textOf } from "./entries.ts";
import { RANKING } from "./ranking.ts";

export interface Section {
  readonly anchor: string;
  /** The headings above it, and then its own heading or name. The search dialog treats them as HTML. */
  readonly titles: string[];
  text: string;
}

/** The manual, the pages of the charts, and top-level pages such as the changelog. */
export const isSearched = (page: string): boolean =>
  /^(docs\/|charts\/[^/]+\/[^/]+\.md$)/.test(page) || !page.includes("/");

export function sectionsOf(
  md: Pick<MarkdownRenderer, "parse"> & { utils: { escapeHtml(text: string): string } },
  text: string,
  env: object,
): Section[] {
  const sections: Section[] = [];
  const headings: string[] = [];
  let underHeading: Section | undefined;
  let entry: { section: Section; level: number } | undefined;

  function begin(anchor: string | null, titles: readonly string[]): Section {
    const shown = titles.filter(Boolean).map((title) => md.utils.escapeHtml(title));
    const section = { anchor: anchor ?? "", titles: shown, text: "" };
    sections.push(section);
    return section;
  }

  const tokens = md.parse(text, env);
  for (const [i, token] of tokens.entries()) {
    const name = entryName(token);
    const current = entry?.section ?? underHeading;
    if (token.type === "heading_open") {
      headings.length = Number(token.tag.slice(1)) - 1;
      headings.push(textOf(tokens[i + 1]));
      underHeading = begin(token.attrGet("id"), headings);
    } else if (name !== undefined) {
      entry = { section: begin(token.attrGet("id"), [...headings, name]), level: token.level };
    } else if (token.nesting === -1 && token.level === entry?.level) {
      entry = undefined;
    } else if (current !== undefined && (token.type === "inline" || token.type === "fence")) {
      current.text += ` ${token.type === "fence" ? token.content : textOf(token)}`;
    }
  }
  return sections;
}

export const SEARCH: DefaultTheme.LocalSearchOptions = {
  // VitePress passes a string from the first of these two functions to the second.
  _render: (text, env, md) =>
    JSON.stringify(isSearched(env.relativePath) ? sectionsOf(md, text, env) : []),
  miniSearch: {
    ...RANKING,
    _splitIntoSections: (_path, json) => JSON.parse(json === "" ? "[]" : json) as Section[],
  },
};
