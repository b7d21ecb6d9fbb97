/** Plants a fault in the operator, so that a model can show that it notices it. */
import { registerHooks } from "node:module";

/** Replaces `text` in a file of operator/src when that file is loaded. Call it before the import. */
export function plantFault(file: string, text: string, replacement: string): void {
  registerHooks({
    load(url, context, next) {
      const loaded = next(url, context);
      if (!url.endsWith(`/operator/src/${file}`)) return loaded;
      const source = Buffer.from(loaded.source as Uint8Array).toString();
      if (!source.includes(text)) throw new Error(`${file} has no "${text}"`);
      return { ...loaded, source: source.replace(text, replacement) };
    },
  });
}
