/** The command group `consortium`, for a chain whose validators several parties run (docs/adr/0094). */
import type { Command } from "commander";
import type { Kubectl, Target } from "../kubectl.ts";
import type { Output } from "../output.ts";
import { addFoundingCommands } from "./founding-commands.ts";

export interface ConsortiumTools {
  readonly connect: (target: Target) => Kubectl;
  readonly print: (output: Output) => void;
}

export function addConsortium(program: Command, tools: ConsortiumTools): void {
  const consortium = program.command("consortium").description("share a chain with other parties");
  addFoundingCommands(consortium, tools);
}
