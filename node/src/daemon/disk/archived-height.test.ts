import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { ArchivedHeight } from "./archived-height.ts";

it("sets no limit without the file, and allows no pruning once it is unclear", () => {
  const folder = mkdtempSync(join(tmpdir(), "timecoin-archived-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const [archived, file] = [
    new ArchivedHeight(join(folder, "genesis.json")),
    join(folder, "archived-height"),
  ];
  expect(archived.read()).toBe(Number.POSITIVE_INFINITY);
  const heights = ["", "1200", "\uFEFF 1200\r\n", "1,200", "1e9", "-1"].map((text) => {
    writeFileSync(file, text);
    return archived.read();
  });
  expect(heights).toEqual([0, 1_200, 1_200, 0, 0, 0]);
  rmSync(file);
  expect(archived.read()).toBe(0);
});
