import { mkdirSync, mkdtempSync, realpathSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, it } from "vitest";
import { timedProgramOf } from "./timed-program.ts";

const folder = realpathSync(mkdtempSync(join(tmpdir(), "timed program ")));
afterAll(() => rmSync(folder, { recursive: true }));

function write(name: string, source: string): string {
  writeFileSync(join(folder, name), source);
  return join(folder, name);
}

it("finds the program of a package or behind a link, and reads its version", async () => {
  mkdirSync(join(folder, "package/lib"), { recursive: true });
  const entry = write("package/lib/timed.js", 'console.log("0.2.0")');
  symlinkSync(entry, join(folder, "timed"));
  for (const path of ["package", "timed"])
    expect(await timedProgramOf(join(folder, path), {})).toEqual({ entry, version: "0.2.0" });
});

it.each([
  [join(folder, "missing"), "does not exist"],
  [folder, "has none of timed.js"],
  [write("timed.sh", "#!/bin/sh\nexec timed $@\n"), "is not a timed that Node.js can run"],
  [write("broken.js", 'require("absent")'), "Cannot find module 'absent'"],
  [write("silent.js", ""), "--version printed no version"],
])("refuses %s", async (path, reason) => {
  await expect(timedProgramOf(path, {})).rejects.toThrow(reason);
});
