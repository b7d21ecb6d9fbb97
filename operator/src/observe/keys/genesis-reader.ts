/**
 * Reads genesis ConfigMaps. Verifying the proofs costs milliseconds for each validator, and an immutable ConfigMap
 * never changes, so results are cached by UID. The last genesis of a network is kept with its text, so that it can be
 * restored if it is deleted. Bound: 200 networks.
 */

import { createHash } from "node:crypto";
import { toHex } from "@timecoin/protocol/codec/hex";
import { nodeIdOf } from "@timecoin/protocol/crypto/pure-keys";
import { type Genesis, genesisHashOf, parseGenesisFor } from "@timecoin/protocol/genesis";
import { stateFileOf } from "@timecoin/protocol/genesis/inherited-state";
import { evidenceAgeMsOf } from "@timecoin/protocol/ledger/horizons";
import { countStateBlocks } from "@timecoin/protocol/ledger/inherited-markers";
import { PARAMETER_NAMES } from "@timecoin/protocol/types/rules";
import { z } from "zod";
import type { TimeCoinNetwork } from "../../api/network.ts";
import { durationMs } from "../../api/quantity.ts";
import { revokedRecipientsOf } from "../../api/stored-keys.ts";
import type { GenesisFacts } from "../../desired/context.ts";
import {
  FIRST_CLAIMS_KEY,
  FIRST_MEMBERS_KEY,
  GENESIS_KEY,
} from "../../desired/keys/genesis-config-map.ts";
import { GENESIS_HASH_ANNOTATION, ROSTER_ANNOTATION } from "../../desired/labels.ts";
import { firstRoster, parseRoster } from "../../desired/membership/roster.ts";
import { claimName } from "../../desired/names.ts";
import type { KubeObject } from "../../kube/types.ts";
import type { GenesisState } from "../../plan/facts.ts";
import { isShared } from "../../plan/keys/external-validators.ts";
import { lruCache } from "../lru.ts";
import { claimFactsOf } from "../object-facts.ts";

const MAX_KEPT = 200;

type Network = Pick<TimeCoinNetwork, "namespace" | "name" | "spec" | "status">;

export interface SeenGenesis
  extends Pick<GenesisFacts, "hash" | "firstClaims" | "firstMembers" | "revokedRecipients"> {
  readonly text: string;
  /** The annotation with the roster; undefined if nobody has joined or left. */
  readonly rosterText: string | undefined;
}

/** The genesis settings that the operator itself depends on, named as in spec.chain. */
type Terms = Readonly<Record<"profile" | "faultInjection" | "emptyBlockInterval", string>>;

type Parsed =
  | Extract<GenesisState, { readonly state: "Invalid" }>
  | {
      readonly state: "Present";
      readonly genesis: GenesisFacts;
      readonly terms: Terms;
      readonly file: {
        readonly sha256: string;
        /** The hash of the same file with a byte order mark, which the copy drops. */
        readonly markedSha256: string;
        readonly emptyBlockIntervalMs: number;
      };
    };

const termsOf = (profile: string, hasFaults: boolean, emptyBlockIntervalMs: number): Terms => ({
  profile,
  faultInjection: String(hasFaults),
  emptyBlockInterval: `${emptyBlockIntervalMs}ms`,
});

/**
 * A network that is applied again may contradict its retained genesis. One that has already run from this genesis is
 * accepted: an earlier operator accepted it, and its spec.chain is immutable by now.
 */
function mismatchOf(
  { spec: { chain }, status }: Network,
  { genesis, terms, file }: Extract<Parsed, { readonly state: "Present" }>,
): string | undefined {
  if (status.chain?.genesisHash === genesis.hash) return undefined;
  const { faultInjection = false, emptyBlockInterval, copyOf } = chain.genesis.create;
  if (copyOf !== undefined && copyOf.genesisHash !== genesis.inherited?.genesisHash)
    return `it is not that of a copy of chain ${copyOf.genesisHash}. ${remedyOf({ status })}`;
  const { from, awaited } = chain.genesis;
  if (awaited !== undefined && from === undefined)
    return `it is that of chain ${genesis.hash}, and the spec still awaits a genesis. To continue that chain, run \`kubectl timecoin consortium accept\` with its founding file and --entry. To give that chain up, and the sign states of its validators with it, see docs/guides/consortium/consortium-founding.md#begin-again`;
  if (from !== undefined && from.sha256 !== file.sha256 && from.sha256 !== file.markedSha256)
    return `its SHA-256 is ${file.sha256}, and spec.chain.genesis.from says ${from.sha256}. ${remedyOf({ status })}`;
  const wanted =
    from === undefined
      ? termsOf(chain.profile, faultInjection, durationMs(emptyBlockInterval))
      : { ...terms, profile: chain.profile };
  const field = (Object.keys(terms) as (keyof Terms)[]).find((key) => terms[key] !== wanted[key]);
  if (field === undefined) return undefined;
  return `it has ${field} ${terms[field]}, and spec.chain says ${wanted[field]}. ${remedyOf({ status })}`;
}

function unexpectedOf({ spec }: Network, { hash }: GenesisFacts): string | undefined {
  const { expectedGenesisHash = hash } = spec;
  if (expectedGenesisHash === hash) return undefined;
  return `it is that of chain ${hash}, and spec.expectedGenesisHash is ${expectedGenesisHash}. Correct the field, or remove this chain and restore that one, as docs/incidents/restore.md says`;
}

/** What to do if the genesis and the spec disagree. */
function remedyOf({ status }: Pick<Network, "status">): string {
  const remedy =
    status.chain === undefined
      ? "Correct the spec"
      : "spec.chain is fixed by now. Restore the genesis that belongs to it";
  return `${remedy}. To begin a new chain, delete the network, its genesis and its claims, and apply it again`;
}

/**
 * A recreated chain has the id and the keys of its predecessor, so a backup of the old genesis matches the spec too.
 * The genesis is refused if most claims name another one. plan/validation/checks.ts reports a minority of wrong claims.
 */
function otherChainOf(
  { name: network }: Network,
  { hash, validators, firstMembers = validators }: GenesisFacts,
  claims: Found["claims"],
): string | undefined {
  const chains = firstMembers
    .flatMap(({ name }) => claims.get(claimName(network, name)) ?? [])
    .map((claim) => claimFactsOf(claim).signsFor)
    .filter((chain) => chain !== "");
  const others = chains.filter((chain) => chain !== hash);
  if (2 * others.length <= chains.length) return undefined;
  return `it is that of chain ${hash}, and most claims of its validators hold the data of chain ${others[0]}. Delete this ConfigMap, and restore the genesis of the claims`;
}

/**
 * The genesis with this network's first members. If a restored one does not name them, they are the validators that the
 * spec does not list as external.
 */
function asSeenBy(
  network: Network,
  { genesis, file }: Extract<Parsed, { readonly state: "Present" }>,
): GenesisFacts {
  if (genesis.firstMembers === undefined && !isShared(network)) return genesis;
  const { from, create } = network.spec.chain.genesis;
  const external = new Set(create.externalValidators?.map(({ publicKey }) => publicKey));
  const firstMembers =
    genesis.firstMembers ??
    genesis.validators.filter(({ publicKey }) => from === undefined && !external.has(publicKey));
  const { emptyBlockIntervalMs } = file;
  return { ...genesis, firstMembers, emptyBlockIntervalMs, roster: firstRoster(firstMembers) };
}

export const sha256Of = (text: string): string => createHash("sha256").update(text).digest("hex");

/** The validators of a genesis, by their public halves. */
export const validatorsIn = ({ validators }: Genesis): GenesisFacts["validators"] =>
  validators.map(({ name, publicKey, nodeKey }) => ({
    name,
    publicKey: toHex(publicKey),
    nodeID: nodeIdOf(nodeKey),
  }));

/** The network's existing objects. */
interface Found {
  readonly configMap: KubeObject | undefined;
  /** By name. */
  readonly claims: ReadonlyMap<string, KubeObject>;
  /** Replaces a lost roster. */
  readonly foundRoster?: string;
}

const idOf = ({ namespace, name }: Pick<Network, "namespace" | "name">) => `${namespace}/${name}`;

/** Verifies a validator's proof of possession. */
type PossessionCheck = Parameters<typeof parseGenesisFor>[2];

export class GenesisReader {
  readonly isPossessed: PossessionCheck;
  readonly #kept = lruCache<Parsed>(MAX_KEPT);

  readonly #last = lruCache<SeenGenesis>(MAX_KEPT);

  readonly #rosters: GenesisReader;

  /** @param rosters the reader whose last roster replaces a lost one, so that two controllers agree on the members. */
  constructor(isPossessed?: PossessionCheck, rosters?: GenesisReader) {
    this.isPossessed = isPossessed;
    this.#rosters = rosters ?? this;
  }

  /** The state of the network's genesis, given its ConfigMap or the lack of one. */
  read(network: Network, { configMap, claims, foundRoster }: Found): GenesisState {
    if (configMap === undefined) {
      const remembered = this.lastOf(network)?.hash;
      const [claimWithData] =
        [...claims].find(([, claim]) => claimFactsOf(claim).signsFor !== "") ?? [];
      return {
        state: "Missing",
        claimWithData,
        ...(remembered === undefined ? {} : { remembered }),
      };
    }
    const uid = configMap.metadata.uid ?? "";
    const state = this.#parsed(network, configMap, claims);
    if (state.state !== "Present") return state;
    if (state.genesis.chainId !== network.spec.chain.id) {
      const reason = `it is of chain ${state.genesis.chainId}, and spec.chain.id is ${network.spec.chain.id}. ${remedyOf(network)}`;
      return { state: "Invalid", uid, reason };
    }
    const reason =
      unexpectedOf(network, state.genesis) ??
      mismatchOf(network, state) ??
      otherChainOf(network, state.genesis, claims);
    if (reason !== undefined) return { state: "Invalid", uid, reason };
    const own = asSeenBy(network, state);
    const { hash, firstClaims, firstMembers } = own;
    const text = configMap.data?.[GENESIS_KEY] ?? "";
    const rosterText = this.#rosterText(network, hash, configMap) ?? foundRoster;
    const revokedRecipients = revokedRecipientsOf(configMap);
    const revoked = revokedRecipients.length === 0 ? {} : { revokedRecipients };
    const seen = { text, hash, firstClaims, firstMembers, rosterText, ...revoked };
    this.#last.set(idOf(network), seen);
    const genesis = { ...own, ...revoked, roster: parseRoster(rosterText) ?? own.roster };
    const isDeleting = configMap.metadata.deletionTimestamp !== undefined;
    const hasData = [...claims.values()].some((claim) => claimFactsOf(claim).signsFor === hash);
    return { state: "Present", genesis, hasData, ...(isDeleting ? { deleting: true } : {}) };
  }

  /** A file of the rules-0 build names no format. It is recognized by the hash that its network has recorded. */
  #parsed(network: Network, configMap: KubeObject, claims: Found["claims"]): Parsed {
    const { uid = "", annotations = {} } = configMap.metadata;
    const hash =
      annotations[GENESIS_HASH_ANNOTATION] ??
      network.status.chain?.genesisHash ??
      [...claims.values()].map((claim) => claimFactsOf(claim).signsFor).find((each) => each !== "");
    const kept = this.#kept.get(`${uid} ${hash}`);
    const state = kept ?? parsedState({ uid, hash }, configMap.data ?? {}, this.isPossessed);
    if (kept === undefined && configMap["immutable"] === true)
      this.#kept.set(`${uid} ${hash}`, state);
    return state;
  }

  /** The roster annotation, or its last valid value if someone removed or corrupted it. */
  #rosterText(network: Network, hash: string, { metadata }: KubeObject): string | undefined {
    const text = metadata.annotations?.[ROSTER_ANNOTATION];
    if (parseRoster(text) !== undefined) return text;
    const last = this.#rosters.lastOf(network);
    return last?.hash === hash ? last.rosterText : undefined;
  }

  /** Prevents the network's genesis from being restored. */
  forget(network: Pick<Network, "namespace" | "name">): void {
    this.#last.delete(idOf(network));
  }

  /** The genesis that a network of this name had when it was read last. */
  lastOf(network: Pick<Network, "namespace" | "name">): SeenGenesis | undefined {
    return this.#last.get(idOf(network));
  }
}

/** A genesis from before 0.2 names no first claims, so no sign state is initialized for it. */
const FirstClaims = z.record(z.string(), z.string()).catch({});

function firstClaimsOf(text: string | undefined): GenesisFacts["firstClaims"] {
  try {
    return FirstClaims.parse(JSON.parse(text ?? "{}"));
  } catch {
    return {}; // not JSON: nobody's first claim is known
  }
}

function firstRulesIn({ parameters }: Genesis): NonNullable<GenesisFacts["firstRules"]> {
  const { rulesVersion: version = 1, admissionKey } = parameters;
  const values = PARAMETER_NAMES.map((name) => [name, String(parameters[name])]);
  return {
    version,
    parameters: Object.fromEntries(values),
    ...(admissionKey && { admissionKey: toHex(admissionKey) }),
  };
}

function inheritedIn({ state }: Genesis): Pick<GenesisFacts, "inherited"> {
  if (state === undefined) return {};
  const { genesisHash, height, blockHash } = stateFileOf(state);
  return { inherited: { genesisHash, height, blockHash, blocks: countStateBlocks(state) } };
}

function parsedState(
  { uid, hash }: { readonly uid: string; readonly hash: string | undefined },
  data: NonNullable<KubeObject["data"]>,
  isPossessed: PossessionCheck,
): Parsed {
  const parsed = parseGenesisFor(hash, data[GENESIS_KEY] ?? "", isPossessed);
  if (!parsed.ok) return { state: "Invalid", uid, reason: parsed.reason };
  const { chainId, profile, parameters } = parsed.value;
  const validators = validatorsIn(parsed.value);
  const { emptyBlockIntervalMs } = parameters;
  return {
    state: "Present",
    file: {
      sha256: sha256Of(data[GENESIS_KEY] ?? ""),
      markedSha256: sha256Of(`\uFEFF${data[GENESIS_KEY] ?? ""}`),
      emptyBlockIntervalMs,
    },
    terms: termsOf(profile, parameters.faultInjection, emptyBlockIntervalMs),
    genesis: {
      uid,
      hash: toHex(genesisHashOf(parsed.value)),
      chainId,
      evidenceAge: { blocks: parameters.maxEvidenceAgeBlocks, ms: evidenceAgeMsOf(parameters) },
      firstRules: firstRulesIn(parsed.value),
      ...inheritedIn(parsed.value),
      validators,
      firstMembers: parseRoster(data[FIRST_MEMBERS_KEY])?.validators,
      roster: firstRoster(validators),
      firstClaims: firstClaimsOf(data[FIRST_CLAIMS_KEY]),
    },
  };
}
