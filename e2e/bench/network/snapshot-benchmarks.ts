// sync.snapshot: the time from the start of a fresh node to the head of a chain of 100,000 blocks with 100,000 unspent
// outputs, by snapshot. Three of four validators get a generated chain (parts/made-chain.ts), continue it and create
// the snapshot. The fourth has only its keys and a trusted block. Its state must equal theirs.

import { compiledDaemon } from "../../tools/processes/compiled-daemon.ts";
import {
  allReach,
  type LocalNetwork,
  type LocalNode,
  withNetwork,
} from "../../tools/processes/local-network.ts";
import { waitFor } from "../../tools/wait-for.ts";
import { type Benchmark, type Measurement, type Say, seconds } from "../benchmark.ts";
import { writeChain } from "../chain/write-chain.ts";

const BLOCKS = 100_000;
const TARGET_MS = 15_000;
const SERVERS = 3;
/** Blocks that the servers make themselves before the one that is made a snapshot of. */
const OWN_BLOCKS = 5;
const WAIT_MS = 600_000;
const POLL_MS = 50;
const READY = "snapshot for joining nodes is ready";

interface ChainInfo {
  readonly blocks: number;
  readonly baseHeight: number;
}

interface Joined {
  readonly elapsedMs: number;
  readonly cpuMs: number;
  readonly residentMiB: number;
  readonly baseHeight: number;
  readonly rootsEqual: boolean;
}

/** Starts the servers on a chain of nearly `blocks` blocks, and waits for their snapshots of that height. */
async function serve(network: LocalNetwork, blocks: number, say: Say): Promise<void> {
  const made = blocks - OWN_BLOCKS;
  say(`making ${made} blocks`);
  const amounts = ["--blocks", `${made}`, "--outputs", `${blocks}`, "--nodes", `${SERVERS}`];
  await writeChain(network.directory, amounts, say);
  say("starting three of four validators");
  const servers = network.nodes.slice(0, SERVERS);
  const every = ["--store-snapshot-every-blocks", `${blocks}`];
  // Their keys are in the certificates, of which their sign states know nothing.
  for (const server of servers) server.start("--keys-sign-above-height", `${made}`, ...every);
  await allReach(servers, blocks + 1, WAIT_MS);
  await waitFor("the snapshots", WAIT_MS, async () => {
    const ready = servers.filter((server) => server.log().includes(READY)).length;
    return ready === SERVERS ? { done: undefined } : { waiting: `${ready} of ${SERVERS}` };
  });
}

async function rootAt(node: LocalNode, height: number): Promise<string> {
  const { stateroot } = await node.rpc<{ readonly stateroot: string }>("getblock", [height]);
  return stateroot;
}

async function join(blocks: number, say: Say): Promise<Joined> {
  return await withNetwork(
    { validators: SERVERS + 1, entry: compiledDaemon() },
    async (network) => {
      await serve(network, blocks, say);
      const server = network.node(0);
      const height = await server.rpc<number>("getblockcount");
      const hash = await server.rpc<string>("getblockhash", [height]);
      say("starting the fresh node");
      const fresh = network.node(SERVERS);
      const startedAtMs = performance.now();
      fresh.start("--trust", `${height}:${hash}`);
      await fresh.waitForHeight(height, WAIT_MS, POLL_MS);
      const elapsedMs = performance.now() - startedAtMs;
      const [cpuMs, residentMiB] = [fresh.cpuMs(), fresh.residentMiB()];
      const { blocks: top, baseHeight } = await fresh.rpc<ChainInfo>("getblockchaininfo");
      const rootsEqual = (await rootAt(fresh, top)) === (await rootAt(server, top));
      return { elapsedMs, cpuMs, residentMiB, baseHeight, rootsEqual };
    },
  );
}

async function measureSnapshot(say: Say, scale: number): Promise<Measurement> {
  const blocks = Math.max(100, Math.round(BLOCKS * scale));
  const { elapsedMs, cpuMs, residentMiB, baseHeight, rootsEqual } = await join(blocks, say);
  const isJoined = rootsEqual && baseHeight > 1;
  return {
    figure: `${seconds(elapsedMs)}, state ${rootsEqual ? "equal" : "NOT equal"}`,
    pass: scale >= 1 && isJoined && elapsedMs < TARGET_MS,
    detail: `to the head of ${blocks} blocks with as many outputs, from the start of the process: ${seconds(elapsedMs)} (${seconds(cpuMs)} of CPU, ${Math.round(residentMiB)} MiB); blocks from ${baseHeight} on; state roots ${rootsEqual ? "equal" : "differ"}`,
  };
}

export const SNAPSHOT_BENCHMARKS: readonly Benchmark[] = [
  {
    name: "sync.snapshot",
    target: "< 15 s at height 100,000 with 100,000 outputs, root equal",
    what: "a fresh node joins by snapshot, process start included",
    measure: measureSnapshot,
  },
];
