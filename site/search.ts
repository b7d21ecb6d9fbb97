// Which pages the search covers, and how it matches.

import type { DefaultTheme } from "vitepress";
import { htmlOf } from "./markdown.ts";

const FORWARDING_MARK = "<!-- Generated from scripts/generators/forwarding-pages.ts";

/** The manual, and top-level pages such as the changelog. */
export const isSearched = (page: string, text: string): boolean =>
  (page.startsWith("docs/") || !page.includes("/")) && !text.startsWith(FORWARDING_MARK);

export const SEARCH: DefaultTheme.LocalSearchOptions = {
  // A reader who pastes an error code wants the sections that have all its words.
  miniSearch: { searchOptions: { combineWith: "AND", fuzzy: 0.1 } },
  _render: (text, env, md) => (isSearched(env.relativePath, text) ? htmlOf(md, text, env) : ""),
};
