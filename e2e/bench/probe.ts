// `node e2e/bench/probe.ts`: one load on one network, with everything that helps to explain its rate. With
// --beside, it compares the CPU time of two builds. It records nothing and has no target. It exits with 2 for a wrong command line.

import { resolve } from "node:path";
import { metricSumsBy } from "@timecoin/runtime/pure/prometheus-text";
import { quantile } from "@timecoin/runtime/pure/quantile";
import { parseOptions, reportFailure, usageFailure, wholeNumber } from "../tools/command-line.ts";
import { Progress } from "../tools/progress.ts";
import { builtDaemon, WORKING_TREE } from "./builds/built-daemon.ts";
import { whyNotDivisible } from "./builds/pairs.ts";
import { probeBuilds } from "./builds/probe-builds.ts";
import { workFor } from "./builds/side-by-side.ts";
import { BLOCK_MS } from "./comparison/capacities.ts";
import { blocksOf, type Chain, type Contender, chainsFor } from "./comparison/chain.ts";
import { cometbft } from "./comparison/cometbft.ts";
import { programOf } from "./comparison/cometbft-program.ts";
import { type MeasuredLoad, measureLoad } from "./comparison/measured-load.ts";
import { OfferedLoad, type Pace } from "./comparison/offered-load.ts";
import { timecoin } from "./comparison/timecoin.ts";
import { total } from "./comparison/total.ts";
import { withChain } from "./comparison/with-chain.ts";
import { signatureCheckUs } from "./signature-check.ts";

const SHARED_OPTIONS = {
  validators: { type: "string", default: "4" },
  daemon: { type: "string", default: WORKING_TREE },
  "node-flag": { type: "string", multiple: true },
  "cpu-prof": { type: "string" },
} as const;

const BESIDE_OPTIONS = {
  ...SHARED_OPTIONS,
  beside: { type: "string", default: WORKING_TREE },
  quick: { type: "boolean", default: false },
  workers: { type: "string" },
  "beside-workers": { type: "string" },
  flag: { type: "string", multiple: true },
  "beside-flag": { type: "string", multiple: true },
  "heap-prof": { type: "string" },
} as const;

/** The share of the payments that --quick measures. */
const QUICK = 0.3;

const OPTIONS = {
  ...SHARED_OPTIONS,
  mode: { type: "string", default: "window" },
  rate: { type: "string", default: "2000" },
  seconds: { type: "string", default: "15" },
  ramp: { type: "string", default: "3" },
  coins: { type: "string" },
  batch: { type: "string" },
  connections: { type: "string" },
  reconnect: { type: "boolean", default: false },
  "one-entry": { type: "boolean", default: false },
  cometbft: { type: "string" },
  pause: { type: "string", default: `${BLOCK_MS}` },
  metrics: { type: "string" },
} as const;

const USAGE =
  "node e2e/bench/probe.ts [--validators 4] [--mode window|even|flood] [--rate 2000] [--seconds 15]";
const BESIDE_USAGE =
  "node e2e/bench/probe.ts --beside BUILD [--daemon BUILD] [--validators 4] [--quick] [--workers N]";
const HELP = `${USAGE}

  --mode M         window: keep --rate payments sent and not yet final
                   even: --rate new payments a second
                   flood: --rate calls a second; refused payments are sent again at once
  --seconds N      how long the load is measured, after --ramp seconds (3)
  --coins N        the most payments that can be under way at once (200,000 / validators)
  --batch N        calls in a request, with even and flood (those that are due)
  --connections N  the most requests in flight to one node (64; 100 in a flood)
  --reconnect      open a connection for each request
  --node-flag=F    a flag for Node.js in our nodes; may be repeated
  --one-entry      send to the second node only, instead of all in turn
  --cpu-prof DIR   write a CPU profile of the second node there
  --daemon BUILD   a commit, a copy of node/dist or its timed.js, instead of the working tree (.)
  --cometbft APP   CometBFT instead of our network, with the application ledger or kvstore
  --pause MS       its pause after each block (${BLOCK_MS})
  --metrics REGEX  also print the second node's metrics that match

${BESIDE_USAGE}

  Runs --daemon on half of the validators and --beside on the others, and compares their CPU time for a payment.

  --quick          a shorter load, for a first look
  --workers N      the verifyThreads of both builds; --beside-workers N gives --beside another number
  --flag=F         an option of timed run for --daemon; may be repeated
  --beside-flag=F  the same for --beside
  --node-flag=F    a flag for Node.js in the nodes of --daemon
  --cpu-prof DIR   write a CPU profile of one node of --daemon under the load, and print its top functions
  --heap-prof DIR  the same for the allocations of another node, with the objects that were collected`;

type Choice = ReturnType<typeof readOptions>;

const readOptions = () => parseOptions({ options: OPTIONS }, USAGE).values;

const wholeOf = (option: string, text: string): number => wholeNumber(option, text, USAGE);

function paceOf({ mode, rate }: Choice): Pace {
  if (mode === "window") return { mode, size: wholeOf("--rate", rate) };
  if (mode === "even" || mode === "flood") return { mode, txPerSec: wholeOf("--rate", rate) };
  throw usageFailure(`there is no mode "${mode}"`, USAGE);
}

const clientOf = ({ batch, connections, reconnect }: Choice) => ({
  ...(batch !== undefined && { inBatch: wholeOf("--batch", batch) }),
  ...(connections !== undefined && { connections: wholeOf("--connections", connections) }),
  reconnects: reconnect,
});

async function entryOf(build: string, usage: string): Promise<string> {
  const entry = await builtDaemon(build);
  if (entry !== undefined) return entry;
  throw usageFailure(`"${build}" is neither a commit nor a compiled daemon`, usage);
}

async function contenderOf(choice: Choice): Promise<Contender> {
  const application = choice.cometbft;
  if (application === "ledger" || application === "kvstore") {
    return cometbft(await programOf(application, new Progress()), application);
  }
  if (application !== undefined) {
    throw usageFailure(`there is no application "${application}"`, USAGE);
  }
  const profileTo = choice["cpu-prof"] === undefined ? undefined : resolve(choice["cpu-prof"]);
  return timecoin(await entryOf(choice.daemon, USAGE), profileTo);
}

/** Frames that all nodes have sent so far, and their bytes, by type. */
async function trafficOf({ nodes }: Chain) {
  const text = (await Promise.all(nodes.map((node) => node.metrics()))).join("\n");
  const sent = (name: string) => metricSumsBy(text, name, "type", { direction: "out" });
  return { frames: sent("timecoin_p2p_messages_total"), bytes: sent("timecoin_p2p_bytes_total") };
}

type Traffic = Awaited<ReturnType<typeof trafficOf>>;

/** @param divisor validators times blocks. */
function framesText(before: Traffic, after: Traffic, divisor: number): string {
  const mean = (of: keyof Traffic, type: string): number =>
    ((after[of].get(type) ?? 0) - (before[of].get(type) ?? 0)) / divisor;
  return [...after.frames.keys()]
    .filter((type) => mean("frames", type) > 0)
    .toSorted((a, b) => mean("frames", b) - mean("frames", a))
    .map((type) => {
      const kB = mean("bytes", type) / 1_000;
      return `${type} ${mean("frames", type).toFixed(2)} (${kB.toFixed(1)} kB)`;
    })
    .join(", ");
}

const inMs = (ms: number): string =>
  Number.isFinite(ms) ? `${ms.toFixed(0)} ms` : "never (refused until the end, or lost)";

function rowsOf(load: MeasuredLoad, checkUs: number): Readonly<Record<string, string>> {
  const { outcome, blocksWaited, blocksSinceSent, finalityMs } = load;
  const sizes = load.blocks.map(({ count }) => count);
  const refusals = [...outcome.refusals].map(([code, count]) => `${code} ${count}`);
  return {
    "final a second": `${load.finalPerSec.toFixed(0)}, of ${load.offeredPerSec.toFixed(0)} calls a second`,
    blocks: `${sizes.length} after the ramp, one each ${load.intervalMs.toFixed(0)} ms`,
    "payments a block": `least ${quantile(sizes, 0)}, p50 ${quantile(sizes, 0.5)}, most ${quantile(sizes, 1)}; the first 30, with the ramp: ${outcome.blocks
      .slice(0, 30)
      .map(({ count }) => count)
      .join(" ")}`,
    "longest gap": `${load.longestGapMs.toFixed(0)} ms`,
    refused: `${refusals.join(", ") || "none"}; accepted and never final: ${load.lost}`,
    "blocks waited": `p50 ${blocksWaited.p50}, p99 ${blocksWaited.p99}; since the call was sent: p50 ${blocksSinceSent.p50}, p99 ${blocksSinceSent.p99}`,
    finality: `p50 ${inMs(finalityMs.p50)}, p99 ${inMs(finalityMs.p99)}`,
    "CPU a payment": `${load.cpuUsPerTx.toFixed(0)} µs at a validator: ${(load.cpuUsPerTx / checkUs).toFixed(2)} signature checks of ${checkUs.toFixed(1)} µs`,
    "busy cores": `nodes ${load.nodeCores.toFixed(2)}, client ${load.clientCores.toFixed(2)}`,
    "most resident": `${load.peakMB.toFixed(0)} MB`,
  };
}

async function probe(choice: Choice): Promise<void> {
  const validators = wholeOf("--validators", choice.validators);
  const rampSeconds = wholeOf("--ramp", choice.ramp);
  const offer = {
    ...paceOf(choice),
    ...clientOf(choice),
    seconds: wholeOf("--seconds", choice.seconds),
    rampSeconds,
  };
  const chains = wholeOf("--coins", choice.coins ?? `${chainsFor(validators)}`);
  const conditions = {
    validators,
    blockMs: BLOCK_MS,
    pauseMs: wholeOf("--pause", choice.pause),
    nodeFlags: choice["node-flag"] ?? [],
  };
  const contender = await contenderOf(choice);
  const checkUs = signatureCheckUs();
  await withChain(contender, conditions, 0, async (chain) => {
    const urls = choice["one-entry"] ? chain.rpcUrls.slice(1, 2) : chain.rpcUrls;
    const load = new OfferedLoad(urls, await chain.transactions(chains));
    const most = offer.mode === "even" ? offer.txPerSec : contender.mostTxPerSec(validators);
    load.prepare(most * (rampSeconds + offer.seconds) + (offer.mode === "even" ? 0 : chains));
    const [before, from] = [await trafficOf(chain), await chain.height()];
    const measured = await measureLoad(chain, load, offer);
    const [after, to] = [await trafficOf(chain), await chain.height()];
    const rounds = (await blocksOf(chain, from + 1, to)).map(({ round }) => round);
    const rows = {
      ...rowsOf(measured, checkUs),
      "failed rounds": `${total(rounds)} in ${rounds.length} heights`,
      "frames a height": `sent by a validator: ${framesText(before, after, validators * rounds.length)}`,
    };
    for (const [name, value] of Object.entries(rows)) console.log(`${name.padEnd(17)}${value}`);
    if (choice.metrics === undefined) return;
    const wanted = new RegExp(choice.metrics);
    const lines = (await chain.nodes[1]?.metrics())?.split("\n") ?? [];
    console.log(lines.filter((line) => !line.startsWith("#") && wanted.test(line)).join("\n"));
  });
}

function workersOf(text: string | undefined): number | undefined {
  if (text === undefined) return undefined;
  if (/^\d+$/.test(text)) return Number(text);
  throw usageFailure(`workers are counted in whole numbers, not "${text}"`, BESIDE_USAGE);
}

async function probeBeside(): Promise<void> {
  const choice = parseOptions({ options: BESIDE_OPTIONS }, BESIDE_USAGE).values;
  const validators = wholeNumber("--validators", choice.validators, BESIDE_USAGE);
  const reason = whyNotDivisible(validators);
  if (reason !== undefined) throw usageFailure(reason, BESIDE_USAGE);
  const workers = workersOf(choice.workers);
  await probeBuilds({
    ...workFor(validators, choice.quick ? QUICK : 1),
    baseline: {
      workers: workersOf(choice["beside-workers"]) ?? workers,
      entry: await entryOf(choice.beside, BESIDE_USAGE),
      flags: choice["beside-flag"] ?? [],
    },
    candidate: {
      workers,
      entry: await entryOf(choice.daemon, BESIDE_USAGE),
      flags: choice.flag ?? [],
      nodeFlags: choice["node-flag"] ?? [],
    },
    cpuProfileTo: choice["cpu-prof"],
    heapProfileTo: choice["heap-prof"],
  });
}

try {
  const isGiven = (pattern: RegExp): boolean => process.argv.some((word) => pattern.test(word));
  if (isGiven(/^(--help|-h)$/)) console.log(HELP);
  else if (isGiven(/^--beside(=|$)/)) await probeBeside();
  else await probe(readOptions());
} catch (error) {
  process.exitCode = reportFailure(error);
}
