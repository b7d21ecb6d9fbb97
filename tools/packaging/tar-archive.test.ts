// The system's tar is the judge of the format.
import { execFileSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, statSync, utimesSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { tarArchive } from "./tar-archive.ts";

const FILES = { empty: "", block: "b".repeat(512), program: "p".repeat(513) };

function folderWith(names: readonly string[], modeMask: number): string {
  const folder = mkdtempSync(join(tmpdir(), "timecoin-tar-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  for (const name of names) {
    const mode = (name === "program" ? 0o777 : 0o666) & modeMask;
    writeFileSync(join(folder, name), FILES[name as keyof typeof FILES], { mode });
  }
  return folder;
}

it("is unpacked by tar to the same files", async () => {
  const cwd = folderWith([], 0);
  const input = await tarArchive(folderWith(Object.keys(FILES), 0o755));
  execFileSync("tar", ["-xzf", "-"], { cwd, input });
  for (const [name, content] of Object.entries(FILES)) {
    expect(readFileSync(join(cwd, name), "utf8")).toBe(content);
    expect((statSync(join(cwd, name)).mode & 0o100) > 0).toBe(name === "program");
  }
});

it("does not depend on times, the umask or the order of creation", async () => {
  const other = folderWith(Object.keys(FILES).toReversed(), 0o700);
  utimesSync(join(other, "block"), 1, 1);
  expect(await tarArchive(other)).toEqual(await tarArchive(folderWith(Object.keys(FILES), 0o755)));
});
