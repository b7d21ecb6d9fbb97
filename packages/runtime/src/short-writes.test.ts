// A limit on the size of files causes the same short write as a nearly full disk.

import { spawnSync } from "node:child_process";
import { existsSync, mkdtempDisposableSync, readFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, it } from "vitest";

const folder = mkdtempDisposableSync(join(tmpdir(), "short-writes-"));
afterAll(() => folder.remove());

const moduleUrl = (name: string): string => JSON.stringify(import.meta.resolve(`./${name}.ts`));

/** Runs `code` with a limit of a few KiB for each file. Its standard output goes to the file `out`. */
function runLimited(code: string): string {
  const script = 'ulimit -f 4 && exec "$0" --input-type=module --eval "$1" > out';
  const options = { cwd: folder.path, encoding: "utf8", env: {} } as const;
  return spawnSync("sh", ["-c", script, process.execPath, code], options).stderr;
}

it("reports a new file that does not fit, and leaves none", () => {
  const errors = runLimited(`
    import { writeNewFile } from ${moduleUrl("local-files")};
    try { writeNewFile("new", "x".repeat(10_000), 0o600); } catch (error) { console.error(error.code, error.message); }`);
  expect(errors).toMatch(/^CLI_FILE new: EFBIG/m);
  expect(existsSync(join(folder.path, "new"))).toBe(false);
});

it("reports redirected output that does not fit, and writes output that does", () => {
  const print = (length: number): string =>
    runLimited(`
      import { onOutputLost } from ${moduleUrl("standard-output")};
      onOutputLost((reason) => console.error(reason));
      process.stdout.write("é");
      process.stdout.write("x".repeat(${length}));`);
  expect(print(10_000)).toMatch(/^standard output: EFBIG/m);
  expect(print(2)).not.toContain("standard output");
  expect(readFileSync(join(folder.path, "out"), "utf8")).toBe("éxx");
});
