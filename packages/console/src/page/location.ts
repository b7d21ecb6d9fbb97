// The page's address. Its first segment is the token, and the rest names the view.

import { useEffect, useState } from "preact/hooks";

const [, token = ""] = location.pathname.split("/");

export type Path = readonly (string | number)[];

export const urlOf = (path: Path): string =>
  `/${[token, ...path.map(encodeURIComponent)].join("/")}`;

/** The path of a view of a network. */
export const pathIn = (id: string, ...rest: Path): Path => ["networks", ...id.split("/"), ...rest];

function decoded(segment: string): string {
  try {
    return decodeURIComponent(segment);
  } catch {
    return segment;
  }
}

const current = (): readonly string[] =>
  location.pathname.split("/").slice(2).filter(Boolean).map(decoded);

export function go(path: Path, how: "push" | "replace" = "push"): void {
  history[how === "push" ? "pushState" : "replaceState"](null, "", urlOf(path));
  dispatchEvent(new PopStateEvent("popstate"));
  scrollTo(0, 0);
}

export function usePath(): readonly string[] {
  const [path, setPath] = useState(current);
  useEffect(() => {
    const update = (): void => setPath(current());
    addEventListener("popstate", update);
    // An effect of a child may have gone elsewhere already.
    update();
    return () => removeEventListener("popstate", update);
  }, []);
  return path;
}
