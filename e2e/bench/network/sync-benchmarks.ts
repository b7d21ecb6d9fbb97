// sync.thousand: the time from the start of a fresh node to height 1,000, with empty blocks and with 50 payments per
// block. Three of four validators get a generated chain (parts/made-chain.ts) and continue it. The fourth has only its
// keys. The target is a multiple of the time that one core takes to verify the signatures of these payments.

import { cpSync, rmSync } from "node:fs";
import { compiledDaemon } from "../../tools/processes/compiled-daemon.ts";
import { allReach, withNetwork } from "../../tools/processes/local-network.ts";
import {
  type Benchmark,
  type Measurement,
  type Say,
  type Selection,
  seconds,
} from "../benchmark.ts";
import { writeChain } from "../chain/write-chain.ts";
import { median } from "../comparison/median.ts";
import { signatureCheckUs } from "../signature-check.ts";

const BLOCKS = 1_000;
const PAYMENTS = 50;
const MAX_RATIO = 2.5;
const REPEATS = 3;
const SERVERS = 3;
const WAIT_MS = 300_000;
const POLL_MS = 50;

interface Caught {
  readonly elapsedMs: number;
  /** CPU time of the whole process, its start included. */
  readonly cpuMs: number;
  readonly residentMiB: number;
}

interface Work {
  readonly blocks: number;
  readonly payments: number;
  readonly repeats: number;
}

/** The medians of the runs. */
async function catchUp({ blocks, payments, repeats }: Work, say: Say): Promise<Caught> {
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
      const fresh = network.node(SERVERS);
      const data = network.paths.dataDirectory(fresh.plan.name);
      cpSync(data, `${data}-new`, { recursive: true });
      const runs: Caught[] = [];
      while (runs.length < repeats) {
        const startedAtMs = performance.now();
        fresh.start();
        await fresh.waitForHeight(blocks, WAIT_MS, POLL_MS);
        const elapsedMs = performance.now() - startedAtMs;
        const run = { elapsedMs, cpuMs: fresh.cpuMs(), residentMiB: fresh.residentMiB() };
        runs.push(run);
        say(`the fresh node took ${inWords(run)}`);
        await fresh.end("SIGKILL");
        rmSync(data, { recursive: true });
        cpSync(`${data}-new`, data, { recursive: true });
      }
      const of = (figure: keyof Caught): number => median(runs.map((run) => run[figure]));
      return { elapsedMs: of("elapsedMs"), cpuMs: of("cpuMs"), residentMiB: of("residentMiB") };
    },
  );
}

const inWords = ({ elapsedMs, cpuMs, residentMiB }: Caught): string =>
  `${seconds(elapsedMs)} (${seconds(cpuMs)} of CPU, ${Math.round(residentMiB)} MiB)`;

async function measureThousand(
  say: Say,
  scale: number,
  selection: Selection = {},
): Promise<Measurement> {
  const blocks = Math.max(10, Math.round(BLOCKS * scale));
  const { repeats = Math.ceil(REPEATS * scale) } = selection;
  const empty = await catchUp({ blocks, payments: 0, repeats }, say);
  const paid = await catchUp({ blocks, payments: PAYMENTS, repeats }, say);
  const signaturesMs = (blocks * PAYMENTS * signatureCheckUs()) / 1_000;
  const ratio = paid.elapsedMs / signaturesMs;
  return {
    figure: `${seconds(paid.elapsedMs)} with payments, ${ratio.toFixed(2)} × the ${seconds(signaturesMs)} that their signatures take; ${seconds(empty.elapsedMs)} empty`,
    pass: scale >= 1 && repeats >= REPEATS && ratio <= MAX_RATIO,
    detail: `${blocks} blocks from the start of the process, medians of ${repeats}: empty ${inWords(empty)}, of ${PAYMENTS} payments ${inWords(paid)}`,
  };
}

export const SYNC_BENCHMARKS: readonly Benchmark[] = [
  {
    name: "sync.thousand",
    target: `with 50 payments a block, at most ${MAX_RATIO} × the time that one core takes to verify their signatures`,
    what: "a fresh node to height 1,000, process start included",
    measure: measureThousand,
  },
];
