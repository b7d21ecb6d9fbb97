/**
 * Reads objects that the stores lack from the API server, by name. An object may only have lost the label that the
 * stores select by, or have been restored without it.
 */
import type { TimeCoinNetwork } from "../api/network.ts";
import { claimName, genesisName, type Member } from "../desired/names.ts";
import { eachLimited } from "../kube/each-limited.ts";
import type { KubeHttp } from "../kube/http.ts";
import { KINDS } from "../kube/kinds.ts";
import { readIfThere } from "../kube/read-if-there.ts";
import type { KubeObject } from "../kube/types.ts";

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

/** `known`, plus the validator claims that it lacks. A network that never had a genesis has lost none. */
export async function claimsOf(
  http: Http,
  network: TimeCoinNetwork,
  { members, known }: { readonly members: readonly Member[]; readonly known: Children },
): Promise<Children> {
  if (network.status.chain === undefined) return known;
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
