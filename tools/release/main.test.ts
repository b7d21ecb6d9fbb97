// What `npm run release` refuses. PATH is empty, so no case can reach a build.
import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { afterAll, beforeAll, expect, it } from "vitest";
import { run } from "../programs/run-command.ts";

const server = createServer((_request, response) => response.end());
beforeAll(() => once(server.listen(0, "127.0.0.1"), "listening"));
afterAll(() => void server.close());

it.each([
  [["--registy", "a"], 2, "CLUSTER_USAGE: an argument at the command line: unknown option"],
  [["--registry="], 2, "RELEASE_INPUT: --registry"],
  [["--platforms", "windows/amd64"], 2, "RELEASE_INPUT: --platforms"],
  [["--base-url", "downloads.example"], 2, "RELEASE_INPUT: --base-url"],
  [["--key=BEGIN PRIVATE KEY secret"], 2, "RELEASE_INPUT: --key"],
  [["--key", "cosign.key"], 1, "RUN_NOT_FOUND: cosign"],
  [[], 1, "CLUSTER_ENGINE_MISSING"],
])("refuses %j", async (args, exitCode, message) => {
  const registry = `127.0.0.1:${(server.address() as AddressInfo).port}/a`;
  const command = [join(import.meta.dirname, "main.ts"), "--registry", registry, ...args];
  const options = { env: { PATH: "/nonexistent" }, timeoutMs: 120_000, allowFailure: true };
  const result = await run(process.execPath, command, options);
  expect(result).toEqual({ exitCode, stdout: "", stderr: expect.stringContaining(message) });
  expect(result.stderr).not.toContain("secret");
});
