// Assembles a genesis.json from members, allocations and parameters, given as flags or in a YAML file. Members are
// entries written by `time-cli genesis member`, with proofs of possession, so no private key has to be shared.

import { dirname, resolve } from "node:path";
import { fromHex, toHex } from "@timecoin/protocol/codec/hex";
import { holdingsOf, validatorDifference } from "@timecoin/protocol/consortium/difference";
import { addressOf } from "@timecoin/protocol/crypto/address";
import {
  formatGenesis,
  type Genesis,
  GenesisFileSchema,
  genesisHashOf,
  parametersFor,
  parseAsFormat0,
  parseGenesis,
  parseGenesisFor,
} from "@timecoin/protocol/genesis";
import { addressNetworkOf } from "@timecoin/protocol/genesis/address-network";
import { inheritedParametersOf } from "@timecoin/protocol/genesis/inherited-state";
import { CodedError, faultsOf, orThrow } from "@timecoin/protocol/types/errors";
import { ADMISSION_BY_VOTE, MEMBER_VOTES_RULES } from "@timecoin/protocol/types/member-votes";
import { plainJson } from "@timecoin/protocol/types/pasted-spaces";
import { STORED_FORMATS } from "@timecoin/protocol/types/stored-formats";
import { plainHex } from "@timecoin/protocol/types/user-text";
import { readText } from "@timecoin/runtime/local-files";
import { settingInMs } from "@timecoin/runtime/pure/duration";
import { yamlValueOf } from "@timecoin/runtime/pure/user-yaml";
import { ask, type RpcClient } from "@timecoin/sdk/client/rpc-client";
import { NO_ADMISSION_KEY } from "@timecoin/sdk/validators/rules";
import * as z from "zod";
import { openWholeState } from "../daemon/state/state-directory.ts";
import type { CliIo } from "./cli-io.ts";

const Shape = GenesisFileSchema.shape;

/** The YAML of `genesis create --from`. Members and the state are paths, relative to this file. */
export const GenesisSource = z.strictObject({
  chainId: Shape.chainId,
  profile: Shape.profile,
  parameters: z.record(z.string(), z.unknown()).default({}),
  members: z.array(z.string().min(1)).min(1).max(256),
  allocations: Shape.allocations.default([]),
  state: z.string().min(1).optional(),
  timeMs: Shape.timeMs.optional(),
  nonce: Shape.nonce.optional(),
});
export type GenesisSource = z.output<typeof GenesisSource>;

const invalid = (path: string, reason: string): CodedError =>
  new CodedError("GENESIS_INVALID", `${path}: ${reason}`);

/** Reads the YAML source; member paths become absolute. */
export function readGenesisSource(path: string): GenesisSource {
  const yaml = yamlValueOf(readText(path));
  if (!yaml.ok) throw invalid(path, yaml.reason);
  const parsed = GenesisSource.safeParse(yaml.value);
  if (!parsed.success) throw invalid(path, faultsOf(parsed.error));
  const members = parsed.data.members.map((member) => resolve(dirname(path), member));
  const state = parsed.data.state && resolve(dirname(path), parsed.data.state);
  return { ...parsed.data, members, ...(state && { state }) };
}

/** Parses the value of `--allocation`. */
export function allocationOf(text: string): { address: string; amount: string } {
  const [address = "", amount, ...rest] = text.split("=");
  if (amount !== undefined && rest.length === 0) return { address: address.trim(), amount };
  throw new CodedError("CLI_USAGE", `--allocation ${text}: expected ADDRESS=AMOUNT`);
}

/** An admission key as a user types it, as hex: a key, "vote", or "anyone" or "none" for no key. It is not checked. */
export function admissionKeyIn(typed: string): string {
  const text = plainHex(typed);
  if (text === "anyone" || text === "none") return NO_ADMISSION_KEY;
  return text === "vote" ? ADMISSION_BY_VOTE : text;
}

const parameterIn = (name: string, value: unknown): unknown =>
  name === "admissionKey" && typeof value === "string"
    ? admissionKeyIn(value)
    : settingInMs(name, value);

function readMember(path: string): unknown {
  const text = readText(path);
  try {
    return JSON.parse(plainJson(text));
  } catch {
    throw invalid(path, "is not JSON; `time-cli genesis member` writes such files");
  }
}

/**
 * No proof covers a member's owner and tier, so whoever creates the genesis can change them.
 * @throws CodedError GENESIS_INVALID unless the genesis has the entry in this file.
 */
export function checkMember(genesis: Genesis, path: string): void {
  const member = Shape.validators.element.safeParse(readMember(path));
  if (!member.success) throw invalid(path, faultsOf(member.error));
  const { validators } = holdingsOf(genesis);
  // A member that names no owner earns for the address of its key, which the operator writes out.
  const ofKey = addressOf(fromHex(member.data.publicKey, 32), addressNetworkOf(genesis.profile));
  const hasOwner = validators.some(({ name, owner }) => name === member.data.name && owner);
  const wanted = { ...member.data, owner: member.data.owner ?? (hasOwner ? ofKey : undefined) };
  const difference = validatorDifference(validators, wanted, path);
  if (difference !== undefined) throw new CodedError("GENESIS_INVALID", difference);
}

/**
 * The admission key if the source names none. Whoever can join freely can halt a small chain, so only a Devnet is open.
 * @throws CodedError GENESIS_INVALID if admission by vote cannot be assumed.
 */
function defaultAdmissionKey({ profile, nonce }: GenesisSource, rulesVersion: unknown): string {
  if (profile === "Devnet") return NO_ADMISSION_KEY;
  if (nonce !== undefined)
    throw new CodedError(
      "GENESIS_INVALID",
      "a source with a nonce must say who admits validators, because that changes its hash",
      {
        action:
          "Pass --admission-key with vote or a public key. To reproduce a genesis that has no admission key, pass --admission-key anyone.",
      },
    );
  if (typeof rulesVersion === "number" && rulesVersion < MEMBER_VOTES_RULES)
    throw new CodedError(
      "GENESIS_INVALID",
      `rules version ${rulesVersion} cannot admit validators by vote`,
      {
        action:
          "Pass --admission-key with a public key, or with anyone to let anyone join who locks a bond.",
      },
    );
  return ADMISSION_BY_VOTE;
}

/** The default differs between releases, and a source with a nonce must give the same genesis in each. */
function requireRulesVersion({ nonce, parameters }: GenesisSource): void {
  if (nonce !== undefined && parameters["rulesVersion"] === undefined)
    throw new CodedError(
      "GENESIS_INVALID",
      "a source with a nonce must name its rules version, because that changes its hash",
      {
        action:
          "For a new chain, pass --rules-version 4. To reproduce a genesis of 0.3.0, pass --rules-version 3.",
      },
    );
}

/** Without an owner, a validator earns for the key on its node. */
function requireOwners({ validators }: Genesis): void {
  const names = validators.filter(({ owner }) => owner === undefined).map(({ name }) => name);
  if (names.length > 0)
    throw new CodedError(
      "GENESIS_INVALID",
      `each member of a Mainnet needs an owner, or its rewards go to the key on its node`,
      { action: `Run time-cli genesis member with --owner for: ${names.join(", ")}` },
    );
}

/** The genesis.json text of a source, checked in full. */
export function createGenesis(
  source: GenesisSource,
  { nonce, timeMs }: { readonly nonce: Uint8Array; readonly timeMs: number },
): string {
  const { members, state, ...fields } = source;
  const inherited = state === undefined ? undefined : openWholeState(state).summary;
  // genesis.json itself has only numbers, keys and exact addresses: nodes of every version must read it.
  const named = Object.fromEntries(
    Object.entries(source.parameters).map(([name, value]) => [name, parameterIn(name, value)]),
  );
  const parameters: Readonly<Record<string, unknown>> = {
    ...parametersFor(members.length),
    ...(inherited && inheritedParametersOf(inherited)),
    ...named,
  };
  const { admissionKey = defaultAdmissionKey(source, parameters["rulesVersion"]), ...others } =
    parameters;
  requireRulesVersion(source);
  const genesis = orThrow(
    parseGenesis({
      ...fields,
      parameters: admissionKey === NO_ADMISSION_KEY ? others : { ...others, admissionKey },
      state: inherited?.state,
      allocations: source.allocations.map((one) => ({ ...one, address: one.address.trim() })),
      nonce: source.nonce ?? toHex(nonce),
      timeMs: source.timeMs ?? timeMs,
      validators: members.map(readMember),
    }),
  );
  // Such a source reproduces one genesis, whose hash an owner would change.
  const isReproduced = source.nonce !== undefined && source.timeMs !== undefined;
  if (genesis.profile === "Mainnet" && !isReproduced) requireOwners(genesis);
  return formatGenesis(genesis);
}

/** The genesis of a genesis.json file. Prints a note if the file may be meant as format 0. */
export function readGenesisFile(path: string, { err }: Pick<CliIo, "err">): Genesis {
  const text = readText(path);
  const old = parseAsFormat0(text);
  if (old !== undefined)
    err(
      `note: ${path} has no type, so it is read as format 1. For a network that began with rules version 0, add "type": "${STORED_FORMATS.genesis0}" to it. Its hash is then ${toHex(genesisHashOf(old))}\n`,
    );
  return orThrow(parseGenesis(text), `${path}: `);
}

const Chain = z.object({ genesisHash: z.string() });

/** The same, but a file without a type is read in the format that gives the node's hash. */
export async function readGenesisFor(client: RpcClient, path: string): Promise<Genesis> {
  const text = readText(path);
  const chain = parseAsFormat0(text) && (await ask(client, "getblockchaininfo", {}, Chain));
  return orThrow(parseGenesisFor(chain?.genesisHash, text), `${path}: `);
}
