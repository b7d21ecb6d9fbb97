/**
 * The roster: which validators are members of the network now, as an annotation of its genesis. There it lives as
 * long as the data of the chain, whatever happens to the network's object and its pods (docs/adr/0038).
 */
import { z } from "zod";
import type { GenesisValidatorFacts, Roster } from "./context.ts";
import { type Member, namedGroupOf, validatorNamed } from "./names.ts";

const RosterSchema = z.object({
  nextNumber: z.int().min(0),
  validators: z
    .array(
      z.object({
        name: z.string().regex(/^[a-z][a-z0-9]*-\d{1,6}$/),
        publicKey: z.string().regex(/^[0-9a-f]{64}$/),
        nodeID: z.string().regex(/^[0-9a-f]{40}$/),
        keyNumber: z.int().min(2).optional(),
        group: z.string().max(12).optional(),
        isGuest: z.literal(true).optional(),
      }),
    )
    .min(1),
});

/** The members of a chain that nobody has joined or left. */
export function firstRoster(validators: readonly GenesisValidatorFacts[]): Roster {
  // A genesis that somebody else made may have other names.
  const numbers = validators.map(({ name }) => validatorNamed(name).index).filter(Number.isInteger);
  return { nextNumber: Math.max(-1, ...numbers) + 1, validators };
}

/** The annotation's roster; undefined where it holds none. */
export function parseRoster(text: string | undefined): Roster | undefined {
  if (text === undefined) return undefined;
  try {
    const parsed = RosterSchema.safeParse(JSON.parse(text));
    return parsed.success ? parsed.data : undefined;
  } catch {
    return undefined; // somebody has edited it
  }
}

export const formatRoster = (roster: Roster): string => JSON.stringify(roster);

/** With the groups of these members; undefined where none has a group to note. */
export function withGroups(roster: Roster, members: readonly Member[]): Roster | undefined {
  const groups = new Map(members.map((member) => [member.name, namedGroupOf(member)]));
  const validators = roster.validators.map((each) => ({ ...each, group: groups.get(each.name) }));
  return validators.some(({ group }) => group !== undefined)
    ? { ...roster, validators }
    : undefined;
}

/** With one more validator, whose number is taken from now on. */
export const withJoined = (roster: Roster, validator: GenesisValidatorFacts): Roster => ({
  nextNumber: Math.max(roster.nextNumber, validatorNamed(validator.name).index + 1),
  validators: [...roster.validators, validator],
});

/** With another key for the validator of this name. */
export const withKey = (roster: Roster, validator: GenesisValidatorFacts): Roster => ({
  ...roster,
  validators: roster.validators.map((each) => (each.name === validator.name ? validator : each)),
});

export const withoutMember = ({ nextNumber, validators }: Roster, name: string): Roster => ({
  nextNumber,
  validators: validators.filter((validator) => validator.name !== name),
});
