/** The command lines that found a chain. */
import {
  type AssembleOptions,
  addAssemble,
  readPartyEntry,
  writeFounding,
} from "@timecoin/runtime/founding-commands";
import type { Command } from "commander";
import type { ConsortiumTools } from "./consortium-command.ts";

export function addFoundingCommands(consortium: Command, { print }: ConsortiumTools): void {
  addAssemble(consortium).action((files: readonly string[], given: AssembleOptions) =>
    print(writeFounding(files.map(readPartyEntry), given, Date.now())),
  );
}
