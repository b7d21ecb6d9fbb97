#!/usr/bin/env node
// The entry of the bundled `timed`: runs the bundle of timed.ts from its saved bytecode
// (docs/design/performance.md#startup).

import { subscribe } from "node:diagnostics_channel";
import { createRequire } from "node:module";
import { join, resolve } from "node:path";
import { crc32 } from "node:zlib";
import { CachedScript } from "./adapters/cached-script.ts";
import { LOADED_CHANNEL } from "./daemon/held-start.ts";

/** What tools/packaging/bundle-programs.ts wraps the bundle in. */
type Program = (require: NodeJS.Require, importMeta: ImportMeta) => Promise<void>;

const BUNDLE = join(import.meta.dirname, "timed-bundle.js");

/** One for each installation and user. Other commands would only lose memory to the daemon's bytecode. */
function cachePath(): string | undefined {
  const directory = process.env["NODE_COMPILE_CACHE"];
  if (!directory || process.env["NODE_DISABLE_COMPILE_CACHE"]) return undefined;
  const command = ["run", "devnet-nodes"].find((name) => name === process.argv[2]) ?? "other";
  return resolve(directory, `timed-${command}-${crc32(BUNDLE).toString(16)}-${process.getuid?.()}`);
}

const script = new CachedScript(BUNDLE, cachePath());
subscribe(LOADED_CHANNEL, () => script.save());
process.once("exit", (code) => code === 0 && script.save());
await (script.run() as Program)(createRequire(import.meta.url), import.meta);
