import { CONFIG_LEAVES } from "@timecoin/runtime/daemon/config-leaves";
import { MAX_BATCH } from "@timecoin/sdk/client/rpc-client";
import { describe, expect, it } from "vitest";
import { readSettings } from "./node-settings.ts";
import { SETTING_OWNERS } from "./setting-owners.ts";

const BASE = "spec.template.settings";
const GROUP = "spec.fullNodes[0].template.settings";
type Values = Readonly<Record<string, unknown>>;
const read = (value: Values, ofGroup?: Values) =>
  readSettings([{ path: BASE, value }, ...(ofGroup ? [{ path: GROUP, value: ofGroup }] : [])]);

it("classifies every key of the node: add a new key to setting-owners.ts", () => {
  expect(Object.keys(SETTING_OWNERS).toSorted()).toEqual(
    CONFIG_LEAVES.map(({ path }) => path).toSorted(),
  );
});

it("lets users set no path, and no key of signing or of the admin API", () => {
  const free = CONFIG_LEAVES.filter(({ path }) => SETTING_OWNERS[path] === undefined);
  const sensitive = /^(keys|admin|ops)\.|stopHeight|doubleSign|trust$|\.(host|port)$/i;
  expect(free.filter(({ isPath, path }) => isPath || sensitive.test(path))).toEqual([]);
});

describe("settings", () => {
  it("mean the same nested or dotted, as numbers or as text, in any order", () => {
    const nested = read({ mempool: { maxTxs: 500 }, consensus: { timeoutVoteMs: 1500 } });
    const dotted = read({ "consensus.timeoutVoteMs": "1.5s", "mempool.maxTxs": " 500" });
    expect(JSON.stringify(nested)).toBe(
      '{"values":{"consensus":{"timeoutVoteMs":1500},"mempool":{"maxTxs":500}}}',
    );
    expect(JSON.stringify(dotted)).toBe(JSON.stringify(nested));
  });

  it("of a group override those of the network key by key", () => {
    const { values } = read({ mempool: { maxTxs: 5, ttlBlocks: 6 } }, { "mempool.maxTxs": 7 });
    expect(values).toEqual({ mempool: { maxTxs: 7, ttlBlocks: 6 } });
  });

  it("take a block budget", () => {
    const { values } = read({ "consensus.blockBudgetMs": "3s" });
    expect(values).toEqual({ consensus: { blockBudgetMs: 3_000 } });
  });

  it("are unset if null or empty", () => {
    expect(read({ mempool: {}, rpc: { maxBatch: null }, p2p: null })).toEqual({ values: {} });
  });

  it.each<[Values, string]>([
    [{ mempool: { maxTx: 1 } }, `mempool.maxTx (${BASE}): unknown key; did you mean maxTxs?`],
    [{ maxTxs: 1 }, "did you mean mempool.maxTxs?"],
    [{ "mempool.maxTxs": 0 }, `mempool.maxTxs (${BASE}): expected number to be >=1, got 0`],
    [{ "consensus.adaptive": "perhaps" }, "expected boolean"],
    [{ "mempool.maxTxs": 1, mempool: { maxTxs: 2 } }, "is set twice"],
    [{ mempool: 5 }, "is a section"],
    [{ "keys.signAboveHeight.x": 1 }, "unknown key"],
    [{ "dataDir.x": 1 }, "unknown key"],
    [JSON.parse('{"__proto__": {"dataDir": "/"}}') as Values, "unknown key"],
    [{ "consensus.timeoutVoteMs": 20_000 }, `${BASE}: consensus.maxTimeoutMs: is less than`],
    [{ consensus: { timeoutProposeMs: 1, timeoutVoteMs: 1, maxTimeoutMs: 1 } }, "a chain halts"],
    [{ "consensus.blockBudgetMs": "1m" }, "expected number to be <=5000, got 60000"],
    [{ "consensus.blockBudgetMs": 3 }, "expected number to be >=1000, got 3"],
    [{ shutdownTimeoutMs: "1m" }, "must be 1 to 25000"],
    [{ "store.snapshotEveryBlocks": 0 }, "must be 1 to 1000"],
    [{ keys: { signAboveHeight: 5 } }, "could make a validator sign twice"],
    [{ "consensus.doubleSignCheckHeight": 0 }, "could make a validator sign twice"],
    [{ consensus: { stopHeight: 5 } }, "use spec.upgrade.atHeight"],
    [{ "log.level": "debug" }, "is set by spec.logLevel"],
    [{ "store.retainBlocks": 5_000 }, "template.storage.retainBlocks"],
    [{ "rpc.maxBatch": MAX_BATCH - 1 }, `must be ${MAX_BATCH} to 1000`],
    [{ ops: { adminTokenFile: "/token" } }, "belongs to the admin API"],
  ])("%j are refused as a whole", (value, text) => {
    expect(read({ verifyThreads: 1, ...value })).toEqual({
      values: {},
      fault: expect.stringContaining(text),
    });
  });

  it("name the template that has the fault", () => {
    expect(read({ "mempool.maxTxs": 5 }, { "mempool.maxTxs": -1 }).fault).toContain(GROUP);
    expect(read({ "mempool.maxTxs": -1 }, { "rpc.maxBatch": 5 }).fault).toContain(BASE);
  });
});
