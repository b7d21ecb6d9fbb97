// perf.cores: what a thread that verifies signatures gains for one daemon (docs/adr/0063). The same daemon does the
// same work without a thread and with one, in turns, while the others have little to do.

import { cpSync, rmSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { rpcUrlOf } from "@timecoin/node/devnet/devnet-plan";
import { encodeTransaction } from "@timecoin/protocol/codec/chain";
import { toHex } from "@timecoin/protocol/codec/hex";
import type { Transaction } from "@timecoin/protocol/types/chain";
import { compiledDaemon } from "../../tools/processes/compiled-daemon.ts";
import {
  type LocalNetwork,
  type LocalNode,
  withNetwork,
} from "../../tools/processes/local-network.ts";
import { SpreadCoins } from "../../tools/processes/spread-coins.ts";
import type { Benchmark, Measurement, Say } from "../benchmark.ts";
import { writeChain } from "../own-program.ts";

const PAIRS = 3;
/** Full blocks of payments with one input and two outputs. */
const BLOCKS = 6;
const BLOCK_PAYMENTS = 4_500;
const GOSSIPED = 10_000;
const BATCH = 100;
const MIN_GAIN = 1.1;
const WAIT_MS = 60_000;
const POLL_MS = 25;

type Path = "catch-up" | "gossip";
interface Run {
  readonly path: Path;
  readonly threads: number;
  readonly ms: number;
  readonly cpuMs: number;
  readonly mainCpuMs: number;
  readonly residentMiB: number;
  /** Signatures that the main thread found verified, since the daemon's start. */
  readonly ahead: number;
}

/** From now until the daemon has done something. */
async function timed(node: LocalNode, isDone: () => Promise<boolean>) {
  const [startMs, cpuMs, mainCpuMs] = [performance.now(), node.cpuMs(), node.mainCpuMs()];
  while (!(await isDone())) {
    if (performance.now() - startMs > WAIT_MS) throw new Error(`it takes too long:\n${node.log()}`);
    await sleep(POLL_MS);
  }
  const took = {
    ms: Math.round(performance.now() - startMs),
    cpuMs: node.cpuMs() - cpuMs,
    mainCpuMs: node.mainCpuMs() - mainCpuMs,
  };
  const ahead = Number(
    /^timecoin_verified_ahead_total (\d+)/m.exec(await node.metrics())?.[1] ?? 0,
  );
  return { ...took, residentMiB: Math.round(node.residentMiB()), ahead };
}

/** The bodies of requests that send these payments. */
function batchesOf(payments: readonly Transaction[]): readonly string[] {
  const calls = payments.map((tx, id) => {
    const params = [toHex(encodeTransaction(tx))];
    return { jsonrpc: "2.0", id, method: "sendrawtransaction", params };
  });
  const batches = Map.groupBy(calls, ({ id }) => Math.floor(id / BATCH));
  return [...batches.values()].map((batch) => JSON.stringify(batch));
}

async function send(node: LocalNode, batches: readonly string[]): Promise<void> {
  for (const body of batches) {
    const response = await (await fetch(rpcUrlOf(node.plan), { method: "POST", body })).text();
    if (response.includes('"error"')) throw new Error(response.slice(0, 300));
  }
}

/** Gives three of four validators a chain of full blocks, and stops them. What it returns can be paid on it. */
async function prepare(network: LocalNetwork, say: Say): Promise<readonly string[]> {
  const amounts = ["--blocks", `${BLOCKS + 1}`, "--payments", `${BLOCK_PAYMENTS}`];
  await writeChain(network.directory, amounts, say);
  const servers = network.nodes.slice(0, 3);
  // Their keys are in the certificates, of which their sign states know nothing.
  for (const server of servers) server.start("--keys-sign-above-height", `${BLOCKS + 1}`);
  await network.node(0).waitForHeight(BLOCKS + 2, WAIT_MS);
  const coins = new SpreadCoins(network);
  const first = await coins.split(coins.coin(1), GOSSIPED / 250);
  const parts = await Promise.all(first.map((part) => coins.split(part, 250)));
  await Promise.all(servers.map((server) => server.end("SIGTERM")));
  return batchesOf(parts.flat().map((part) => coins.spread(part, 1).tx));
}

/** A fresh validator fetches the chain from another one, then its waiting payments. Two of four make no block. */
async function turn(network: LocalNetwork, batches: readonly string[], threads: number) {
  const [server, fresh] = [network.node(0), network.node(3)];
  server.start("--rpc-max-batch", `${BATCH}`, "--verify-threads", "0");
  await server.waitForHeight(BLOCKS + 2, WAIT_MS);
  const top = (await server.status())?.height ?? 0;
  fresh.start("--verify-threads", `${threads}`);
  const caughtUp = await timed(fresh, async () => ((await fresh.status())?.height ?? 0) >= top);
  fresh.signal("SIGSTOP");
  await send(server, batches);
  fresh.signal("SIGCONT");
  const waiting = async () => (await fresh.rpc<{ size: number }>("getmempoolinfo")).size;
  const gossiped = await timed(fresh, async () => (await waiting()) >= GOSSIPED);
  // After an orderly stop the server would have its payments again in the next turn.
  const [, end] = await Promise.all([server.end("SIGKILL"), fresh.end("SIGTERM")]);
  if (end.code !== 0) throw new Error(`the fresh validator ended so: ${JSON.stringify(end)}`);
  return [
    { path: "catch-up", threads, ...caughtUp },
    { path: "gossip", threads, ...gossiped },
  ] as const;
}

async function measureCores(say: Say, scale: number): Promise<Measurement> {
  const runs: Run[] = [];
  await withNetwork({ validators: 4, entry: compiledDaemon() }, async (network) => {
    const batches = await prepare(network, say);
    const data = network.paths.dataDirectory(network.node(3).plan.name);
    cpSync(data, `${data}-new`, { recursive: true });
    for (let pair = 0; pair < Math.round(PAIRS * scale); pair++) {
      for (const threads of pair % 2 === 0 ? [0, 1] : [1, 0]) {
        rmSync(data, { recursive: true });
        cpSync(`${data}-new`, data, { recursive: true });
        runs.push(...(await turn(network, batches, threads)));
        for (const run of runs.slice(-2)) say(JSON.stringify(run));
      }
    }
  });
  const msOf = (path: Path, threads: number): number =>
    runs.reduce((sum, run) => sum + (run.path === path && run.threads === threads ? run.ms : 0), 0);
  const gainOf = (path: Path): number => msOf(path, 0) / msOf(path, 1);
  const [blocks, gossip] = [gainOf("catch-up"), gainOf("gossip")];
  return {
    figure: `catch-up ${blocks.toFixed(2)} ×, gossip ${gossip.toFixed(2)} ×`,
    pass: scale >= 1 && Math.min(blocks, gossip) >= MIN_GAIN,
    detail: `${BLOCKS} blocks of ${BLOCK_PAYMENTS} payments from the start of the process; ${GOSSIPED} payments from a validator's pool`,
    tables: { runs },
  };
}

export const CORES_BENCHMARKS: readonly Benchmark[] = [
  {
    name: "perf.cores",
    target: `>= ${MIN_GAIN} × as fast as without`,
    what: "one daemon with a thread that verifies signatures, in catch-up and gossip",
    measure: measureCores,
  },
];
