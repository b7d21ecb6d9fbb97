/** The command lines that found a chain: `entry`, `assemble` and `accept`. */
import { formatPartyEntry } from "@timecoin/protocol/consortium/party-entry";
import { msOfSeconds, secondsOption } from "@timecoin/runtime/duration-option";
import {
  type AssembleOptions,
  addAssemble,
  admittedByOption,
  PUBLIC_FILE_MODE,
  readPartyEntry,
  stateOption,
  writeFounding,
} from "@timecoin/runtime/founding-commands";
import { writeNewFile } from "@timecoin/runtime/local-files";
import { type Command, Option } from "commander";
import type { Target } from "../kubectl.ts";
import { type AcceptOptions, accept } from "./accept.ts";
import type { ConsortiumTools } from "./consortium-tools.ts";
import { publishedEntry } from "./published-entry.ts";

interface WaitOptions extends Target {
  /** In seconds. */
  readonly timeout: number;
}

const timeoutOption = (): Option =>
  new Option("--timeout <duration>", "seconds to wait for the network's entry")
    .argParser(secondsOption(0, 3_600))
    .default(120, "2m");

function addEntry(consortium: Command, { connect, print }: ConsortiumTools): void {
  const command = consortium
    .command("entry <network>")
    .description("wait for this party's entry, and print it; it holds no secret")
    .option("--out <file>", "write it to a new file")
    .addOption(timeoutOption());
  command.action(async (network: string) => {
    const { out, timeout, ...target } = command.optsWithGlobals<WaitOptions & { out?: string }>();
    const { entry } = await publishedEntry(connect(target), network, msOfSeconds(timeout));
    const text = formatPartyEntry(entry);
    if (out === undefined) return print({ value: entry, lines: text.trimEnd().split("\n") });
    writeNewFile(out, text, PUBLIC_FILE_MODE);
    return print({ value: { file: out }, lines: [`wrote ${out}`] });
  });
}

function addClusterAssemble(consortium: Command, { connect, print }: ConsortiumTools): void {
  const command = addAssemble(consortium)
    .option("--network <name>", "add the entry of this network; without it, no cluster is needed")
    .addOption(timeoutOption());
  command.action(async (files: readonly string[]) => {
    const given = command.optsWithGlobals<AssembleOptions & WaitOptions & { network?: string }>();
    const entries = files.map(readPartyEntry);
    if (given.network !== undefined) {
      const own = await publishedEntry(connect(given), given.network, msOfSeconds(given.timeout));
      entries.push(own.entry);
    }
    print(writeFounding(entries, given, Date.now()));
  });
}

function addAccept(consortium: Command, { connect, print }: ConsortiumTools): void {
  const command = consortium
    .command("accept <network> <founding>")
    .description(
      "check that a founding file has this party's entry, show its terms, and start with it",
    )
    .addOption(admittedByOption())
    .addOption(stateOption())
    .addOption(new Option("--dry-run", "only check, and show the terms").conflicts("manifests"))
    .option(
      "--restored",
      "accept although this party has other claims than the founding names; only if the chain already runs",
    )
    .option("--manifests <directory>", "write a ConfigMap and a patch there, and change nothing")
    .option(
      "--entry <file>",
      "this party's entry, in place of the published one; with --manifests, no cluster is needed",
    )
    .addOption(timeoutOption());
  command.action(async (name: string, file: string) => {
    const given = command.optsWithGlobals<Omit<AcceptOptions, "timeoutMs"> & WaitOptions>();
    const options = { ...given, timeoutMs: msOfSeconds(given.timeout) };
    print(await accept(connect(given), { name, file }, options));
  });
}

export function addFoundingCommands(consortium: Command, tools: ConsortiumTools): void {
  addEntry(consortium, tools);
  addClusterAssemble(consortium, tools);
  addAccept(consortium, tools);
}
