// perf.cores: what a thread that verifies signatures gains for one daemon (docs/adr/0063). The same daemon fetches
// the same full blocks without a thread and with one, in turns, while the others have little to do.

import { cpSync, rmSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { compiledDaemon } from "../../tools/processes/compiled-daemon.ts";
import {
  type LocalNetwork,
  type LocalNode,
  withNetwork,
} from "../../tools/processes/local-network.ts";
import { type Benchmark, type Measurement, NO_TARGET, type Say } from "../benchmark.ts";
import { writeChain } from "../chain/write-chain.ts";

const PAIRS = 3;
/** Full blocks of payments with one input and two outputs. */
const BLOCKS = 6;
const BLOCK_PAYMENTS = 4_500;
const WAIT_MS = 60_000;
const POLL_MS = 25;

interface Run {
  readonly path: "catch-up";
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

/** Gives three of four validators a chain of full blocks, and stops them. */
async function prepare(network: LocalNetwork, say: Say): Promise<void> {
  const amounts = ["--blocks", `${BLOCKS + 1}`, "--payments", `${BLOCK_PAYMENTS}`];
  await writeChain(network.directory, amounts, say);
  const servers = network.nodes.slice(0, 3);
  // Their keys are in the certificates, of which their sign states know nothing.
  for (const server of servers) server.start("--keys-sign-above-height", `${BLOCKS + 1}`);
  await network.node(0).waitForHeight(BLOCKS + 2, WAIT_MS);
  await Promise.all(servers.map((server) => server.end("SIGTERM")));
}

/** A fresh validator fetches the chain from another one. Two of four make no block. */
async function turn(network: LocalNetwork, threads: number): Promise<Run> {
  const [server, fresh] = [network.node(0), network.node(3)];
  server.start("--verify-threads", "0");
  await server.waitForHeight(BLOCKS + 2, WAIT_MS);
  const top = (await server.status())?.height ?? 0;
  fresh.start("--verify-threads", `${threads}`);
  const caughtUp = await timed(fresh, async () => ((await fresh.status())?.height ?? 0) >= top);
  const [, end] = await Promise.all([server.end("SIGKILL"), fresh.end("SIGTERM")]);
  if (end.code !== 0) throw new Error(`the fresh validator ended so: ${JSON.stringify(end)}`);
  return { path: "catch-up", threads, ...caughtUp };
}

async function measureCores(say: Say, scale: number): Promise<Measurement> {
  const runs: Run[] = [];
  await withNetwork({ validators: 4, entry: compiledDaemon() }, async (network) => {
    await prepare(network, say);
    const data = network.paths.dataDirectory(network.node(3).plan.name);
    cpSync(data, `${data}-new`, { recursive: true });
    for (let pair = 0; pair < Math.round(PAIRS * scale); pair++) {
      for (const threads of pair % 2 === 0 ? [0, 1] : [1, 0]) {
        rmSync(data, { recursive: true });
        cpSync(`${data}-new`, data, { recursive: true });
        runs.push(await turn(network, threads));
        say(JSON.stringify(runs.at(-1)));
      }
    }
  });
  const msOf = (threads: number): number =>
    runs.reduce((sum, run) => sum + (run.threads === threads ? run.ms : 0), 0);
  return {
    figure: `catch-up ${(msOf(0) / msOf(1)).toFixed(2)} ×`,
    pass: scale >= 1,
    detail: `${BLOCKS} blocks of ${BLOCK_PAYMENTS} payments from the start of the process`,
    tables: { runs },
  };
}

export const CORES_BENCHMARKS: readonly Benchmark[] = [
  {
    name: "perf.cores",
    target: NO_TARGET,
    what: "one daemon with a thread that verifies signatures, in catch-up, beside one without",
    measure: measureCores,
  },
];
