// The entry point of `npm run sim` (options: command/cli-options.ts; with --table: timed/command.ts). Modules are
// imported dynamically, because a bug must be planted, or a bound raised, before the product's modules are loaded.

import { parseArgs } from "node:util";
import { plantNamed } from "./planted/plant.ts";

const args = process.argv.slice(2);
const { plant } = parseArgs({ args, options: { plant: { type: "string" } }, strict: false }).values;
plantNamed(typeof plant === "string" ? plant : undefined);
const { asksForTable, timedCommand } = await import("./timed/command.ts");
if (asksForTable(args)) process.exitCode = await timedCommand(args, console);
else process.exitCode = await (await import("./command/cli.ts")).simCli(args, console);
