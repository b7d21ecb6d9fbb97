// Every module that a release exported still resolves, with all its names (docs/compatibility.md). The SDK exports no
// module by accident.

import { globSync } from "node:fs";
import { createRequire } from "node:module";
import { join } from "node:path";
import { expect, it } from "vitest";
import released from "../fixtures/package-exports.json" with { type: "json" };
import sdkModules from "../fixtures/sdk-modules.json" with { type: "json" };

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

it("exports only the listed modules of the SDK, and hides those in src/internal", () => {
  const files = globSync("**/*.ts", { cwd: join(import.meta.dirname, "../packages/sdk/src") });
  const exported = files.filter((file) => !/^internal\/|\.test\.ts$/.test(file));
  expect(
    exported.map((file) => file.replace(/\.ts$/, "")).toSorted(),
    "move a new module to src/internal, or publish it in fixtures/sdk-modules.json",
  ).toEqual(sdkModules);
  expect(() => createRequire(import.meta.url).resolve("@timecoin/sdk/internal/any")).toThrow(
    expect.objectContaining({ code: "ERR_PACKAGE_PATH_NOT_EXPORTED" }),
  );
});
