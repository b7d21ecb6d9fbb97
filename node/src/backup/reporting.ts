// Runs one command of `timed backup`: ends it on a signal, and reports its result or its error as text,
// as JSON, and in the report file.

import { writeFileSync } from "node:fs";
import { CodedError, reasonOf } from "@timecoin/protocol/types/errors";
import { shortened } from "@timecoin/protocol/types/user-text";
import { DAEMON_EXITS } from "@timecoin/runtime/daemon/daemon-exit-codes";
import { printable } from "@timecoin/runtime/pure/print";
import { stopOnSignals } from "@timecoin/runtime/stop-on-signals";
import type { BackupFailed } from "@timecoin/sdk/node/backup";

/** A pod's termination message holds 4 KiB. */
const MAX_MESSAGE = 1_200;

export interface ReportOptions {
  readonly json?: boolean;
  readonly reportFile?: string;
}

export interface Outcome {
  readonly result: object;
  /** For the report file, if the result is too large for it. */
  readonly report?: object;
  /** Printed without --json. */
  readonly text: string;
  /** The command fails with this, after it has reported the result. */
  readonly failure?: CodedError | undefined;
}

/** @throws what `work` throws, and the outcome's failure. */
export async function reporting(
  { json = false, reportFile }: ReportOptions,
  work: (signal: AbortSignal) => Promise<Outcome>,
): Promise<void> {
  const [signals, interrupted] = [stopOnSignals(), new AbortController()];
  signals.stop.onabort = () =>
    interrupted.abort(new CodedError("BACKUP_INTERRUPTED", "the command was stopped"));
  signals.now.onabort = () => process.exit(DAEMON_EXITS.interrupted.number);
  let outcome: Outcome;
  let failure: unknown;
  try {
    outcome = await work(interrupted.signal);
    failure = outcome.failure;
  } catch (error) {
    const code = error instanceof CodedError ? error.code : "NODE_FATAL";
    // A message may quote the bucket's content.
    const message = shortened(printable(reasonOf(error)), MAX_MESSAGE);
    outcome = { result: { error: { code, message } } satisfies BackupFailed, text: "" };
    failure =
      error instanceof CodedError
        ? new CodedError(error.code, message, { cause: error, action: error.action })
        : error;
  } finally {
    signals.release();
  }
  const { result, report = result, text } = outcome;
  // A failure exits at once, which would cut off what is still on its way into a pipe.
  await new Promise((resolve) =>
    process.stdout.write(json ? `${JSON.stringify(result)}\n` : text, resolve),
  );
  if (reportFile !== undefined) writeReport(reportFile, report);
  if (failure !== undefined) throw failure;
}

function writeReport(path: string, report: object): void {
  try {
    writeFileSync(path, `${JSON.stringify(report)}\n`);
  } catch (cause) {
    throw new CodedError("CLI_FILE", `${path}: ${reasonOf(cause)}`, { cause });
  }
}
