/** Shell completion for kubectl plugins: commands, options, networks, members and log levels. */
import { LOG_LEVELS } from "@timecoin/protocol/types/log-level";
import type { Command } from "commander";
import type { Kubectl, Target } from "./kubectl.ts";
import { TASKS } from "./task/tasks.ts";
import { listBy, NETWORKS, viewOf } from "./view.ts";

const DURATIONS = ["1m", "10m", "1h"];

/** The last of `words` is being typed. Returns undefined if it is a file name. */
export async function completionsOf(
  program: Command,
  words: readonly string[],
  connect: (target: Target) => Kubectl,
): Promise<readonly string[] | undefined> {
  const typed = words.at(-1) ?? "";
  const matching = (all: readonly string[]) => all.filter((each) => each.startsWith(typed));
  const { operands, unknown } = program.parseOptions(words.slice(0, -1));
  const group = program.commands.find(
    (each) => each.name() === operands[0] && each.commands.length > 0,
  );
  const { commands } = group ?? program;
  const [name, ...rest] = operands.slice(group === undefined ? 0 : 1);
  const command = commands.find((each) => each.name() === name);
  if (typed.startsWith("-")) {
    return matching([...(command?.options ?? []), ...program.options].map(({ long = "" }) => long));
  }
  if (command === undefined) return matching(commands.map((each) => each.name()));
  if (command.registeredArguments[0]?.name() === "file") return undefined;
  const before = [...rest, ...unknown];
  // The option whose value is being typed.
  const open = command.options.find(({ long, required }) => required && long === before.at(-1));
  if (open?.long === "--for") return matching(DURATIONS);
  if (open?.argChoices !== undefined) return matching(open.argChoices);
  if (open?.flags.endsWith("<file>") === true) return undefined;
  const isMember = open?.long === "--member";
  const given = command.parseOptions(isMember ? before.slice(0, -1) : before).operands;
  // --operator takes the place of the network.
  const position = given.length + (command.opts()["operator"] === true ? 1 : 0);
  const wanted = isMember ? "member" : command.registeredArguments[position]?.name();
  if (wanted === undefined || (isMember && given.length === 0)) return [];
  if (wanted === "level") return matching(LOG_LEVELS);
  if (wanted === "address" || wanted === "amount" || wanted === "command") return [];
  const kubectl = connect(program.opts());
  const [network] = given;
  const found =
    network === undefined
      ? (await listBy(kubectl, [wanted === "task" ? TASKS : NETWORKS])).map(
          ({ metadata }) => metadata,
        )
      : (await viewOf(kubectl, network)).members;
  return matching(found.map((each) => each.name ?? ""));
}
