// What a block costs real daemons: `node e2e/bench/parts/daemon-cpu.ts [options] [checkout ...]`. The validators of one
// network on loopback run the checkouts in turn, with a block due every 50 ms (--interval 1: as fast as they come). So
// all checkouts do the same work at the same time, and whatever else the machine does meets them alike. The figure
// is CPU time for each block and node; what counts is its ratio to the first checkout's. From round to round the
// checkouts change places. With NODE_OPTIONS=--cpu-prof each daemon leaves its profile in the current directory.
// ADR 0016 has the tables that this made. Linux only (/proc).

import { randomBytes } from "node:crypto";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { parseArgs } from "node:util";
import { coinsOf, payCoin } from "@timecoin/chaos/load/signed-payment";
import { writeDevnet } from "@timecoin/node/devnet/devnet-files";
import { type DevnetPlan, devnetPaths } from "@timecoin/node/devnet/devnet-plan";
import { choosePorts } from "@timecoin/node/devnet/devnet-ports";
import { encodeTransaction } from "@timecoin/protocol/codec/chain";
import { toHex } from "@timecoin/protocol/codec/hex";
import { openSigningKey } from "@timecoin/protocol/crypto/keys";
import { keyHashOf } from "@timecoin/protocol/crypto/pure-keys";
import { genesisHashOf, parseGenesis } from "@timecoin/protocol/genesis";
import { readKeyFile } from "@timecoin/runtime/local-files";
import { LocalNode } from "../../tools/processes/local-network.ts";

const { values: options, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    rounds: { type: "string", default: "2" },
    seconds: { type: "string", default: "30" },
    payments: { type: "string", default: "0" },
    validators: { type: "string", default: "4" },
    interval: { type: "string", default: "50" },
  },
});
const [rounds, seconds, paymentsPerSec] = [
  Number(options.rounds),
  Number(options.seconds),
  Number(options.payments),
];
/** A block is due each so many milliseconds. */
const blockMs = Number(options.interval);
const checkouts = (positionals.length > 0 ? positionals : ["."]).map((path) => resolve(path));
const ACCOUNTS = 48;
const WARM_UP_HEIGHT = 60;

/** For each account a chain of payments to itself, signed beforehand: `[account][payment]` as hex. */
function signedPayments(directory: string, plan: DevnetPlan, each: number): string[][] {
  const paths = devnetPaths(directory);
  const genesis = parseGenesis(readFileSync(paths.genesis, "utf8"));
  if (!genesis.ok) throw new Error(genesis.reason);
  const genesisHash = genesisHashOf(genesis.value);
  return plan.accounts.map(({ name }) => {
    const { seed, publicKey } = readKeyFile(paths.accountKey(name));
    const [address, key] = [keyHashOf(publicKey), openSigningKey(seed)];
    const coin = genesis.value.allocations.findIndex(
      ({ address: one }) => toHex(one) === toHex(address),
    );
    let next = {
      outPoint: { txid: genesisHash, index: coin },
      value: genesis.value.allocations[coin]?.amount ?? 0n,
    };
    return Array.from({ length: each }, () => {
      const value = next.value - next.value / 500n - 1_000n;
      const tx = payCoin(next, [{ value, address }], key, genesisHash);
      next = coinsOf(tx)[0] ?? next;
      return toHex(encodeTransaction(tx));
    });
  });
}

/** Sends payments at an even pace, each account's through one node; returns how many were taken. */
async function pay(nodes: readonly LocalNode[], chains: readonly string[][], durationMs: number) {
  const startMs = performance.now();
  const isOver = () => performance.now() - startMs > durationMs;
  let taken = 0;
  await Promise.all(
    chains.map(async (chain, account) => {
      const node = nodes[account % nodes.length];
      if (node === undefined) return;
      const pauseMs = durationMs / chain.length;
      for (const [i, payment] of chain.entries()) {
        const dueMs = startMs + (i + account / chains.length) * pauseMs;
        await sleep(Math.max(0, dueMs - performance.now()));
        // A chain of waiting payments that is too long is refused until a block has taken some.
        while (!isOver() && !(await isTaken(node, payment))) await sleep(100);
        if (isOver()) return;
        taken++;
      }
    }),
  );
  return taken;
}

const isTaken = (node: LocalNode, payment: string): Promise<boolean> =>
  node.rpc("sendrawtransaction", [payment]).then(
    () => true,
    () => false,
  );

/** One network; gives the CPU milliseconds for each block of one node, by place of its checkout. */
async function measure(round: number): Promise<readonly number[]> {
  const directory = mkdtempSync(join(tmpdir(), "timecoin-cpu-"));
  const { nodes } = await choosePorts(Number(options.validators), undefined);
  const plan = writeDevnet({
    directory,
    nodes,
    accounts: ACCOUNTS,
    amount: "1000000",
    logLevel: "info",
    parameters: { minBlockMs: blockMs, emptyBlockIntervalMs: blockMs },
    randomBytes: (sizeBytes) => new Uint8Array(randomBytes(sizeBytes)),
    nowMs: Date.now(),
  });
  const each = Math.ceil((paymentsPerSec * seconds) / ACCOUNTS);
  const chains = paymentsPerSec === 0 ? [] : signedPayments(directory, plan, each);
  const checkoutOf = (node: number): number => (node + round) % checkouts.length;
  const daemons = plan.nodes.map((node, index) => {
    const entry = join(checkouts[checkoutOf(index)] ?? ".", "node/src/timed.ts");
    return new LocalNode(node, directory, { entry });
  });
  for (const daemon of daemons) daemon.start();
  try {
    const [first] = daemons;
    if (first === undefined) throw new Error("a network has nodes");
    await first.waitForHeight(WARM_UP_HEIGHT, 600_000);
    const before = {
      height: await first.rpc<number>("getblockcount"),
      cpuMs: daemons.map((daemon) => daemon.cpuMs()),
    };
    const startMs = performance.now();
    const [taken] = await Promise.all([
      pay(daemons, chains, seconds * 1_000),
      sleep(seconds * 1_000),
    ]);
    const blocks = (await first.rpc<number>("getblockcount")) - before.height;
    const intervalMs = (performance.now() - startMs) / blocks;
    console.log(`round ${round}: a block each ${intervalMs.toFixed(1)} ms, ${taken} payments`);
    const cpuMs = daemons.map(
      (child, node) => (child.cpuMs() - (before.cpuMs[node] ?? 0)) / blocks,
    );
    return checkouts.map((_, place) =>
      mean(cpuMs.filter((_cpu, node) => checkoutOf(node) === place)),
    );
  } finally {
    await Promise.all(daemons.map((daemon) => daemon.end("SIGTERM")));
    rmSync(directory, { recursive: true, force: true });
  }
}

const mean = (values: readonly number[]): number =>
  values.reduce((sum, value) => sum + value, 0) / values.length;

const perRound: (readonly number[])[] = [];
for (let round = 0; round < rounds; round++) perRound.push(await measure(round));
for (const [place, checkout] of checkouts.entries()) {
  const cpuMs = mean(perRound.map((means) => means[place] ?? 0));
  const ratios = perRound.map((means) => ((means[place] ?? 0) / (means[0] ?? 1)).toFixed(3));
  console.log(`${checkout}: ${cpuMs.toFixed(2)} ms for each block, ${ratios.join(" ")}`);
}
