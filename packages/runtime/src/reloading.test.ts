import { mkdtempDisposableSync, renameSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, it, vi } from "vitest";
import { Reloading, readCompleteText } from "./reloading.ts";

const BLOCK = "-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----";
const folder = mkdtempDisposableSync(join(tmpdir(), "reloading-"));
afterAll(() => folder.remove());
const at = (name: string): string => join(folder.path, name);

it("fails until the file exists, and follows a symbolic link that is replaced", () => {
  const token = new Reloading({ read: () => readCompleteText(at("link")) });
  expect(() => token.current()).toThrow(at("link"));
  for (const text of ["one", "two"]) {
    writeFileSync(at(text), `${text}\n`);
    symlinkSync(at(text), at("new-link"));
    renameSync(at("new-link"), at("link"));
    expect(token.current()).toBe(text);
  }
});

it.each([
  ["missing", undefined],
  ["empty", "\n"],
  ["half-written", `${BLOCK}\n${BLOCK.slice(0, -3)}`],
])("keeps the last valid value and warns once while the file is %s", (name, text) => {
  const log = { warn: vi.fn() };
  const file = new Reloading({ read: () => readCompleteText(at(name)), log });
  writeFileSync(at(name), BLOCK);
  file.current();
  if (text === undefined) rmSync(at(name));
  else writeFileSync(at(name), text);
  expect([file.current(), file.current()]).toEqual([BLOCK, BLOCK]);
  expect(file.problem).toContain(at(name));
  expect(log.warn).toHaveBeenCalledOnce();
  writeFileSync(at(name), "next");
  expect([file.current(), file.problem]).toEqual(["next", undefined]);
});
