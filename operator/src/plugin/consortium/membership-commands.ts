/** The command lines with which a party joins a running chain: `admit`, `add-partner`, `invite` and `join`. */
import { readPartyEntry } from "@timecoin/runtime/founding-commands";
import { type Command, Option } from "commander";
import type { Target } from "../kubectl.ts";
import { viewOf } from "../view.ts";
import type { ConsortiumTools } from "./consortium-tools.ts";
import { type AdmitOptions, addPartner, admit, invite } from "./invite.ts";
import { type JoinOptions, join } from "./join.ts";

type Given = AdmitOptions & Target;

const outOption = (): Option =>
  new Option("--out <file>", "a new file for the invitation").default("invitation.json");

const manifestsOption = (): Option =>
  new Option("--manifests <directory>", "write the change there, and change nothing");

function addPartnerCommands(consortium: Command, { connect, print }: ConsortiumTools): void {
  const admitting = consortium
    .command("admit <network> <entry>")
    .description("admit the validators of an entry, list its party as a partner, and invite it")
    .option(
      "--admission-key <file>",
      "the chain's admission key; defaults to the treasury's Secret",
    )
    .addOption(outOption());
  const adding = consortium
    .command("add-partner <network> <entry>")
    .description("list the party of an entry as a partner, or update its nodes");
  for (const [command, run] of [
    [admitting, admit],
    [adding, addPartner],
  ] as const) {
    command
      .option("--replace", "also if the entry moves or drops a node of the partner of that name")
      .addOption(manifestsOption())
      .action(async (network: string, file: string) => {
        const given = command.optsWithGlobals<Given>();
        const entry = readPartyEntry(file);
        print(await run(await viewOf(connect(given), network), entry, given));
      });
  }
}

export function addMembershipCommands(consortium: Command, tools: ConsortiumTools): void {
  const { connect, print } = tools;
  addPartnerCommands(consortium, tools);
  const inviting = consortium
    .command("invite <network>")
    .description("write the genesis, the parties and a recent trusted block; admits nobody")
    .addOption(outOption());
  inviting.action(async (network: string) => {
    const given = inviting.optsWithGlobals<Given>();
    print(await invite(await viewOf(connect(given), network), given.out));
  });
  const joining = consortium
    .command("join <network> <invitation>")
    .description("join the chain of an invitation, or take its admissions for later validators")
    .addOption(new Option("--dry-run", "only check, and show the terms").conflicts("manifests"))
    .addOption(manifestsOption());
  joining.action(async (name: string, file: string) => {
    const given = joining.optsWithGlobals<JoinOptions & Target>();
    print(await join(connect(given), { name, file }, given));
  });
}
