// The commands of `timed`. The life of a running node is in run-nodes.ts.

import { dirname, join } from "node:path";
import { CodedError, ok, orThrow, type Result } from "@timecoin/protocol/types/errors";
import { NEWEST_RULES } from "@timecoin/protocol/types/rules";
import type { NodeConfig } from "@timecoin/runtime/daemon/config";
import { admittedByOption, stateOption } from "@timecoin/runtime/founding-commands";
import { wholeNumber } from "@timecoin/runtime/whole-number";
import { type Command } from "commander";
import { createLog } from "../adapters/log.ts";
import { describeConfig } from "../config/describe.ts";
import { CONFIG_FILE_VARIABLE } from "../config/environment-layer.ts";
import { addConfigFlags, configFlagsOf } from "../config/flags.ts";
import { type ConfigRequest, loadConfig } from "../config/load.ts";
import { addChainCommands } from "./backup/chain-command.ts";
import { addHaltCommands } from "./halt-command.ts";
import { initValidator } from "./keys/init-command.ts";
import { acceptFounding, type FoundingFiles, refuseLostState } from "./keys/init-founding.ts";
import { addMigrateCommand } from "./migration/migrate-command.ts";
import { runNodes } from "./run-nodes.ts";
import { writeTerminationMessage } from "./termination-message.ts";

/** Adds `run`, `init`, `config`, `halt`, `chain` and `migrate`; errors are CodedErrors for the caller to print. */
export function addRunCommands(program: Command): void {
  const run = program
    .command("run", { isDefault: true })
    .description("run a node until SIGTERM or Ctrl-C")
    .option("-c, --config <file>", "configuration file (YAML)")
    .option(
      "--init",
      "run `timed init` first if there is no sign state; use only for a key's very first start",
      false,
    );
  addConfigFlags(run).action(() => runNode(run));
  addInitCommand(program);
  const config = program
    .command("config")
    .description("print the effective configuration and where each value comes from")
    .option("-c, --config <file>", "configuration file (YAML)");
  addConfigFlags(config).action(() => {
    process.stdout.write(describeConfig(orThrow(loadConfig(requestOf(config)))));
    writeTerminationMessage(`rules ${NEWEST_RULES}`);
  });
  addHaltCommands(program, (text) => process.stdout.write(text));
  addChainCommands(program);
  addMigrateCommand(program);
}

interface InitOptions extends Partial<FoundingFiles> {
  readonly config?: string;
  readonly signedUpTo?: number;
}

function addInitCommand(program: Command): void {
  const init = program
    .command("init")
    .description("create the sign state of a new validator, once, before its first start")
    .option("-c, --config <file>", "configuration file (YAML)")
    .option(
      "--signed-up-to <height>",
      "assert that the key signed nothing above this height, if its sign state is permanently lost",
      wholeNumber(0, Number.MAX_SAFE_INTEGER - 1),
    )
    .option(
      "--founding <file>",
      "first check that this founding file has this party's entry, and write the genesis and the peers file",
    )
    .addOption(admittedByOption())
    .addOption(stateOption())
    .option(
      "--party <file>",
      "this party's entry; defaults to party.json beside the configuration",
    );
  addConfigFlags(init).action(async () => {
    const options = init.opts<InitOptions>();
    const [config, files] = [loadedConfig(init), foundingFilesOf(options)];
    const { signedUpTo } = options;
    // A party's first start is that of --founding, which writes the genesis after the sign state.
    if (config.ops.takeTurns && files === undefined && signedUpTo === undefined)
      refuseLostState(config);
    const report =
      files === undefined
        ? await initValidator(config, signedUpTo)
        : await acceptFounding(config, { ...files, signedUpTo }, Date.now());
    process.stdout.write(`${report}\n`);
  });
}

function foundingFilesOf({
  founding,
  admittedBy,
  party,
  state,
  config,
}: InitOptions): FoundingFiles | undefined {
  if ((founding ?? admittedBy ?? party ?? state) === undefined) return undefined;
  if (founding === undefined || admittedBy === undefined)
    throw new CodedError("CLI_USAGE", "a founding needs both --founding and --admitted-by");
  const directory = dirname(config ?? process.env[CONFIG_FILE_VARIABLE] ?? ".");
  return { founding, admittedBy, state, party: party ?? join(directory, "party.json") };
}

function requestOf(command: Command): ConfigRequest {
  const { config } = command.opts<{ config?: string }>();
  return {
    ...(config === undefined ? {} : { file: config }),
    env: process.env,
    flags: configFlagsOf(command),
    directory: process.cwd(),
  };
}

interface RunOptions {
  readonly init: boolean;
}

const loadedConfig = (command: Command): NodeConfig => orThrow(configNow(command));

function configNow(command: Command): Result<NodeConfig> {
  const loaded = loadConfig(requestOf(command));
  return loaded.ok ? ok(loaded.value.config) : loaded;
}

async function runNode(command: Command): Promise<void> {
  const { config, warnings } = orThrow(loadConfig(requestOf(command)));
  const log = createLog(config.log);
  for (const warning of warnings) log.warn({}, warning);
  const isFirstStart = command.opts<RunOptions>().init;
  await runNodes([{ config, log, isFirstStart, readConfig: () => configNow(command) }]);
}
