// The page for an unknown address. It offers the pages with the most similar addresses, the search and the index.

import { type DefaultTheme, useData, useRoute } from "vitepress";
import { defineComponent, h, type VNode } from "vue";

type Item = DefaultTheme.SidebarItem;

const MAX_SUGGESTIONS = 5;

const pagesIn = (items: readonly Item[]): Item[] =>
  items.flatMap((item) => (item.items === undefined ? [item] : pagesIn(item.items)));

/** The first letters of each word, so that "backups" finds "backup". */
const stemsOf = (text: string): Set<string> =>
  new Set(
    text
      .toLowerCase()
      .replaceAll(/\b(docs|html|md|readme)\b/g, "")
      .match(/(?<![a-z])[a-z]{3,5}/g),
  );

function similarPages(path: string, sidebar: readonly Item[]): Item[] {
  const [all, inName] = [stemsOf(path), stemsOf(path.replace(/.*\/(?=.)/, ""))];
  const pages = new Map(pagesIn(sidebar).map((page) => [page.link, page]));
  return [...pages.values()]
    .map((page) => {
      const stems = stemsOf(`${page.link} ${page.text}`);
      return { page, score: stems.intersection(all).size + 2 * stems.intersection(inName).size };
    })
    .filter(({ score }) => score > 0)
    .toSorted((a, b) => b.score - a.score)
    .slice(0, MAX_SUGGESTIONS)
    .map(({ page }) => page);
}

const list = (items: readonly Item[]): VNode =>
  h(
    "ul",
    items.map(({ link, text }) => h("li", h("a", { href: link, innerHTML: text }))),
  );

const openSearch = (): void => document.querySelector<HTMLElement>("#local-search button")?.click();

export const NotFound = defineComponent(() => {
  const route = useRoute();
  const { theme } = useData<{ sidebar: Item[] }>();
  return () => {
    const similar = similarPages(route.path, theme.value.sidebar);
    return h("main", { class: "vp-doc not-found" }, [
      h("h1", "Page not found"),
      h("p", ["The manual has no page at ", h("code", route.path), ". It may have moved."]),
      similar.length > 0 && [h("p", "These pages have similar names:"), list(similar)],
      h("p", [
        h("button", { onClick: openSearch }, "Search the manual"),
        ", or start from ",
        h("a", { href: "/" }, "the index"),
        ".",
      ]),
    ]);
  };
});
