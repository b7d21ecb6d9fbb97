// Which pages the search covers, and how it matches.

import type { DefaultTheme } from "vitepress";
import { htmlOf } from "./markdown.ts";

/** The manual, and top-level pages such as the changelog. */
export const isSearched = (page: string): boolean =>
  page.startsWith("docs/") || !page.includes("/");

export const SEARCH: DefaultTheme.LocalSearchOptions = {
  // A reader who pastes an error code wants the sections that have all its words.
  miniSearch: { searchOptions: { combineWith: "AND", fuzzy: 0.1 } },
  _render: (text, env, md) => (isSearched(env.relativePath) ? htmlOf(md, text, env) : ""),
};
