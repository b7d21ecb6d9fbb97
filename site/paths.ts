// Where each file of the repository appears on the site. A "file" is a path from the repository's root.

import { join } from "node:path";
import { fileURLToPath } from "node:url";

// Vite bundles this file with the configuration, and keeps only `import.meta.url` correct.
export const ROOT = fileURLToPath(new URL("..", import.meta.url));
/** The input of VitePress, which collect.ts writes. */
export const PAGES = join(ROOT, "site/dist/pages");
export const HTML = join(ROOT, "site/dist/html");

/** The manual's index, which is the home page. */
export const INDEX = "docs/README.md";
const HOME = "index.md";

/** A browser shows these files by itself, so they are served unchanged. */
export const isAsset = (file: string): boolean => /\.(json|png|jpe?g|gif|svg|webp)$/.test(file);

/** VitePress skips hidden names, so ".github" becomes "_github". */
const visible = (file: string): string => file.replaceAll(/(^|\/)\./g, "$1_");

/** The page below PAGES that shows a file or folder. */
export function pageOf(file: string): string {
  if (file === INDEX) return HOME;
  return file.endsWith(".md") ? file : `source/${visible(file)}.md`;
}

/** The Markdown file of which a page is a copy. */
export const fileOf = (page: string): string => (page === HOME ? INDEX : page);

export const urlOf = (file: string): string =>
  `/${isAsset(file) ? visible(file) : pageOf(file).replace(/\.md$/, ".html")}`;

export interface Target {
  readonly file: string;
  /** With its "#", or empty. */
  readonly hash: string;
}

/** What a link in the file `from` points at. Undefined for a link to another site. */
export function targetOf(from: string, href: string): Target | undefined {
  const origin = "http://repository.invalid";
  const url = URL.parse(href, `${origin}/${from}`);
  if (url?.origin !== origin) return undefined;
  return { file: decodeURIComponent(url.pathname).replaceAll(/^\/|\/$/g, ""), hash: url.hash };
}
