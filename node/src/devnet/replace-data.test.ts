import {
  mkdirSync,
  mkdtempDisposableSync,
  readdirSync,
  readFileSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { expect, it } from "vitest";
import { finishReplacement } from "./replace-data.ts";

it.each([
  ["while the new data is written", { "new-data.unfinished/a": "new", "a/data": "old" }, "old"],
  ["before the first node", { "new-data/a": "new", "new-data/b": "new", "a/data": "old" }, "new"],
  ["after it has removed a node's data", { "new-data/a": "new", "new-data/b": "new" }, "new"],
  ["between two nodes", { "new-data/b": "new", "a/data": "new" }, "new"],
])("gives all nodes the same data after a kill %s", (_, left, wanted) => {
  using folder = mkdtempDisposableSync(join(tmpdir(), "timecoin-replace-"));
  mkdirSync(join(folder.path, "a"));
  for (const [path, text] of Object.entries({ "b/data": "old", ...left })) {
    const file = join(folder.path, path, "chain");
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(file, text);
  }
  expect(finishReplacement(folder.path)).toBe(wanted === "new");
  const names = readdirSync(folder.path);
  const texts = names.map((name) => readFileSync(join(folder.path, name, "data/chain"), "utf8"));
  expect(texts).toEqual([wanted, wanted]);
});
