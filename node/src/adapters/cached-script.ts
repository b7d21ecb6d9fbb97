// A script whose bytecode is saved after it has run (docs/design/performance.md#startup). Node's own compile cache is
// taken before a module runs, so it lacks every function. A cache that is missing, outdated, damaged or read-only costs
// only time.

import { mkdirSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { dirname } from "node:path";
import { cachedDataVersionTag } from "node:v8";
import { Script } from "node:vm";
import { crc32 } from "node:zlib";

/** Precedes the bytecode, and covers it and the source. V8 itself compares only the source's length. */
const CHECKSUM_BYTES = 4;

export class CachedScript {
  readonly #script: Script;
  readonly #cachePath: string | undefined;
  readonly #sourceChecksum: number;
  /** Changes with V8's flags. The next start would reject bytecode that is saved after that. */
  readonly #versionTag = cachedDataVersionTag();
  #savedBytes = 0;

  /** @param path of a script in ASCII. */
  constructor(path: string, cachePath: string | undefined) {
    const source = readFileSync(path);
    this.#cachePath = cachePath;
    this.#sourceChecksum = crc32(source);
    const cachedData = this.#readCache();
    this.#script = new Script(source.toString("latin1"), { filename: path, cachedData });
  }

  get isFromCache(): boolean {
    return this.#script.cachedDataRejected === false;
  }

  run(): unknown {
    return this.#script.runInThisContext();
  }

  /** Saves the functions that have run so far, unless the script came from the cache. Returns whether it did. */
  save(): boolean {
    if (this.#cachePath === undefined || this.isFromCache) return false;
    if (cachedDataVersionTag() !== this.#versionTag) return false;
    const bytecode = this.#script.createCachedData();
    // A process that runs for long discards the functions of its start.
    if (bytecode.length <= this.#savedBytes) return false;
    this.#savedBytes = bytecode.length;
    const checksum = Buffer.alloc(CHECKSUM_BYTES);
    checksum.writeUInt32LE(crc32(bytecode, this.#sourceChecksum));
    try {
      mkdirSync(dirname(this.#cachePath), { recursive: true });
      // The nodes of a devnet save at the same time. Writing in place could leave a mix of their files.
      const own = `${this.#cachePath}.${process.pid}`;
      writeFileSync(own, Buffer.concat([checksum, bytecode]), { mode: 0o644 });
      renameSync(own, this.#cachePath);
      return true;
    } catch {
      return false;
    }
  }

  #readCache(): Buffer | undefined {
    if (this.#cachePath === undefined) return undefined;
    try {
      const file = readFileSync(this.#cachePath);
      const bytecode = file.subarray(CHECKSUM_BYTES);
      return file.readUInt32LE() === crc32(bytecode, this.#sourceChecksum) ? bytecode : undefined;
    } catch {
      return undefined;
    }
  }
}
