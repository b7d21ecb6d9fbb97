// The user's application during an experiment (docs/guides/testing/experiments.md#your-application): one command, run
// without a shell in a session of its own. Once it has ended, for whatever reason, its children and its key file are
// gone too.

import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import {
  accessSync,
  constants,
  mkdtempSync,
  renameSync,
  rmSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, join, resolve } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { CodedError, reasonOf } from "@timecoin/protocol/types/errors";
import type { ApplicationCommand } from "@timecoin/runtime/application-options";
import { formatDuration } from "@timecoin/runtime/pure/duration";
import type { StopSignals } from "@timecoin/runtime/stop-on-signals";
import type { ApplicationFacts } from "../verdict/application.ts";
import type { FundedKey } from "./funded-key.ts";
import { OutputTail } from "./output-tail.ts";
import { endTree } from "./process-tree.ts";

/** Between SIGTERM and SIGKILL. */
const GRACE_MS = 5_000;
/** A daemon that has escaped may keep the output open. */
const OUTPUT_WAIT_MS = 1_000;
/** Variables of time-cli that would lead to another network, or send its login to this one. */
const OF_ANOTHER_NETWORK = /^TIME_(RPC_HEADERS|ADMIN_|FAUCET_URL$|NODE_ID$)/;

/** Cleans up if this program is killed, which closes the guard's input. */
const GUARD = `
const [, pid, folder] = process.argv;
process.stdin.resume().on("close", () => {
  try { process.kill(-pid, "SIGKILL"); }
  finally { require("node:fs").rmSync(folder, { recursive: true, force: true }); }
});`;

type Environment = Readonly<Record<string, string | undefined>>;

export interface ApplicationOptions extends ApplicationCommand {
  readonly env: Environment;
  readonly say: (line: string) => void;
  readonly signals: Pick<StopSignals, "stop" | "now">;
}

export interface ApplicationNetwork extends FundedKey {
  /** The RPC URL of each member. */
  readonly urls: readonly string[];
  /** The text of genesis.json. */
  readonly genesisText: string;
}

function isProgram(path: string): boolean {
  try {
    accessSync(path, constants.X_OK);
    return statSync(path).isFile();
  } catch {
    return false;
  }
}

function requireProgram(program: string, { PATH = "" }: Environment): void {
  const isPath = program.includes("/");
  const folders = isPath ? ["."] : PATH.split(delimiter);
  if (folders.some((folder) => isProgram(resolve(folder, program)))) return;
  const reason = isPath ? "is not an executable file" : "is not a program in PATH";
  throw new CodedError("CHAOS_COMMAND", `${JSON.stringify(program)} ${reason}`);
}

interface Started {
  readonly child: ChildProcess;
  readonly pid: number;
  readonly stepFile: string;
  readonly faultsOverFile: string;
  /** Resolves once nothing is left of it. */
  readonly gone: Promise<void>;
}

export class Application {
  readonly #options: ApplicationOptions;
  readonly #tail: OutputTail;
  #started: Started | undefined;
  #treeEnded: Promise<void> | undefined;
  #end: ApplicationFacts["end"] | undefined;
  #lastStep: string | null = null;
  #hasWaited = false;

  /** @throws CodedError CHAOS_COMMAND, so that a misspelled program is refused before anything starts. */
  constructor(options: ApplicationOptions) {
    requireProgram(options.words[0] ?? "", options.env);
    this.#options = options;
    this.#tail = new OutputTail((line) => options.say(`application | ${line}`));
  }

  /** Complete after `finish` or `stop`. */
  get facts(): ApplicationFacts {
    const { exitCode = null, signalCode: signal = null } = this.#started?.child ?? {};
    return {
      command: this.#options.words,
      end: this.#end ?? "Stopped",
      exitCode,
      signal,
      hasWaited: this.#hasWaited,
      allowsEarlyExit: this.#options.allowsEarlyExit,
      lastStep: this.#lastStep,
      timeoutMs: this.#options.timeoutMs,
      output: this.#tail.lines,
    };
  }

  /** @throws CodedError CHAOS_COMMAND. */
  async start(network: ApplicationNetwork): Promise<void> {
    const { words, say, signals } = this.#options;
    if (signals.stop.aborted) return;
    let folder: string | undefined;
    try {
      folder = mkdtempSync(join(tmpdir(), "timecoin-application-"));
      await this.#spawn(folder, network);
    } catch (cause) {
      if (folder !== undefined) rmSync(folder, { recursive: true, force: true });
      const reason = `${JSON.stringify(words[0])} could not be started: ${reasonOf(cause)}`;
      throw new CodedError("CHAOS_COMMAND", reason, { cause });
    }
    say(`started the application; RPC at ${network.urls.join(", ")}`);
  }

  /** The step's file is replaced as a whole, so that the command never reads a part of it. */
  noteStep(name: string): void {
    if (this.#started === undefined || this.#end !== undefined || name === this.#lastStep) return;
    this.#lastStep = name;
    const { stepFile } = this.#started;
    writeFileSync(`${stepFile}.new`, name);
    renameSync(`${stepFile}.new`, stepFile);
  }

  /** Creates the file that marks the end of the faults, and waits for the command. If no fault began, it stops it. */
  async finish(): Promise<void> {
    const { timeoutMs, say } = this.#options;
    const started = this.#started;
    if (started === undefined || this.#end !== undefined || this.#lastStep === null)
      return await this.stop();
    this.#hasWaited = true;
    writeFileSync(started.faultsOverFile, "");
    say(`the faults are over; waiting up to ${formatDuration(timeoutMs)} for the application`);
    const timer = setTimeout(() => this.#halt("Timeout"), timeoutMs);
    await started.gone.finally(() => clearTimeout(timer));
  }

  /** Ends the command if it still runs. */
  async stop(): Promise<void> {
    this.#halt("Stopped");
    await this.#started?.gone;
  }

  async #spawn(folder: string, network: ApplicationNetwork): Promise<void> {
    const { urls, genesisHash, genesisText, keyText } = network;
    const { words, env, signals } = this.#options;
    const [program = "", ...args] = words;
    const [keyFile, genesisFile] = [join(folder, "key.json"), join(folder, "genesis.json")];
    const [stepFile, faultsOverFile] = [join(folder, "step"), join(folder, "faults-over")];
    writeFileSync(genesisFile, genesisText);
    writeFileSync(keyFile, keyText, { mode: 0o600 });
    const inherited = Object.entries(env).filter(([name]) => !OF_ANOTHER_NETWORK.test(name));
    const child = spawn(program, args, {
      detached: true,
      stdio: ["ignore", "pipe", "pipe"],
      env: {
        ...Object.fromEntries(inherited),
        TIME_RPC_URL: urls[0],
        TIME_RPC_URLS: urls.join(),
        TIME_GENESIS_HASH: genesisHash,
        TIME_GENESIS_FILE: genesisFile,
        TIME_KEY_FILE: keyFile,
        TIME_STEP_FILE: stepFile,
        TIME_FAULTS_OVER_FILE: faultsOverFile,
      },
    });
    const { pid } = child;
    if (pid === undefined) throw (await once(child, "error"))[0];
    this.#tail.follow(child.stdout);
    this.#tail.follow(child.stderr);
    this.#started = { child, pid, stepFile, faultsOverFile, gone: this.#watch(child, folder) };
    signals.stop.addEventListener("abort", () => this.#halt("Stopped"), { once: true });
  }

  async #watch(child: ChildProcess, folder: string): Promise<void> {
    const { say } = this.#options;
    const guard = spawn(process.execPath, ["--eval", GUARD, String(child.pid), folder], {
      detached: true,
      stdio: ["pipe", "ignore", "ignore"],
      env: { ...this.#options.env, NODE_OPTIONS: undefined },
    }).on("error", ({ message }) => say(`the application has no guard: ${message}`));
    const closed = once(child, "close");
    await once(child, "exit");
    this.#halt("Exit");
    say(`the application ended with ${child.signalCode ?? `exit code ${child.exitCode}`}`);
    await this.#treeEnded;
    await Promise.race([closed, pause(OUTPUT_WAIT_MS, undefined, { ref: false })]);
    child.stdout?.destroy();
    child.stderr?.destroy();
    rmSync(folder, { recursive: true, force: true });
    guard.kill("SIGKILL");
  }

  /** The first cause counts. */
  #halt(end: ApplicationFacts["end"]): void {
    if (this.#end !== undefined || this.#started === undefined) return;
    this.#end = end;
    const graceOver = new AbortController();
    const timer = setTimeout(() => graceOver.abort(), GRACE_MS);
    const signal = AbortSignal.any([graceOver.signal, this.#options.signals.now]);
    this.#treeEnded = endTree(this.#started.pid, signal).finally(() => clearTimeout(timer));
  }
}
