// Every module that a release exported still resolves, with all its names (docs/compatibility.md). No package exports a
// module by accident.

import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import released from "../fixtures/package-exports.json" with { type: "json" };
import root from "../package.json" with { type: "json" };

const importsOf = async (specifier: string): Promise<string[]> =>
  Object.keys((await import(specifier)) as object);

it.each(Object.entries(released))("%s keeps its exports", async (specifier, names) => {
  expect(await importsOf(specifier)).toEqual(expect.arrayContaining(names));
});

it.each([
  ["@timecoin/node/internal/cli/commands/request-tools", "request"],
  ["@timecoin/node/internal/daemon/rpc-facts", "rpcFacts"],
  ["@timecoin/node/internal/rpc/node-facts", "currentParams"],
  ["@timecoin/node/test/fake-node-facts", "FakeNode"],
  ["@timecoin/sdk/send-transfer", "backOf"],
])("%s keeps %s after a rename", async (specifier, name) => {
  expect(await importsOf(specifier)).toContain(name);
});

it.each(root.workspaces)("%s lists each public module, so that a new file is private", (folder) => {
  const manifest = readFileSync(join(import.meta.dirname, "..", folder, "package.json"), "utf8");
  const { exports = {} } = JSON.parse(manifest) as { exports?: object };
  const wildcards = Object.keys(exports).filter((path) => path.includes("*"));
  expect(wildcards.filter((path) => !/^\.\/(internal|sim|test)\//.test(path))).toEqual([]);
});
