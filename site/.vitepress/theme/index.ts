// The default theme of VitePress, with diagrams, a mark on the entry that a link names, and a page for unknown addresses.

import { inBrowser, onContentUpdated, type Theme } from "vitepress";
import DefaultTheme from "vitepress/theme-without-fonts";
import { h } from "vue";
import { drawDiagrams } from "./diagrams.ts";
import { NotFound } from "./not-found.ts";
import "./style.css";

const linkTarget = (): Element | null =>
  document.getElementById(decodeURIComponent(location.hash.slice(1)));

/** The selector `:target` does not follow the navigation of VitePress. */
function markTarget(): void {
  document.querySelector(".linked")?.classList.remove("linked");
  linkTarget()?.classList.add("linked");
}

export default {
  extends: DefaultTheme,
  Layout: () => h(DefaultTheme.Layout, null, { "not-found": () => h(NotFound) }),
  setup() {
    onContentUpdated(() => drawDiagrams(linkTarget));
    onContentUpdated(markTarget);
    if (inBrowser) addEventListener("hashchange", markTarget);
  },
} satisfies Theme;
