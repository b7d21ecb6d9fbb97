// A founding: the parties' entries, and the genesis that is assembled from them (docs/design/parties.md#founding). The
// genesis holds exactly the validators and allocations of the entries, and its nonce is their hash. So parties with the
// same genesis hash have the same entries, and the assembler needs no trust. No entry lists an inherited state, so each
// party compares that with its own (acceptance.ts).

import * as z from "zod";
import { DOMAINS } from "../codec/domains.ts";
import { toHex } from "../codec/hex.ts";
import { sha256 } from "../crypto/hash.ts";
import type { PossessionCheck } from "../crypto/pure-keys.ts";
import {
  formatGenesis,
  type Genesis,
  type GenesisFile,
  parametersFor,
  parseGenesis,
} from "../genesis.ts";
import { faultsOf, ok, type Result } from "../types/errors.ts";
import { MIN_SILENT_BLOCKS } from "../types/limits.ts";
import { ADMISSION_BY_VOTE, MEMBER_VOTES_RULES } from "../types/member-votes.ts";
import { STORED_FORMATS, whyOtherVersion } from "../types/stored-formats.ts";
import { plainHex, shortened } from "../types/user-text.ts";
import { differenceOf, holdingsOf } from "./difference.ts";
import {
  ANYONE,
  BY_VOTE,
  jsonOf,
  nodeIdIn,
  nodesOf,
  type PartyEntry,
  parsePartyEntry,
  refusal,
  typeOf,
  unionOf,
  VOTE,
} from "./party-entry.ts";

export interface Founding {
  /** Ordered by name. */
  readonly parties: readonly PartyEntry[];
  readonly genesis: Genesis;
}

type Refusable<T> = Result<T, "FOUNDING_REFUSED">;

export const refused = (reason: string) => refusal("FOUNDING_REFUSED", reason);

/** A party and its partners. */
const MAX_PARTIES = 33;
/** The newest rules of the first release that assembles a genesis. */
export const FIRST_RULES = 2;
const DAY_MS = 86_400_000;

/** What the assembler chooses. The rest of the genesis follows from the entries. */
export interface FoundingChoices {
  /** A party's name, a public key, "vote" or "anyone". */
  readonly admittedBy: string;
  readonly timeMs: number;
  /** Defaults to the newest. Every party's node must support it. */
  readonly rulesVersion?: number | undefined;
  /** Defaults to the empty blocks of a day. With 0, no validator is removed for its silence. */
  readonly maxSilentBlocks?: number | undefined;
  readonly emptyBlockIntervalMs?: number | undefined;
  readonly minBlockMs?: number | undefined;
  /** The coins and markers of an earlier chain. */
  readonly state?: GenesisFile["state"];
}

const byName = (entries: readonly PartyEntry[]): readonly PartyEntry[] =>
  entries.toSorted((a, b) => (a.party < b.party ? -1 : Number(a.party > b.party)));

/** The bytes that the nonce commits to. Each entry has its fields in the order of its schema. */
export const formatParties = (parties: readonly PartyEntry[]): string => JSON.stringify(parties);

const nonceOf = (parties: readonly PartyEntry[]): string =>
  toHex(sha256(DOMAINS.founding, new TextEncoder().encode(formatParties(parties))));

/** Why these entries, each valid by itself, cannot found one chain. */
function conflictOf(parties: readonly PartyEntry[]): string | undefined {
  const [first] = parties;
  if (first === undefined || parties.length < 2 || parties.length > MAX_PARTIES)
    return `a chain is founded by 2 to ${MAX_PARTIES} parties, and the entries are of ${parties.length}`;
  const holders = new Map<string, string>();
  for (const [i, entry] of parties.entries()) {
    const { party } = entry;
    if (parties[i - 1]?.party === party) return `two entries are of party ${party}`;
    const field = (["chainId", "profile"] as const).find((name) => entry[name] !== first[name]);
    if (field !== undefined)
      return `${party} has the ${field} ${entry[field]}, and ${first.party} has ${first[field]}`;
    const keys = entry.validators.flatMap(({ publicKey, nodeKey }) => [publicKey, nodeKey]);
    const ids = nodesOf(entry).map((node) => `node ${nodeIdIn(node)}`);
    for (const held of [...keys.map((key) => `the key ${key}`), ...ids]) {
      const other = holders.get(held);
      if (other !== undefined) return `${other} and ${party} both list ${held}`;
      holders.set(held, party);
    }
  }
  return undefined;
}

/** The key that `admittedBy` names, as hex, or "anyone". A party that is named "vote" comes before the vote. */
export function admissionKeyNamed(
  parties: readonly PartyEntry[],
  admittedBy: string,
): Refusable<string> {
  const name = admittedBy.trim().toLowerCase();
  if (name === ANYONE || /^[0-9a-f]{64}$/.test(plainHex(name))) return ok(plainHex(name));
  const entry = parties.find(({ party }) => party === name);
  if (entry !== undefined) return ok(entry.admissionKey);
  if (name === VOTE || name === BY_VOTE) return ok(ADMISSION_BY_VOTE);
  const names = parties.map(({ party }) => party).join(", ");
  return refused(
    `"${shortened(admittedBy, 80)}" cannot admit validators: name ${VOTE}, one of the parties (${names}), a public key of 64 hex digits, or ${ANYONE}`,
  );
}

/** The parameters that differ from the defaults of a genesis. The tolerated faults can leave the validator set. */
export function foundingParameters(
  validators: number,
  choices: Omit<FoundingChoices, "admittedBy" | "timeMs">,
): NonNullable<GenesisFile["parameters"]> {
  const { emptyBlockIntervalMs = 1_000, minBlockMs } = choices;
  const blocksOfDay = Math.max(MIN_SILENT_BLOCKS, Math.round(DAY_MS / emptyBlockIntervalMs));
  const usual = parametersFor(validators);
  return {
    ...usual,
    rulesVersion: choices.rulesVersion ?? usual.rulesVersion,
    emptyBlockIntervalMs,
    minBlockMs,
    minValidators: Math.min(4, validators - Math.floor((validators - 1) / 3)),
    maxSilentBlocks: choices.maxSilentBlocks ?? blocksOfDay,
  };
}

/** For keys whose proofs are verified elsewhere. */
const VERIFIED: PossessionCheck = () => true;

/** `entries` are results of parsePartyEntry, in any order. */
export function assemble(
  entries: readonly PartyEntry[],
  choices: FoundingChoices,
): Refusable<Founding> {
  const parties = byName(entries);
  const conflict = conflictOf(parties);
  if (conflict !== undefined) return refused(conflict);
  const key = admissionKeyNamed(parties, choices.admittedBy);
  if (!key.ok) return key;
  const { rulesVersion = MEMBER_VOTES_RULES } = choices;
  if (rulesVersion < FIRST_RULES)
    return refused(`parties found a chain with rules version ${FIRST_RULES} or later`);
  if (key.value === ADMISSION_BY_VOTE && rulesVersion < MEMBER_VOTES_RULES)
    return refused(
      `admission by vote needs rules version ${MEMBER_VOTES_RULES}. With version ${rulesVersion}, name the party that admits validators`,
    );
  const union = unionOf(parties);
  const parameters = {
    ...foundingParameters(union.validators.length, choices),
    admissionKey: key.value === ANYONE ? undefined : key.value,
  };
  const { chainId, profile } = parties[0] ?? {};
  const file = { chainId, profile, nonce: nonceOf(parties), timeMs: choices.timeMs, parameters };
  const genesis = parseGenesis({ ...file, ...union, state: choices.state }, VERIFIED);
  return genesis.ok
    ? ok({ parties, genesis: genesis.value })
    : refused(`the genesis would be invalid: ${genesis.reason}`);
}

/** Checks that a valid genesis is the union of these entries: a list, or its JSON text. */
export function foundingOf(genesis: Genesis, entries: unknown): Refusable<Founding> {
  const parties = partiesIn(entries);
  if (!parties.ok) return parties;
  const fault = conflictOf(parties.value) ?? unionFault(genesis, parties.value);
  return fault === undefined ? ok({ parties: parties.value, genesis }) : refused(fault);
}

function partiesIn(input: unknown): Refusable<readonly PartyEntry[]> {
  const value = jsonOf(input, "FOUNDING_REFUSED");
  if (!value.ok) return refused(`parties: ${value.reason}`);
  const list = z.array(z.unknown()).max(MAX_PARTIES).safeParse(value.value);
  if (!list.success) return refused(`parties: must be a list of at most ${MAX_PARTIES} entries`);
  const entries: PartyEntry[] = [];
  for (const [i, each] of list.data.entries()) {
    // The genesis has proofs for the same keys.
    const entry = parsePartyEntry(each, VERIFIED);
    if (!entry.ok) return refused(`parties[${i}]: ${entry.reason}`);
    entries.push(entry.value);
  }
  return ok(byName(entries));
}

function unionFault(genesis: Genesis, parties: readonly PartyEntry[]): string | undefined {
  const { chainId, profile, parameters, nonce } = genesis;
  if (parties.some((entry) => entry.chainId !== chainId || entry.profile !== profile))
    return `the genesis has the id ${chainId} and the profile ${profile}, and the entries have others`;
  if (parameters.faultInjection)
    return "the genesis allows faultInjection, which a chain of several parties must not";
  if ((parameters.rulesVersion ?? 1) < FIRST_RULES)
    return `the genesis has a rules version below ${FIRST_RULES}, which no assembly gives`;
  const difference = differenceOf(holdingsOf(genesis), unionOf(parties), "the entries");
  if (difference !== undefined) return `in the genesis, ${difference}`;
  if (toHex(nonce) === nonceOf(parties)) return undefined;
  return "the nonce of the genesis is not the hash of the entries, so one of them has changed since the assembly";
}

const FoundingSchema = z.strictObject({
  type: z.string(),
  parties: z.array(z.unknown()),
  genesis: z.looseObject({}),
});

/** Parses and checks the text of founding.json. */
export function parseFounding(text: string, isPossessed?: PossessionCheck): Refusable<Founding> {
  const value = jsonOf(text, "FOUNDING_REFUSED");
  if (!value.ok) return value;
  const type = typeOf(value.value);
  if (type !== STORED_FORMATS.founding) {
    const reason = `is not the output of \`assemble\`, whose type is ${STORED_FORMATS.founding}`;
    return refused(whyOtherVersion(STORED_FORMATS.founding, type) ?? reason);
  }
  const file = FoundingSchema.safeParse(value.value);
  if (!file.success) return refused(faultsOf(file.error));
  const genesis = parseGenesis(file.data.genesis, isPossessed);
  if (!genesis.ok) return refused(`the genesis is invalid: ${genesis.reason}`);
  return foundingOf(genesis.value, file.data.parties);
}

export function formatFounding({ parties, genesis }: Founding): string {
  const file: unknown = JSON.parse(formatGenesis(genesis));
  return `${JSON.stringify({ type: STORED_FORMATS.founding, parties, genesis: file }, null, 2)}\n`;
}
