/** Reads the entry that the operator publishes for a network, and waits until it follows from the current spec. */
import { setTimeout } from "node:timers/promises";
import { type PartyEntry, parsePartyEntry } from "@timecoin/protocol/consortium/party-entry";
import { orThrow } from "@timecoin/protocol/types/errors";
import type { TimeCoinNetwork } from "../../api/network.ts";
import { PARTY_KEY, specVersionOf } from "../../desired/consortium/party-entry.ts";
import { ENTRY_OF_ANNOTATION } from "../../desired/labels.ts";
import { partyEntryName } from "../../desired/names.ts";
import type { KubeObject } from "../../kube/types.ts";
import { isLeaving } from "../../plan/consortium/membership.ts";
import { awaitsGenesis } from "../../plan/keys/founding.ts";
import { PluginError } from "../errors.ts";
import type { Kubectl } from "../kubectl.ts";
import { conditionIn, NETWORKS, networkBy } from "../view.ts";

const POLL_MS = 500;

export interface Published {
  readonly network: TimeCoinNetwork;
  readonly entry: PartyEntry;
}

/** From accepting a genesis until it runs from it, the entry of a network does not change. */
export async function publishedEntry(
  kubectl: Kubectl,
  name: string,
  timeoutMs: number,
): Promise<Published> {
  const deadlineMs = performance.now() + timeoutMs;
  for (;;) {
    const network = await networkBy(kubectl, ["get", NETWORKS, name]);
    const entry = await currentEntry(kubectl, network);
    if (entry !== undefined) return { network, entry };
    const obstacle = obstacleOf(network);
    if (obstacle !== undefined) throw new PluginError("PLUGIN_NO_ENTRY", obstacle);
    if (performance.now() >= deadlineMs) {
      const { message = "no operator has observed it" } =
        conditionIn(network.status, "Progressing") ?? {};
      throw new PluginError("PLUGIN_NO_ENTRY", `network ${name} has no entry yet: ${message}`);
    }
    await setTimeout(POLL_MS);
  }
}

/** The entry of this network, and the version of the spec that it follows from. */
async function readEntry(
  kubectl: Kubectl,
  network: TimeCoinNetwork,
): Promise<{ readonly entry: PartyEntry; readonly version: string } | undefined> {
  const name = partyEntryName(network.name);
  const text = await kubectl.run([
    "get",
    "configmaps",
    name,
    "--ignore-not-found",
    "--output=json",
  ]);
  if (text.trim() === "") return undefined;
  const { metadata, data } = JSON.parse(text) as KubeObject;
  const version = metadata.annotations?.[ENTRY_OF_ANNOTATION] ?? "";
  if (!version.startsWith(`${network.uid}/`)) return undefined;
  const entry = orThrow(parsePartyEntry(data?.[PARTY_KEY] ?? ""), `ConfigMap ${name}: `);
  return { entry, version };
}

/** The entry that the network published last, without waiting. */
export const lastEntry = async (
  kubectl: Kubectl,
  network: TimeCoinNetwork,
): Promise<PartyEntry | undefined> => (await readEntry(kubectl, network))?.entry;

const isRunningParty = ({ spec, status }: TimeCoinNetwork): boolean =>
  spec.consortium !== undefined && status.chain?.genesisHash !== undefined;

async function currentEntry(
  kubectl: Kubectl,
  network: TimeCoinNetwork,
): Promise<PartyEntry | undefined> {
  const { entry, version } = (await readEntry(kubectl, network)) ?? {};
  if (!awaitsGenesis(network) && !isRunningParty(network)) return entry;
  if (entry === undefined || version !== specVersionOf(network)) return undefined;
  // After a scale-up the next validator gets its key a moment later.
  const { spec, status } = network;
  const due = Math.min(spec.validators.replicas, (status.validators?.active ?? 0) + 1);
  return entry.validators.length >= due || isLeaving(spec) ? entry : undefined;
}

/** Why waiting is of no use. */
function obstacleOf(network: TimeCoinNetwork): string | undefined {
  const { name, generation, status } = network;
  if (!awaitsGenesis(network) && !isRunningParty(network))
    return `network ${name} publishes an entry only while spec.chain.genesis has awaited and no from, or as a party of a running chain`;
  const accepted = conditionIn(status, "Accepted");
  const isRefused = accepted?.status === "False" && accepted.observedGeneration === generation;
  return isRefused ? `network ${name} is not accepted: ${accepted.message}` : undefined;
}
