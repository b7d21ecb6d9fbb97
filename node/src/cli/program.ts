// time-cli as a function from arguments and I/O to an exit code. Every failure is printed here with its code, reason
// and next step (as one JSON object with --json).

import { CodedError, ERRORS } from "@timecoin/protocol/types/errors";
import { EXIT_CODES, exitCodeOf } from "@timecoin/runtime/daemon/cli-exit-codes";
import { manualHelp } from "@timecoin/runtime/manual-help";
import { printable } from "@timecoin/runtime/pure/print";
import { HOW_TO_AVOID_BATCHES, HOW_TO_LOG_IN } from "@timecoin/sdk/client/http-status";
import { RemoteError } from "@timecoin/sdk/client/rpc-client";
import { Command, CommanderError } from "commander";
import type { CliIo } from "./cli-io.ts";
import { CommandEnd } from "./cli-io.ts";
import { addAdminCommands } from "./commands/admin-commands.ts";
import { addChaosCommands } from "./commands/chaos-commands.ts";
import { urlOption } from "./commands/command-tools.ts";
import { addFaucetCommand } from "./commands/faucet-command.ts";
import { addFaultCommands } from "./commands/fault-commands.ts";
import { addFindPaymentCommand } from "./commands/find-payment-command.ts";
import { addGenesisCommands } from "./commands/genesis-commands.ts";
import { addGovernanceCommands } from "./commands/governance-commands.ts";
import { addHistoryCommands } from "./commands/history-command.ts";
import { addKeyCommands } from "./commands/key-commands.ts";
import { addLoadCommand } from "./commands/load-command.ts";
import { addOfflineCommands } from "./commands/offline-commands.ts";
import { addOpenPaymentCommands } from "./commands/open-payment-commands.ts";
import { addPaymentCommands } from "./commands/payment-commands.ts";
import { addQueryCommands } from "./commands/query-commands.ts";
import { addSignerCommands } from "./commands/signer-commands.ts";
import { addStatusCommand } from "./commands/status-command.ts";
import { addTrustCommand } from "./commands/trust-command.ts";
import { addValidatorCommands } from "./commands/validator-commands.ts";
import { addVerifyCommand } from "./commands/verify-command.ts";
import { addWalletCommands } from "./commands/wallet-commands.ts";

export const DEFAULT_RPC_URL = "http://127.0.0.1:24101";

/** The command tree; also what docs/reference/cli.md is generated from. */
export function createProgram(
  io: CliIo,
  version: string,
  complain: (text: string) => void = io.err,
): Command {
  const program = new Command("time-cli")
    .description("Keys, genesis files, payments and queries for a TimeCoin node.")
    .version(version)
    .addHelpText("after", manualHelp)
    .addOption(
      urlOption(
        "-r, --rpc-url <url>",
        "the node's RPC (or TIME_RPC_URL)",
        io.env.TIME_RPC_URL?.trim() || DEFAULT_RPC_URL,
      ),
    )
    .option(
      "--rpc-headers-file <file>",
      'file with a "Name: value" header in each line, for a proxy in front of the node (or TIME_RPC_HEADERS_FILE, or the lines in TIME_RPC_HEADERS)',
    )
    .option("--no-batch", "send no JSON-RPC batches, for a proxy that refuses them")
    .option("--json", "print results and errors as JSON", false)
    .showSuggestionAfterError()
    .exitOverride()
    .configureOutput({
      writeOut: io.out,
      writeErr: complain,
      // The value of an option that does not exist may be a secret: --passphrase=…
      outputError: (text, write) => write(text.replace(/(unknown option '[^'=]+)=.*'/, "$1'")),
    });
  addKeyCommands(program, io);
  addGenesisCommands(program, io);
  addWalletCommands(program, io);
  addPaymentCommands(program, io);
  addOpenPaymentCommands(program, io);
  addFindPaymentCommand(program, io);
  addOfflineCommands(program, io);
  addStatusCommand(program, io);
  addFaucetCommand(program, io);
  addQueryCommands(program, io);
  addHistoryCommands(program, io);
  addTrustCommand(program, io);
  addVerifyCommand(program, io);
  addValidatorCommands(program, io);
  addGovernanceCommands(program, io);
  addSignerCommands(program, io);
  addAdminCommands(program, io);
  addFaultCommands(program, io);
  addChaosCommands(program, io);
  addLoadCommand(program, io);
  return program;
}

interface Failure {
  readonly code: string;
  readonly message: string;
  readonly action: string;
  /** Of an HTTP error, or of an error that has another code behind it. */
  readonly details?: CodedError["details"];
}

function failureOf(error: unknown): Failure | undefined {
  if (!(error instanceof CodedError || error instanceof RemoteError)) return undefined;
  // The SDK wraps the error of a signer callback, whose own code has the better next step.
  if (error.code === "SIGNER_FAILED" && error.cause instanceof CodedError)
    return failureOf(error.cause);
  const { code, message, details } = error;
  const action = error.action
    .replace(HOW_TO_LOG_IN, "in --rpc-headers-file or TIME_RPC_HEADERS")
    .replace(HOW_TO_AVOID_BATCHES, "add --no-batch");
  const hasDetails = ["status", "replacedCode", "lastError"].some((name) => name in details);
  return { code, message, action, ...(hasDetails && { details }) };
}

function report(io: CliIo, failure: Failure, json: boolean): void {
  if (json) io.err(`${JSON.stringify({ error: failure })}\n`);
  else {
    const next = failure.action === "" ? "" : `next: ${printable(failure.action)}\n`;
    const isPending = exitCodeOf(failure.code) === EXIT_CODES.timeout.number;
    const kind = isPending ? "pending" : "error";
    const message = failure.message.split("\n").map(printable).join("\n  ");
    io.err(`${kind} ${printable(failure.code)}: ${message}\n${next}`);
  }
}

const usageMessage = (complaints: readonly string[], error: CommanderError): string =>
  complaints.join("").trim() || error.message;

/** Runs one command line (without the program's own name) and gives the exit code. */
export async function runCli(args: readonly string[], io: CliIo, version: string): Promise<number> {
  // Commander prints its own complaint; with --json it is held back and printed as JSON.
  const isJson = args
    .slice(0, args.includes("--") ? args.indexOf("--") : undefined)
    .includes("--json");
  const complaints: string[] = [];
  const complain = (text: string): void => void (isJson ? complaints.push(text) : io.err(text));
  const program = createProgram(io, version, complain);
  try {
    await program.parseAsync([...args], { from: "user" });
    return EXIT_CODES.ok.number;
  } catch (error) {
    if (error instanceof CommandEnd) return error.exitCode;
    if (error instanceof CommanderError) {
      if (error.exitCode === 0) return EXIT_CODES.ok.number;
      // If the command is missing, commander prints only the help.
      const isMissing = error.code === "commander.help";
      const message = isMissing ? "no command was given" : usageMessage(complaints, error);
      const failure = { code: "CLI_USAGE", message, action: ERRORS.CLI_USAGE.action };
      if (isJson || isMissing) report(io, failure, isJson);
      else io.err(`next: ${failure.action}\n`);
      return EXIT_CODES.usage.number;
    }
    const failure = failureOf(error);
    if (failure !== undefined) {
      report(io, failure, isJson);
      return exitCodeOf(failure.code);
    }
    const message = error instanceof Error ? (error.stack ?? error.message) : String(error);
    io.err(`unexpected failure: ${message}\n`);
    return EXIT_CODES.failed.number;
  }
}
