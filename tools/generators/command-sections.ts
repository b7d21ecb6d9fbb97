// The sections of a page of commands. An option that several commands have is listed once, and they link to it.

import type { Command, Option } from "commander";
import { anchorOf, code, type Entry, entryList, linkTo } from "./markdown.ts";

/** With fewer commands, repeating an option costs the reader less than a link. */
const MIN_COMMANDS = 3;

export const leavesOf = (command: Command): readonly Command[] =>
  command.commands.length === 0 ? [command] : command.commands.flatMap(leavesOf);

const pathOf = (command: Command): string =>
  command.parent === null ? command.name() : `${pathOf(command.parent)} ${command.name()}`;

function usageOf(command: Command): string {
  const args = command.registeredArguments.map((argument) =>
    argument.required ? `<${argument.name()}>` : `[${argument.name()}]`,
  );
  return [pathOf(command), ...args].join(" ");
}

const defaultOf = (value: unknown): string =>
  value === undefined || value === false || (Array.isArray(value) && value.length === 0)
    ? ""
    : `default ${code(JSON.stringify(value))}`;

export const optionEntry = (owner: string, option: Option): Entry => ({
  anchor: anchorOf(owner, option.name()),
  name: option.flags,
  facts: [option.mandatory ? "**required**" : defaultOf(option.defaultValue)],
  lines: [option.description],
});

const keyOf = (option: Option): string => JSON.stringify(optionEntry("", option));

export interface CommandSections {
  readonly sectionOf: (command: Command) => string;
  readonly sharedOptions: string;
}

/** `optionsOf` selects the options that the page shows. */
export function commandSections(
  commands: readonly Command[],
  optionsOf = (command: Command): readonly Option[] => command.options,
): CommandSections {
  const shared = new Map<string, Entry>();
  const uses = Map.groupBy(commands.flatMap(optionsOf), keyOf);
  for (const [key, [option, ...others]] of uses) {
    if (option === undefined || others.length + 1 < MIN_COMMANDS) continue;
    const entry = optionEntry("option", option);
    // The same option may have another meaning in another group of commands.
    const first = commands.find((command) => optionsOf(command).includes(option));
    const isTaken = [...shared.values()].some(({ anchor }) => anchor === entry.anchor);
    shared.set(key, isTaken && first ? optionEntry(`option ${pathOf(first)}`, option) : entry);
  }

  function links(label: string, options: readonly Option[]): string {
    const all = options.flatMap((option) => {
      const entry = shared.get(keyOf(option));
      return entry === undefined ? [] : [linkTo({ ...entry, name: option.long ?? option.flags })];
    });
    return all.length === 0 ? "" : `${label}: ${all.join(", ")}.\n`;
  }

  function sectionOf(command: Command): string {
    const options = optionsOf(command);
    const alias = command.alias() === undefined ? "" : ` Also ${code(command.alias())}.`;
    const own = options.filter((option) => !shared.has(keyOf(option)));
    const { required = [], optional = [] } = Object.groupBy(options, ({ mandatory }) =>
      mandatory ? "required" : "optional",
    );
    const parts = [
      `### ${code(usageOf(command))}\n\n${command.description()}.${alias}\n`,
      links("**Required**", required),
      entryList(own.map((option) => optionEntry(pathOf(command), option))),
      links("Shared options", optional),
    ];
    return parts.filter((part) => part !== "").join("\n");
  }

  const intro = "Each command links to those that it takes.";
  return {
    sectionOf,
    sharedOptions: `## Shared options\n\n${intro}\n\n${entryList([...shared.values()])}`,
  };
}
