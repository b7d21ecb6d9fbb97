/**
 * The ConfigMap that ends a chain, and what a successor takes from it (docs/design/backups.md#successors). It has no
 * owner, so it outlives the task and the network.
 */

import { toHex } from "@timecoin/protocol/codec/hex";
import { sha256 } from "@timecoin/protocol/crypto/hash";
import { type StateSummary, votedParametersOf } from "@timecoin/protocol/genesis/inherited-state";
import { ADMISSION_BY_VOTE } from "@timecoin/protocol/types/member-votes";
import { NEWEST_RULES } from "@timecoin/protocol/types/rules";
import { STORED_FORMATS } from "@timecoin/protocol/types/stored-formats";
import { stringify } from "yaml";
import { z } from "zod";
import type { Manifest } from "../../api/manifest.ts";
import { API_VERSION, NETWORK_KIND } from "../../api/network.ts";
import type { NetworkSpec } from "../../api/network-spec.ts";
import type { BuildContext } from "../context.ts";
import { pruneProtected } from "../keys/prune-protection.ts";
import { GENESIS_HASH_ANNOTATION, LAST_BLOCK_ANNOTATION, networkLabels } from "../labels.ts";
import { lastStateName, type Member } from "../names.ts";
import { imageName } from "../upgrade/member-image.ts";

export const LAST_STATE_KEY = "last-state.json";
export const SUCCESSOR_KEY = "successor.yaml";

type GenesisFields = NetworkSpec["chain"]["genesis"]["create"];

interface Successor {
  readonly name: string;
  readonly chainId: string;
  /** The Secret of the old treasury; undefined if its key is lost. */
  readonly treasury: string | undefined;
}

const nameText = z.string().regex(/^[a-z0-9-]{1,32}$/);
const hashText = z.string().regex(/^[0-9a-f]{64}$/);

/** Names the last block, and where its state is. Version 1 has no type, and lists the owners instead. */
export const LastClaimsSchema = z.object({
  type: z.literal(STORED_FORMATS.lastState),
  genesisHash: hashText,
  height: z.int().min(1),
  blockHash: hashText,
  network: nameText,
  /** Those whose claims end with that block. */
  members: z
    .array(
      z.object({
        name: nameText,
        group: nameText,
        index: z.int().min(0),
        role: z.enum(["Validator", "FullNode"]),
      }),
    )
    .min(1),
});

export type LastClaims = z.output<typeof LastClaimsSchema>;

export interface ChainEnd {
  readonly summary: StateSummary;
  /** The members whose claims end with the summary's block. */
  readonly members: readonly Member[];
}

function textOf(network: string, { summary, members }: ChainEnd): string {
  const record = { ...summary.state, type: STORED_FORMATS.lastState, network, members };
  return `${JSON.stringify(LastClaimsSchema.parse(record))}\n`;
}

/** The fields of a new genesis that follow from the last state. */
function fieldsOf(network: string, end: ChainEnd): Partial<GenesisFields> {
  const { admissionKey } = end.summary;
  const { maxSilentBlocks } = votedParametersOf(end.summary);
  const digest = toHex(sha256(new TextEncoder().encode(textOf(network, end))));
  return {
    lastState: { configMapRef: { name: lastStateName(network) }, sha256: digest },
    maxSilentBlocks: maxSilentBlocks === 0 ? undefined : maxSilentBlocks,
    ...(admissionKey === undefined
      ? {}
      : { admissionKey: keyOf(admissionKey), openToAll: admissionKey === null }),
  };
}

/** Admission by vote is a field of spec.rules. */
const keyOf = (key: string | null): string | undefined =>
  key === null || key === ADMISSION_BY_VOTE ? undefined : key;

/** The newest version that the spec's image has. The old chain's version is known to work if nothing else is. */
function newestRulesOf({ spec, status }: BuildContext["network"], { summary }: ChainEnd): number {
  const wanted = imageName(spec.image);
  const known = status.rules?.images?.find(({ image }) => image === wanted)?.newest ?? 0;
  return Math.max(summary.parameters.rulesVersion, Math.min(known, NEWEST_RULES));
}

/** The old spec, without what applied only to the old members or to a moment of the old chain. */
export function successorSpec(
  network: BuildContext["network"],
  { chainId, treasury }: Successor,
  end: ChainEnd,
): NetworkSpec {
  const { name, spec } = network;
  const {
    ttl: _ttl,
    restartedAt: _restartedAt,
    externalPeers: _peers,
    rules: _rules,
    votes: _votes,
    expectedGenesisHash: _genesisHash,
    restore: _restore,
    ...lasting
  } = spec;
  const { atHeight: _atHeight, promoted: _promoted, ...upgrade } = spec.upgrade;
  const { copyOf: _copyOf, ...settings } = spec.chain.genesis.create;
  const create = { ...settings, ...fieldsOf(name, end), allocations: [] };
  const membership = {
    mode: spec.validators.membership.mode,
    ...(treasury === undefined ? {} : { treasurySecretRef: { name: treasury } }),
  };
  return {
    ...lasting,
    suspend: false,
    paused: false,
    upgrade,
    ...(end.summary.admissionKey === ADMISSION_BY_VOTE && {
      rules: { version: newestRulesOf(network, end), admitByVote: true },
    }),
    ...(spec.discardOldBlocksOf === undefined ? {} : { discardOldBlocksOf: chainId }),
    chain: { id: chainId, profile: spec.chain.profile, genesis: { create } },
    validators: { ...spec.validators, members: [], membership },
  };
}

export function lastStateConfigMap(
  network: BuildContext["network"],
  successor: Successor,
  end: ChainEnd,
): Manifest {
  const { name, namespace } = network;
  const { state } = end.summary;
  const manifest = {
    apiVersion: API_VERSION,
    kind: NETWORK_KIND,
    metadata: { name: successor.name, namespace },
    spec: successorSpec(network, successor, end),
  };
  return pruneProtected({
    apiVersion: "v1",
    kind: "ConfigMap",
    metadata: {
      name: lastStateName(name),
      namespace,
      labels: networkLabels(name),
      annotations: {
        [GENESIS_HASH_ANNOTATION]: state.genesisHash,
        [LAST_BLOCK_ANNOTATION]: `${state.height}:${state.blockHash}`,
      },
    },
    immutable: true,
    data: {
      [LAST_STATE_KEY]: textOf(name, end),
      // kubectl reads YAML 1.1, in which an unquoted name such as "no" is a boolean.
      [SUCCESSOR_KEY]: stringify(manifest, { version: "1.1", aliasDuplicateObjects: false }),
    },
  });
}
