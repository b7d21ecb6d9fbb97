/** Reads the ConfigMap with a chain's last state: for that chain it is the end, for its successor the start. */

import { checkGenesisPlan } from "@timecoin/protocol/genesis";
import { type LastState, LastStateSchema } from "@timecoin/protocol/genesis/last-state";
import {
  STORED_FORMATS,
  typeInJson,
  whyOtherVersion,
} from "@timecoin/protocol/types/stored-formats";
import { parseJson } from "@timecoin/sdk/http";
import type { TimeCoinNetwork } from "../../api/network.ts";
import {
  LAST_STATE_KEY,
  type LastClaims,
  LastClaimsSchema,
} from "../../desired/backup/last-state.ts";
import type { BuildContext } from "../../desired/context.ts";
import { withOwners } from "../../desired/copy/with-state.ts";
import { genesisPlanOf } from "../../desired/keys/genesis-config-map.ts";
import { GENESIS_HASH_ANNOTATION, LAST_BLOCK_ANNOTATION } from "../../desired/labels.ts";
import { lastStateName } from "../../desired/names.ts";
import { KINDS } from "../../kube/kinds.ts";
import { readIfThere } from "../../kube/read-if-there.ts";
import type { GenesisState } from "../../plan/facts.ts";
import { sha256Of } from "../keys/genesis-reader.ts";
import type { LiveObjects, ObserveOptions } from "../observation.ts";

/** A chain that has ended is suspended, whatever its spec says. A successor has its coins, so it must decide nothing. */
export function withEnd(
  network: TimeCoinNetwork,
  genesis: GenesisState,
  { configMaps }: LiveObjects,
): TimeCoinNetwork {
  const { annotations = {} } = configMaps.get(lastStateName(network.name))?.metadata ?? {};
  const [, height, hash] = /^(\d+):(\w+)$/.exec(annotations[LAST_BLOCK_ANNOTATION] ?? "") ?? [];
  const own =
    genesis.state === "Present" ? genesis.genesis.hash : network.status.chain?.genesisHash;
  if (hash === undefined || annotations[GENESIS_HASH_ANNOTATION] !== own) return network;
  const lastBlock = { height: Number(height), hash };
  return { ...network, lastBlock, spec: { ...network.spec, suspend: true } };
}

interface Reading {
  readonly claims?: LastClaims;
  /** A last state of version 1. */
  readonly owners?: LastState;
  readonly fault?: string;
}

/** The last state that the spec names, or why it cannot be used. Neither if the spec names none. */
export async function readLastState(
  { http }: Pick<ObserveOptions, "http">,
  network: BuildContext["network"],
): Promise<Reading> {
  const { lastState } = network.spec.chain.genesis.create;
  if (lastState === undefined) return {};
  const { name } = lastState.configMapRef;
  const ref = { kind: KINDS.ConfigMap, namespace: network.namespace, name };
  const text = (await readIfThere(http, ref))?.data?.[LAST_STATE_KEY];
  const file = `${LAST_STATE_KEY} of ConfigMap ${name}`;
  if (text === undefined) return { fault: `${file} does not exist in this namespace` };
  if (sha256Of(text) !== lastState.sha256)
    return { fault: `${file} has another SHA-256 than the spec says` };
  const claims = LastClaimsSchema.safeParse(parseJson(text)).data;
  if (claims !== undefined) return { claims };
  const version = whyOtherVersion(STORED_FORMATS.lastState, typeInJson(text));
  if (version !== undefined) return { fault: `${file}: ${version}` };
  const owners = LastStateSchema.safeParse(parseJson(text)).data;
  if (owners === undefined) return { fault: `${file} is not a last state` };
  const plan = withOwners(genesisPlanOf(network), owners);
  const checked = checkGenesisPlan(plan, network.spec.validators.replicas);
  return checked.ok ? { owners } : { fault: `${file} gives no valid genesis: ${checked.reason}` };
}
