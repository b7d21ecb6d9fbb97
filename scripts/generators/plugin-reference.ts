// docs/reference/kubectl-timecoin.md: the commands of the kubectl plugin, from its own command tree.

import { kubectlOf } from "@timecoin/operator/internal/plugin/kubectl";
import { createPlugin } from "@timecoin/operator/internal/plugin/program";
import { sections } from "./cli-reference.ts";
import { code, pageHead, table } from "./markdown.ts";

const INTRO = `[The guide](../operations/plugin.md) says how to install it. The exit code is 0 for success, 1 for an
[error](errors.md#plugin), and 2 for a wrong command line. \`chaos run\` has [its own](../chaos/faults.md#what-the-verdict-means).
`;

export function pluginReference(): string {
  const program = createPlugin({ connect: kubectlOf, out: () => undefined, err: () => undefined });
  const options = program.options.map(({ flags, description }) => [code(flags), description]);
  return [
    pageHead(program.name(), "operator/src/plugin/program.ts", INTRO),
    `${table(["option of all commands", "meaning"], options)}\n`,
    "## Commands\n",
    ...program.commands.flatMap((command) => sections(command, program.name())),
  ].join("\n");
}
