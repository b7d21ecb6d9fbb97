// The stable modules keep their declarations, and no package exports a module by accident (docs/compatibility.md).

import { expect, it } from "vitest";
import { brokenRecords, readRecords } from "../e2e/tools/surface/declarations/records.ts";
import {
  stableModules,
  takeDeclarations,
} from "../e2e/tools/surface/declarations/take-declarations.ts";

it("keeps the declarations of every recorded version", () => {
  expect([...readRecords().keys()]).toContain("0.2.0");
  const changes = brokenRecords(takeDeclarations(stableModules()));
  expect(changes, "see e2e/tools/surface/declarations/README.md").toEqual([]);
});

it("exports no stable module by a wildcard, so that a new file is private", () => {
  expect([...stableModules().keys()].filter((path) => path.includes("*"))).toEqual([]);
});

it.each([
  ["@timecoin/node/internal/cli/commands/request-tools", "request"],
  ["@timecoin/node/internal/daemon/rpc-facts", "rpcFacts"],
  ["@timecoin/node/internal/rpc/node-facts", "currentParams"],
  ["@timecoin/node/test/fake-node-facts", "FakeNode"],
])("%s keeps %s after a rename", async (specifier, name) => {
  expect(Object.keys((await import(specifier)) as object)).toContain(name);
});
