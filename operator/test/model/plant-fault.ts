/** Plants a fault in the operator, so that a model can show that it notices it. */
import { registerHooks } from "node:module";

/** Plants the faults of a command line: FILE TEXT REPLACEMENT, any number of times. */
export function plantFaults(words: readonly string[]): void {
  for (let i = 0; i < words.length; i += 3) {
    const [file = "", text = "", replacement = ""] = words.slice(i);
    plantFault(file, text, replacement);
  }
}

/** Replaces `text` in a file of operator/src when that file is loaded. Call it before the import. */
export function plantFault(file: string, text: string, replacement: string): void {
  replaceOnLoad(`operator/src/${file}`, text, replacement);
}

export function replaceOnLoad(file: string, text: string, replacement: string): void {
  registerHooks({
    load(url, context, next) {
      const loaded = next(url, context);
      if (!url.endsWith(`/${file}`)) return loaded;
      const source = Buffer.from(loaded.source as Uint8Array).toString();
      if (!source.includes(text)) throw new Error(`${file} has no "${text}"`);
      return { ...loaded, source: source.replace(text, replacement) };
    },
  });
}
