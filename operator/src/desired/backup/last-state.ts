/**
 * The ConfigMap that ends a chain, and what a successor takes from it (docs/design/backups.md#successors). It has no
 * owner, so it outlives the task and the network. While it exists, no member of that chain runs.
 */

import { toHex } from "@timecoin/protocol/codec/hex";
import { sha256 } from "@timecoin/protocol/crypto/hash";
import type { GenesisPlan } from "@timecoin/protocol/genesis";
import type { LastState } from "@timecoin/protocol/genesis/last-state";
import { stringify } from "yaml";
import type { Manifest } from "../../api/manifest.ts";
import { API_VERSION, NETWORK_KIND } from "../../api/network.ts";
import type { NetworkSpec } from "../../api/network-spec.ts";
import type { BuildContext } from "../context.ts";
import { pruneProtected } from "../keys/prune-protection.ts";
import { GENESIS_HASH_ANNOTATION, LAST_BLOCK_ANNOTATION, networkLabels } from "../labels.ts";
import { lastStateName } from "../names.ts";

export const LAST_STATE_KEY = "last-state.json";
export const SUCCESSOR_KEY = "successor.yaml";

type GenesisFields = NetworkSpec["chain"]["genesis"]["create"];

interface Successor {
  readonly name: string;
  readonly chainId: string;
  /** The Secret of the old treasury; undefined if its key is lost. */
  readonly treasury: string | undefined;
}

const textOf = (state: LastState): string => `${JSON.stringify(state)}\n`;

/** A new genesis with the coins and parameters of a last state. The spec has its own field for maxSilentBlocks. */
export function withLastState<Plan extends GenesisPlan>(plan: Plan, state: LastState): Plan {
  const { maxSilentBlocks: _, ...carried } = state.parameters;
  return {
    ...plan,
    parameters: { ...plan.parameters, ...carried },
    allocations: [...state.allocations, ...plan.allocations],
  };
}

/** The fields of a new genesis that follow from the last state. */
function fieldsOf(network: string, state: LastState): Partial<GenesisFields> {
  const { admissionKey, parameters } = state;
  const digest = toHex(sha256(new TextEncoder().encode(textOf(state))));
  return {
    lastState: { configMapRef: { name: lastStateName(network) }, sha256: digest },
    maxSilentBlocks: parameters.maxSilentBlocks === 0 ? undefined : parameters.maxSilentBlocks,
    ...(admissionKey === undefined
      ? {}
      : { admissionKey: admissionKey ?? undefined, openToAll: admissionKey === null }),
  };
}

/** The old spec, without what applied only to the old members or to a moment of the old chain. */
export function successorSpec(
  { name, spec }: BuildContext["network"],
  { chainId, treasury }: Successor,
  state?: LastState,
): NetworkSpec {
  const {
    ttl: _ttl,
    restartedAt: _restartedAt,
    externalPeers: _peers,
    rules: _rules,
    expectedGenesisHash: _genesisHash,
    restore: _restore,
    ...lasting
  } = spec;
  const { atHeight: _atHeight, promoted: _promoted, ...upgrade } = spec.upgrade;
  const fields = state && fieldsOf(name, state);
  const create = { ...spec.chain.genesis.create, ...fields, allocations: [] };
  const membership = {
    mode: spec.validators.membership.mode,
    ...(treasury === undefined ? {} : { treasurySecretRef: { name: treasury } }),
  };
  return {
    ...lasting,
    suspend: false,
    paused: false,
    upgrade,
    ...(spec.discardOldBlocksOf === undefined ? {} : { discardOldBlocksOf: chainId }),
    chain: { id: chainId, profile: spec.chain.profile, genesis: { create } },
    validators: { ...spec.validators, members: [], membership },
  };
}

export function lastStateConfigMap(
  network: BuildContext["network"],
  successor: Successor,
  state: LastState,
): Manifest {
  const { name, namespace } = network;
  const manifest = {
    apiVersion: API_VERSION,
    kind: NETWORK_KIND,
    metadata: { name: successor.name, namespace },
    spec: successorSpec(network, successor, state),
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
      [LAST_STATE_KEY]: textOf(state),
      // kubectl reads YAML 1.1, in which an unquoted name such as "no" is a boolean.
      [SUCCESSOR_KEY]: stringify(manifest, { version: "1.1", aliasDuplicateObjects: false }),
    },
  });
}
