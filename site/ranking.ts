// How the search matches a query and orders the results. A result need not have every word of the query; MiniSearch
// prefers those that have more of them, and rarer ones.
// VitePress sends these functions to the browser as text, so none of them may use a name from outside its body.

import type { Options, SearchOptions } from "minisearch";

/**
 * The words of a text. A name such as `rpc.maxBatch` counts as a whole, and so does each of its parts. A title and a
 * query also yield one term that starts with "=", which matches only if the query is that very title.
 */
const tokenize = (html: string, field?: string): string[] => {
  const text = html.replaceAll("[]", "");
  const names = text.replaceAll(/&\w+;|['’]\w+/g, " ").match(/[\p{L}\d]+(?:[._-][\p{L}\d]+)*/gu);
  const words = (names ?? []).flatMap((name) => {
    const parts = name.split(/[._-]/);
    const humps = parts.flatMap((part) => part.split(/(?<=[a-z\d])(?=[A-Z][a-z])/));
    return [...new Set([name, ...parts, ...humps])];
  });
  if (field === "text" || field === "titles") return words;
  // The arguments of a command, option or method are no part of its name.
  const title = text.replace(/ (&lt;|[<[(]).*/, "").replace(/^-\w, /, "");
  return [...words, `=${title.trim()}`];
};

/** Drops the words that say nothing about the subject, and the endings of the others. */
const processTerm = (word: string): string | null => {
  const term = word.toLowerCase();
  const filler =
    /^(a|an|the|i|me|my|we|our|you|your|it|its|this|that|there|is|are|was|were|be|been|am|do|does|did|has|have|had|can|could|should|will|would|how|what|why|when|where|which|who|to|of|in|on|at|for|from|with|by|and|or|if|as|so|want|need|please)$/;
  if (filler.test(term)) return null;
  if (!/^[a-z]{4,}$/.test(term)) return term;
  return term
    .replace(/(?<=..)(ies|ied)$/, "y")
    .replace(/(?<=..[^su])s$/, "")
    .replace(/(?<=...)(ing|ed|e)$/, "")
    .replace(/([gmnpt])\1$/, "$1");
};

/** Pages that say what to do come first. Pages about how the product was built and measured come last. */
const boostDocument = (id: string, term: string): number => {
  if (/^\/docs\/(benchmarks|design|development|roadmap)|^\/[A-Z]+\.html/.test(id)) return 0.3;
  // A table of another page only mentions a name that the reference defines.
  if (id.includes("#row-") && !id.startsWith("/docs/glossary")) return 0.5;
  // A query that is exactly a name asks for its definition. A plain word such as "backup" is also a subject.
  if (id.startsWith("/docs/reference/")) return /^=.*([._-]|\w{12})/.test(term) ? 20 : 0.7;
  return /^\/docs\/(runbooks|incidents)\//.test(id) ? 1.3 : 1;
};

export const RANKING = {
  options: { tokenize, processTerm },
  searchOptions: {
    boost: { title: 3, titles: 1, text: 1.5 },
    boostDocument,
    // The last word may be unfinished, and a long word may have a typo.
    prefix: (term: string, i: number, terms: string[]): boolean =>
      i === terms.length - 2 && term.length > 2,
    fuzzy: (term: string): number => (/^[a-z]{7,}$/.test(term) ? 1 : 0),
  },
} satisfies { options: Partial<Options>; searchOptions: SearchOptions };
