/**
 * `consortium admit` on a chain that admits by vote. Every party runs it. The entry replaces this party's approvals of
 * the same party's candidates, so the shares that it prints are the most that this party has agreed to.
 */
import { nodeIdIn, type PartyEntry } from "@timecoin/protocol/consortium/party-entry";
import { firstFaults } from "@timecoin/protocol/types/errors";
import { MAX_VOTE_ENTRIES } from "../../api/votes-spec.ts";
import { PluginError } from "../errors.ts";
import { admissionText } from "../member-votes.ts";
import type { Output } from "../output.ts";
import { largeShares, nodeIdOfKey, sharesLine, sharesOf } from "../shares.ts";
import type { View } from "../view.ts";
import { candidacyOf } from "./candidates.ts";
import {
  type AdmitOptions,
  invitationOf,
  partnersWith,
  refuseExisting,
  treasuryOf,
  written,
} from "./invite.ts";
import { cast, type VoteOptions, votersOf } from "./vote-change.ts";

const usage = (message: string): PluginError => new PluginError("PLUGIN_USAGE", message);

function approvalOf(view: View, entry: PartyEntry, { replace, admissionKey }: AdmitOptions) {
  if (admissionKey !== undefined)
    throw usage("this chain admits by vote, so no key signs an admission: omit --admission-key");
  const { party } = entry;
  const after = new Map(votersOf(view));
  const { candidates, outdated, others } = candidacyOf(view.network, entry);
  if (outdated.length > 0 && replace !== true)
    throw usage(
      `this party approves ${firstFaults(outdated.map(admissionText)).join(" and ")}, and the entry lacks these keys. Anyone can write an entry in the name of ${party}. If ${party} confirms this one, add --replace`,
    );
  const admit = [...others, ...candidates];
  if (admit.length > MAX_VOTE_ENTRIES)
    throw usage(
      `spec.votes.admit would have ${admit.length} entries, and holds at most ${MAX_VOTE_ENTRIES}: remove those that are done`,
    );
  // The entry may also claim validators that were not listed under any partner.
  const claimed = entry.peers.map(nodeIdIn).filter((id) => after.has(id));
  for (const id of [...claimed, ...entry.validators.map(nodeIdOfKey)]) after.set(id, party);
  const shares = sharesOf(after);
  const report = [
    ...outdated.map((each) => `no longer approves ${admissionText(each)}`),
    ...candidates.map((each) => `approves ${admissionText(each)}`),
    candidates.length === 0 ? "every validator of the entry votes already" : sharesLine(shares),
  ];
  const risks = candidates.length === 0 ? [] : largeShares(shares, party);
  return { admit, candidates, shares, report, risks };
}

export async function admitByVote(
  view: View,
  entry: PartyEntry,
  options: AdmitOptions & VoteOptions,
): Promise<Output> {
  const { party } = entry;
  const { partners, change, report: ofPartner } = partnersWith(view, entry, options);
  const { admit, candidates, shares, report, risks } = approvalOf(view, entry, options);
  const isMember = [...votersOf(view).values()].includes(party);
  const invites = !isMember && options.dryRun === undefined;
  if (invites) refuseExisting(options.out);
  const invitation = invites ? await invitationOf(view, partners) : undefined;
  const vote = {
    spec: { consortium: { partners }, votes: { admit } },
    report: [...ofPartner, ...report],
    risks,
    done: `${party} is a partner, and this party approves its validators`,
  };
  const lines = await cast(view, vote, options);
  const treasury = treasuryOf(entry);
  const value = { approved: candidates, shares, warnings: risks, treasury, change };
  if (options.dryRun) return { value, lines };
  const sent = invitation && written(invitation, options.out);
  return {
    value: { ...sent?.value, ...value },
    lines: [
      ...lines,
      `its treasury ${treasury} pays the bonds and fees`,
      ...(sent?.lines ?? [`${party} has a validator already, so it needs no invitation`]),
    ],
  };
}
