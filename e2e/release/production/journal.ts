// What a run has done so far, in a folder beside the user's files. A later run on the same cluster continues from there.

import { existsSync, mkdirSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Say } from "../../bench/benchmark.ts";

export class Journal {
  readonly folder: string;
  readonly #say: Say;
  readonly #path: string;
  readonly #entries: Record<string, unknown>;

  constructor(folder: string, say: Say) {
    mkdirSync(folder, { recursive: true, mode: 0o700 });
    this.folder = folder;
    this.#say = say;
    this.#path = join(folder, "journal.json");
    this.#entries = existsSync(this.#path) ? JSON.parse(readFileSync(this.#path, "utf8")) : {};
  }

  get(name: string): unknown {
    return this.#entries[name];
  }

  set(name: string, value: unknown): void {
    this.#entries[name] = value;
    writeFileSync(`${this.#path}.new`, JSON.stringify(this.#entries));
    renameSync(`${this.#path}.new`, this.#path);
  }

  /** Runs a stage, unless an earlier run has finished it. Its result must be JSON. */
  async stage<T>(name: string, work: () => Promise<T>): Promise<T> {
    const earlier = this.get(name) as { readonly result: T } | undefined;
    if (earlier !== undefined) return earlier.result;
    this.#say(`stage: ${name}`);
    const result = await work();
    this.set(name, { result });
    this.#say(`passed: ${name}`);
    return result;
  }
}
