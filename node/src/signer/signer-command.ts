// `timed signer` for commander: the options, this process's signals and its log.

import { CodedError } from "@timecoin/protocol/types/errors";
import { plainHex } from "@timecoin/protocol/types/user-text";
import { SIGNER_OPS_PORT, SIGNER_PORT } from "@timecoin/runtime/signer/signer-protocol";
import { stopOnSignals } from "@timecoin/runtime/stop-on-signals";
import { wholeNumber } from "@timecoin/runtime/whole-number";
import { type Command, InvalidArgumentError } from "commander";
import { createLog } from "../adapters/log.ts";
import { readSeedFile } from "../adapters/signer/seed-file.ts";
import { systemClock } from "../adapters/system-clock.ts";
import { warnOfOpenFile } from "../daemon/keys/own-keys.ts";
import type { Log } from "../ports.ts";
import { fileBackend, type KeyBackend } from "./key-backend.ts";
import { startSigner } from "./start-signer.ts";
import { TransitBackend } from "./vault/transit-backend.ts";
import { addVaultOptions, type VaultFlags, vaultSettingsOf } from "./vault/vault-flags.ts";

interface CommandOptions extends VaultFlags {
  readonly dataDir: string;
  readonly identity: string;
  readonly node: string;
  readonly admin?: readonly string[];
  readonly key?: readonly string[];
  readonly host: string;
  readonly port: number;
  readonly opsPort?: number;
}

function idOption(text: string): string {
  const id = plainHex(text);
  if (/^[0-9a-f]{40}$/.test(id)) return id;
  throw new InvalidArgumentError("expected 40 hex digits: the node id in `time-cli keys inspect`.");
}

function openBackends(options: CommandOptions, log: Log): readonly KeyBackend[] {
  const { key = [] } = options;
  const vault = vaultSettingsOf(options, log);
  if (key.length === 0 && vault === undefined)
    throw new CodedError("CLI_USAGE", "a signer needs --key or --vault-address");
  const files = fileBackend(key);
  for (const path of key) warnOfOpenFile(path, "KEY_FILE_OPEN", log);
  if (vault === undefined) return [files];
  return [files, new TransitBackend({ ...vault, clock: systemClock, log })];
}

async function run(options: CommandOptions): Promise<void> {
  const log = createLog({ level: "info", format: process.stdout.isTTY ? "pretty" : "json" });
  const identity = readSeedFile(options.identity);
  const backends = openBackends(options, log);
  const signals = stopOnSignals();
  const { promise: ended, resolve, reject: onFatal } = Promise.withResolvers<unknown>();
  signals.stop.addEventListener("abort", resolve);
  try {
    const admins = options.admin ?? [];
    await using signer = await startSigner({
      ...options,
      identity,
      admins,
      backends,
      log,
      onFatal,
    });
    identity.seed.fill(0);
    await ended;
    log.info({ id: signer.id }, "signer stopping");
  } finally {
    signals.release();
  }
}

/** Adds `signer`; errors are CodedErrors for the caller to print. */
export function addSignerCommand(program: Command): void {
  const port = wholeNumber(0, 65_535);
  const command = program
    .command("signer")
    .description("hold one validator's key outside its node, and never sign a position twice")
    .requiredOption("--data-dir <directory>", "where the signer keeps its sign state")
    .requiredOption("--identity <file>", "key file that identifies the signer to its clients")
    .requiredOption("--node <id>", "node id that may request votes and proposals", idOption)
    .option(
      "--admin <id>",
      "id of a key that may request everything else; may be repeated",
      (text, before?: readonly string[]) => [...(before ?? []), idOption(text)],
    )
    .option(
      "--key <file>",
      "the validator's key file; repeat it for the next key of a rotation",
      (path, before?: readonly string[]) => [...(before ?? []), path],
    )
    .option("--host <address>", "address to listen on", "127.0.0.1")
    .option("--port <port>", "port to listen on", port, SIGNER_PORT)
    .option(
      "--ops-port <port>",
      `serve /healthz and /readyz on this port, such as ${SIGNER_OPS_PORT}`,
      port,
    );
  addVaultOptions(command).action(run);
}
