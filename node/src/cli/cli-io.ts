// All I/O of time-cli, so that a test can run the whole program in memory.

export interface CliIo {
  readonly env: Readonly<Record<string, string | undefined>>;
  readonly out: (text: string) => void;
  readonly err: (text: string) => void;
  /** A payment was, or may have been, submitted. Report it even if standard output fails, or on a signal. */
  readonly handedOver: (txid: string, action?: string) => void;
  /** Asks on the terminal without echo. Absent if there is none. */
  readonly askHidden?: (prompt: string, until: "line" | "emptyLine") => Promise<string>;
  /** All of standard input. Absent if that is the terminal. @throws Error above `maxBytes`. */
  readonly readInput?: (maxBytes: number) => Promise<Uint8Array>;
  readonly fetch: typeof fetch;
  readonly randomBytes: (sizeBytes: number) => Uint8Array;
  readonly nowMs: () => number;
  /** For timeouts, which clock adjustments must not affect. */
  readonly monotonicMs: () => number;
  readonly pause: (delayMs: number) => Promise<void>;
  /** Path of the daemon's program, for commands that start one. */
  readonly timedEntry: string;
}

/** Options that every command has. */
export interface GlobalOptions {
  readonly rpcUrl: string;
  readonly rpcHeadersFile?: string;
  readonly batch: boolean;
  readonly json: boolean;
}

/** Ends a command with a specific exit code, without printing anything. */
export class CommandEnd extends Error {
  readonly exitCode: number;

  constructor(exitCode: number) {
    super(`ended with exit code ${exitCode}`);
    this.name = "CommandEnd";
    this.exitCode = exitCode;
  }
}
