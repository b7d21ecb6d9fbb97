/**
 * The roster: the network's current validators, stored as an annotation of the genesis. There it lasts as long as the
 * chain's data, whatever happens to the TimeCoinNetwork and its pods (docs/design/rollouts.md#scaling).
 */
import { z } from "zod";
import type { GenesisValidatorFacts, Roster } from "../context.ts";
import { type Member, namedGroupOf, validatorNamed } from "../names.ts";

/** About 15 KB of the 256 KB that an object's annotations may have. */
export const MAX_FORMER = 100;

const EntrySchema = z.object({
  name: z.string().regex(/^[a-z][a-z0-9]*-\d{1,6}$/),
  publicKey: z.string().regex(/^[0-9a-f]{64}$/),
  nodeID: z.string().regex(/^[0-9a-f]{40}$/),
  keyNumber: z.int().min(2).optional(),
  group: z.string().max(12).optional(),
  isGuest: z.literal(true).optional(),
});

const RosterSchema = z.object({
  nextNumber: z.int().min(0),
  validators: z.array(EntrySchema).min(1),
  former: z.array(EntrySchema).optional(),
});

/** The roster before any validator has joined or left. */
export function firstRoster(validators: readonly GenesisValidatorFacts[]): Roster {
  // An external genesis may use other names.
  const numbers = validators.map(({ name }) => validatorNamed(name).index).filter(Number.isInteger);
  return { nextNumber: Math.max(-1, ...numbers) + 1, validators };
}

/** Undefined if the annotation is absent or invalid. */
export function parseRoster(text: string | undefined): Roster | undefined {
  if (text === undefined) return undefined;
  try {
    const parsed = RosterSchema.safeParse(JSON.parse(text));
    return parsed.success ? parsed.data : undefined;
  } catch {
    return undefined; // edited by hand
  }
}

export const formatRoster = (roster: Roster): string => JSON.stringify(roster);

/** Records the groups of `members`; undefined if none has a group to record. */
export function withGroups(roster: Roster, members: readonly Member[]): Roster | undefined {
  const groups = new Map(members.map((member) => [member.name, namedGroupOf(member)]));
  const validators = roster.validators.map((each) => ({ ...each, group: groups.get(each.name) }));
  return validators.some(({ group }) => group !== undefined)
    ? { ...roster, validators }
    : undefined;
}

/** Adds a validator, and reserves its number permanently. */
export const withJoined = (roster: Roster, validator: GenesisValidatorFacts): Roster => ({
  ...roster,
  nextNumber: Math.max(roster.nextNumber, validatorNamed(validator.name).index + 1),
  validators: [...roster.validators, validator],
});

/** Replaces the entry of the validator with this name. */
export const withKey = (roster: Roster, validator: GenesisValidatorFacts): Roster => ({
  ...roster,
  validators: roster.validators.map((each) => (each.name === validator.name ? validator : each)),
});

export function withoutMember(roster: Roster, name: string): Roster {
  const { nextNumber, validators, former = [] } = roster;
  return {
    nextNumber,
    validators: validators.filter((each) => each.name !== name),
    former: [...validators.filter((each) => each.name === name), ...former].slice(0, MAX_FORMER),
  };
}

/** Makes former validators members again, in the order of their numbers. */
export function withRecalled(roster: Roster, recalled: readonly GenesisValidatorFacts[]): Roster {
  const numberOf = ({ name }: GenesisValidatorFacts) => validatorNamed(name).index;
  return {
    ...roster,
    validators: [...roster.validators, ...recalled].toSorted((a, b) => numberOf(a) - numberOf(b)),
    former: roster.former?.filter(({ name }) => recalled.every((each) => each.name !== name)),
  };
}
