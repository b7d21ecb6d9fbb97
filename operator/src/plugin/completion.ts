/** Shell completion for kubectl plugins: commands, options, networks and members. */
import type { Command } from "commander";
import type { Kubectl, Target } from "./kubectl.ts";
import { listBy, NETWORKS, viewOf } from "./view.ts";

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
  const given = command.parseOptions([...rest, ...unknown]).operands;
  if (given.length >= command.registeredArguments.length) return [];
  const kubectl = connect(program.opts());
  const [network] = given;
  const found =
    network === undefined
      ? (await listBy(kubectl, [NETWORKS])).map(({ metadata }) => metadata)
      : (await viewOf(kubectl, network)).members;
  return matching(found.map((each) => each.name ?? ""));
}
