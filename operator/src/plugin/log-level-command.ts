/** The command line of `log-level`. It takes a network or `--operator`, and is checked before kubectl is started. */
import { LOG_LEVELS, type LogLevel } from "@timecoin/protocol/types/log-level";
import { FOR_NEEDS_LEVEL, levelDurationOption, levelNamed } from "@timecoin/runtime/level-options";
import { type Command, Option } from "commander";
import type { Kubectl, Target } from "./kubectl.ts";
import type { Output } from "./output.ts";
import { viewOf } from "./view.ts";

interface LevelOptions extends Target {
  readonly member?: readonly string[];
  readonly operator?: true;
  /** In milliseconds. */
  readonly for?: number;
}

export interface LogLevelOptions {
  readonly connect: (target: Target) => Kubectl;
  readonly print: (output: Output) => void;
}

const FORMS = "use log-level NETWORK [LEVEL], or log-level --operator [LEVEL]";

const addMembers = (typed: string, earlier: readonly string[] = []): readonly string[] => [
  ...earlier,
  ...typed.split(",").map((name) => name.trim().toLowerCase()),
];

/** The network is undefined with `--operator`. Ends the command if the arguments are invalid. */
function argumentsOf(command: Command): {
  network: string | undefined;
  level: LogLevel | undefined;
} {
  const { operator, for: durationMs } = command.opts<LevelOptions>();
  const [network, typed, surplus] = operator ? [undefined, ...command.args] : command.args;
  if (surplus !== undefined) command.error(`error: --operator takes no network; ${FORMS}`);
  if (!operator && network === undefined) command.error(`error: name a network; ${FORMS}`);
  const level = typed === undefined ? undefined : levelNamed(typed);
  if (typed !== undefined && level === undefined)
    command.error(`error: '${typed}' is not a log level; expected ${LOG_LEVELS.join(" or ")}`);
  if (level === undefined && durationMs !== undefined)
    command.error(`error: ${FOR_NEEDS_LEVEL}; ${FORMS}`);
  return { network, level };
}

export function addLogLevel(program: Command, { connect, print }: LogLevelOptions): void {
  const command = program
    .command("log-level [network] [level]")
    .description(
      `show the members' log levels, or set them to ${LOG_LEVELS.join(", ")} without a restart`,
    )
    .option("--member <name>", "only this member; may be repeated", addMembers)
    .addOption(
      new Option("--operator", "all replicas of the operator, in place of a network").conflicts(
        "member",
      ),
    )
    .addOption(levelDurationOption());
  command.action(async () => {
    const { network, level } = argumentsOf(command);
    const given = command.optsWithGlobals<LevelOptions>();
    // Loaded lazily: no other command needs a WebSocket client.
    const { logLevel, membersOf, operatorOf } = await import("./log-level.ts");
    const group =
      network === undefined
        ? await operatorOf(connect, given)
        : await membersOf(await viewOf(connect(given), network), given.member ?? []);
    const output = await logLevel(group, level && { level, durationMs: given.for });
    print(output);
    if (output.failure !== undefined) throw output.failure;
  });
}
