/** Reads whether the ended chain that a spec names has a successor already. Two successors would have the same coins. */
import { BEGIN_AGAIN_ANNOTATION, type LastBlock, type TimeCoinNetwork } from "../../api/network.ts";
import type { LastClaims } from "../../desired/backup/last-state.ts";
import {
  GENESIS_HASH_ANNOTATION,
  NETWORK_LABEL,
  SUCCESSOR_ANNOTATION,
} from "../../desired/labels.ts";
import { claimName, genesisName } from "../../desired/names.ts";
import { KINDS } from "../../kube/kinds.ts";
import { readIfThere } from "../../kube/read-if-there.ts";
import { claimFactsOf } from "../object-facts.ts";
import type { ObserveOptions } from "../observation.ts";
import { type EndRecord, readLastState } from "./last-state.ts";

type Http = ObserveOptions["http"];

interface Succession {
  /** The objects that record the successor: the ended chain's genesis and claims, then its last state. */
  readonly records: readonly EndRecord[];
  /** Undefined for a last state of version 1. */
  readonly end?: LastBlock | undefined;
  /** Why this network cannot be the successor. */
  readonly fault?: string | undefined;
}

/** @param ownHash The hash of this network's genesis, if it has one. */
export async function readSuccession(
  { http }: Pick<ObserveOptions, "http">,
  network: TimeCoinNetwork,
  ownHash?: string,
): Promise<Succession> {
  const { claims, configMap } = await readLastState({ http }, network);
  if (configMap === undefined) return { records: [] };
  const records: readonly EndRecord[] = [
    ...(claims === undefined ? [] : await recordsOfChain(http, network.namespace, claims)),
    { kind: "ConfigMap", object: configMap },
  ];
  const recorded = records.flatMap(
    ({ object }) => object.metadata.annotations?.[SUCCESSOR_ANNOTATION] ?? [],
  );
  for (const text of new Set(recorded)) {
    const [name = "", hash] = text.split(":");
    const fault = hash === ownHash ? undefined : await rivalFault(http, network, { name, hash });
    if (fault !== undefined) return { records, fault };
  }
  return { records, end: claims && { ...claims, hash: claims.blockHash } };
}

/** A network of the old name may run another chain by now. */
async function recordsOfChain(
  http: Http,
  namespace: string,
  { network, members, genesisHash }: LastClaims,
): Promise<readonly EndRecord[]> {
  const read = (kind: EndRecord["kind"], name: string) =>
    readIfThere(http, { kind: KINDS[kind], namespace, name });
  const records: EndRecord[] = [];
  const genesis = await read("ConfigMap", genesisName(network));
  if (genesis?.metadata.annotations?.[GENESIS_HASH_ANNOTATION] === genesisHash)
    records.push({ kind: "ConfigMap", object: genesis });
  for (const member of members) {
    const object = await read("PersistentVolumeClaim", claimName(network, member.name));
    if (object?.metadata.labels?.[NETWORK_LABEL] !== network) continue;
    if (claimFactsOf(object).signsFor === genesisHash)
      records.push({ kind: "PersistentVolumeClaim", object });
  }
  return records;
}

/** The first successor can be given up, but only by request, and only once its genesis is gone. */
async function rivalFault(
  http: Http,
  { name, namespace, uid, asksToBeginAgain }: TimeCoinNetwork,
  rival: { readonly name: string; readonly hash: string | undefined },
): Promise<string | undefined> {
  const ref = { kind: KINDS.ConfigMap, namespace, name: genesisName(rival.name) };
  const { annotations } = (await readIfThere(http, ref))?.metadata ?? {};
  const cause = `the ended chain already has a successor with its coins: chain ${rival.hash} of network ${rival.name}`;
  if (annotations?.[GENESIS_HASH_ANNOTATION] === rival.hash)
    return `${cause}. Delete this network. For a test with the same coins, use copyOf`;
  if (asksToBeginAgain) return undefined;
  return `${cause}. Its genesis is gone, so restore that network. To give it up with all its payments instead, make sure that it runs nowhere, and run: kubectl annotate --overwrite -n ${namespace} tcn ${name} ${BEGIN_AGAIN_ANNOTATION}=${uid}`;
}
