// The part of ops.backup about a chain's age: `timed backup` on a generated chain, and on one that is ten times as long
// and has the same state. The commands run as local processes, with the heap limit of a backup's pod.

import { rmSync } from "node:fs";
import { join } from "node:path";
import { opsUrlOf } from "@timecoin/node/devnet/devnet-plan";
import { compiledDaemon } from "../../harness/processes/compiled-daemon.ts";
import { allReach, type LocalNetwork, withNetwork } from "../../harness/processes/local-network.ts";
import { Seaweed } from "../../harness/processes/seaweed.ts";
import type { Say } from "../benchmark.ts";
import { builtDaemon, type Daemon } from "../builds/built-daemon.ts";
import { startOnMadeChain } from "../chain/write-chain.ts";
import { PREVIOUS_RELEASE } from "../earlier-checkout.ts";
import { atLeast, atMost, below, type Figure, figure, timed } from "../figure.ts";
import { MB_PER_MIB, runMeasured } from "../jobs/cost.ts";
import { BucketGate } from "./bucket-gate.ts";

const BUCKET = "growth";
const COMMAND_MS = 3_600_000;
const VALIDATORS = 7;
const QUORUM = 5;
/** With the snapshot's own block, so that both restores find the 100 blocks below it in a small range. */
const NEW_BLOCKS = 101;
/** Of each restore. The run with the median time counts. */
const RUNS = 3;

/** Of the shorter chain. `payments` is for each block. */
export interface GrowthSize {
  readonly blocks: number;
  readonly payments: number;
}

interface Parts {
  readonly store: Seaweed;
  readonly gate: BucketGate;
  readonly previous: Daemon;
  readonly say: Say;
}

interface Cost {
  readonly seconds: number;
  readonly peakMb: number;
  readonly movedBytes: number;
}

type Backup = (...args: readonly string[]) => Promise<Cost>;

const backupCommand =
  ({ store, gate }: Parts, entry: string, common: readonly string[]): Backup =>
  async (...args) => {
    const node = ["--max-old-space-size=128", entry];
    const command = [...node, "backup", ...args, `--endpoint=${gate.url}`, ...common];
    const { passedBytes } = gate;
    const options = { env: store.credentials, timeoutMs: COMMAND_MS };
    const { ms, usage } = await runMeasured(command, options);
    return {
      seconds: ms / 1_000,
      peakMb: usage.peakMiB * MB_PER_MIB,
      movedBytes: gate.passedBytes - passedBytes,
    };
  };

/** Restores into an empty directory. The peak is the highest of all runs. */
async function restoreCost(backup: Backup, directory: string, ...flags: string[]): Promise<Cost> {
  const costs: Cost[] = [];
  for (let index = 0; index < RUNS; index++) {
    costs.push(await backup("restore", `--data-dir=${directory}`, ...flags));
    rmSync(directory, { recursive: true });
  }
  const [median] = costs.toSorted((a, b) => a.seconds - b.seconds).slice(RUNS >> 1);
  if (median === undefined) throw new Error("no restore has run");
  return { ...median, peakMb: Math.max(...costs.map(({ peakMb }) => peakMb)) };
}

/** Without a quorum the chain halts, so that each command has the machine to itself. */
async function addBlocksAndHalt(network: LocalNetwork, blocks: number): Promise<void> {
  const [source, last] = [network.node(0), network.node(QUORUM - 1)];
  if (blocks > 0) last.start();
  await allReach([source], (await source.height()) + blocks, COMMAND_MS);
  await last.end("SIGTERM");
}

async function measureChain(network: LocalNetwork, parts: Parts, size: GrowthSize) {
  await startOnMadeChain(network, { ...size, steady: true, nodes: QUORUM }, parts.say);
  await addBlocksAndHalt(network, 0);
  const [source, empty] = [network.node(0), network.node(QUORUM)];
  const chain = `--genesis-hash=${(await source.answer()).genesisHash}`;
  const [backup, ofPrevious] = [
    backupCommand(parts, compiledDaemon(), [chain, `--bucket=s3://${BUCKET}/new`]),
    backupCommand(parts, parts.previous.entry, [chain, `--bucket=s3://${BUCKET}/previous`]),
  ];
  const access = (flag: string, { plan }: typeof source): string[] => [
    `${flag}=${opsUrlOf(plan)}`,
    `--node-key-file=${network.paths.nodeKey(plan.name)}`,
  ];
  const first = await backup("create", ...access("--from", source));
  await addBlocksAndHalt(network, NEW_BLOCKS);
  const next = await backup("create", ...access("--from", source));
  await ofPrevious("create", ...access("--from", source));
  const directory = join(network.directory, "restored");
  const validator = await restoreCost(backup, directory, "--skip-old-blocks");
  const archive = await restoreCost(backup, directory);
  const previousArchive = await restoreCost(ofPrevious, directory);

  // The node runs alone, so the chain stays halted.
  for (const node of network.nodes.slice(0, QUORUM - 1)) await node.end("SIGTERM");
  await backup("restore", `--data-dir=${empty.dataDirectory}`, "--skip-old-blocks");
  empty.start();
  await empty.answer();
  const load = await backup("load", ...access("--to", empty));
  await empty.rpc("getblock", [1]);
  return { first, next, validator, archive, previousArchive, load };
}

export async function measureGrowth(weed: string, size: GrowthSize, say: Say): Promise<Figure[]> {
  await using store = await Seaweed.start({ weed });
  await store.createBucket(BUCKET);
  using gate = await BucketGate.start(store.url, "127.0.0.1");
  const previous = await builtDaemon(PREVIOUS_RELEASE);
  const { rulesVersion } = previous;
  const plan = { validators: VALIDATORS, entry: compiledDaemon(), rulesVersion };
  const measure = (blocks: number) =>
    withNetwork({ ...plan, emptyBlockIntervalMs: 200 }, async (network) => {
      const costs = await measureChain(
        network,
        { store, gate, previous, say },
        { ...size, blocks },
      );
      say(`${blocks} blocks: ${JSON.stringify(costs)}`);
      return costs;
    });
  const blocks = 10 * size.blocks;
  const [short, long] = [await measure(size.blocks), await measure(blocks)];
  const rate = (name: string, { seconds }: Cost): Figure =>
    timed(name, blocks / seconds, undefined, "blocks/s");
  return [
    figure(
      "bytes that a backup moves at ten times the age",
      long.next.movedBytes / short.next.movedBytes,
      atMost(1.5),
      "times",
    ),
    timed(
      "time of a validator's restore at ten times the age",
      long.validator.seconds / short.validator.seconds,
      atMost(1.5),
      "times",
    ),
    timed(
      "rate of an archive's restore, relative to 0.3.0",
      long.previousArchive.seconds / long.archive.seconds,
      atLeast(2),
      "times",
    ),
    timed("peak memory of an archive's restore", long.archive.peakMb, below(500), "MB"),
    timed("peak memory of the first backup", long.first.peakMb, undefined, "MB"),
    timed("peak memory of loading old blocks", long.load.peakMb, undefined, "MB"),
    timed("a backup after 100 blocks", long.next.seconds, undefined, "s"),
    timed("a validator's restore", long.validator.seconds, undefined, "s"),
    rate("the first backup", long.first),
    rate("an archive's restore", long.archive),
    rate("loading old blocks into a running node", long.load),
  ];
}
