// The sections of a page of commands. An option that several commands have is listed once, and they link to it.
// A command that has all options of a group links to the group instead.

import type { Command, Option } from "commander";
import { anchorOf, code, countWords, type Entry, entryList, linkTo } from "./markdown.ts";

/** With fewer commands, repeating an option costs the reader less than a link. */
const MIN_COMMANDS = 3;

/** An option with a description of this length is shared by two commands already. */
const MIN_LONG_WORDS = 12;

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

/** Optional options that commands take together, by the title of their section. */
export type OptionGroups = Readonly<Record<string, readonly string[]>>;

type OptionsOf = (command: Command) => readonly Option[];

/** The entries of the options that are listed once, by `keyOf`. */
function findShared(commands: readonly Command[], optionsOf: OptionsOf): Map<string, Entry> {
  const shared = new Map<string, Entry>();
  const uses = Map.groupBy(commands.flatMap(optionsOf), keyOf);
  for (const [key, [option, ...others]] of uses) {
    if (option === undefined) continue;
    const minCommands = countWords(option.description) < MIN_LONG_WORDS ? MIN_COMMANDS : 2;
    if (others.length + 1 < minCommands) continue;
    const entry = optionEntry("option", option);
    // The same option may have another meaning in another group of commands.
    const first = commands.find((command) => optionsOf(command).includes(option));
    const isTaken = [...shared.values()].some(({ anchor }) => anchor === entry.anchor);
    shared.set(key, isTaken && first ? optionEntry(`option ${pathOf(first)}`, option) : entry);
  }
  return shared;
}

interface Group {
  readonly title: string;
  readonly keys: readonly string[];
}

/** A flag may have several meanings. A group has those of the first command that takes all of its flags. */
function resolveGroups(groups: OptionGroups, candidates: readonly (readonly Option[])[]): Group[] {
  return Object.entries(groups).map(([title, flags]) => {
    const options = candidates
      .map((all) => all.filter(({ long = "" }) => flags.includes(long)))
      .find((found) => found.length === flags.length);
    if (options === undefined) throw new Error(`no commands share all of the ${title}`);
    return { title, keys: options.map(keyOf) };
  });
}

const linkList = (label: string, links: readonly string[]): string =>
  links.length === 0 ? "" : `${label}: ${links.join(", ")}.\n`;

/** `optionsOf` selects the options that the page shows. */
export function commandSections(
  commands: readonly Command[],
  optionGroups: OptionGroups = {},
  optionsOf: OptionsOf = (command) => command.options,
): CommandSections {
  const shared = findShared(commands, optionsOf);
  const sharedOf = (command: Command, isRequired: boolean): Option[] =>
    optionsOf(command).filter((one) => one.mandatory === isRequired && shared.has(keyOf(one)));
  const groups = resolveGroups(
    optionGroups,
    commands.map((command) => sharedOf(command, false)),
  );

  function linksTo(options: readonly Option[]): string[] {
    const taken = groups.filter(({ keys }) =>
      keys.every((key) => options.some((option) => keyOf(option) === key)),
    );
    const singles = options.flatMap((option) => {
      const entry = shared.get(keyOf(option));
      if (entry === undefined || taken.some(({ keys }) => keys.includes(keyOf(option)))) return [];
      return [linkTo({ ...entry, name: option.long ?? option.flags })];
    });
    return [...taken.map(({ title }) => `[${title}](#${anchorOf(title)})`), ...singles];
  }

  function sectionOf(command: Command): string {
    const alias = command.alias() === undefined ? "" : ` Also ${code(command.alias())}.`;
    const own = optionsOf(command).filter((option) => !shared.has(keyOf(option)));
    const parts = [
      `### ${code(usageOf(command))}\n\n${command.description()}.${alias}\n`,
      linkList("**Required**", linksTo(sharedOf(command, true))),
      entryList(own.map((option) => optionEntry(pathOf(command), option))),
      linkList("Shared", linksTo(sharedOf(command, false))),
    ];
    return parts.filter((part) => part !== "").join("\n");
  }

  return { sectionOf, sharedOptions: sharedSection(shared, groups) };
}

function sharedSection(shared: ReadonlyMap<string, Entry>, groups: readonly Group[]): string {
  const list = (keys: readonly string[]) => entryList(keys.flatMap((key) => shared.get(key) ?? []));
  const singles = [...shared.keys()].filter(
    (key) => !groups.some(({ keys }) => keys.includes(key)),
  );
  return [
    "## Shared options\n\nEach command links to those that it takes.\n",
    list(singles),
    ...groups.map(({ title, keys }) => `### ${title}\n\n${list(keys)}`),
  ].join("\n");
}
