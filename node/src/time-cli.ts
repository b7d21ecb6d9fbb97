#!/usr/bin/env node
// The entry of time-cli: binds the program to this process. All else is in cli/.

import { randomBytes } from "node:crypto";
import { setTimeout } from "node:timers/promises";
import { isatty } from "node:tty";
import { fileURLToPath } from "node:url";
import { ERRORS } from "@timecoin/protocol/types/errors";
import { callersDirectory } from "@timecoin/runtime/callers-directory";
import { EXIT_CODES } from "@timecoin/runtime/daemon/cli-exit-codes";
import { obeySigtermAsFirstProcess } from "@timecoin/runtime/first-process";
import { onOutputLost } from "@timecoin/runtime/standard-output";
import { runCli } from "./cli/program.ts";
import { standardInput } from "./cli/terminal.ts";
import { VERSION } from "./version.ts";

obeySigtermAsFirstProcess();
const directory = callersDirectory(process.env);
if (directory !== undefined) process.chdir(directory);
let isOutputLost = false;
let handedOver: { readonly txid: string; readonly action: string } | undefined;

/** A payment that may have been made is never reported as failed. */
function sayLost(reason: string): number {
  if (handedOver === undefined) {
    process.stderr.write(`error CLI_FILE: ${reason}\nnext: ${ERRORS.CLI_FILE.action}\n`);
    return EXIT_CODES.file.number;
  }
  const { txid, action } = handedOver;
  const what = `${reason}; payment ${txid} may be final, or may still become final`;
  process.stderr.write(`pending PAYMENT_PENDING: ${what}\nnext: ${action}\n`);
  return EXIT_CODES.timeout.number;
}

/** The signal still ends the program. */
function reportInterruption(signal: NodeJS.Signals): void {
  sayLost(`interrupted by ${signal}`);
  process.kill(process.pid, signal);
}

onOutputLost((reason) => {
  isOutputLost = true;
  process.exitCode = sayLost(reason);
});
// Where not even this can be written, the exit code still says how it ended.
process.stderr.on("error", () => undefined);

const exitCode = await runCli(
  process.argv.slice(2),
  {
    env: process.env,
    out: (text) => process.stdout.write(text),
    err: (text) => process.stderr.write(text),
    handedOver: (
      txid,
      action = `Do not pay again. Follow it with time-cli wait-for-transaction ${txid}`,
    ) => {
      if (handedOver === undefined)
        for (const signal of ["SIGINT", "SIGTERM"]) process.once(signal, reportInterruption);
      handedOver = { txid, action };
    },
    ...standardInput(isatty(0) && isatty(2)),
    fetch: globalThis.fetch,
    randomBytes: (sizeBytes) => new Uint8Array(randomBytes(sizeBytes)),
    nowMs: () => Date.now(),
    monotonicMs: () => performance.now(),
    pause: (delayMs) => setTimeout(delayMs),
    // Beside this program, as a source or compiled.
    timedEntry: fileURLToPath(import.meta.url).replace(/time-cli(\.[jt]s)$/, "timed$1"),
  },
  VERSION,
);
if (!isOutputLost) process.exitCode = exitCode;
