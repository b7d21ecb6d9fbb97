// The check of the user's application. The command runs beside the runner, and in a cluster on another machine, so its
// check is added to a finished verdict. Pure.

import { formatDuration } from "@timecoin/runtime/pure/duration";
import { type Check, figureOf } from "./check.ts";
import type { Verdict } from "./judge.ts";

export const APPLICATION_CHECK = "Application";
/** More would push the verdict off the screen. */
const MAX_TERMINAL_LINES = 10;

export interface ApplicationFacts {
  /** The program and its arguments. */
  readonly command: readonly string[];
  /** Exit: by itself. Timeout and Stopped: the run ended it. */
  readonly end: "Exit" | "Timeout" | "Stopped";
  /** Null after a signal. */
  readonly exitCode: number | null;
  readonly signal: string | null;
  /** It still ran when the faults were over. */
  readonly hasWaited: boolean;
  /** The user has allowed it to exit before that. */
  readonly allowsEarlyExit: boolean;
  /** The last step that began while it ran. */
  readonly lastStep: string | null;
  readonly timeoutMs: number;
  /** The last lines of its standard output and standard error. */
  readonly output: readonly string[];
}

/** Words as a shell would take them. */
export const commandLineOf = (words: readonly string[]): string =>
  words
    .map((word) => (/^[\w./:=@-]+$/.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`))
    .join(" ");

/** The end of a command line that runs the application again. */
export const applicationWordsOf = (
  command:
    | (Pick<ApplicationFacts, "timeoutMs" | "allowsEarlyExit"> & {
        readonly words: readonly string[];
      })
    | undefined,
): readonly string[] =>
  command === undefined
    ? []
    : [
        "--command-timeout",
        formatDuration(command.timeoutMs),
        ...(command.allowsEarlyExit ? ["--allow-early-exit"] : []),
        "--",
        ...command.words,
      ];

function findingOf(facts: ApplicationFacts): Pick<Check, "result" | "observed" | "note"> {
  const { end, exitCode, signal, hasWaited, allowsEarlyExit, lastStep, timeoutMs } = facts;
  if (end === "Stopped") return { result: "NotMeasured", observed: "stopped with the run" };
  if (end === "Timeout")
    return { result: "Fail", observed: `no exit ${formatDuration(timeoutMs)} after the faults` };
  const exit = exitCode === null ? `killed by ${signal}` : `exit code ${exitCode}`;
  if (lastStep === null)
    return {
      result: exitCode === 0 ? "NotMeasured" : "Fail",
      observed: `${exit} before the first fault`,
    };
  const result = exitCode === 0 ? "Pass" : "Fail";
  if (hasWaited) return { result, observed: exit };
  const note = `it ended early, and met no step after ${lastStep}`;
  if (result === "Fail" || allowsEarlyExit) return { result, observed: exit, note };
  return {
    result: "NotMeasured",
    observed: `${exit} before the faults were over`,
    note: `${note}. Wait for TIME_FAULTS_OVER_FILE, or pass --allow-early-exit`,
  };
}

interface Judged extends Omit<Verdict, "checks"> {
  readonly checks: readonly unknown[];
  readonly steps?: readonly { readonly injections: readonly { readonly isCleared: boolean }[] }[];
}

/** A fault that did not end excuses a failure, as it does for a service level. */
export function withApplication<T extends Judged>(judged: T, application: ApplicationFacts) {
  const finding = findingOf(application);
  const isExcused = judged.steps?.some(({ injections }) =>
    injections.some(({ isCleared }) => !isCleared),
  );
  const result = finding.result === "Fail" && isExcused === true ? "NotMeasured" : finding.result;
  const check: Check = {
    name: APPLICATION_CHECK,
    ...finding,
    result,
    limit: "exit code 0",
    samples: 1,
  };
  const figure = `${check.name}: ${figureOf(check)}`;
  const verdicts: Record<Check["result"], Omit<Verdict, "checks">> = {
    Pass: judged,
    Fail: { outcome: "Failed", reasons: [`${figure}, allowed ${check.limit}`, ...judged.reasons] },
    NotMeasured: {
      outcome: judged.outcome === "Failed" ? "Failed" : "Inconclusive",
      reasons: [...judged.reasons, `${figure}, which proves nothing in this run`],
    },
  };
  const { outcome, reasons } = verdicts[result];
  const { checks: earlier, ...rest } = judged;
  const checks: readonly (T["checks"][number] | Check)[] = [...earlier, check];
  return { ...rest, outcome, reasons, checks, application };
}

/** The command and the end of its output for a terminal, followed by an empty line. */
export const applicationLines = (facts: ApplicationFacts | undefined): readonly string[] =>
  facts === undefined
    ? []
    : [
        `application: ${commandLineOf(facts.command)}`,
        ...facts.output.slice(-MAX_TERMINAL_LINES).map((line) => `  | ${line}`),
        "",
      ];
