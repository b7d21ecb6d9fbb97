// Runs another program without a shell, with limits on time and captured output. The output can go to a
// log file, and its last lines are attached to a failure. Arguments are visible to every user of the
// machine, so pass secrets through `env` or `input`, never `args`.
import { appendFileSync, mkdirSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { createInterface } from "node:readline";
import { execa, type Result } from "execa";
import { type Failure, ToolingError } from "./coded-error.ts";
import { TOOLING_ERRORS, type ToolingErrorCode } from "./tooling-errors.ts";
import { type ReadStages, watchStages } from "./wait-for.ts";

const maxCapturedCharacters = 16 * 1024 * 1024;
const tailLines = 16;
const killGraceMs = 5_000;
const projectRoot = join(import.meta.dirname, "../..");
/** A simulation or a search may compute for hours before it prints its result. */
const programTimeoutMs = 12 * 3_600_000;

export interface OutputLine {
  readonly text: string;
  readonly stream: "stdout" | "stderr";
}

export interface RunOptions {
  /** The program is stopped after this long without output. That detects a hang, but allows a slow machine. */
  readonly timeoutMs: number;
  /** For a program that waits silently, such as `kubectl wait`: a new stage counts like output. */
  readonly stages?: ReadStages | undefined;
  /** For a shell: a timeout also stops the programs that it has started, which would keep its output open. */
  readonly killDescendants?: boolean | undefined;
  readonly cwd?: string | undefined;
  /** Added to the environment of this process; `undefined` removes a variable. */
  readonly env?: Readonly<Record<string, string | undefined>> | undefined;
  /** Text for standard input. */
  readonly input?: string | undefined;
  /** A file for standard input, streamed. */
  readonly inputFile?: string | undefined;
  /** All output is appended here. */
  readonly logFile?: string | undefined;
  /** Called with each line of output as it arrives. `interrupt` is Ctrl-C for the program. */
  readonly onLine?: ((line: OutputLine, interrupt: () => void) => void) | undefined;
  /** Return any exit code instead of throwing RUN_FAILED. */
  readonly allowFailure?: boolean | undefined;
  /** A more specific error code and next step than RUN_FAILED's. */
  readonly failure?: { readonly code: ToolingErrorCode; readonly action?: string } | undefined;
}

export interface RunResult {
  readonly exitCode: number;
  readonly stdout: string;
  readonly stderr: string;
}

/** The last non-empty lines of a text. */
export function lastLines(text: string, count = tailLines): string[] {
  return text
    .split("\n")
    .map((line) => line.trimEnd())
    .filter((line) => line !== "")
    .slice(-count);
}

/**
 * Runs `command` with `args` and waits for its end. It ends with this process.
 * Errors: RUN_NOT_FOUND (no such program), RUN_START, RUN_TIMEOUT, and RUN_FAILED (or the caller's
 * code) for a non-zero exit and for more output than the bound.
 */
export async function run(
  command: string,
  args: readonly string[],
  options: RunOptions,
): Promise<RunResult> {
  const { logFile, timeoutMs, stages, onLine } = options;
  if (logFile !== undefined) openLog(logFile, `$ ${command} ${args.join(" ")}\n`);
  const output =
    logFile === undefined ? "pipe" : (["pipe", { file: logFile, append: true }] as const);
  const idle = new AbortController();
  const subprocess = execa(command, args, {
    ...(options.cwd === undefined ? {} : { cwd: options.cwd }),
    env: { ...options.env },
    ...stdinOf(options),
    stdout: output,
    stderr: output,
    stripFinalNewline: false,
    maxBuffer: maxCapturedCharacters,
    cancelSignal: idle.signal,
    forceKillAfterDelay: killGraceMs,
    killDescendants: options.killDescendants === true,
    reject: false,
  });
  const timer = setTimeout(() => idle.abort(), timeoutMs);
  using _watch = stages && watchStages(stages, timeoutMs, () => timer.refresh());
  const interrupt = (): void => void subprocess.kill("SIGINT");
  for (const stream of ["stdout", "stderr"] as const) {
    const input = subprocess[stream].on("data", () => timer.refresh());
    if (onLine === undefined) continue;
    createInterface({ input }).on("line", (text) => onLine({ text, stream }, interrupt));
  }
  const result = await subprocess;
  clearTimeout(timer);
  const argv = [command, ...args];
  if (result.isCanceled) throw timeout(argv, options);
  if (result.isMaxBuffer) throw failureOf(argv, options, "more output than 16 MiB");
  const { exitCode = 128, stdout, stderr } = result;
  if (result.failed && result.exitCode === undefined && !result.isTerminated) {
    throw notStarted(command, result);
  }
  if (exitCode !== 0 && options.allowFailure !== true) {
    // Compilers print errors on standard output, and most other programs on standard error. So show the end of both.
    const logTail = [...lastLines(stdout, tailLines / 2), ...lastLines(stderr)];
    const complaint = lastLines(stderr).at(-1)?.slice(0, 300);
    throw failureOf(argv, options, `exit code ${exitCode}`, { logTail, complaint });
  }
  return { exitCode, stdout, stderr };
}

/** Runs `node ARGS` from the project's root, and passes its standard error to `log`. It returns any exit code. */
export const runProgram = (
  args: readonly string[],
  log: (line: string) => void,
  allowFailure = true,
): Promise<RunResult> =>
  run(process.execPath, args, {
    cwd: projectRoot,
    timeoutMs: programTimeoutMs,
    allowFailure,
    onLine: ({ text, stream }) => (stream === "stderr" ? log(text) : undefined),
  });

/** Runs a program of the project that must succeed, and parses the JSON that it prints. */
export async function resultOf<T>(
  args: readonly string[],
  log: (line: string) => void,
): Promise<T> {
  const { stdout } = await runProgram(args, log, false);
  return JSON.parse(stdout || "null") as T;
}

function stdinOf({ input, inputFile }: RunOptions) {
  if (inputFile !== undefined) return { inputFile };
  return input === undefined ? ({ stdin: "ignore" } as const) : { input };
}

function openLog(path: string, head: string): void {
  mkdirSync(dirname(path), { recursive: true });
  appendFileSync(path, head);
}

function notStarted(
  command: string,
  { code, originalMessage }: Pick<Result, "code" | "originalMessage">,
): ToolingError {
  const missing = code === "ENOENT";
  return new ToolingError({
    code: missing ? "RUN_NOT_FOUND" : "RUN_START",
    thing: command,
    place: "PATH",
    reason: missing ? "there is no such program" : (originalMessage ?? "it could not be started"),
    action: missing
      ? `Install ${command}, or put it on PATH, then run the same command again.`
      : undefined,
  });
}

function timeout(argv: readonly string[], options: RunOptions): ToolingError {
  const time = `${Math.round(options.timeoutMs / 1000)} s`;
  // With stages, what hangs is the work that the program waits for, and the caller knows the next step.
  if (options.stages !== undefined && options.failure !== undefined)
    return failureOf(argv, options, `no progress for ${time}`);
  const [thing = "", reason] = [argv[0], `no output for ${time}, stopped`];
  return new ToolingError({ code: "RUN_TIMEOUT", thing, place: process.cwd(), reason });
}

function failureOf(
  argv: readonly string[],
  options: RunOptions,
  reason: string,
  output: Pick<Failure, "logTail" | "complaint"> = {},
): ToolingError {
  return new ToolingError({
    code: options.failure?.code ?? "RUN_FAILED",
    thing: [basename(argv[0] ?? ""), ...argv.slice(1)].join(" ").slice(0, 200),
    place: options.cwd ?? process.cwd(),
    reason,
    action: nextStepOf(options),
    ...output,
  });
}

/** A log adds to the next step of the caller's code, and does not replace it. */
function nextStepOf({ failure, logFile }: RunOptions): string | undefined {
  if (failure?.action !== undefined || logFile === undefined) return failure?.action;
  if (failure === undefined) return `Read ${logFile}, then run the same command again.`;
  return `${TOOLING_ERRORS[failure.code].action} The log is ${logFile}.`;
}
