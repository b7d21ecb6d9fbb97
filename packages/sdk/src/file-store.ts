// A payment store in a directory, for Node. An entry is written under a temporary name, and then linked to its own.
// The link fails if the name is taken, and a process that is killed leaves no partial entry.

/// <reference lib="esnext.disposable" preserve="true" />

import { createHash, randomUUID } from "node:crypto";
import { link, mkdir, open, readFile, rm } from "node:fs/promises";
import { dirname, join, resolve } from "node:path";
// The package's main entry needs no other package, so this module imports nothing else of it.
import type { PaymentStore } from "./index.ts";

const hasCode = (error: unknown, code: string): boolean =>
  (error as NodeJS.ErrnoException | undefined)?.code === code;

/** The hash tells names apart on any file system. The rest helps a person to find the file. */
function fileNameOf(name: string): string {
  const hash = createHash("sha256").update(name).digest("hex").slice(0, 32);
  return `${name.replace(/[^a-zA-Z0-9]+/g, "-").slice(0, 80)}.${hash}`;
}

async function syncDirectory(path: string): Promise<void> {
  // Windows cannot open a directory.
  if (process.platform === "win32") return;
  await using directory = await open(path, "r");
  await directory.sync();
}

async function makeDurably(directory: string): Promise<void> {
  const first = await mkdir(directory, { recursive: true, mode: 0o700 });
  if (first === undefined) return;
  for (let path = directory; path.length >= first.length; path = dirname(path))
    await syncDirectory(dirname(path));
}

async function writeDurably(path: string, text: string): Promise<void> {
  await using file = await open(path, "wx", 0o600);
  await file.writeFile(text);
  await file.sync();
}

/** Keeps payments as files in `directory`, which is created at the first payment. Several processes may share it. */
export function fileStore(directory: string): PaymentStore {
  if (directory === "") throw new TypeError("fileStore() needs the path of a directory");
  const root = resolve(directory);
  return {
    async get(name) {
      try {
        return await readFile(join(root, fileNameOf(name)), "utf8");
      } catch (error) {
        if (hasCode(error, "ENOENT")) return undefined;
        throw error;
      }
    },
    async add(name, text) {
      await makeDurably(root);
      const temporary = join(root, `.${randomUUID()}.tmp`);
      try {
        await writeDurably(temporary, text);
        await link(temporary, join(root, fileNameOf(name)));
        return true;
      } catch (error) {
        if (hasCode(error, "EEXIST")) return false;
        throw error;
      } finally {
        await rm(temporary, { force: true });
        await syncDirectory(root);
      }
    },
  };
}
