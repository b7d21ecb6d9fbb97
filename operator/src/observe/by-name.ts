/**
 * Reads objects that the stores lack from the API server, by name. An object may only have lost the label that the
 * stores select by, or have been restored without it.
 */
import type { Manifest } from "../api/manifest.ts";
import type { TimeCoinNetwork } from "../api/network.ts";
import { BACKUP_LABEL, NETWORK_LABEL } from "../desired/labels.ts";
import { claimName, genesisName, type Member } from "../desired/names.ts";
import { TerminalError } from "../kube/controller/controller.ts";
import { eachLimited } from "../kube/each-limited.ts";
import type { KubeHttp } from "../kube/http.ts";
import { KINDS } from "../kube/kinds.ts";
import { readIfThere } from "../kube/read-if-there.ts";
import type { KubeObject } from "../kube/types.ts";
import { isApplied } from "./drift/drift.ts";

type Http = Pick<KubeHttp, "get">;
type Children = ReadonlyMap<string, KubeObject>;

const PARALLEL_READS = 8;

export async function genesisObjectOf(
  http: Http,
  { name, namespace }: TimeCoinNetwork,
  configMaps: Children,
): Promise<KubeObject | undefined> {
  const known = configMaps.get(genesisName(name));
  const ref = { kind: KINDS.ConfigMap, namespace, name: genesisName(name) };
  return known ?? (await readIfThere(http, ref));
}

interface KnownClaims {
  readonly members: readonly Member[];
  readonly known: Children;
  readonly hasGenesis: boolean;
}

/** `known`, plus the validator claims that it lacks. A network that never had a genesis has lost none. */
export async function claimsOf(
  http: Http,
  network: TimeCoinNetwork,
  { members, known, hasGenesis }: KnownClaims,
): Promise<Children> {
  if (network.status.chain === undefined && !hasGenesis) return known;
  const claims = new Map(known);
  const missing = members
    .filter(({ role }) => role === "Validator")
    .map((member) => claimName(network.name, member.name))
    .filter((name) => !known.has(name));
  await eachLimited(missing, PARALLEL_READS, async (name) => {
    const ref = { kind: KINDS.PersistentVolumeClaim, namespace: network.namespace, name };
    const claim = await readIfThere(http, ref);
    if (claim !== undefined) claims.set(name, claim);
  });
  return claims;
}

/** The claims that hold backups of the network. They have none of its labels, so the stores lack them. */
export async function backupsOf(
  http: Pick<KubeHttp, "list">,
  { name, namespace }: Pick<TimeCoinNetwork, "name" | "namespace">,
): Promise<readonly KubeObject[]> {
  const labelSelector = `${BACKUP_LABEL}=${name}`;
  return (await http.list({ kind: KINDS.PersistentVolumeClaim, namespace, labelSelector })).items;
}

/**
 * Reads an object that the stores lack: it may be newer than they are, or have lost its label. An object of this name
 * that is not the network's is refused, because an apply would merge into it, often without a conflict.
 */
export async function refuseUnowned(
  http: Pick<KubeHttp, "get">,
  manifest: Manifest,
): Promise<KubeObject | undefined> {
  const kind = manifest.kind as keyof typeof KINDS;
  const { name, namespace, labels = {} } = manifest.metadata;
  const live = await readIfThere(http, { kind: KINDS[kind], name, namespace });
  if (live === undefined || isApplied(live)) return live;
  if (live.metadata.labels?.[NETWORK_LABEL] === labels[NETWORK_LABEL]) return live;
  const label = `${NETWORK_LABEL}=${labels[NETWORK_LABEL]}`;
  throw new TerminalError(
    `${kind} ${name} exists and is not this network's: remove or rename it, or hand it over with the label ${label}`,
  );
}
