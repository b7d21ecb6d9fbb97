/** The command lines that change the parties of a running chain: `admit`, `add-partner`, `invite`, `join`, `vote-out`, `revoke`. */
import type { PartyEntry } from "@timecoin/protocol/consortium/party-entry";
import { readPartyEntry } from "@timecoin/runtime/founding-commands";
import { type Command, Option } from "commander";
import type { Target } from "../kubectl.ts";
import { type View, viewOf } from "../view.ts";
import { admitByVote } from "./admit-by-vote.ts";
import { admitsByVote } from "./candidates.ts";
import type { ConsortiumTools } from "./consortium-tools.ts";
import { type AdmitOptions, addPartner, admitByKey, invite } from "./invite.ts";
import { type JoinOptions, join } from "./join.ts";
import type { VoteOptions } from "./vote-change.ts";
import { revoke, voteOut } from "./vote-out.ts";

type Given = AdmitOptions & Target;

const outOption = (): Option =>
  new Option("--out <file>", "a new file for the invitation").default("invitation.json");

const manifestsOption = (): Option =>
  new Option("--manifests <directory>", "write the change there, and change nothing");

const dryRunOption = (): Option =>
  new Option("--dry-run", "only check, and show the change").conflicts("manifests");

const yesOption = (): Option =>
  new Option("--yes", "do not ask before a risky vote, such as one that gives a party a third");

const admit = (view: View, entry: PartyEntry, options: AdmitOptions & VoteOptions) =>
  admitsByVote(view.network) ? admitByVote(view, entry, options) : admitByKey(view, entry, options);

function addPartnerCommands(
  consortium: Command,
  { connect, print, dialog }: ConsortiumTools,
): void {
  const admitting = consortium
    .command("admit <network> <entry>")
    .description(
      "approve the validators of an entry, or admit them with the admission key; list its party as a partner, and invite it",
    )
    .option(
      "--admission-key <file>",
      "the chain's admission key, unless it admits by vote; defaults to the treasury's Secret",
    )
    .addOption(outOption())
    .addOption(yesOption());
  const adding = consortium
    .command("add-partner <network> <entry>")
    .description("list the party of an entry as a partner, or update its nodes; approves nothing");
  for (const [command, run] of [
    [admitting, admit],
    [adding, addPartner],
  ] as const) {
    command
      .option("--replace", "also if the entry moves or drops a node of the partner of that name")
      .addOption(dryRunOption())
      .addOption(manifestsOption())
      .action(async (network: string, file: string) => {
        const given = { ...command.optsWithGlobals<Given>(), dialog };
        const entry = readPartyEntry(file);
        print(await run(await viewOf(connect(given), network), entry, given));
      });
  }
}

function addVoteCommands(consortium: Command, { connect, print, dialog }: ConsortiumTools): void {
  const removing = consortium
    .command("vote-out <network> <party-or-node-id>")
    .description("approve the removal of all validators of a partner, or of one validator")
    .addOption(yesOption());
  const revoking = consortium
    .command("revoke <network> <party-or-node-id>")
    .description("take back this party's approvals of admissions and removals of a party or node");
  for (const [command, run] of [
    [removing, voteOut],
    [revoking, revoke],
  ] as const) {
    command
      .addOption(dryRunOption())
      .addOption(manifestsOption())
      .action(async (network: string, subject: string) => {
        const given = { ...command.optsWithGlobals<Given>(), dialog };
        print(await run(await viewOf(connect(given), network), subject, given));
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
  addVoteCommands(consortium, tools);
}
