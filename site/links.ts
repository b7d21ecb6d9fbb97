// Checks the links of the built site. Unlike the check of VitePress, it covers anchors and images.

import { existsSync, globSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { targetOf } from "./paths.ts";

const valuesOf = (html: string, attribute: RegExp): Set<string> =>
  new Set([...html.matchAll(attribute)].map(([, value = ""]) => value));

/** "PAGE: LINK" for each link whose file or anchor is missing. Links to other sites are not followed. */
export function brokenLinks(folder: string): string[] {
  const pages = new Map(
    globSync("**/*.html", { cwd: folder }).map((page) => {
      const html = readFileSync(join(folder, page), "utf8");
      const anchors = valuesOf(html, /<\w[^<>]* (?:id|name)="([^"]*)"/g);
      const links = valuesOf(html, /<(?:a|img)\b[^<>]* (?:href|src)="([^"]*)"/g);
      return [page, { anchors, links }];
    }),
  );

  function resolves(from: string, link: string): boolean {
    const target = targetOf(from, link);
    if (target === undefined) return true;
    const page = pages.get(target.file === "" ? "index.html" : target.file);
    if (page === undefined) return existsSync(join(folder, target.file));
    return target.hash === "" || page.anchors.has(decodeURIComponent(target.hash.slice(1)));
  }

  return [...pages].flatMap(([page, { links }]) =>
    [...links].filter((link) => !resolves(page, link)).map((link) => `${page}: ${link}`),
  );
}
