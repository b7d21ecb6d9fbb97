import { mkdirSync, mkdtempDisposableSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it } from "vitest";
import { copyWritable } from "./go-toolchain.ts";

it.each(["cmd", "cmd/main.go"])("makes a copy of %s that its owner may edit", (path) => {
  using folder = mkdtempDisposableSync(join(tmpdir(), "timecoin-go-"));
  const [module, copy] = [join(folder.path, "module"), join(folder.path, "copy")];
  mkdirSync(join(module, "cmd"), { recursive: true });
  writeFileSync(join(module, "cmd/main.go"), "package main", { mode: 0o400 });
  copyWritable(join(module, path), join(copy, path));
  expect(statSync(join(copy, "cmd/main.go")).mode & 0o777).toBe(0o600);
});
