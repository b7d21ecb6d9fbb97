// Whatever its cache holds, a script does what its source says. Each run is a process, because V8 would find the
// script of an earlier one in its memory.

import { execFileSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, describe, expect, it } from "vitest";

const root = mkdtempSync(join(tmpdir(), "timecoin-script-"));
afterAll(() => rmSync(root, { recursive: true, force: true }));

const sourceOf = (value: number) =>
  `(() => { function value() { return ${value}; } return value; })()`;

function newFiles() {
  const folder = mkdtempSync(join(root, "case-"));
  const files = { script: join(folder, "script.js"), cache: join(folder, "cache", "bytecode") };
  writeFileSync(files.script, sourceOf(1));
  return files;
}

function run({ script, cache }: ReturnType<typeof newFiles>, beforeSave = "value = value()") {
  const program = `
    const { CachedScript } = require(process.argv[1]);
    const script = new CachedScript(process.argv[2], process.argv[3]);
    let value = script.run();
    ${beforeSave};
    JSON.stringify({ value, isFromCache: script.isFromCache, isSaved: script.save() })`;
  const args = ["-p", program, join(import.meta.dirname, "cached-script.ts"), script, cache];
  return JSON.parse(execFileSync(process.execPath, args, { encoding: "utf8" })) as unknown;
}

describe("CachedScript", () => {
  it("saves the functions that have run, once", () => {
    const [called, uncalled] = [newFiles(), newFiles()];
    expect(run(called)).toEqual({ value: 1, isFromCache: false, isSaved: true });
    expect(run(called)).toEqual({ value: 1, isFromCache: true, isSaved: false });
    run(uncalled, "");
    expect(statSync(called.cache).size).toBeGreaterThan(statSync(uncalled.cache).size);
  });

  it("does not run the bytecode of another source of the same length", () => {
    const files = newFiles();
    run(files);
    writeFileSync(files.script, sourceOf(2));
    expect(run(files)).toEqual({ value: 2, isFromCache: false, isSaved: true });
  });

  it("replaces a cache that is empty, cut short or changed", () => {
    const files = newFiles();
    run(files);
    const whole = readFileSync(files.cache);
    const changed = whole.map((byte, at) => (at === whole.length - 20 ? byte ^ 1 : byte));
    for (const damaged of ["", whole.subarray(0, 100), changed]) {
      writeFileSync(files.cache, damaged);
      expect(run(files)).toEqual({ value: 1, isFromCache: false, isSaved: true });
    }
  });

  it("does not mix its cache with a file that another process still writes", () => {
    const files = newFiles();
    run(files);
    writeFileSync(files.cache, "");
    const overlap = `const other = fs.openSync(process.argv[3], "w");
      process.once("exit", () => fs.writeSync(other, "x".repeat(100_000)))`;
    expect(run(files, overlap)).toMatchObject({ isSaved: true });
    expect(run(files)).toMatchObject({ value: 1, isFromCache: true });
  });

  it("runs if its cache cannot be written", () => {
    const { script } = newFiles();
    expect(run({ script, cache: join(script, "cache") })).toMatchObject({
      value: 1,
      isSaved: false,
    });
  });

  it("saves nothing that the next start would reject", () => {
    const change = 'v8.setFlagsFromString("--invocation-count-for-maglev=9")';
    expect(run(newFiles(), change)).toMatchObject({ isSaved: false });
  });
});
