import { execFileSync } from "node:child_process";
import { chmodSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fail, ok, type Result } from "@timecoin/protocol/types/errors";
import {
  type NodeConfig,
  type NodeConfigInput,
  NodeConfigSchema,
} from "@timecoin/runtime/daemon/config";
import { LevelControl } from "@timecoin/runtime/level-control";
import { afterAll, beforeEach, expect, it } from "vitest";
import { createLog, type NodeLog } from "../adapters/log.ts";
import { ConfigReload } from "./reload.ts";

const directory = mkdtempSync(join(tmpdir(), "timecoin-reload-"));
afterAll(() => rmSync(directory, { recursive: true }));
const tokenFile = join(directory, "token");
const [FIRST, SECOND] = ["1".repeat(32), "2".repeat(32)];

const configOf = (more: Partial<NodeConfigInput>): NodeConfig =>
  NodeConfigSchema.parse({
    dataDir: "/data",
    genesisFile: "/genesis.json",
    keys: { nodeKeyFile: "/key.json" },
    admin: { tokenFile },
    ...more,
  });

let written: Result<NodeConfig>;
let lines: string[];
let log: NodeLog;

beforeEach(() => {
  lines = [];
  written = ok(configOf({}));
  writeFileSync(tokenFile, FIRST);
  chmodSync(tokenFile, 0o600);
  log = createLog({
    level: "info",
    format: "json",
    stream: { write: (line: string) => void lines.push(line) },
  });
});

const started = (levels = new LevelControl({ configured: "info", log })): ConfigReload =>
  new ConfigReload({ config: configOf({}), readConfig: () => written, log, levels });

it("reads the peers file, and names it if it has changed", () => {
  const levels = new LevelControl({ configured: "info", log });
  const options = { config: configOf({}), readConfig: () => written, log, levels };
  const reload = new ConfigReload({ ...options, peersFile: { readNow: () => true } });
  expect(reload.reload()).toEqual(ok({ applied: ["p2p.peersFile"], needRestart: [] }));
});

it("applies log level and token, to logs that exist already, and names the rest", () => {
  const part = log.child({ part: "rpc" });
  const reload = started();
  written = ok(configOf({ log: { level: "debug" }, rpc: { maxBatch: 11 } }));
  writeFileSync(tokenFile, `${SECOND}\n`);
  expect(reload.reload()).toMatchObject({
    ok: true,
    value: { applied: ["admin.tokenFile", "log.level"], needRestart: ["rpc.maxBatch"] },
  });
  part.debug({}, "seen");
  expect(lines.some((line) => line.includes('"seen"'))).toBe(true);
  expect(reload.token?.matchesHeader(`Bearer ${SECOND}`)).toBe(true);
  expect(reload.token?.matchesHeader(`Bearer ${FIRST}`)).toBe(false);
  expect(lines.join()).not.toContain(SECOND);
});

it.each([
  ["deleted", () => rmSync(tokenFile)],
  ["emptied", () => writeFileSync(tokenFile, "")],
  ["overwritten with another text", () => writeFileSync(tokenFile, "revoked")],
])("has no token while its file is %s, and follows the file without a reload", (_how, revoke) => {
  const reload = started();
  revoke();
  expect([reload.token, reload.token]).toEqual([undefined, undefined]);
  expect(lines.filter((line) => line.includes("ADMIN_TOKEN_FILE"))).toHaveLength(1);
  writeFileSync(tokenFile, SECOND);
  expect(reload.token?.matchesHeader(`Bearer ${SECOND}`)).toBe(true);
});

it("replaces a temporary level with the configured one", () => {
  const levels = new LevelControl({ configured: "info", log });
  levels.set({ level: "debug", durationMs: 600_000 }, "set");
  written = ok(configOf({ log: { level: "warn" } }));
  expect(started(levels).reload()).toMatchObject({ value: { applied: ["log.level"] } });
  expect(levels.state()).toEqual({ level: "warn", configured: "warn", remainingMs: null });
  expect(log.level()).toBe("warn");
});

it("reports changes that need a restart even if the log level is raised", () => {
  const reload = started();
  written = ok(configOf({ log: { level: "warn" }, rpc: { maxBatch: 11 } }));
  reload.reload();
  expect(lines.join()).toContain('"needRestart":["rpc.maxBatch"]');
});

it("reports the token only if it changed, and warns if it is world-readable", () => {
  chmodSync(tokenFile, 0o644);
  const reload = started();
  expect(lines.join()).toContain(`${tokenFile} can be read by every user: chmod 600`);
  expect(reload.reload()).toMatchObject({ ok: true, value: { applied: [], needRestart: [] } });
});

it("does not wait for a pipe that nobody writes to", () => {
  const reload = started();
  const pipe = join(directory, "pipe");
  execFileSync("mkfifo", [pipe]);
  written = ok(configOf({ admin: { tokenFile: pipe } }));
  expect(reload.reload()).toMatchObject({
    code: "ADMIN_TOKEN_FILE",
    reason: "the file of admin.tokenFile cannot be read: it is not a plain file",
  });
});

it("changes nothing if the configuration or the token is invalid", () => {
  const reload = started();
  written = fail("CONFIG_INVALID", "rcp: unknown key");
  expect(reload.reload()).toMatchObject({ ok: false, code: "CONFIG_INVALID" });
  expect(lines.join()).toContain("rcp: unknown key; the node keeps its current configuration");
  written = ok(configOf({ log: { level: "debug" }, admin: { tokenFile: `${tokenFile}.none` } }));
  expect(reload.reload()).toMatchObject({ ok: false, code: "ADMIN_TOKEN_FILE" });
  expect(log.level()).toBe("info");
  expect(reload.token?.matchesHeader(`Bearer ${FIRST}`)).toBe(true);
});

it("refuses to begin without a token in the file that is named", () => {
  writeFileSync(tokenFile, "short");
  expect(started).toThrow(expect.objectContaining({ code: "ADMIN_TOKEN_FILE" }));
});
