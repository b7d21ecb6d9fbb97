/**
 * The network's validators, as a backup in a bucket carries them. The genesis alone does not say who has joined, left
 * or changed its key since. It has only public keys. Nobody signs it, so a validator starts only if its Secret agrees.
 */
import { z } from "zod";
import type { GenesisFacts } from "../context.ts";
import { firstRoster, formatRoster, parseRoster } from "../membership/roster.ts";

const TYPE = "timecoin/members/1";

const SavedSchema = z.object({
  type: z.literal(TYPE),
  roster: z.unknown(),
  firstMembers: z.unknown().optional(),
});

export const formatSavedMembers = ({ roster, firstMembers }: GenesisFacts): string =>
  JSON.stringify({ type: TYPE, roster, firstMembers: firstMembers && firstRoster(firstMembers) });

export interface SavedMembers {
  readonly rosterText: string;
  readonly firstMembers: GenesisFacts["firstMembers"];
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
  return { rosterText: formatRoster(roster), firstMembers: first?.validators };
}
