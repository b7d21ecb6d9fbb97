/** The command group `consortium`, for a chain whose validators several parties run (docs/design/parties.md). */
import type { Command } from "commander";
import type { ConsortiumTools } from "./consortium-tools.ts";
import { addFoundingCommands } from "./founding-commands.ts";
import { addMembershipCommands } from "./membership-commands.ts";

export function addConsortium(program: Command, tools: ConsortiumTools): void {
  const consortium = program.command("consortium").description("share a chain with other parties");
  addFoundingCommands(consortium, tools);
  addMembershipCommands(consortium, tools);
}
