// Makes VitePress read the Markdown that is written for a repository: relative links to any file, GitHub's anchors,
// and Mermaid blocks. No text of a page is ever interpreted as HTML or as a Vue template, except for KNOWN_HTML.

import { slug } from "github-slugger";
import type Token from "markdown-it/lib/token.mjs";
import type { MarkdownEnv, MarkdownOptions, MarkdownRenderer } from "vitepress";
import { markEntries } from "./entries.ts";
import { fileOf, targetOf, urlOf } from "./paths.ts";

/** A comment, a line break, or an anchor. */
const KNOWN_HTML = /^(<!--.*?-->|<br ?\/?>|<a (id|name)="[\w-]+"><\/a>)/s;

/** The attributes that hold the addresses of links and images, as mutable pairs of name and value. */
export const linksIn = (tokens: readonly Token[]): [string, string][] =>
  tokens
    .flatMap(({ children }) => children ?? [])
    .flatMap(({ attrs }) => attrs ?? [])
    .filter(([name]) => name === "href" || name === "src");

function keepKnownHtml(md: MarkdownRenderer): void {
  md.inline.ruler.push("known_html", (state, isLookahead) => {
    const [html] = KNOWN_HTML.exec(state.src.slice(state.pos)) ?? [];
    if (html === undefined) return false;
    if (!isLookahead) state.push("html_inline", "", 0).content = html;
    state.pos += html.length;
    return true;
  });
}

function rewriteLinks(md: MarkdownRenderer): void {
  md.core.ruler.push("site_links", ({ tokens, env }) => {
    const from = fileOf((env as MarkdownEnv).relativePath);
    for (const link of linksIn(tokens).filter(([, href]) => !href.startsWith("#"))) {
      const target = targetOf(from, link[1]);
      if (target !== undefined) link[1] = urlOf(target.file) + target.hash;
    }
  });
}

/** The theme draws these blocks in the browser. */
function markDiagrams(md: MarkdownRenderer): void {
  md.core.ruler.push("diagrams", ({ tokens }) => {
    for (const token of tokens.filter(({ info }) => info.trim() === "mermaid")) {
      token.type = "html_block";
      token.content = `<pre class="mermaid">${md.utils.escapeHtml(token.content)}</pre>\n`;
    }
  });
}

/** Vue gets each page as one string. `{{ }}` then stays text, and Vue has no large tables to compile. */
function hideFromVue(md: MarkdownRenderer): void {
  const render = md.render.bind(md);
  md.render = (text, env) =>
    `<div v-html="${md.utils.escapeHtml(JSON.stringify(render(text, env)))}"></div>`;
}

export const MARKDOWN: MarkdownOptions = {
  html: false,
  attrs: { disable: true },
  anchor: { slugify: (heading) => slug(heading) },
  config(md) {
    md.disable(["emoji", "snippet", "toc"]);
    md.use(keepKnownHtml).use(rewriteLinks).use(markEntries).use(markDiagrams).use(hideFromVue);
  },
};
