import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { ConfigLeaf } from "@timecoin/runtime/daemon/config-leaves";
import { CONFIG_LEAVES, leafAt } from "@timecoin/runtime/daemon/config-leaves";
import * as fc from "fast-check";
import { afterAll, describe, expect, it } from "vitest";
import { describeConfig } from "./describe.ts";
import { loadConfig } from "./load.ts";

const directory = mkdtempSync(join(tmpdir(), "timecoin-config-"));
afterAll(() => rmSync(directory, { recursive: true }));
const MINIMAL = "dataDir: data\ngenesisFile: genesis.json\nkeys: {nodeKeyFile: node.json}\n";
const SECRET = "9f".repeat(32);
let files = 0;

function write(text: string): string {
  const file = join(directory, `config-${files++}.yaml`);
  writeFileSync(file, text);
  return file;
}

function leaf(path: string): ConfigLeaf {
  const found = leafAt(path);
  if (found === undefined) throw new Error(`no leaf ${path}`);
  return found;
}

const load = (
  yaml: string,
  env: Record<string, string> = {},
  flags: readonly (readonly [string, string])[] = [],
) =>
  loadConfig({
    file: write(yaml),
    env,
    flags: new Map(flags.map(([path, text]) => [leaf(path), text])),
    directory,
  });

function reason(yaml: string, env: Record<string, string> = {}): string {
  const result = load(yaml, env);
  if (result.ok) throw new Error("expected the configuration to be refused");
  expect(result.code).toBe("CONFIG_INVALID");
  return result.reason.replaceAll(/[^\s(]*config-\d+\.yaml/g, "config.yaml");
}

function effective(result: ReturnType<typeof load>) {
  if (!result.ok) throw new Error(result.reason);
  return result.value;
}

describe("loadConfig", () => {
  it("fills defaults, and ports by profile", () => {
    const testnet = effective(load(MINIMAL)).config;
    expect([testnet.p2p.port, testnet.rpc.port, testnet.ops.port]).toEqual([24100, 24101, 24103]);
    const mainnet = effective(load(`${MINIMAL}profile: Mainnet\nops: {port: 1}\n`)).config;
    expect([mainnet.p2p.port, mainnet.rpc.port, mainnet.ops.port]).toEqual([24000, 24001, 1]);
    expect(testnet.mempool).toEqual({ maxTxs: 20_000, maxBytes: 64 * 1024 * 1024, ttlBlocks: 600 });
  });

  it("prefers flags to the environment and that to the file, and reports the source", () => {
    const yaml = `${MINIMAL}rpc: {port: 1, maxBatch: 2, enabled: false}\n`;
    const env = { TIMECOIN_RPC_PORT: "3", TIMECOIN_RPC_MAX_BATCH: "4" };
    const { config, sources } = effective(load(yaml, env, [["rpc.port", "5"]]));
    expect(config.rpc).toMatchObject({ port: 5, maxBatch: 4, enabled: false });
    expect(sources.get("rpc.port")).toBe("flag --rpc-port");
    expect(sources.get("rpc.maxBatch")).toBe("environment variable TIMECOIN_RPC_MAX_BATCH");
    expect(sources.get("rpc.enabled")).toMatch(/\.yaml:4:\d+$/);
    expect(sources.has("rpc.maxBodyBytes")).toBe(false);
  });

  it("resolves paths from where they are written", () => {
    const { config } = effective(load(MINIMAL, { TIMECOIN_GENESIS_FILE: "other/g.json" }));
    expect(config.dataDir).toBe(join(directory, "data"));
    expect(config.genesisFile).toBe(join(directory, "other/g.json"));
  });

  it("reads every kind of value from text", () => {
    const peer = `${"a".repeat(40)}@seed.example.:24100`;
    const { config } = effective(
      load(MINIMAL, {
        TIMECOIN_RPC_ENABLED: "false",
        TIMECOIN_CONSENSUS_TIMEOUT_GROWTH: "1.5",
        TIMECOIN_P2P_PEERS: `${peer}, ${"b".repeat(40)}@[::1]:1`,
        TIMECOIN_LOG_LEVEL: "debug",
      }),
    );
    expect(config.rpc.enabled).toBe(false);
    expect(config.consensus.timeoutGrowth).toBe(1.5);
    expect(config.p2p.peers).toEqual([peer, `${"b".repeat(40)}@[::1]:1`]);
    expect(config.log.level).toBe("debug");
  });

  it("names every problem with its location, its reason and the likely key", () => {
    const yaml = `${MINIMAL}rpc:\n  prot: 1\n  maxBatch: 0\nmaxTxs: 3\np2p:\n  peers: [x]\n__proto__: 1\n`;
    expect(reason(yaml, { TIMECOIN_OPS_PORT: "http" }).split("\n")).toEqual([
      'p2p.peers.0 (config.yaml:9:11): is not nodeId@host:port (40 hex digits before the @), got "x"',
      "rpc.maxBatch (config.yaml:6:3): expected number to be >=1, got 0",
      "rpc.prot (config.yaml:5:3): unknown key; did you mean port?",
      'ops.port (environment variable TIMECOIN_OPS_PORT): expected number, got "http"',
      "maxTxs (config.yaml:7:1): unknown key; did you mean mempool.maxTxs?",
      "__proto__ (config.yaml:10:1): unknown key",
    ]);
  });

  it("reads values as people type them, in the file and in variables", () => {
    const yaml = `${MINIMAL}rpc: {idleTimeoutMs: 1m30s}\nprofile: mainnet\nsync: {oldTrust: yes}\n`;
    const { config } = effective(
      load(yaml, {
        TIMECOIN_RPC_ENABLED: "False",
        TIMECOIN_CONSENSUS_ADAPTIVE: "0",
        TIMECOIN_CONSENSUS_TIMEOUT_VOTE_MS: "1.5s",
        TIMECOIN_LOG_LEVEL: "DEBUG",
        TIMECOIN_OPS_PORT: " 8080",
        TIMECOIN_OPS_HOST: "127.0.0.2\r",
        TIMECOIN_RPC_PORT: "",
      }),
    );
    expect(config).toMatchObject({
      rpc: { enabled: false, idleTimeoutMs: 90_000, port: 24_001 },
      consensus: { adaptive: false, timeoutVoteMs: 1_500 },
      log: { level: "debug" },
      ops: { host: "127.0.0.2", port: 8_080 },
      sync: { oldTrust: true },
    });
    expect(reason(`${MINIMAL}shutdownTimeoutMs: soon\n`)).toContain("or a duration such as");
  });

  it.each(["::", "::1", "fe80::1%eth0", "0.0.0.0", "localhost", "node_1.example.org."])(
    "takes the host %s",
    (host) =>
      expect(effective(load(MINIMAL, { TIMECOIN_RPC_HOST: host })).config.rpc.host).toBe(host),
  );

  it.each(["0.0.0.0:24101", "http://localhost", "[::1]", "a b", "*", "10.0.0.256", "10.0.0.0/8"])(
    "refuses the host %s",
    (host) =>
      expect(reason(MINIMAL, { TIMECOIN_RPC_HOST: host })).toContain("is not an IP address"),
  );

  it("cuts a long list of problems", () => {
    const keys = Array.from({ length: 500 }, (_, n) => `key${n}: 1\n`).join("");
    expect(
      reason(MINIMAL + keys)
        .split("\n")
        .slice(10),
    ).toEqual(["and 490 more"]);
  });

  it("reads a file in UTF-16", () => {
    writeFileSync(join(directory, "wide.yaml"), `\uFEFF${MINIMAL}profile: Devnet\r\n`, "utf16le");
    const { config } = effective(loadConfig({ file: "wide.yaml", env: {}, directory }));
    expect(config.profile).toBe("Devnet");
  });

  it("says how to set what is required", () => {
    const line =
      "keys.nodeKeyFile: is required (set it in the file, as TIMECOIN_KEYS_NODE_KEY_FILE or --keys-node-key-file)";
    expect(reason("dataDir: d\ngenesisFile: g\nkeys: {}\n")).toBe(line);
    expect(reason("dataDir: d\ngenesisFile: g\n")).toBe(line);
    expect(reason("").split("\n")).toHaveLength(3);
  });

  it("gives line and column of malformed YAML, duplicate keys included", () => {
    expect(reason("rpc:\n  port: [1\n")).toMatch(/^config\.yaml:3:1: /);
    expect(reason("dataDir: a\ndataDir: b\n")).toMatch(/^config\.yaml:2:1: .*unique/);
    expect(reason("- a list\n")).toContain("expected keys and values");
    // An alias inside its own anchor would be a value without end.
    expect(reason("rpc: &a\n  b: *a\n")).toBe(
      "config.yaml:2:6: aliases are not allowed; write the value out",
    );
  });

  it("reports a file that cannot be read, also when the environment names it", () => {
    const env = { TIMECOIN_CONFIG: "missing.yaml" };
    expect(loadConfig({ env, directory })).toMatchObject({
      code: "CONFIG_UNREADABLE",
      reason: expect.stringContaining(join(directory, "missing.yaml")) as string,
    });
  });

  it("refuses unknown variables of its prefix but leaves those of others alone", () => {
    expect(reason(MINIMAL, { TIMECOIN_RPC_PROT: "1" })).toBe(
      "environment variable TIMECOIN_RPC_PROT: names no configuration key; did you mean TIMECOIN_RPC_PORT?",
    );
    const others = {
      TIMECOIN_BUILD_VERSION: "1.2.3",
      TIMECOIN_CACHE: "/c",
      TIMECOIN_DEMO_SERVICE_HOST: "10.0.0.1",
      TIMECOIN_DEMO_SERVICE_PORT_RPC: "1",
      TIMECOIN_DEMO_PORT: "tcp://10.0.0.1:1",
      TIMECOIN_DEMO_PORT_24101_TCP_ADDR: "10.0.0.1",
      HOME: "/root",
    };
    expect(load(MINIMAL, others).ok).toBe(true);
    expect(reason(MINIMAL, { TIMECOIN_RPC_PORT: "tcp://10.0.0.1:1" })).toContain(
      "enableServiceLinks: false",
    );
  });

  it("refuses a peer that p2p.refuse names too, and says which", () => {
    const id = "ab".repeat(20);
    const peers = `p2p: {peers: ["${"cd".repeat(20)}@a:1", "${id}@b:1"], refuse: ["${id}"]}\n`;
    const text = reason(`${MINIMAL}${peers}`);
    expect(text).toContain("p2p.peers.1 (");
    expect(text).toContain(`names ${id}, which is also in p2p.refuse`);
    expect(text).not.toContain("cdcd");
  });

  it.each([
    ["rpc: {port: 24103}", "ops.port", "24103 is the port of rpc, too"],
    ["p2p: {port: 5000}\nops: {port: 5000}", "ops.port", "5000 is the port of p2p, too"],
    ["consensus: {timeoutProposeMs: 60000}", "consensus.maxTimeoutMs", "60000 at least"],
    ["store: {retainBlocks: 10}", "store.retainBlocks", "3000 at least"],
  ])("refuses %j, which contradicts itself", (text, path, message) => {
    const given = reason(`${MINIMAL}${text}\n`);
    expect(given).toContain(path);
    expect(given).toContain(message);
  });

  it.each([
    "rpc: {port: 0}\nops: {port: 0}",
    "rpc: {port: 5000, host: 127.0.0.1}\nops: {port: 5000, host: 127.0.0.2}",
    "admin: {port: 24101}",
    "rpc: {enabled: false, port: 24103}",
  ])("takes %j, which does not", (text) => {
    expect(load(`${MINIMAL}${text}\n`).ok).toBe(true);
  });

  it("refuses a path that only a shell understands", () => {
    const text = reason(MINIMAL, { TIMECOIN_DATA_DIR: "~/data" });
    expect(text).toContain("dataDir (environment variable TIMECOIN_DATA_DIR): starts with ~");
    expect(load(MINIMAL, { TIMECOIN_DATA_DIR: "~data" }).ok).toBe(true);
  });

  it("refuses invalid cluster ranges", () => {
    const text = reason(`${MINIMAL}p2p: {clusterRanges: [10.0.0.0/8, 10.0.0.0/40, "fd00::/8"]}\n`);
    expect(text).toContain("p2p.clusterRanges.1 (");
    expect(text).toContain("is not a range such as 10.0.0.0/8");
  });

  it("never shows a key that was given instead of a file name", () => {
    const text = reason(MINIMAL, { TIMECOIN_KEYS_VALIDATOR_KEY_FILE: SECRET });
    expect(text).toContain("looks like a key");
    expect(text).not.toContain(SECRET);
  });

  it("refuses or accepts any text for any leaf without throwing", async () => {
    await fc.assert(
      fc.property(fc.constantFrom(...CONFIG_LEAVES), fc.string(), ({ path }, text) => {
        const result = loadConfig({ env: {}, flags: new Map([[leaf(path), text]]), directory });
        expect(result.ok).toBe(false);
      }),
    );
  });
});

it("takes a shutdownTimeoutMs that no stop could keep as 100", () => {
  const timeoutOf = (given: number): number =>
    effective(load(`${MINIMAL}shutdownTimeoutMs: ${given}\n`)).config.shutdownTimeoutMs;
  expect([1, 99, 101].map(timeoutOf)).toEqual([100, 100, 101]);
});

describe("the deprecated ops.adminTokenFile", () => {
  const OLD = `${MINIMAL}ops: {adminTokenFile: old, port: 9000}\n`;

  it.each([
    ["the file", load(OLD), /config-\d+\.yaml:4:7/],
    ["its variable", load(MINIMAL, { TIMECOIN_OPS_ADMIN_TOKEN_FILE: "old" }), /TIMECOIN_OPS_ADMIN/],
    ["its flag", load(MINIMAL, {}, [["ops.adminTokenFile", "old"]]), /--ops-admin-token-file/],
  ])("sets admin.tokenFile from %s, with a warning", (_where, result, place) => {
    const { config, sources, warnings } = effective(result);
    expect(config.admin.tokenFile).toBe(join(directory, "old"));
    expect(sources.get("admin.tokenFile")).toMatch(place);
    expect(warnings).toEqual([expect.stringContaining("deprecated: use admin.tokenFile")]);
  });

  it("has the precedence of its layer, and yields to the current key within it", () => {
    const both = `${OLD}admin: {tokenFile: new}\n`;
    const { config, warnings } = effective(load(both));
    expect([config.admin.tokenFile, config.ops.port]).toEqual([join(directory, "new"), 9000]);
    expect(warnings).toEqual([expect.stringContaining("it is ignored")]);
    const flagged = effective(load(both, {}, [["ops.adminTokenFile", "flag"]]));
    expect(flagged.config.admin.tokenFile).toBe(join(directory, "flag"));
  });

  it("is printed as the current key", () => {
    const first = effective(load(OLD));
    expect(effective(load(describeConfig(first)))).toMatchObject({
      config: first.config,
      warnings: [],
    });
  });
});

describe("describeConfig", () => {
  it("prints a file that loads as the same configuration", () => {
    const first = effective(load(`${MINIMAL}profile: Mainnet\nlog: {level: warn}\n`));
    const printed = describeConfig(first);
    expect(effective(load(printed)).config).toEqual(first.config);
    expect(printed).toContain("  level: warn");
  });

  it("prints the hash of the trusted block, which is no secret", () => {
    const first = effective(load(`${MINIMAL}sync: {trust: "7:${"ab".repeat(32)}"}\n`));
    expect(effective(load(describeConfig(first))).config).toEqual(first.config);
  });

  it("masks what looks like a secret", () => {
    const { config, sources } = effective(load(MINIMAL));
    const rpc = { ...config.rpc, host: SECRET };
    const ops = { ...config.ops, host: "http://me:hunter2@host" };
    const printed = describeConfig({ config: { ...config, rpc, ops }, sources, warnings: [] });
    expect(printed).not.toContain(SECRET);
    expect(printed).not.toContain("hunter2");
  });
});

describe("leaves", () => {
  it("gives every leaf a description, a variable and a flag of its own", () => {
    expect(CONFIG_LEAVES.length).toBeGreaterThan(30);
    for (const { description, path } of CONFIG_LEAVES) expect(description, path).not.toBe("");
    expect(new Set(CONFIG_LEAVES.map(({ variable }) => variable)).size).toBe(CONFIG_LEAVES.length);
    expect(new Set(CONFIG_LEAVES.map(({ flag }) => flag)).size).toBe(CONFIG_LEAVES.length);
    expect(leafAt("p2p.maxPerIp")).toMatchObject({
      variable: "TIMECOIN_P2P_MAX_PER_IP",
      flag: "--p2p-max-per-ip",
      kind: "integer",
      bounds: "1 to 1024",
      fallback: 8,
    });
    expect(leafAt("sync.trust")).toMatchObject({ flag: "--trust", inHelp: true });
    expect(CONFIG_LEAVES.filter(({ inHelp }) => inHelp)).toHaveLength(2);
  });
});
