// Plants a bug in this thread: from now on, modules are loaded with its edits. It has to come before the
// first import of any of them, and imports none itself.

import { registerHooks } from "node:module";
import { fileURLToPath } from "node:url";
import { type Edit, editSource, type PlantedBug, sourceUrl } from "./planted-bug.ts";
import { bugNamed } from "./planted-bugs.ts";

export interface Planted {
  /** The edits whose file has not been loaded. They have no effect on the running program. */
  missing(): readonly Edit[];
}

let planted: string | undefined;

/** The bug that this thread has, if any. */
export const plantedName = (): string | undefined => planted;

/** Plants the bug of this name, if there is one. */
export function plantNamed(name: string | undefined): void {
  const bug = name === undefined ? undefined : bugNamed(name);
  if (bug !== undefined) plant(bug);
}

export function plant({ name, edits }: PlantedBug): Planted {
  planted = name;
  return editWhileLoading(edits);
}

/** Timed runs raise a bound in this way (timed/command.ts). */
export function editWhileLoading(edits: readonly Edit[]): Planted {
  const missing = new Set(edits);
  registerHooks({
    load(url, context, nextLoad) {
      const loaded = nextLoad(url, context);
      const here = edits.filter(({ file }) => url === sourceUrl(file).href);
      if (here.length === 0) return loaded;
      let source = textOf(loaded.source, url);
      for (const edit of here) {
        source = editSource(source, edit);
        missing.delete(edit);
      }
      return { ...loaded, source };
    },
  });
  return { missing: () => [...missing] };
}

function textOf(source: string | ArrayBuffer | NodeJS.TypedArray | undefined, url: string): string {
  if (typeof source === "string") return source;
  if (source === undefined) throw new Error(`${fileURLToPath(url)} is loaded without its source`);
  return new TextDecoder().decode(source);
}
