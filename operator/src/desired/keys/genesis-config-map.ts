/**
 * The genesis file and its immutable ConfigMap. The ConfigMap has the claims' deletion policy, so retained data keeps
 * its genesis. It records the first claims by UID, so that a later claim with the same name is never mistaken for one
 * (docs/design/custody.md#order). A Testnet or Devnet genesis funds the treasury, which pays for joins and exits. By
 * default the treasury's key also admits new validators (docs/design/rollouts.md#treasury).
 */

import { formatTime, parseTime } from "@timecoin/protocol/codec/amount";
import { encodeAddress } from "@timecoin/protocol/crypto/address";
import { type GenesisFile, type GenesisPlan, parametersFor } from "@timecoin/protocol/genesis";
import { STORED_FORMATS } from "@timecoin/protocol/types/stored-formats";
import { BONDS_OF_TIER } from "@timecoin/protocol/types/tiers";
import { coinLadder } from "@timecoin/sdk/draft/coin-ladder";
import { NO_ADMISSION_KEY } from "@timecoin/sdk/validators/rules";
import type { Allocation } from "../../api/allocation-spec.ts";
import type { JsonObject, Manifest } from "../../api/manifest.ts";
import { durationMs } from "../../api/quantity.ts";
import { REVOKED_ANNOTATION } from "../../api/stored-keys.ts";
import { type BuildContext, type GenesisFacts, ownedUnless } from "../context.ts";
import { GENESIS_HASH_ANNOTATION, networkLabels, ROSTER_ANNOTATION } from "../labels.ts";
import { firstRoster, formatRoster } from "../membership/roster.ts";
import { genesisName } from "../names.ts";
import { admissionKeyOf, parametersOf } from "../rules/rule-change.ts";
import { hasFaultInjection } from "./chaos-secret.ts";
import { pruneProtected } from "./prune-protection.ts";

export const GENESIS_KEY = "genesis.json";
export const FIRST_CLAIMS_KEY = "first-claims.json";
/** Has the format of a roster. Present only if the chain has external validators. */
export const FIRST_MEMBERS_KEY = "first-members.json";

/** The genesis file as a source of a projected volume. */
export const genesisSourceOf = (network: string): JsonObject => ({
  configMap: { name: genesisName(network), items: [{ key: GENESIS_KEY, path: GENESIS_KEY }] },
});

/** A placeholder for the treasury before it has a key. */
const PLACEHOLDER_ADDRESS = encodeAddress(new Uint8Array(20), "testnet");

export interface GenesisTreasury {
  readonly address: string;
  /** 64 hex digits; absent before it has a key. */
  readonly publicKey?: string;
}

/** A new genesis. The nonce makes the chain differ from every earlier one. */
export function genesisFileOf(
  { network }: BuildContext,
  fresh: {
    /** 64 hex digits from a cryptographic source. */
    readonly nonce: string;
    readonly timeMs: number;
    readonly validators: GenesisFile["validators"];
    readonly treasury: GenesisTreasury;
    /** The address that pays for the load of experiments, with fault injection. */
    readonly load?: string | undefined;
    readonly rulesVersion: number;
  },
): GenesisFile & { readonly type?: string } {
  const { treasury, load, rulesVersion, ...parts } = fresh;
  const plan = genesisPlanOf(network, treasury, load);
  // Images without rule changes refuse both fields.
  if (rulesVersion === 1) return { ...plan, ...parts };
  const parameters = { rulesVersion, ...plan.parameters };
  return { type: STORED_FORMATS.genesis, ...plan, parameters, ...parts };
}

/** Whether a new genesis funds the treasury. Never on Mainnet, where coins have value. */
const isTreasuryFunded = ({ spec }: BuildContext["network"]): boolean =>
  spec.chain.profile !== "Mainnet" && spec.validators.membership.treasurySecretRef === undefined;

/** A bond plus fee for each possible validator in each tier, and small coins for `ready` and `exit`. */
function treasuryCoins({ spec: { validators } }: BuildContext["network"]): readonly string[] {
  const tiers = new Set(["Bronze" as const, ...(validators.groups ?? []).map(({ tier }) => tier)]);
  const coins = (length: number, amount: number) => Array.from({ length }, () => String(amount));
  return [
    ...[...tiers].flatMap((tier) => coins(100, 1_010 * BONDS_OF_TIER[tier])),
    ...coins(20, 10),
  ];
}

/** A load needs 10 TIME for each of its coins, and pays a fee on the whole fund. This lasts for hundreds of runs. */
const LOAD_FUND = "100000000";
/** Joins and exits per 60 blocks. The default of 1 is meant for chains whose validators trust each other less. */
const SET_CHANGES_PER_EPOCH = 20;
const MIN_VALIDATORS = 4;

/** The part of a genesis that follows from the spec alone. Nonce and time are placeholders. */
export function genesisPlanOf(
  network: BuildContext["network"],
  treasury: GenesisTreasury = { address: PLACEHOLDER_ADDRESS },
  load = PLACEHOLDER_ADDRESS,
): GenesisPlan {
  const { id, profile, genesis } = network.spec.chain;
  const { blockInterval, emptyBlockInterval, allocations, maxSilentBlocks } = genesis.create;
  const { openToAll = false, admissionKey: firstKey = treasury.publicKey } = genesis.create;
  // A copy begins with the parameters of its original, and then votes on those of the spec.
  const rules = genesis.create.copyOf === undefined ? network.spec.rules : undefined;
  const admissionKey =
    admissionKeyOf(rules) ?? (openToAll ? undefined : firstKey) ?? NO_ADMISSION_KEY;
  const total = network.spec.validators.replicas + (genesis.create.externalValidators?.length ?? 0);
  return {
    chainId: id,
    profile,
    nonce: "0".repeat(64),
    timeMs: 1,
    parameters: {
      // Admission by vote is valid only together with its version.
      ...(rules?.admitByVote === true && { rulesVersion: rules.version }),
      messageDelayMs: parametersFor(total).messageDelayMs,
      ...(blockInterval === undefined ? {} : { minBlockMs: durationMs(blockInterval) }),
      emptyBlockIntervalMs: durationMs(emptyBlockInterval),
      minValidators: Math.min(MIN_VALIDATORS, total),
      ...(profile === "Mainnet" ? {} : { setChangesPerEpoch: SET_CHANGES_PER_EPOCH }),
      ...(admissionKey === NO_ADMISSION_KEY ? {} : { admissionKey }),
      ...(maxSilentBlocks === undefined ? {} : { maxSilentBlocks }),
      ...(hasFaultInjection(network) ? { faultInjection: true } : {}),
      ...(rules && parametersOf(rules)),
    },
    allocations: [
      ...allocations.flatMap(coinsOf),
      ...(isTreasuryFunded(network) ? treasuryCoins(network) : []).map((amount) => ({
        address: treasury.address,
        amount,
      })),
      ...(hasFaultInjection(network) ? [{ address: load, amount: LOAD_FUND }] : []),
    ],
  };
}

export function coinsOf({ address, amount, coins = 1 }: Allocation): GenesisPlan["allocations"] {
  const total = parseTime(amount);
  // Pass an invalid amount through, so that genesis validation reports it.
  if (!total.ok) return [{ address, amount }];
  return coinLadder(total.value, coins).map((coin) => ({ address, amount: formatTime(coin) }));
}

export function genesisConfigMap(
  context: BuildContext,
  genesis: {
    readonly text: string;
    readonly hash: string;
    readonly firstClaims: GenesisFacts["firstClaims"];
    readonly firstMembers?: GenesisFacts["firstMembers"];
    /** The serialized roster; absent while the members are those of the genesis. */
    readonly rosterText?: string | undefined;
    readonly revokedRecipients?: readonly string[] | undefined;
  },
): Manifest {
  const { network } = context;
  const { firstMembers, revokedRecipients } = genesis;
  const retained = network.spec.template.storage.deletionPolicy === "Retain";
  return pruneProtected({
    apiVersion: "v1",
    kind: "ConfigMap",
    metadata: {
      name: genesisName(network.name),
      namespace: network.namespace,
      labels: networkLabels(network.name),
      annotations: {
        [GENESIS_HASH_ANNOTATION]: genesis.hash,
        ...(genesis.rosterText === undefined ? {} : { [ROSTER_ANNOTATION]: genesis.rosterText }),
        ...(revokedRecipients && { [REVOKED_ANNOTATION]: revokedRecipients.join(",") }),
      },
      ...ownedUnless(retained, context),
    },
    immutable: true,
    data: {
      [GENESIS_KEY]: genesis.text,
      [FIRST_CLAIMS_KEY]: `${JSON.stringify(genesis.firstClaims)}\n`,
      ...(firstMembers && { [FIRST_MEMBERS_KEY]: `${formatRoster(firstRoster(firstMembers))}\n` }),
    },
  });
}
