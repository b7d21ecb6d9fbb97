/** Reads the ConfigMap with a chain's last state: for that chain it is the end, for its successor the start. */

import { checkGenesisPlan } from "@timecoin/protocol/genesis";
import { type LastState, LastStateSchema } from "@timecoin/protocol/genesis/last-state";
import {
  STORED_FORMATS,
  typeInJson,
  whyOtherVersion,
} from "@timecoin/protocol/types/stored-formats";
import { parseJson } from "@timecoin/sdk/client/http";
import type { LastBlock, TimeCoinNetwork } from "../../api/network.ts";
import {
  LAST_STATE_KEY,
  type LastClaims,
  LastClaimsSchema,
} from "../../desired/backup/last-state.ts";
import type { BuildContext } from "../../desired/context.ts";
import { withOwners } from "../../desired/copy/with-state.ts";
import { genesisPlanOf } from "../../desired/keys/genesis-config-map.ts";
import { GENESIS_HASH_ANNOTATION, LAST_BLOCK_ANNOTATION } from "../../desired/labels.ts";
import { genesisName, lastStateName } from "../../desired/names.ts";
import { KINDS } from "../../kube/kinds.ts";
import { readIfThere } from "../../kube/read-if-there.ts";
import type { KubeObject } from "../../kube/types.ts";
import type { GenesisState } from "../../plan/facts.ts";
import { sha256Of } from "../keys/genesis-reader.ts";
import { claimFactsOf } from "../object-facts.ts";
import type { LiveObjects, ObserveOptions } from "../observation.ts";

/** An object on which the end of a chain is recorded. The items of a list lack their kind. */
export interface EndRecord {
  readonly kind: "ConfigMap" | "PersistentVolumeClaim";
  readonly object: KubeObject;
}

export const endAnnotations = ({ genesisHash, height, hash }: LastBlock) => ({
  [GENESIS_HASH_ANNOTATION]: genesisHash,
  [LAST_BLOCK_ANNOTATION]: `${height}:${hash}`,
});

function endOn(object: KubeObject | undefined, genesisHash: string): LastBlock | undefined {
  const { annotations = {} } = object?.metadata ?? {};
  const [, height, hash] = /^(\d+):(\w+)$/.exec(annotations[LAST_BLOCK_ANNOTATION] ?? "") ?? [];
  if (hash === undefined || annotations[GENESIS_HASH_ANNOTATION] !== genesisHash) return undefined;
  return { genesisHash, height: Number(height), hash };
}

/** The genesis of this chain, and the claims with its data. */
function recordsOf(network: string, genesisHash: string, live: LiveObjects): readonly EndRecord[] {
  const genesis = live.configMaps.get(genesisName(network));
  const isOfChain = genesis?.metadata.annotations?.[GENESIS_HASH_ANNOTATION] === genesisHash;
  return [
    ...(isOfChain ? [{ kind: "ConfigMap", object: genesis } as const] : []),
    ...[...live.claims.values()]
      .filter((claim) => claimFactsOf(claim).signsFor === genesisHash)
      .map((object) => ({ kind: "PersistentVolumeClaim", object }) as const),
  ];
}

export const unmarkedRecordsOf = (
  network: string,
  { genesisHash, hash }: LastBlock,
  live: LiveObjects,
): readonly EndRecord[] =>
  recordsOf(network, genesisHash, live).filter(
    ({ object }) => endOn(object, genesisHash)?.hash !== hash,
  );

/** A chain that has ended is suspended, whatever its spec says. A successor has its coins, so it must decide nothing. */
export function withEnd(
  network: TimeCoinNetwork,
  genesis: GenesisState,
  live: LiveObjects,
): TimeCoinNetwork {
  const own =
    genesis.state === "Present" ? genesis.genesis.hash : network.status.chain?.genesisHash;
  if (own === undefined) return network;
  const ofLastState = endOn(live.configMaps.get(lastStateName(network.name)), own);
  const [ofRecords] = [
    live.configMaps.get(genesisName(network.name)),
    ...live.claims.values(),
  ].flatMap((object) => endOn(object, own) ?? []);
  const end = ofLastState ?? ofRecords;
  if (end === undefined) return network;
  const lastBlock = {
    ...end,
    hasLastState: ofLastState !== undefined,
    isMarked: unmarkedRecordsOf(network.name, end, live).length === 0,
  };
  return { ...network, lastBlock, spec: { ...network.spec, suspend: true } };
}

interface Reading {
  /** Set if it can be used. */
  readonly configMap?: KubeObject;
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
  const configMap = await readIfThere(http, ref);
  const text = configMap?.data?.[LAST_STATE_KEY];
  const file = `${LAST_STATE_KEY} of ConfigMap ${name}`;
  if (configMap === undefined || text === undefined)
    return { fault: `${file} does not exist in this namespace` };
  if (sha256Of(text) !== lastState.sha256)
    return { fault: `${file} has another SHA-256 than the spec says` };
  const claims = LastClaimsSchema.safeParse(parseJson(text)).data;
  if (claims !== undefined) return { configMap, claims };
  const version = whyOtherVersion(STORED_FORMATS.lastState, typeInJson(text));
  if (version !== undefined) return { fault: `${file}: ${version}` };
  const owners = LastStateSchema.safeParse(parseJson(text)).data;
  if (owners === undefined) return { fault: `${file} is not a last state` };
  const plan = withOwners(genesisPlanOf(network), owners);
  const checked = checkGenesisPlan(plan, network.spec.validators.replicas);
  return checked.ok
    ? { configMap, owners }
    : { fault: `${file} gives no valid genesis: ${checked.reason}` };
}
