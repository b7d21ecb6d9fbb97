// devnet.hundred: `timed devnet -n 100` as it is shipped, with no other flag. The clock runs from the start of the
// command until it reports a block on every node. The last of the networks then gets payments, at all nodes in turn.
// devnet.shared: the same start with and without --shared-processes, and a payment among the most validators.

import { readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { readDevnet } from "@timecoin/node/devnet/devnet-files";
import { devnetPaths, rpcUrlOf } from "@timecoin/node/devnet/devnet-plan";
import { MAX_VALIDATORS } from "@timecoin/protocol/types/limits";
import { readText } from "@timecoin/runtime/local-files";
import { run } from "../../tools/programs/run-command.ts";
import { waitFor } from "../../tools/programs/wait-for.ts";
import { compiledDaemon } from "../harness/processes/compiled-daemon.ts";
import type { Benchmark, Say } from "./benchmark.ts";
import { observerOf } from "./comparison/json-post.ts";
import { loadFiguresOf } from "./comparison/load-figures.ts";
import { median } from "./comparison/median.ts";
import { countFinal, OfferedLoad } from "./comparison/offered-load.ts";
import { paymentsOn } from "./comparison/timecoin-api.ts";
import { atLeast, atMost, check, exactly, type Figure, figure, timed } from "./figure.ts";

const STARTS = 5;
const TX_PER_SEC = 20;
const LOAD_SECONDS = 180;
/** The most payments that are pending at once: those of 50 s. */
const CHAINS = 1_000;
const DRAIN_MS = 60_000;
const OFFER = { mode: "even", inBatch: 1, turnMs: 25, drainMs: DRAIN_MS, pollMs: 100 } as const;
/** The devnet prints nothing during the load. */
const SILENT_MS = 1_800_000;

interface Start {
  /** Infinite if there was no block. */
  readonly seconds: number;
  readonly isClean: boolean;
  readonly figures: readonly Figure[];
}

/** Runs the command until it has printed its report and `use` has ended, and then presses Ctrl-C. */
async function startDevnet(
  say: Say,
  validators: number,
  use: (directory: string) => Promise<readonly Figure[]> = () => Promise.resolve([]),
  flags: readonly string[] = [],
): Promise<Start> {
  const args = [compiledDaemon(), "devnet", "-n", `${validators}`, ...flags];
  const startedAtMs = performance.now();
  let seconds = Infinity;
  let used: Promise<readonly Figure[]> | undefined;
  const { exitCode } = await run(process.execPath, args, {
    timeoutMs: SILENT_MS,
    allowFailure: true,
    onLine({ text, stream }, interrupt) {
      if (stream === "stderr" || text.startsWith("==>")) say(`  | ${text}`);
      if (text.includes("runs: first block on every node"))
        seconds = (performance.now() - startedAtMs) / 1_000;
      const [, directory] = /Ctrl-C stops it; (.+) is then/.exec(text) ?? [];
      if (directory === undefined) return;
      used = use(directory);
      used.then(interrupt, interrupt);
    },
  });
  return { seconds, isClean: exitCode === 0 && used !== undefined, figures: (await used) ?? [] };
}

/** How many nodes have the same block at this height as the first. */
async function nodesWithBlock(urls: readonly string[], height: number): Promise<number> {
  const hashAt = (url: string) => {
    const rpc = observerOf(url);
    const read = async () => ({ done: await rpc<string>("getblockhash", [height]) });
    return waitFor(`${url}: block ${height}`, DRAIN_MS, read, 1_000).catch(() => undefined);
  };
  const hashes = await Promise.all(urls.map(hashAt));
  return hashes.filter((hash) => hash !== undefined && hash === hashes[0]).length;
}

async function loadFigures(directory: string, validators: number, seconds: number) {
  const paths = devnetPaths(directory);
  const urls = readDevnet(directory)?.nodes.map(rpcUrlOf) ?? [];
  const rpc = observerOf(urls[0] ?? "");
  const network = {
    genesisText: readText(paths.genesis),
    payerKeyText: readText(paths.accountKey("account-1")),
    node: () => ({ rpc }),
  };
  const count = TX_PER_SEC * seconds;
  const load = new OfferedLoad(urls, (await paymentsOn(network, urls, CHAINS)).prepare(count));
  const outcome = await load.send({ ...OFFER, txPerSec: TX_PER_SEC, seconds });
  const { finalPerSec, intervalMs, longestGapMs } = loadFiguresOf(outcome, 0);
  const inSync = await nodesWithBlock(urls, await rpc<number>("getblockcount"));
  return [
    figure("final payments", countFinal(outcome), exactly(count)),
    timed("payments final each second", finalPerSec, atLeast(0.95 * TX_PER_SEC)),
    timed("mean time between blocks", intervalMs / 1_000, undefined, "s"),
    timed("longest gap", longestGapMs / 1_000, atMost(10), "s"),
    figure("nodes with the last block", inSync, exactly(validators)),
  ];
}

const cleanRuns = (starts: readonly Start[]): Figure =>
  figure("runs until Ctrl-C", starts.filter((one) => one.isClean).length, exactly(starts.length));

async function figuresOf(say: Say, validators: number, count: number, loadSeconds: number) {
  const starts: Start[] = [];
  while (starts.length < count - 1) starts.push(await startDevnet(say, validators));
  const last = await startDevnet(say, validators, (directory) => {
    say(`${TX_PER_SEC} payments a second for ${loadSeconds} s`);
    return loadFigures(directory, validators, loadSeconds);
  });
  starts.push(last);
  const times = starts.map(({ seconds }) => seconds);
  return [
    cleanRuns(starts),
    timed("median start", median(times), undefined, "s"),
    timed("slowest start", Math.max(...times), atMost(75), "s"),
    ...last.figures,
  ];
}

export const LARGE_DEVNET_BENCHMARK: Benchmark = {
  name: "devnet.hundred",
  target: "a block on all nodes within 75 s, 5 times of 5; all payments final, no gap above 10 s",
  what: "five starts of timed devnet -n 100, then 20 payments a second for 3 minutes",
  measure: async (say, scale, { repeats = Math.ceil(STARTS * scale) } = {}) => ({
    figures: await figuresOf(say, 100, repeats, Math.ceil(LOAD_SECONDS * scale)),
  }),
};

const SHARED = ["--shared-processes"];
const PAYMENT_SECONDS = 300;

const procNumber = (pid: number, file: string, field: string): number =>
  Number(
    new RegExp(`^${field}:\\s+(\\d+)`, "m").exec(readFileSync(`/proc/${pid}/${file}`, "utf8"))?.[1],
  );

/** The proportional set size of the nodes and of the devnet's own process. It counts a shared page only once. */
function memoryMiB(directory: string): number {
  const pids = (readDevnet(directory)?.nodes ?? []).flatMap(({ name }) => {
    const holder = readText(join(devnetPaths(directory).dataDirectory(name), "lock-holder.json"));
    const { pid } = JSON.parse(holder) as { readonly pid: number };
    return [pid, procNumber(pid, "status", "PPid")];
  });
  return [...new Set(pids)].reduce(
    (sum, pid) => sum + procNumber(pid, "smaps_rollup", "Pss") / 1_024,
    0,
  );
}

/** A start, and the memory when the devnet has printed its report. */
async function weighedStart(say: Say, validators: number, flags: readonly string[]) {
  let mib = Number.NaN;
  const weigh = (directory: string) => {
    mib = memoryMiB(directory);
    return Promise.resolve([]);
  };
  return { ...(await startDevnet(say, validators, weigh, flags)), mib };
}

/** `time-cli send` ends with code 0 only if the payment is final. */
async function paymentFigures(directory: string, validators: number): Promise<Figure[]> {
  const { nodes = [], accounts = [] } = readDevnet(directory) ?? {};
  const urls = nodes.map(rpcUrlOf);
  const [url = ""] = urls;
  const cli = [join(dirname(compiledDaemon()), "time-cli.js"), "-r", url];
  const key = ["--key", devnetPaths(directory).accountKey("account-1")];
  const send = ["send", accounts[1]?.address ?? "", "1", ...key, "--timeout", `${PAYMENT_SECONDS}`];
  const startedAtMs = performance.now();
  const options = { timeoutMs: SILENT_MS, allowFailure: true };
  const { exitCode } = await run(process.execPath, [...cli, ...send], options);
  const seconds = (performance.now() - startedAtMs) / 1_000;
  const inSync = await nodesWithBlock(urls, await observerOf(url)<number>("getblockcount"));
  return [
    check("largest set: the payment is final", exitCode === 0),
    timed("largest set: time until it is final", seconds, undefined, "s"),
    figure("largest set: nodes with the last block", inSync, exactly(validators)),
    timed("largest set: memory", memoryMiB(directory), undefined, "MiB"),
  ];
}

async function sharedFigures(say: Say, compared: number, largest: number) {
  // The shared start goes first, so that a cold compile cache counts against it.
  const shared = await weighedStart(say, compared, SHARED);
  const separate = await weighedStart(say, compared, []);
  const last = await startDevnet(say, largest, (path) => paymentFigures(path, largest), SHARED);
  return [
    cleanRuns([shared, separate, last]),
    timed("start, separate", separate.seconds, undefined, "s"),
    timed("start, shared", shared.seconds, undefined, "s"),
    timed("start, shared against separate", shared.seconds / separate.seconds, atMost(0.7)),
    timed("memory, separate", separate.mib, undefined, "MiB"),
    timed("memory, shared", shared.mib, undefined, "MiB"),
    timed("memory, shared against separate", shared.mib / separate.mib, atMost(0.5)),
    timed("largest set: start", last.seconds, undefined, "s"),
    ...last.figures,
  ];
}

export const SHARED_DEVNET_BENCHMARK: Benchmark = {
  name: "devnet.shared",
  target:
    "100 validators start in at most 0.7 times the time and half the memory of separate processes; 256 make a payment final",
  what: "timed devnet -n 100 with and without --shared-processes, then a payment with -n 256; memory is PSS",
  measure: async (say, scale) => ({
    figures: await sharedFigures(say, Math.ceil(100 * scale), Math.ceil(MAX_VALIDATORS * scale)),
  }),
};
