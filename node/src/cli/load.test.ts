import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Accounts } from "@timecoin/chaos/load/accounts";
import { type LoadRunOptions, runLoad } from "@timecoin/chaos/load-command";
import { parseTime } from "@timecoin/protocol/codec/amount";
import { toHex } from "@timecoin/protocol/codec/hex";
import { formatSeed } from "@timecoin/protocol/crypto/key-file";
import { keyHashOf } from "@timecoin/protocol/crypto/pure-keys";
import { verifySignature } from "@timecoin/protocol/crypto/verify/verify";
import { ledgerParamsOf } from "@timecoin/protocol/genesis/ledger-start";
import {
  checkSpend,
  checkWitnesses,
  identify,
} from "@timecoin/protocol/ledger/validate-transaction";
import type { Transaction } from "@timecoin/protocol/types/chain";
import { fail, ok, orThrow } from "@timecoin/protocol/types/errors";
import { beforeEach, expect, it, onTestFinished } from "vitest";
import { FakeNode, outPointKey, RICH } from "../../test/fake-node.ts";
import { listenHttp } from "../adapters/http/http-server.ts";
import { createRpcApp } from "../rpc/rpc-app.ts";

const FUND = 10_000_000_000n;
const LARGE_FUND = 10_000n * FUND;
const PAYER = keyHashOf(RICH.publicKey);

let node: FakeNode;
let options: LoadRunOptions;
let said: string[];

/** The real rules of a transaction; each valid one gets a block at once. */
function commit(tx: Transaction) {
  const params = ledgerParamsOf(node.genesis, node.genesisHash);
  const priced = checkSpend(identify(tx), node.api.store, params);
  if (!priced.ok) return priced;
  const checked = checkWitnesses(priced.value, { params, verify: verifySignature });
  if (!checked.ok) return checked;
  const { txid } = checked.value;
  const spent = new Set(tx.body.inputs.map(outPointKey));
  const kept = node.utxos.filter(({ outPoint }) => !spent.has(outPointKey(outPoint)));
  const made = tx.body.outputs.map((out, index) => ({
    ...out,
    outPoint: { txid, index },
    height: 1,
  }));
  node.utxos.splice(0, node.utxos.length, ...kept, ...made);
  node.commit([tx]);
  return ok(txid);
}

beforeEach(async () => {
  node = new FakeNode();
  node.submit = commit;
  node.fund(1, LARGE_FUND);
  node.fund(2, FUND);
  const ignore = (): void => {};
  const app = createRpcApp({
    api: node.api,
    log: { debug: ignore, info: ignore, warn: ignore, error: ignore },
    metrics: { count: ignore, gauge: ignore, observe: ignore },
    isReady: () => true,
    maxBatch: 10,
    maxBodyBytes: 1 << 20,
    monotonicMs: () => 0,
    cpuMs: () => 0,
    crash: ignore,
  });
  const listener = await listenHttp(app, { what: "RPC", host: "127.0.0.1", port: 0 });
  const directory = mkdtempSync(join(tmpdir(), "timecoin-load-"));
  onTestFinished(async () => {
    rmSync(directory, { recursive: true });
    await listener.close(0);
  });
  const keyFile = join(directory, "key.json");
  writeFileSync(keyFile, formatSeed(RICH.seed), { mode: 0o600 });
  said = [];
  options = {
    mode: "run",
    allowsMainnet: false,
    maxFee: undefined,
    load: { ratePerSecond: 5, accounts: 30, conflictingPermille: 0, invalidPermille: 0 },
    urls: [listener.url],
    keyFile,
    durationMs: 500,
    drainMs: 30_000,
    seed: 1,
    stop: new AbortController().signal,
    now: new AbortController().signal,
    say: (line) => said.push(`${node.blocks.length} blocks: ${line}`),
  };
});

const satoshi = (time = ""): bigint => orThrow(parseTime(time));
const lost = (): bigint => LARGE_FUND + FUND - node.api.store.balanceOf(PAYER);
const elsewhere = () => node.utxos.filter(({ address }) => toHex(address) !== toHex(PAYER));

/** Aborts `controller` when the payments begin. */
const abortingAtStart = (controller: AbortController): Partial<LoadRunOptions> => ({
  durationMs: 86_400_000,
  say: (line) => {
    if (line.includes("payments a second")) controller.abort();
  },
});

it("states its cost before it pays, keeps to it, and returns the rest", async () => {
  const { shown } = await runLoad(options);
  expect(said[0]).toContain(`0 blocks: the load costs at most ${shown.maxFee} TIME`);
  expect(shown).toMatchObject({ final: shown.offered, withheld: 0, recovered: "0" });
  expect(elsewhere()).toEqual([]);
  expect(lost()).toBe(satoshi(shown.fee));
  expect(lost()).toBeLessThanOrEqual(satoshi(shown.maxFee));
  // The large coin, whose fee alone is 1,000 TIME, is untouched.
  expect(lost()).toBeLessThan(FUND / 200n);
});

it("pays nothing on Mainnet unasked, in a dry run, or above --max-fee", async () => {
  await expect(runLoad({ ...options, maxFee: 1n })).rejects.toMatchObject({ code: "FEE_TOO_HIGH" });
  Object.assign(node.genesis, { profile: "Mainnet" });
  const { shown } = await runLoad({ ...options, mode: "dryRun" });
  await expect(runLoad(options)).rejects.toMatchObject({
    code: "LOAD_MAINNET",
    message: expect.stringContaining(`at most ${shown.maxFee} TIME`) as string,
  });
  expect(node.blocks).toEqual([]);
  await runLoad({ ...options, allowsMainnet: true });
  expect(lost()).toBeGreaterThan(0n);
});

it("splits a large coin on Mainnet only with --max-fee", async () => {
  Object.assign(node.genesis, { profile: "Mainnet" });
  node.utxos.splice(0, node.utxos.length, ...node.utxos.filter(({ value }) => value > FUND));
  const allowed = { ...options, allowsMainnet: true };
  await expect(runLoad(allowed)).rejects.toMatchObject({ code: "FEE_TOO_HIGH" });
  expect(node.blocks).toEqual([]);
  await runLoad({ ...allowed, maxFee: LARGE_FUND });
  expect(node.blocks).not.toEqual([]);
});

it("returns the coins after Ctrl-C, and after a failure halfway through making them", async () => {
  const stop = new AbortController();
  await runLoad({ ...options, ...abortingAtStart(stop), stop: stop.signal });
  expect(elsewhere()).toEqual([]);
  // The second of two splits is refused.
  let submitted = 0;
  node.submit = (tx) => (++submitted === 3 ? fail("MEMPOOL_FULL", "full") : commit(tx));
  await expect(runLoad(options)).rejects.toThrow("MEMPOOL_FULL");
  expect([submitted, elsewhere()]).toEqual([4, []]);
});

it("recovers what a killed run with more accounts has left", async () => {
  const kill = new AbortController();
  const signals = { stop: kill.signal, now: kill.signal };
  const killed = await runLoad({ ...options, ...abortingAtStart(kill), ...signals });
  expect(killed.failure?.code).toBe("LOAD_NOT_RETURNED");
  expect(elsewhere()).toHaveLength(300);
  const before = lost();
  await expect(runLoad({ ...options, maxFee: 1n })).rejects.toThrow("--max-fee is");
  expect(elsewhere()).toHaveLength(300);
  const load = { ...options.load, accounts: 2 };
  const { shown } = await runLoad({ ...options, load, mode: "recover" });
  expect([elsewhere(), before - lost()]).toEqual([[], satoshi(shown.recovered)]);
});

it("derives its accounts from the payer's secret, by a rule that never changes", () => {
  const rules = ledgerParamsOf(node.genesis, node.genesisHash);
  const keyOf = (secret: Uint8Array): string => {
    const genesisHash = new Uint8Array(32);
    return toHex(new Accounts({ count: 2, secret, label: "1", genesisHash, rules }).publicKey(0));
  };
  expect(keyOf(RICH.seed)).toBe("7535292add076d7ba3ebc3df0cff5f060bbba3a1f459046b5751d13ad91d0eaf");
  expect(keyOf(new Uint8Array(32).fill(4))).not.toBe(keyOf(RICH.seed));
});
