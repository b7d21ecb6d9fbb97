// net.soak: the peak resident memory of four pruning daemons over one day's work. An hour's work is 3,600 blocks, 36,000
// payments, a backup of the first daemon and a crash of the last. The other three are never restarted. The benchmark
// compresses the day: it does that work as fast as the machine allows. `node e2e/bench/soak-benchmarks.ts --hours 24` takes real hours.

import { opsUrlOf, rpcUrlOf } from "@timecoin/node/devnet/devnet-plan";
import { addressOf } from "@timecoin/protocol/crypto/address";
import { createCommand, reportFailure } from "../../tools/programs/command-line.ts";
import { Progress } from "../../tools/programs/progress.ts";
import { run } from "../../tools/programs/run-command.ts";
import { compiledDaemon } from "../harness/processes/compiled-daemon.ts";
import { INSPECT_FLAGS, retainedMiB } from "../harness/processes/inspected-heap.ts";
import { type LocalNetwork, withNetwork } from "../harness/processes/local-network.ts";
import { ensureSeaweed, Seaweed } from "../harness/processes/seaweed.ts";
import { Subscribers } from "../harness/processes/subscribers.ts";
import type { Benchmark, Measurement, Say } from "./benchmark.ts";
import { observerOf } from "./comparison/json-post.ts";
import { countFinal, type Offer, OfferedLoad } from "./comparison/offered-load.ts";
import { accountAt, wholeCoinPaymentMaker } from "./comparison/signed-payments.ts";
import { paymentsOn } from "./comparison/timecoin-api.ts";
import type { Transactions } from "./comparison/transactions.ts";
import { atLeast, describeFigure, exactly, type Figure, figure, timed } from "./figure.ts";
import { largest, residentFigure } from "./memory-benchmarks.ts";

/** The evidence age is short, so that headers are pruned too. */
const PLAN = {
  validators: 4,
  maxEvidenceAgeBlocks: 4_000,
  maxEvidenceAgeMs: 60_000,
  nodeFlags: INSPECT_FLAGS,
};
const COMPRESSED_PACE = { emptyBlockIntervalMs: 10, minBlockMs: 10 };
/** The positions of the daemons that have a special part. */
const [BACKED_UP, SUBSCRIBED, INSPECTED, CRASHING] = [0, 1, 2, 3];
const TX_PER_SEC = 10;
const COINS = 2_000;
/** Pending payments in a compressed run. Large batches and rare polls leave the cores to the daemons. */
const WINDOW = 300;
const BUCKET = "soak";
const WAIT_MS = 600_000;
const POLL_MS = 250;

interface Work {
  readonly periods: number;
  /** The time that a period stands for. Each second has one block and TX_PER_SEC payments. */
  readonly periodSeconds: number;
  readonly retainBlocks: number;
  readonly isCompressed: boolean;
}

function workOf(hours: number, isCompressed: boolean): Work {
  const periods = Math.ceil(hours);
  const periodSeconds = Math.ceil((3_600 * hours) / periods);
  return { periods, periodSeconds, retainBlocks: 3_000, isCompressed };
}

/** Sends the payments of one period to the daemons that stay. Returns how many became final. */
async function pay(network: LocalNetwork, payments: Transactions, work: Work): Promise<number> {
  const { periodSeconds, isCompressed } = work;
  const offer: Offer = isCompressed
    ? { mode: "window", size: WINDOW, seconds: 3_600 }
    : { mode: "even", txPerSec: TX_PER_SEC, inBatch: TX_PER_SEC, seconds: periodSeconds };
  const load = new OfferedLoad(network.rpcUrls.slice(0, CRASHING), payments.continued());
  load.prepare(TX_PER_SEC * periodSeconds);
  return countFinal(await load.send({ ...offer, drainMs: WAIT_MS, pollMs: POLL_MS, turnMs: 50 }));
}

/** Returns whether the backup was written and verified. */
async function backUp(network: LocalNetwork, store: Seaweed, say: Say): Promise<boolean> {
  const source = network.node(BACKED_UP);
  const flags = [
    `--from=${opsUrlOf(source.plan)}`,
    `--node-key-file=${network.paths.nodeKey(source.plan.name)}`,
    `--genesis-hash=${(await source.answer()).genesisHash}`,
    `--bucket=s3://${BUCKET}`,
    `--endpoint=${store.url}`,
    "--keep=2",
  ];
  const options = { env: store.credentials, timeoutMs: WAIT_MS, allowFailure: true };
  const args = [compiledDaemon(), "backup", "create", ...flags];
  const { exitCode, stderr } = await run(process.execPath, args, options);
  if (exitCode !== 0) say(stderr);
  return exitCode === 0;
}

/** Kills the last daemon and starts it again. Returns its new links. */
async function reconnect(network: LocalNetwork): Promise<number> {
  const node = network.node(CRASHING);
  await node.end("SIGKILL");
  node.start();
  await node.waitForSignature((await network.node(0).height()) + 1, WAIT_MS);
  return (await node.answer()).peers.connected;
}

/** Starts the daemons, and returns payments that are funded on their chain. */
async function start(network: LocalNetwork, work: Work): Promise<Transactions> {
  const { retainBlocks, periodSeconds, isCompressed } = work;
  for (const node of network.nodes)
    node.editConfig("store", () => ({ retainBlocks, snapshotEveryBlocks: retainBlocks / 3 }));
  await network.startAndReach(1, WAIT_MS);
  const { genesisText, payerKeyText, rpcUrls } = network;
  const observer = { rpc: observerOf(rpcUrlOf(network.node(0).plan)) };
  const paying = { genesisText, payerKeyText, node: () => observer };
  // A period's payments are signed at its start. Their markers must end, or the state would grow all day.
  const expiry = (): number => Date.now() + WAIT_MS + (isCompressed ? 0 : 2_000 * periodSeconds);
  return await paymentsOn(paying, rpcUrls, COINS, { maker: wholeCoinPaymentMaker, expiry });
}

async function soak(network: LocalNetwork, work: Work, say: Say): Promise<Figure[]> {
  const { periods, periodSeconds } = work;
  await using store = await Seaweed.start({ weed: await ensureSeaweed(new Progress()) });
  await store.createBucket(BUCKET);
  const payments = await start(network, work);
  const address = addressOf(accountAt(1).key.publicKey, "testnet");
  await using subscribers = new Subscribers(network.node(SUBSCRIBED), address);
  const startMs = performance.now();
  let [final, backups, links, peakMiB, halfwayHeapMiB] = [0, 0, 0, 0, Number.NaN];
  for (let period = 1; period <= periods; period++) {
    const [paid, isSaved] = await Promise.all([
      pay(network, payments, work),
      backUp(network, store, say),
    ]);
    final += paid;
    backups += Number(isSaved);
    // The next payments would spend coins that do not exist.
    if (paid < TX_PER_SEC * periodSeconds) break;
    peakMiB = Math.max(peakMiB, largest(network, "peakResidentMiB"));
    links += await reconnect(network);
    await network.node(0).waitForHeight(period * periodSeconds, WAIT_MS, 4 * POLL_MS);
    if (period === Math.ceil(periods / 2))
      halfwayHeapMiB = await retainedMiB(network.node(INSPECTED));
    const sizes = network.nodes.map((node) => Math.round(node.residentMiB())).join(", ");
    say(
      `${period} of ${periods}: height ${await network.node(0).height()}, resident MiB: ${sizes}`,
    );
  }
  await subscribers.stop();
  const height = await network.settle(WAIT_MS);
  const statuses = await Promise.all(network.nodes.map((node) => node.answer()));
  const pruned = Math.min(...statuses.map((status) => (status.store?.baseHeight ?? 1) - 1));
  const heapMiB = await retainedMiB(network.node(INSPECTED));
  return [
    timed("duration", (performance.now() - startMs) / 60_000, undefined, "minutes"),
    figure("blocks", height, atLeast(periods * periodSeconds)),
    figure("payments final", final, exactly(TX_PER_SEC * periods * periodSeconds)),
    figure("backups", backups, exactly(periods)),
    figure("reconnections", links, atLeast(periods)),
    timed("blocks pruned", pruned, atLeast(1)),
    figure("events received", subscribers.blocks + subscribers.payments, atLeast(1)),
    residentFigure("peak resident memory", Math.max(peakMiB, largest(network, "peakResidentMiB"))),
    timed("growth of a heap in the second half", heapMiB - halfwayHeapMiB, undefined, "MiB"),
  ];
}

const withDaemons = <T>(work: Work, use: (network: LocalNetwork) => Promise<T>): Promise<T> =>
  withNetwork(
    { ...PLAN, ...(work.isCompressed ? COMPRESSED_PACE : {}), entry: compiledDaemon() },
    use,
  );

const measure = (work: Work, say: Say): Promise<Measurement> =>
  withDaemons(work, async (network) => ({ figures: await soak(network, work, say) }));

export const SOAK_BENCHMARK: Benchmark = {
  name: "net.soak",
  target: "peak resident memory under 500 MB",
  what: "one day's work for four daemons, compressed in time: 86,400 blocks, 864,000 payments, 24 backups, pruning and reconnections",
  measure: (say, scale) => measure(workOf(24 * scale, true), say),
};

async function main(): Promise<number> {
  const command = createCommand("node e2e/bench/soak-benchmarks.ts").option(
    "--hours <number>",
    "how long it runs",
    Number,
    1,
  );
  const { hours } = command.parse().opts<{ hours: number }>();
  if (!(hours > 0 && Number.isFinite(hours))) command.error("--hours takes a number above 0");
  const { figures } = await measure(workOf(hours, false), console.log);
  console.log(figures.map(describeFigure).join("; "));
  return 0;
}

if (import.meta.main) process.exitCode = await main().catch(reportFailure);
