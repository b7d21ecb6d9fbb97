// The life of a process that runs nodes: one for `timed run`, several for a devnet with shared processes. Signal
// handlers are installed first, so a stop request during startup is honoured. The nodes of a process end together,
// because only the exit of the process guarantees that a failed node signs nothing more. Exit codes are in
// daemon-exit-codes.ts.

import { CodedError } from "@timecoin/protocol/types/errors";
import { DAEMON_EXITS, exitFor } from "@timecoin/runtime/daemon/daemon-exit-codes";
import { repeatedSignal } from "@timecoin/runtime/repeated-signal";
import { namingFullDisk } from "../adapters/disk-full.ts";
import type { NodeLog } from "../adapters/log.ts";
import { type Daemon, type DaemonOptions, startDaemon } from "./daemon.ts";
import { heldStart } from "./held-start.ts";
import { writeTerminationMessage } from "./termination-message.ts";

export interface NodeToRun
  extends Pick<DaemonOptions, "config" | "log" | "isFirstStart" | "readConfig"> {
  /** This node is about to end the process. `refusal` is the error that has prevented its start. */
  readonly onEnding?: (refusal?: unknown) => void;
}

/** What the nodes of a process have in common. */
interface Host extends Pick<DaemonOptions, "sharesProcess" | "awaitRelease" | "stopRequested"> {
  readonly stopReason: Promise<string>;
  readonly requestStop: (reason: string) => void;
  /** The daemons that have started. */
  readonly running: Map<NodeToRun, Daemon>;
}

/**
 * Runs the nodes until a stop request, and then exits.
 * @throws what has prevented the start of a node, once the others have stopped.
 */
export async function runNodes(nodes: readonly NodeToRun[]): Promise<void> {
  const logs = nodes.map(({ log }) => log);
  const { promise: stopReason, resolve: requestStop } = Promise.withResolvers<string>();
  onStopSignal(logs, requestStop);
  const stopping = new AbortController();
  void stopReason.then(() => stopping.abort());
  const host: Host = {
    sharesProcess: nodes.length > 1,
    awaitRelease: heldStart(nodes.length, stopping.signal),
    stopRequested: stopping.signal,
    stopReason,
    requestStop,
    running: new Map(),
  };
  process.on("SIGHUP", () => {
    for (const node of nodes) {
      const daemon = host.running.get(node);
      if (daemon === undefined) node.log.info({}, "SIGHUP during startup: nothing to reload");
      else daemon.reload();
    }
  });
  process.once("uncaughtException", (error) => exitFatally(logs, error));
  const refusals: unknown[] = [];
  const areClean = await Promise.all(
    nodes.map((node) =>
      live(node, host).catch((error: unknown) => {
        refusals.push(error);
        node.onEnding?.(namingFullDisk(error));
        requestStop("another node of this process cannot start");
        return false;
      }),
    ),
  );
  if (refusals.length > 0) throw refusals[0];
  // Stray handles of libraries must not keep a stopped node alive.
  process.exit(DAEMON_EXITS[areClean.every(Boolean) ? "stopped" : "fatal"].number);
}

/** Resolves when the node has stopped: with false if a shutdown step failed. */
async function live(node: NodeToRun, host: Host): Promise<boolean> {
  const { log, onEnding } = node;
  for (;;) {
    const noBlocks = Promise.withResolvers<undefined>();
    const daemon = await startDaemon({
      ...node,
      ...host,
      env: process.env,
      requestStop() {
        onEnding?.();
        // In the next turn of the event loop, so that the response is written first.
        setImmediate(() => host.requestStop("the RPC method stop"));
      },
      onFatal(error) {
        onEnding?.();
        exitFatally([log], error);
      },
      onNoBlocks: () => noBlocks.resolve(undefined),
    });
    host.running.set(node, daemon);
    const reason = await Promise.race([host.stopReason, noBlocks.promise]);
    if (reason === undefined) log.warn({}, "no peer provides block 1: restarting to join again");
    else log.info({ reason }, "node stopping");
    const failed = await daemon.stop();
    host.running.delete(node);
    if (failed.length > 0) {
      log.error({ code: "NODE_FATAL", failed }, "node stopped, but a shutdown step failed");
      onEnding?.();
      host.requestStop("another node of this process has failed");
      return false;
    }
    if (reason !== undefined) break;
  }
  log.info({}, "node stopped");
  return true;
}

/** A second Ctrl-C exits immediately. */
function onStopSignal(logs: readonly NodeLog[], stop: (reason: string) => void): void {
  const isAgain = repeatedSignal(() => performance.now());
  process.on("SIGTERM", () => stop("SIGTERM"));
  process.on("SIGINT", () => {
    if (isAgain()) {
      for (const log of logs) log.warn({}, "interrupted twice: exiting immediately");
      process.exit(DAEMON_EXITS.interrupted.number);
    }
    stop("SIGINT");
  });
  const onParentGone = (): void => stop("the devnet that started this node is gone");
  if (process.connected) process.once("disconnect", onParentGone);
  // The channel has closed while the code was loading.
  else if (process.send !== undefined) onParentGone();
}

/**
 * Exits at once, signing nothing more. The write-ahead log and sign state make the next start safe.
 */
function exitFatally(logs: readonly NodeLog[], thrown: unknown): void {
  const error = namingFullDisk(thrown);
  const code = error instanceof CodedError ? error.code : "NODE_FATAL";
  const fatal = DAEMON_EXITS.fatal.number;
  for (const log of logs)
    log.error({ code, cause: error }, "node exits: it cannot continue safely");
  writeTerminationMessage(code);
  process.exit(code === "NODE_FATAL" ? fatal : exitFor(code, fatal));
}
