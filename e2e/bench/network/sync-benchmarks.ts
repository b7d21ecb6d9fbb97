// sync.thousand: the time from the start of a fresh node to height 1,000, with empty blocks and with 50 payments per
// block. Three of four validators get a generated chain (parts/made-chain.ts) and continue it. The fourth has only its
// keys.

import { compiledDaemon } from "../../tools/processes/compiled-daemon.ts";
import { allReach, withNetwork } from "../../tools/processes/local-network.ts";
import { type Benchmark, type Measurement, type Say, seconds } from "../benchmark.ts";
import { writeChain } from "../own-program.ts";

const BLOCKS = 1_000;
const PAYMENTS = 50;
const EMPTY_MS = 3_000;
const PAID_MS = 8_000;
const SERVERS = 3;
const WAIT_MS = 300_000;
const POLL_MS = 50;

interface Caught {
  readonly elapsedMs: number;
  /** CPU time of the whole process, its start included. */
  readonly cpuMs: number;
  readonly residentMiB: number;
}

async function catchUp(blocks: number, payments: number, say: Say): Promise<Caught> {
  return await withNetwork(
    { validators: SERVERS + 1, entry: compiledDaemon() },
    async (network) => {
      say(`making ${blocks} blocks of ${payments} payments`);
      const amounts = [
        "--blocks",
        `${blocks}`,
        "--payments",
        `${payments}`,
        "--nodes",
        `${SERVERS}`,
      ];
      await writeChain(network.directory, amounts, say);
      const servers = network.nodes.slice(0, SERVERS);
      // Their keys are in the certificates, of which their sign states know nothing.
      for (const server of servers) server.start("--keys-sign-above-height", `${blocks}`);
      await allReach(servers, blocks + 1, WAIT_MS);
      say("starting the fresh node");
      const fresh = network.node(SERVERS);
      const startedAtMs = performance.now();
      fresh.start();
      await fresh.waitForHeight(blocks, WAIT_MS, POLL_MS);
      const elapsedMs = performance.now() - startedAtMs;
      return { elapsedMs, cpuMs: fresh.cpuMs(), residentMiB: fresh.residentMiB() };
    },
  );
}

const inWords = ({ elapsedMs, cpuMs, residentMiB }: Caught): string =>
  `${seconds(elapsedMs)} (${seconds(cpuMs)} of CPU, ${Math.round(residentMiB)} MiB)`;

async function measureThousand(say: Say, scale: number): Promise<Measurement> {
  const blocks = Math.max(10, Math.round(BLOCKS * scale));
  const empty = await catchUp(blocks, 0, say);
  const paid = await catchUp(blocks, PAYMENTS, say);
  const isFast = empty.elapsedMs < EMPTY_MS && paid.elapsedMs < PAID_MS;
  return {
    figure: `${seconds(empty.elapsedMs)} empty, ${seconds(paid.elapsedMs)} with payments`,
    pass: scale >= 1 && isFast,
    detail: `${blocks} blocks from the start of the process: empty ${inWords(empty)}, of ${PAYMENTS} payments ${inWords(paid)}`,
  };
}

export const SYNC_BENCHMARKS: readonly Benchmark[] = [
  {
    name: "sync.thousand",
    target: "< 3 s empty, < 8 s with 50 payments a block",
    what: "a fresh node to height 1,000, process start included",
    measure: measureThousand,
  },
];
