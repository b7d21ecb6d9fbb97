/**
 * The network's validators, as a backup in a bucket carries them. The genesis alone does not say who has joined, left
 * or changed its key since. It has only public keys. Nobody signs it, so a validator starts only if its Secret agrees.
 *
 * The members' image is a second record inside it, with its own version. The plugin and the operator of 0.3.0 skip that
 * record, but would refuse the backup if the list had another version.
 */
import { z } from "zod";
import type { TimeCoinNetwork } from "../../api/network.ts";
import type { GenesisFacts } from "../context.ts";
import { firstRoster, formatRoster, parseRoster } from "../membership/roster.ts";
import { imageOf } from "../upgrade/member-image.ts";

const TYPE = "timecoin/members/1";
const IMAGE_TYPE = "timecoin/members-image/1";

const SavedSchema = z.object({
  type: z.literal(TYPE),
  roster: z.unknown(),
  firstMembers: z.unknown().optional(),
  image: z.object({ type: z.literal(IMAGE_TYPE), name: z.string() }).optional(),
});

/** Without a network, it names no image. During an upgrade, it names the old image. */
export const formatSavedMembers = (
  { roster, firstMembers }: GenesisFacts,
  network?: Pick<TimeCoinNetwork, "spec" | "status">,
): string =>
  JSON.stringify({
    type: TYPE,
    // No restore of this backup undoes an earlier exit.
    roster: { ...roster, former: undefined },
    firstMembers: firstMembers && firstRoster(firstMembers),
    image: network && { type: IMAGE_TYPE, name: imageOf(network, "backup") },
  });

export interface SavedMembers {
  readonly rosterText: string;
  readonly firstMembers: GenesisFacts["firstMembers"];
  readonly image: string | undefined;
}

/** Undefined if the text is damaged, or has a later format. */
export function parseSavedMembers(text: string): SavedMembers | undefined {
  let saved: z.output<typeof SavedSchema>;
  try {
    saved = SavedSchema.parse(JSON.parse(text));
  } catch {
    return undefined;
  }
  const [roster, first] = [saved.roster, saved.firstMembers].map((each) =>
    parseRoster(JSON.stringify(each)),
  );
  if (roster === undefined || (saved.firstMembers !== undefined && first === undefined))
    return undefined;
  return {
    rosterText: formatRoster(roster),
    firstMembers: first?.validators,
    image: saved.image?.name,
  };
}
