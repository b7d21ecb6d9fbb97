import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { writeTerminationMessage } from "./termination-message.ts";

it("writes the code into the kubelet's file, and creates none if it is missing", () => {
  const folder = mkdtempSync(join(tmpdir(), "last-word-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const file = join(folder, "termination-log");
  writeTerminationMessage("STORE_CORRUPT", file);
  expect(existsSync(file)).toBe(false);
  writeFileSync(file, "");
  writeTerminationMessage("STORE_CORRUPT", file);
  expect(readFileSync(file, "utf8")).toBe("STORE_CORRUPT");
});
