// `timed devnet`: a complete network of child processes on loopback. Creates keys, genesis and configuration (or reuses
// a kept devnet), starts the nodes, waits for the first block, starts the faucet and prints a report. Stops everything
// on a signal or when a node dies. No child outlives it.

import { existsSync, mkdtempSync, rmSync } from "node:fs";
import { availableParallelism, tmpdir } from "node:os";
import { dirname, extname, join, relative, resolve } from "node:path";
import type { RunningConsole } from "@timecoin/console/server/start-console";
import { FAST_VALIDATORS } from "@timecoin/protocol/genesis";
import { CodedError } from "@timecoin/protocol/types/errors";
import type { RunningDevnet } from "@timecoin/sdk/node/devnet-schema";
import type { RunningFaucet } from "../faucet/start-faucet.ts";
import { reachFirstBlock } from "./await-first-block.ts";
import { hasFaucet, startDevnetFaucet } from "./devnet-faucet.ts";
import { readDevnet, writeDevnet } from "./devnet-files.ts";
import { type Crash, DevnetMembers } from "./devnet-members.ts";
import { type DevnetPlan, devnetPaths, MAX_DEVNET_VALIDATORS } from "./devnet-plan.ts";
import {
  checkConsolePort,
  choosePorts,
  claimPorts,
  listeningOn,
  type PortClaim,
} from "./devnet-ports.ts";
import { devnetReport, firstBlockReport, runningDevnetOf } from "./devnet-report.ts";
import { awaitState } from "./devnet-state.ts";
import type { NetworkOptions } from "./network-options.ts";
import {
  checkNewGenesis,
  checkSettings,
  type GenesisParameters,
  type RunSettings,
} from "./network-setup.ts";
import { endOf, tailOf } from "./node-process.ts";
import { restarter } from "./node-restarts.ts";
import { heldStarter } from "./node-starter.ts";
import { finishReplacement } from "./replace-data.ts";
import type { FaultChannel } from "./requested-faults.ts";
import { slowerPaceOf, startLimitMs } from "./shared-machine.ts";
import { sharedStarter } from "./shared-processes.ts";

export interface DevnetOptions extends NetworkOptions {
  /** Kept afterwards; a temporary one, removed afterwards, if absent. */
  readonly directory?: string | undefined;
  /** Keeps the temporary directory too. */
  readonly keep: boolean;
  /** The first delay before a node that exits is restarted. If absent, the devnet stops when a node exits. */
  readonly restartAfterMs?: number | undefined;
  /** Several validators run in each process during this run. It excludes `restartAfterMs`. */
  readonly sharesProcesses?: boolean | undefined;
  /** Options that the user gave and that an existing devnet ignores. */
  readonly forNew?: readonly string[];
  readonly accounts: number;
  /** TIME of each account. */
  readonly amount: string;
  /** A new devnet gets a faucet. */
  readonly hasFaucet?: boolean;
  /** A test suite requests faults through it. */
  readonly faults?: FaultChannel | undefined;
  /** Serves the console on this port; 0 for any free one. */
  readonly consolePort?: number | undefined;
  /** Path of timed.ts or timed.js. */
  readonly timedEntry: string;
  readonly env: Readonly<Record<string, string | undefined>>;
  /** If absent, it grows with the number of nodes. */
  readonly firstBlockTimeoutMs?: number | undefined;
  readonly stopTimeoutMs: number;
  readonly randomBytes: (sizeBytes: number) => Uint8Array;
  readonly out: (text: string) => void;
  /** `stop` shuts the devnet down gracefully, and `stopNow` kills the remaining nodes. */
  readonly stop: AbortSignal;
  readonly stopNow: AbortSignal;
  /** Called once the report is out. */
  readonly onRunning?: (plan: DevnetPlan, directory: string, running: RunningDevnet) => void;
}

export const FIRST_BLOCK_SECONDS = 60;
const TAIL_LINES = 15;

interface Prepared {
  readonly plan: DevnetPlan;
  readonly claim: PortClaim;
  readonly isNew: boolean;
}

/** Slows a large devnet down to what this machine carries, unless the user has chosen an interval. */
function paceOf({ validators, parameters = {}, out }: DevnetOptions): GenesisParameters {
  const pace = slowerPaceOf(validators, availableParallelism());
  if (pace === undefined || Object.keys(pace).some((name) => name in parameters)) return {};
  out(
    `==> note: a block every ${pace.minBlockMs / 1_000} s, because ${validators} validators share this machine's cores\n`,
  );
  return pace;
}

async function preparePlan(options: DevnetOptions, directory: string): Promise<Prepared> {
  await checkConsolePort(options.consolePort);
  const kept = readDevnet(directory);
  if (kept !== undefined) {
    const nodes = listeningOn(kept.nodes, options.host);
    const claim = await claimPorts(nodes, hasFaucet(directory));
    options.out(`==> ${kept.chainId}: ${kept.nodes.length} nodes kept in ${directory}\n`);
    const ignored = (options.forNew ?? [])
      .filter((flag) => flag !== "--validators" || options.validators !== kept.nodes.length)
      .join(", ");
    if (ignored !== "")
      options.out(`==> note: the devnet exists already, and only a new devnet uses ${ignored}\n`);
    return { plan: { ...kept, nodes }, claim, isNew: false };
  }
  const { validators, accounts, amount, logLevel, randomBytes } = options;
  if (!(validators >= 1 && validators <= MAX_DEVNET_VALIDATORS)) {
    throw new CodedError("CLI_USAGE", `a devnet has 1 to ${MAX_DEVNET_VALIDATORS} validators`);
  }
  const faults = options.faults && { faultInjection: true };
  const genesis = checkNewGenesis(options, { ...paceOf(options), ...faults });
  const { basePort, host } = options;
  const { nodes, claim, note } = await choosePorts(validators, basePort, undefined, host);
  if (note !== undefined) options.out(`==> note: ${note}\n`);
  options.out(`==> devnet of ${validators}: keys, genesis and configuration in ${directory}\n`);
  const nowMs = Date.now();
  try {
    const spec = { directory, nodes, accounts, amount, logLevel, randomBytes, nowMs };
    const plan = writeDevnet({
      ...spec,
      ...genesis,
      hasAdmin: true,
      hasFaucet: options.hasFaucet === true,
    });
    return { plan, claim, isNew: true };
  } catch (error) {
    claim.release();
    throw error;
  }
}

/** The error of a node that ended although nobody stopped it. */
function exitError({ node, exit }: Crash): CodedError {
  const { name, logPath } = exit.source ?? node;
  const tail = tailOf(logPath, TAIL_LINES).filter((line) => line !== "");
  const quoted = [`the end of ${logPath}:`, ...tail].join("\n  | ");
  const message = `${name} ${endOf(exit)}; ${tail.length > 0 ? quoted : `${logPath} is empty`}`;
  const details = { node: name };
  if (exit.source === undefined) return new CodedError("DEVNET_NODE_EXITED", message, { details });
  const action =
    "All nodes of that process have ended with it. Start the devnet's directory again to continue. To kill single nodes, use --restart instead of --shared-processes.";
  return new CodedError("DEVNET_NODE_EXITED", message, { details, action });
}

const untilAborted = (signal: AbortSignal): Promise<void> =>
  new Promise((done) => {
    if (signal.aborted) done();
    else signal.addEventListener("abort", () => done(), { once: true });
  });

/** A relative path if it is below the working directory. */
function typed(path: string): string {
  const short = relative(process.cwd(), path);
  return short.startsWith("..") ? path : short;
}

/** How to call the time-cli beside timed, with the very Node program that runs here. */
const cliCommand = (timedEntry: string): string =>
  `${typed(process.execPath)} ${typed(join(dirname(timedEntry), `time-cli${extname(timedEntry)}`))}`;

/** Loaded only here, so that it does not delay the first block. */
async function openConsole(
  directory: string,
  plan: DevnetPlan,
  { consolePort }: DevnetOptions,
): Promise<RunningConsole | undefined> {
  if (consolePort === undefined) return undefined;
  const { startDevnetConsole } = await import("./devnet-console.ts");
  return await startDevnetConsole(directory, plan, consolePort);
}

/** From the first child to the last: starts, reports, waits, stops. */
async function live(
  options: DevnetOptions & RunSettings,
  plan: DevnetPlan,
  { directory, isKept }: { readonly directory: string; readonly isKept: boolean },
): Promise<void> {
  const startMs = performance.now();
  const { firstBlockTimeoutMs = startLimitMs(FIRST_BLOCK_SECONDS * 1_000, plan.nodes.length) } =
    options;
  const ended = new AbortController();
  const stop = AbortSignal.any([options.stop, ended.signal]);
  const { members, death } = supervise(directory, plan, { ...options, stop });
  let serving: Promise<void> | undefined;
  let starting: Promise<RunningFaucet | undefined> | undefined;
  let webConsole: RunningConsole | undefined;
  if (plan.nodes.length > FAST_VALIDATORS)
    options.out(`==> starting the nodes; waiting up to ${firstBlockTimeoutMs / 1_000} s\n`);
  try {
    const start = members.start.bind(members);
    const ready = reachFirstBlock(plan.nodes, start, firstBlockTimeoutMs, stop);
    await Promise.race([ready, death]);
    if (!options.stop.aborted) {
      options.out(firstBlockReport(plan, performance.now() - startMs));
      await Promise.race([
        awaitState(plan, { ...options, timeoutMs: firstBlockTimeoutMs, stop }),
        death,
      ]);
      const faucet = { ...options, ...options.config.rpc, firstBlockTimeoutMs, stop };
      starting = startDevnetFaucet(directory, plan, faucet);
    }
    const faucetUrl = (await Promise.race([starting, death]))?.url;
    if (!options.stop.aborted) {
      webConsole = await openConsole(directory, plan, options);
      const report = {
        plan,
        directory,
        cli: cliCommand(options.timedEntry),
        faucetUrl,
        consoleUrl: webConsole?.url,
        isKept,
        restarts: options.restartAfterMs !== undefined,
        sharesProcesses: options.sharesProcesses,
      };
      const devnet = { directory, plan, members, timeoutMs: firstBlockTimeoutMs, stop };
      if (options.faults !== undefined)
        serving = (await import("./requested-faults.ts")).serveFaults(devnet, options.faults);
      options.out(devnetReport(report));
      options.onRunning?.(plan, directory, runningDevnetOf(report));
      await Promise.race([untilAborted(options.stop), death]);
    }
    options.out("==> stopping\n");
  } finally {
    ended.abort();
    webConsole?.close();
    // From here on, exits are expected.
    death.catch(() => undefined);
    // A failure to start is already on its way to the caller.
    await (await starting?.catch(() => undefined))?.close(0);
    await members.stop(options);
    await serving;
  }
}

/** `death` rejects if a node's exit stops the devnet, and never resolves. */
function supervise(
  directory: string,
  plan: DevnetPlan,
  options: DevnetOptions & RunSettings,
): { readonly members: DevnetMembers; readonly death: Promise<never> } {
  const { restartAfterMs: firstWaitMs, out, stop } = options;
  const { promise: death, reject } = Promise.withResolvers<never>();
  const starter = options.sharesProcesses === true ? sharedStarter : heldStarter;
  const members: DevnetMembers = new DevnetMembers({
    start: starter(directory, plan, options),
    onCrash:
      firstWaitMs === undefined
        ? (crash) => reject(exitError(crash))
        : restarter({ start: (name) => members.start(name), firstWaitMs, out, stop }),
  });
  return { members, death };
}

async function run(options: DevnetOptions, directory: string, isKept: boolean): Promise<void> {
  const settings = checkSettings(options);
  const { plan, claim, isNew } = await preparePlan(options, directory);
  try {
    if (finishReplacement(directory))
      options.out("==> note: an interrupted goBackTo is now complete, and its blocks are undone\n");
    // Loaded only here, to keep the first start fast.
    if (!isNew)
      await (await import("./migrate-devnet.ts")).migrateDevnet(directory, plan, options.out);
    if (!options.stop.aborted) await live({ ...options, ...settings }, plan, { directory, isKept });
  } finally {
    claim.release();
  }
}

/**
 * Runs a devnet until `stop` is aborted.
 * @throws CodedError DEVNET_…, PORT_IN_USE, GENESIS_INVALID; every node is stopped by then.
 */
export async function runDevnet(options: DevnetOptions): Promise<void> {
  if (options.sharesProcesses === true && options.restartAfterMs !== undefined)
    throw new CodedError("CLI_USAGE", "--restart needs a process for each node", {
      action: "Leave out --restart or --shared-processes.",
    });
  const isTemporary = options.directory === undefined;
  const directory =
    options.directory === undefined
      ? mkdtempSync(join(tmpdir(), "timecoin-devnet-"))
      : resolve(options.directory);
  const isKept = options.keep || !isTemporary;
  const remove = (): void => rmSync(directory, { recursive: true, force: true });
  try {
    await run(options, directory, isKept);
  } catch (error) {
    // The logs of a failed devnet are what its user needs next, once there are any.
    if (existsSync(devnetPaths(directory).plan)) options.out(`==> kept ${directory}\n`);
    else if (isTemporary) remove();
    throw error;
  }
  if (!isKept) remove();
  else options.out(`==> kept ${directory}\n`);
}
