// One command-line flag per configuration key: --rpc-port sets rpc.port. A value stays text until
// load.ts parses it, so that an error can name the flag.

import { CONFIG_LEAVES, type ConfigLeaf } from "@timecoin/runtime/daemon/config-leaves";
import { type Command, Option } from "commander";

/**
 * Adds every configuration flag. --help lists only those with a short name: all would take 50
 * lines.
 */
export function addConfigFlags(command: Command): Command {
  for (const leaf of CONFIG_LEAVES) {
    const placeholder = leaf.kind === "list" ? "<items,...>" : `<${leaf.kind}>`;
    const option =
      leaf.kind === "boolean"
        ? new Option(`${leaf.flag} [boolean]`, leaf.description).preset("true")
        : new Option(`${leaf.flag} ${placeholder}`, leaf.description);
    command.addOption(option.hideHelp(!leaf.inHelp));
  }
  return command;
}

/** The configuration flags given to `command`, for loadConfig. */
export function configFlagsOf(command: Command): ReadonlyMap<ConfigLeaf, string> {
  const options = command.opts<Record<string, unknown>>();
  const given = new Map<ConfigLeaf, string>();
  for (const leaf of CONFIG_LEAVES) {
    const value = options[new Option(`${leaf.flag} <value>`).attributeName()];
    if (typeof value === "string") given.set(leaf, value);
  }
  return given;
}
