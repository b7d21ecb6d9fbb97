// Writes the input of VitePress: the manual, and every file of the repository that a reader can reach from it by links.
// The site therefore needs no address of a hosted repository. A file that Git ignores is never published.

import { execFileSync } from "node:child_process";
import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import MarkdownIt from "markdown-it";
import { linksIn } from "./markdown.ts";
import { isAsset, PAGES, pageOf, ROOT, targetOf, urlOf } from "./paths.ts";

/** Mermaid's own bundle is served unchanged, so that the build does not have to bundle it. */
const MERMAID = "site/node_modules/@mermaid-js/tiny/dist/mermaid.tiny.js";

const read = (file: string): Buffer => readFileSync(join(ROOT, file));

function write(path: string, content: string | Buffer): void {
  mkdirSync(dirname(join(PAGES, path)), { recursive: true });
  writeFileSync(join(PAGES, path), content);
}

/** A page that shows the text as one code block. */
function sourcePage(title: string, text: string): string {
  let fence = "```";
  while (text.includes(fence)) fence += "`";
  const settings = "---\nsidebar: false\naside: false\npageClass: source\n---";
  return `${settings}\n# \`${title}\`\n${fence}text\n${text.trimEnd()}\n${fence}\n`;
}

export function collectPages(): void {
  const list = ["ls-files", "-z", "--cached", "--others", "--exclude-standard"];
  const files = execFileSync("git", list, { cwd: ROOT, encoding: "utf8" })
    .split("\0")
    .filter((file) => file !== "" && existsSync(join(ROOT, file)));
  const parser = new MarkdownIt();
  rmSync(PAGES, { recursive: true, force: true });
  write("public/mermaid.js", read(MERMAID));
  // The loop also visits the files that it adds to the set.
  const reached = new Set(files.filter((file) => /^docs\/|^\w+\.md$/.test(file)));
  for (const file of reached) {
    if (!files.includes(file)) {
      // A missing target gets no page, so the link check reports it.
      const inside = files.filter((other) => other.startsWith(`${file}/`));
      if (inside.length > 0) write(pageOf(file), sourcePage(`${file}/`, inside.join("\n")));
    } else if (isAsset(file)) {
      write(`public${urlOf(file)}`, read(file));
    } else if (file.endsWith(".md")) {
      const text = read(file).toString();
      write(pageOf(file), text);
      for (const [, href] of linksIn(parser.parse(text, {}))) {
        const target = targetOf(file, href);
        if (target !== undefined) reached.add(target.file);
      }
    } else {
      write(pageOf(file), sourcePage(file, read(file).toString()));
    }
  }
}
