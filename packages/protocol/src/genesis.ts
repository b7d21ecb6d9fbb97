// Parses, validates, formats and hashes genesis.json. The file fixes the chain id, the parameters, the first validators
// with proofs of their keys, and the first coins. The genesis hash covers every field, defaults included, and every
// signature covers that hash. Two files that differ in any value therefore define different networks.

import * as z from "zod";
import { formatTime, MAX_SATOSHI, parseTime } from "./codec/amount.ts";
import { DOMAINS } from "./codec/domains.ts";
import { fromHex, toHex } from "./codec/hex.ts";
import { decodeAddress, encodeAddress } from "./crypto/address.ts";
import { sha256 } from "./crypto/hash.ts";
import { isTorsionFree, type PossessionCheck, verifyPossession } from "./crypto/pure-keys.ts";
import { addressNetworkOf } from "./genesis/address-network.ts";
import { encodeGenesis0, Genesis0FileSchema, parametersOfFormat0 } from "./genesis/genesis-0.ts";
import { encodeGenesis, encodeWithState } from "./genesis/genesis-encoding.ts";
import {
  type GenesisFile,
  GenesisFileSchema,
  type ParsedGenesisFile,
} from "./genesis/genesis-file.ts";
import { firstSupplyOf, formatsOf, stateFileOf, stateOf } from "./genesis/inherited-state.ts";
import { possessionContext } from "./genesis/possession.ts";
import type { Genesis, GenesisAllocation, InheritedState } from "./genesis/types.ts";
import { DEFAULT_EVIDENCE_AGE_MS } from "./ledger/params.ts";
import type { HashHex } from "./types/chain.ts";
import { fail, ok, type Result } from "./types/errors.ts";
import { FAST_VALIDATORS } from "./types/limits.ts";
import { ADMISSION_BY_VOTE, MEMBER_VOTES_RULES } from "./types/member-votes.ts";
import { plainJson } from "./types/pasted-spaces.ts";
import { NEWEST_RULES, PAYMENT_ID_RULES } from "./types/rules.ts";
import { STORED_FORMATS, whyOtherVersion } from "./types/stored-formats.ts";
import { bondOfTier } from "./types/tiers.ts";
import { shortened } from "./types/user-text.ts";

export { type GenesisFile, GenesisFileSchema } from "./genesis/genesis-file.ts";
export { genesisValidatorOf, type MemberSeeds } from "./genesis/possession.ts";
export type { Genesis, GenesisProfile, InheritedState } from "./genesis/types.ts";

export { validatorSetOf } from "./genesis/validator-set.ts";
export { FAST_VALIDATORS } from "./types/limits.ts";

/** 256 validators, 4,096 allocations and 4,096 chunks of a state fit three times over. */
const MAX_GENESIS_CHARACTERS = 4 * 1024 * 1024;

/**
 * The non-default parameters of a new genesis, which begins with the newest rules. A node waits up to 5 s for a proposal, so one that takes that long must
 * still count as timely. Proposals in a large set may take longer.
 */
export const parametersFor = (
  validators: number,
): { readonly rulesVersion: number; readonly messageDelayMs: number } => ({
  rulesVersion: NEWEST_RULES,
  messageDelayMs: validators > FAST_VALIDATORS ? 10_000 : 5_000,
});

const MAX_MESSAGE = 200;
const MAX_REASONS = 5;

/**
 * `type` names the file's format, which implies the first version of the rules. Format 1 is written without it,
 * because nodes of the rules-1 build refuse the field. The files of the rules-0 build have none either: see
 * parseGenesisFor(). The format of a file with a state does not depend on the rules.
 */
const TypedSchema = z.looseObject({ type: z.string(), parameters: z.looseObject({}).optional() });
const OfRules0Schema = z.object({ parameters: z.object({ rulesVersion: z.literal(0) }) });
const RULES_OF_TYPE: ReadonlyMap<unknown, number> = new Map([
  [STORED_FORMATS.genesis0, 0],
  [STORED_FORMATS.genesis1, 1],
  [STORED_FORMATS.genesis, 2],
]);

/** The fields of a file, with the version of the rules that its type implies. */
function withoutType(value: unknown): Result<unknown, "GENESIS_INVALID"> {
  const typed = TypedSchema.safeParse(value);
  if (!typed.success) return ok(value);
  const { type, ...fields } = typed.data;
  if (type === STORED_FORMATS.genesisWithState || type === STORED_FORMATS.genesisWithMarkers)
    return "state" in fields
      ? ok(fields)
      : fail("GENESIS_INVALID", `state: is missing from a file of type ${type}`);
  const rulesVersion = RULES_OF_TYPE.get(type);
  if (rulesVersion === undefined) {
    const otherVersion = whyOtherVersion(STORED_FORMATS.genesisWithMarkers, type);
    return otherVersion === undefined
      ? ok(value)
      : fail("GENESIS_INVALID", `genesis: ${otherVersion}`);
  }
  const parameters = { rulesVersion, ...fields.parameters };
  // Every later version of the rules has the fields of version 2.
  const isLater = rulesVersion === 2 && parameters.rulesVersion > rulesVersion;
  return parameters.rulesVersion === rulesVersion || isLater
    ? ok({ ...fields, parameters })
    : fail(
        "GENESIS_INVALID",
        `parameters.rulesVersion: must be ${rulesVersion}${rulesVersion === 2 ? " or more" : ""} in a file of type ${type}`,
      );
}

/**
 * Parses JSON text or a parsed value. `isPossessed` verifies the validators' proofs. A failure names the path and
 * reason of at most five problems.
 */
export function parseGenesis(
  input: unknown,
  isPossessed: PossessionCheck = verifyPossession,
): Result<Genesis, "GENESIS_INVALID"> {
  const value = jsonValueOf(input);
  const fields = value.ok ? withoutType(value.value) : value;
  if (!fields.ok) return fields;
  const isFormat0 = OfRules0Schema.safeParse(fields.value).success;
  const parsed = (isFormat0 ? Genesis0FileSchema : GenesisFileSchema).safeParse(fields.value);
  const faults = parsed.success ? [] : schemaFaults(parsed.error);
  const genesis = parsed.success ? genesisOf(parsed.data, faults) : undefined;
  // Proofs cost the most, so they are verified last, and only if the rest is valid.
  if (genesis !== undefined && faults.length === 0) checkPossession(genesis, isPossessed, faults);
  if (genesis !== undefined && faults.length === 0) return ok(genesis);
  return refusalOf(faults);
}

function jsonValueOf(input: unknown): Result<unknown, "GENESIS_INVALID"> {
  if (typeof input !== "string") return ok(input);
  if (input.length > MAX_GENESIS_CHARACTERS)
    return fail("GENESIS_INVALID", `genesis: more than ${MAX_GENESIS_CHARACTERS} characters`);
  try {
    return ok(JSON.parse(plainJson(input)));
  } catch (cause) {
    return fail("GENESIS_INVALID", `genesis: not JSON: ${(cause as SyntaxError).message}`);
  }
}

/**
 * What the rules-0 build read in a file without a type. Undefined if the file has a type, or if that release refused
 * it: every file that a later release has written has fields that it did not know.
 */
export function parseAsFormat0(
  input: unknown,
  isPossessed: PossessionCheck = verifyPossession,
): Genesis | undefined {
  const value = jsonValueOf(input);
  if (!value.ok || typeof value.value !== "object" || value.value === null) return undefined;
  if ("type" in value.value || "state" in value.value) return undefined;
  const parsed = parseGenesis({ ...value.value, type: STORED_FORMATS.genesis0 }, isPossessed);
  return parsed.ok ? parsed.value : undefined;
}

/**
 * As parseGenesis, for a network whose genesis hash may be known. A file without a type has format 1, unless it gives
 * `knownHash` in format 0. The caller still has to compare the hash of the result.
 */
export function parseGenesisFor(
  knownHash: HashHex | undefined,
  input: unknown,
  isPossessed: PossessionCheck = verifyPossession,
): Result<Genesis, "GENESIS_INVALID"> {
  const old = knownHash === undefined ? undefined : parseAsFormat0(input, isPossessed);
  return old !== undefined && toHex(genesisHashOf(old)) === knownHash
    ? ok(old)
    : parseGenesis(input, isPossessed);
}

/** A genesis before its validators have keys. */
export type GenesisPlan = Omit<GenesisFile, "validators">;
const GenesisPlanSchema = GenesisFileSchema.omit({ validators: true });
const Genesis0PlanSchema = Genesis0FileSchema.omit({ validators: true });

/** Validates the parameters and allocations for this number of validators, as parseGenesis will once the keys exist. */
export function checkGenesisPlan(
  plan: GenesisPlan,
  validators: number,
): Result<undefined, "GENESIS_INVALID"> {
  const isFormat0 = OfRules0Schema.safeParse(plan).success;
  const parsed = (isFormat0 ? Genesis0PlanSchema : GenesisPlanSchema).safeParse(plan);
  const faults = parsed.success ? [] : schemaFaults(parsed.error);
  if (parsed.success) {
    coinsOf(parsed.data, faults);
    checkParameters(parsed.data, validators, faults);
    admissionKeyOf(parsed.data, faults);
  }
  return faults.length === 0 ? ok(undefined) : refusalOf(faults);
}

const schemaFaults = ({ issues }: z.ZodError): string[] =>
  issues.map(({ path, message }) => `${pathText(path)}: ${shortened(message, MAX_MESSAGE)}`);

function refusalOf(faults: readonly string[]) {
  const more = faults.length > MAX_REASONS ? `; and ${faults.length - MAX_REASONS} more` : "";
  return fail("GENESIS_INVALID", faults.slice(0, MAX_REASONS).join("; ") + more);
}

function pathText(path: readonly PropertyKey[]): string {
  const text = path.map((key) => (typeof key === "number" ? `[${key}]` : `.${String(key)}`));
  return text.join("").replace(/^\./, "") || "genesis";
}

/** Builds the typed genesis. Problems that the schema cannot express are added to `faults`. */
function genesisOf(file: ParsedGenesisFile, faults: string[]): Genesis {
  const { rulesVersion = 1, maxEvidenceAgeMs, ...parameters } = file.parameters;
  const minBlockMs = minBlockMsOf(file, file.validators.length);
  const genesis: Genesis = {
    chainId: file.chainId,
    profile: file.profile,
    timeMs: file.timeMs,
    nonce: fromHex(file.nonce, 32),
    parameters: {
      ...(rulesVersion === 1 ? {} : { rulesVersion }),
      ...parameters,
      ...(rulesVersion < 2
        ? {}
        : { maxEvidenceAgeMs: maxEvidenceAgeMs ?? DEFAULT_EVIDENCE_AGE_MS }),
      minBlockMs,
      admissionKey: admissionKeyOf(file, faults),
    },
    validators: file.validators.map((validator, i) => ({
      name: validator.name,
      ...ownerOf(file, i, faults),
      ...tierOf(file, i, faults),
      publicKey: fromHex(validator.publicKey, 32),
      nodeKey: fromHex(validator.nodeKey, 32),
      possession: fromHex(validator.possession, 64),
      nodePossession: fromHex(validator.nodePossession, 64),
    })),
    ...coinsOf(file, faults),
  };
  checkParameters(file, file.validators.length, faults);
  checkSum(genesis, faults);
  checkDistinct(file, faults);
  return genesis;
}

/** The owner of validator `i`'s bond, if it has one. */
function ownerOf({ validators, profile }: ParsedGenesisFile, i: number, faults: string[]) {
  const text = validators[i]?.owner;
  if (text === undefined) return {};
  const owner = decodeAddress(text, addressNetworkOf(profile));
  if (owner.ok) return { owner: owner.value };
  faults.push(`validators[${i}].owner: ${owner.reason}`);
  return {};
}

/** The tier of validator `i`, if it is above Bronze. */
function tierOf({ validators }: ParsedGenesisFile, i: number, faults: string[]) {
  const { tier = "Bronze", owner } = validators[i] ?? {};
  if (tier === "Bronze") return {};
  if (owner === undefined)
    faults.push(`validators[${i}].tier: ${tier} locks a bond, so the validator needs an owner`);
  return { tier };
}

type ParsedPlan = Omit<ParsedGenesisFile, "validators">;

/** A key that cannot sign would close the network to new validators permanently. */
function admissionKeyOf({ parameters }: ParsedPlan, faults: string[]): Uint8Array | undefined {
  if (parameters.admissionKey === undefined) return undefined;
  const key = fromHex(parameters.admissionKey, 32);
  if (parameters.rulesVersion !== 0 && !isTorsionFree(key))
    faults.push("parameters.admissionKey: is not a valid public key");
  if (toHex(key) === ADMISSION_BY_VOTE && (parameters.rulesVersion ?? 1) < MEMBER_VOTES_RULES)
    faults.push(
      `parameters.admissionKey: admission by vote needs rulesVersion ${MEMBER_VOTES_RULES}`,
    );
  return key;
}

const minBlockMsOf = ({ parameters }: ParsedPlan, validators: number): number =>
  parameters.minBlockMs ?? (validators <= FAST_VALIDATORS ? 50 : 1_000);

function checkParameters(file: ParsedPlan, validators: number, faults: string[]): void {
  const { parameters, profile } = file;
  if (parameters.faultInjection && profile === "Mainnet") {
    faults.push("parameters.faultInjection: is not allowed on Mainnet");
  }
  if (parameters.maxEvidenceAgeMs !== undefined && (parameters.rulesVersion ?? 1) < 2) {
    faults.push("parameters.maxEvidenceAgeMs: needs rulesVersion 2");
  }
  if (file.state?.markers !== undefined && (parameters.rulesVersion ?? 1) < PAYMENT_ID_RULES) {
    faults.push(`state.markers: needs rulesVersion ${PAYMENT_ID_RULES}`);
  }
  if (parameters.rulesVersion !== 0 && parameters.validatorBond < parameters.dust) {
    faults.push("parameters.validatorBond: is below dust");
  }
  const minBlockMs = minBlockMsOf(file, validators);
  if (parameters.emptyBlockIntervalMs < minBlockMs) {
    faults.push(`parameters.emptyBlockIntervalMs: is below minBlockMs (${minBlockMs})`);
  }
}

function coinsOf(file: ParsedPlan, faults: string[]): Pick<Genesis, "allocations" | "state"> {
  const state = file.state && stateOf(file.state, faults);
  const coins = { allocations: allocationsOf(file, faults), ...(state && { state }) };
  if (firstSupplyOf(coins) > MAX_SATOSHI) {
    const sum = state === undefined ? "the sum" : "the sum with the state";
    faults.push(`allocations: ${sum} is more than ${formatTime(MAX_SATOSHI)} TIME`);
  }
  return coins;
}

function allocationsOf(file: ParsedPlan, faults: string[]): GenesisAllocation[] {
  const allocations: GenesisAllocation[] = [];
  // An account often has hundreds of coins.
  const decoded = new Map<string, ReturnType<typeof decodeAddress>>();
  for (const [i, { address, amount }] of file.allocations.entries()) {
    const keyHash = decoded.get(address) ?? decodeAddress(address, addressNetworkOf(file.profile));
    decoded.set(address, keyHash);
    if (!keyHash.ok) faults.push(`allocations[${i}].address: ${keyHash.reason}`);
    const value = parseTime(amount);
    if (!value.ok) faults.push(`allocations[${i}].amount: ${value.reason}`);
    else if (value.value === 0n) faults.push(`allocations[${i}].amount: is zero`);
    if (keyHash.ok && value.ok) allocations.push({ address: keyHash.value, amount: value.value });
  }
  return allocations;
}

/** The sum of allocations is already checked. This adds the bonds. */
function checkSum(genesis: Genesis, faults: string[]): void {
  const { validators, parameters } = genesis;
  const bonds = validators
    .filter(({ owner }) => owner !== undefined)
    .reduce((all, { tier = "Bronze" }) => all + bondOfTier(tier, parameters.validatorBond), 0n);
  if (bonds > 0n && firstSupplyOf(genesis) + bonds > MAX_SATOSHI)
    faults.push(
      `allocations: with the validators' bonds more than ${formatTime(MAX_SATOSHI)} TIME`,
    );
}

/** No name or key may occur twice, counting validator keys and node keys together. */
function checkDistinct(file: ParsedGenesisFile, faults: string[]): void {
  const names = new Set<string>();
  const keys = new Set<string>();
  for (const [i, { name, publicKey, nodeKey }] of file.validators.entries()) {
    if (names.has(name)) faults.push(`validators[${i}].name: "${name}" occurs twice`);
    names.add(name);
    if (keys.has(publicKey)) faults.push(`validators[${i}].publicKey: this key occurs twice`);
    keys.add(publicKey);
    if (keys.has(nodeKey)) faults.push(`validators[${i}].nodeKey: this key occurs twice`);
    keys.add(nodeKey);
  }
}

function checkPossession(
  { chainId, validators }: Genesis,
  isPossessed: PossessionCheck,
  faults: string[],
): void {
  for (const [i, { publicKey, nodeKey, possession, nodePossession }] of validators.entries()) {
    const validatorContext = possessionContext(chainId, "validator", nodeKey);
    if (!isPossessed(possession, publicKey, validatorContext)) {
      faults.push(
        `validators[${i}].possession: does not prove that publicKey is held, for this chain`,
      );
    }
    const nodeContext = possessionContext(chainId, "node", publicKey);
    if (!isPossessed(nodePossession, nodeKey, nodeContext)) {
      faults.push(
        `validators[${i}].nodePossession: does not prove that nodeKey is held, for this chain`,
      );
    }
  }
}

/** genesis.json with every field spelled out; parseGenesis of it gives the same genesis. */
export function formatGenesis(genesis: Genesis): string {
  const { parameters, state } = genesis;
  const file: GenesisFile = {
    chainId: genesis.chainId,
    profile: genesis.profile,
    nonce: toHex(genesis.nonce),
    timeMs: genesis.timeMs,
    parameters: {
      ...parameters,
      minFee: parameters.minFee.toString(),
      dust: parameters.dust.toString(),
      validatorBond: parameters.validatorBond.toString(),
      slotReward: parameters.slotReward.toString(),
      admissionKey: parameters.admissionKey && toHex(parameters.admissionKey),
    },
    validators: genesis.validators.map(({ name, ...keys }) => ({
      name,
      publicKey: toHex(keys.publicKey),
      nodeKey: toHex(keys.nodeKey),
      possession: toHex(keys.possession),
      nodePossession: toHex(keys.nodePossession),
      owner: keys.owner && encodeAddress(keys.owner, addressNetworkOf(genesis.profile)),
      tier: keys.tier,
    })),
    allocations: genesis.allocations.map(({ address, amount }) => ({
      address: encodeAddress(address, addressNetworkOf(genesis.profile)),
      amount: formatTime(amount),
    })),
  };
  const typed = withType(file);
  return `${JSON.stringify(state ? withState(typed, state, parameters) : typed, null, 2)}\n`;
}

type TypedFile = GenesisFile & { readonly type?: string };

function withState(
  file: TypedFile,
  state: InheritedState,
  { rulesVersion = 1 }: Genesis["parameters"],
): TypedFile {
  const parameters = { rulesVersion, ...file.parameters };
  const type = { type: formatsOf(state).genesis };
  // The type comes first in the file, and replaces that of the rules.
  return { ...type, ...file, ...type, parameters, state: stateFileOf(state) };
}

function withType(file: GenesisFile): TypedFile {
  const { parameters = {} } = file;
  if (parameters.rulesVersion === 0)
    return { type: STORED_FORMATS.genesis0, ...file, parameters: parametersOfFormat0(parameters) };
  return (parameters.rulesVersion ?? 1) === 1 ? file : { type: STORED_FORMATS.genesis, ...file };
}

/** Covers every field of a state, and so every coin and marker. Parties compare it before they found a chain. As hex. */
export const stateHashOf = (state: InheritedState): string =>
  toHex(sha256(DOMAINS.genesis, encodeWithState(new Uint8Array(32), state)));

/** SHA-256 of the genesis domain and the SSZ of all fields: the network's identity. 32 bytes. */
export function genesisHashOf(genesis: Genesis): Uint8Array {
  const encode = genesis.parameters.rulesVersion === 0 ? encodeGenesis0 : encodeGenesis;
  const hash = sha256(DOMAINS.genesis, encode(genesis));
  return genesis.state ? sha256(DOMAINS.genesis, encodeWithState(hash, genesis.state)) : hash;
}
