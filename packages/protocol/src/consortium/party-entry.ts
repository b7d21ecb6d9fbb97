// A party's entry: what one organisation brings to a chain that several found (docs/design/parties.md#founding). It is
// public, and comes from someone who is not trusted. A parsed entry is canonical: two entries with the same meaning
// have the same JSON.

import * as z from "zod";
import { formatTime, parseTime } from "../codec/amount.ts";
import { fromHex } from "../codec/hex.ts";
import { nodeIdOf, type PossessionCheck } from "../crypto/pure-keys.ts";
import { type GenesisFile, GenesisFileSchema, parseGenesis } from "../genesis.ts";
import { fail, faultsOf, ok, type Result } from "../types/errors.ts";
import { MAX_ALLOCATIONS, MAX_PEER_ADDRESS_BYTES } from "../types/limits.ts";
import { plainJson } from "../types/pasted-spaces.ts";
import { hostIn, isPeerHost, NO_PEER_HOST } from "../types/peer-host.ts";
import { STORED_FORMATS, whyOtherVersion } from "../types/stored-formats.ts";
import { TIERS } from "../types/tiers.ts";

/** In place of an admission key: whoever locks a bond may join. */
export const ANYONE = "anyone";

/** In place of an admission key: a quorum of the validators approves each new one. A party may have this name. */
export const VOTE = "vote";

/** Means the same as VOTE, and is no party's name. */
export const BY_VOTE = "by vote";

/** Validators and other peers of one party, together. */
const MAX_NODES = 100;

const PEER = /^[0-9a-f]{40}@[a-z0-9.:[\]-]+:[1-9][0-9]{0,4}$/;

const { chainId, profile, validators, allocations } = GenesisFileSchema.shape;

const PartyEntrySchema = z.strictObject({
  type: z.literal(STORED_FORMATS.party),
  party: z
    .string()
    .max(24)
    .regex(/^[a-z]([a-z0-9-]*[a-z0-9])?$/, "must be lowercase letters, digits and dashes")
    .refine((name) => name !== ANYONE, `must not be "${ANYONE}"`),
  chainId,
  profile,
  validators: z
    .array(
      validators.element.extend({
        owner: z.string().max(64),
        tier: z.enum(TIERS),
        /** The UID of the claim on which the validator may make its first start. Absent if it is run by hand. */
        claim: z
          .string()
          .regex(/^[\w-]{1,64}$/, "must be the UID of a claim")
          .optional(),
      }),
    )
    .min(1)
    .max(MAX_NODES),
  allocations: z.array(allocations.element).max(MAX_ALLOCATIONS),
  /** The key that becomes the chain's admission key if the parties choose this one to admit validators. */
  admissionKey: validators.element.shape.publicKey,
  peers: z
    .array(
      z
        .string()
        .max(MAX_PEER_ADDRESS_BYTES, { abort: true })
        .regex(PEER, { error: "must be NODEID@HOST:PORT in lower case", abort: true })
        .refine((peer) => Number(peer.split(":").at(-1)) <= 65_535, "has a port above 65535")
        .refine((peer) => isPeerHost(hostIn(peer)), `has a host that ${NO_PEER_HOST}`),
    )
    .max(MAX_NODES),
});

export type PartyEntry = z.output<typeof PartyEntrySchema>;
export type PartyValidator = PartyEntry["validators"][number];

/** A reason may quote a partner's file, which must not be able to control a terminal. */
export const refusal = <Code extends string>(code: Code, reason: string) =>
  fail(code, reason.replaceAll(/[\p{Cc}\p{Cf}]/gu, " "));

/** The value of a JSON text, which may begin with a byte order mark. Any other input is returned as it is. */
export function jsonOf<Code extends string>(input: unknown, code: Code): Result<unknown, Code> {
  if (typeof input !== "string") return ok(input);
  try {
    return ok(JSON.parse(plainJson(input)));
  } catch (cause) {
    return refusal(code, `is not JSON: ${(cause as SyntaxError).message}`);
  }
}

const TypedSchema = z.object({ type: z.unknown() });

export const typeOf = (value: unknown): unknown => TypedSchema.safeParse(value).data?.type;

/** Parses JSON text or a parsed value, and verifies the proofs. */
export function parsePartyEntry(
  input: unknown,
  isPossessed?: PossessionCheck,
): Result<PartyEntry, "PARTY_INVALID"> {
  const value = jsonOf(input, "PARTY_INVALID");
  if (!value.ok) return value;
  const type = typeOf(value.value);
  if (type !== STORED_FORMATS.party) {
    const reason = `is not a party's entry, whose type is ${STORED_FORMATS.party}`;
    return refusal("PARTY_INVALID", whyOtherVersion(STORED_FORMATS.party, type) ?? reason);
  }
  const parsed = PartyEntrySchema.safeParse(value.value);
  if (!parsed.success) return refusal("PARTY_INVALID", faultsOf(parsed.error));
  const entry = parsed.data;
  const fault = namesFault(entry) ?? genesisFault(entry, isPossessed);
  if (fault !== undefined) return refusal("PARTY_INVALID", fault);
  return ok({ ...entry, allocations: entry.allocations.map(withPlainAmount) });
}

function withPlainAmount({ address, amount }: PartyEntry["allocations"][number]) {
  const value = parseTime(amount);
  return { address, amount: value.ok ? formatTime(value.value) : amount };
}

function namesFault(entry: PartyEntry): string | undefined {
  const stray = entry.validators.find(({ name }) => !name.endsWith(`.${entry.party}`));
  if (stray !== undefined)
    return `validators: the name ${stray.name} must end with .${entry.party}`;
  const ids = entry.peers.map(nodeIdIn);
  const twice = ids.find((id, i) => ids.indexOf(id) !== i);
  if (twice !== undefined) return `peers: node ${twice} is listed twice`;
  return nodesOf(entry).length > MAX_NODES ? `has more than ${MAX_NODES} nodes` : undefined;
}

/** An entry is valid if a genesis of it alone is. */
function genesisFault(entry: PartyEntry, isPossessed?: PossessionCheck): string | undefined {
  const { chainId, profile, admissionKey } = entry;
  const file = { chainId, profile, nonce: "0".repeat(64), timeMs: 1, parameters: { admissionKey } };
  const parsed = parseGenesis({ ...file, ...unionOf([entry]) }, isPossessed);
  return parsed.ok ? undefined : parsed.reason.replaceAll("parameters.", "");
}

function withoutClaim(validator: PartyValidator): GenesisFile["validators"][number] {
  const { claim: _, ...rest } = validator;
  return rest;
}

/** What the entries put into a genesis. */
export const unionOf = (
  entries: readonly PartyEntry[],
): Pick<GenesisFile, "validators" | "allocations"> => ({
  validators: entries.flatMap((entry) => entry.validators.map(withoutClaim)),
  allocations: entries.flatMap((entry) => entry.allocations),
});

export const formatPartyEntry = (entry: PartyEntry): string =>
  `${JSON.stringify(entry, null, 2)}\n`;

/** The node id of NODEID@HOST:PORT. */
export const nodeIdIn = (peer: string): string => peer.slice(0, 40);

/** Its peers, and the node id alone of each validator that cannot be dialed. */
export function nodesOf({ validators, peers }: PartyEntry): readonly string[] {
  const dialed = new Set(peers.map(nodeIdIn));
  const ids = validators.map(({ nodeKey }) => nodeIdOf(fromHex(nodeKey, 32)));
  return [...peers, ...ids.filter((id) => !dialed.has(id))];
}

/** The name of a party's validator in the genesis. */
export const validatorNameOf = (party: string, member: string): string => `${member}.${party}`;

/** A bond and its fee for four more Bronze validators, and small coins for other requests. */
const TREASURY_COINS = [...Array<string>(4).fill("1010"), ...Array<string>(10).fill("10")];

/** What a party's treasury gets without asking. Nothing on Mainnet, where coins have value. */
export const treasuryFunding = (
  profile: PartyEntry["profile"],
  address: string,
): PartyEntry["allocations"] =>
  profile === "Mainnet" ? [] : TREASURY_COINS.map((amount) => ({ address, amount }));
