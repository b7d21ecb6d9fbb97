/** Reads the entry that the operator publishes for a network, and waits until it follows from the current spec. */
import { setTimeout } from "node:timers/promises";
import { type PartyEntry, parsePartyEntry } from "@timecoin/protocol/consortium/party-entry";
import { orThrow } from "@timecoin/protocol/types/errors";
import type { TimeCoinNetwork } from "../../api/network.ts";
import { ENTRY_OF_ANNOTATION } from "../../desired/labels.ts";
import { partyEntryName } from "../../desired/names.ts";
import { PARTY_KEY, specVersionOf } from "../../desired/party-entry.ts";
import type { KubeObject } from "../../kube/types.ts";
import { awaitsGenesis } from "../../plan/keys/founding.ts";
import { PluginError } from "../errors.ts";
import type { Kubectl } from "../kubectl.ts";
import { conditionIn, NETWORKS, networkBy } from "../view.ts";

const POLL_MS = 500;

export interface Published {
  readonly network: TimeCoinNetwork;
  readonly entry: PartyEntry;
}

/** Once the network has accepted a genesis, its entry no longer changes. */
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

async function currentEntry(
  kubectl: Kubectl,
  network: TimeCoinNetwork,
): Promise<PartyEntry | undefined> {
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
  const isCurrent = awaitsGenesis(network)
    ? version === specVersionOf(network)
    : version.startsWith(`${network.uid}/`);
  if (!isCurrent) return undefined;
  return orThrow(parsePartyEntry(data?.[PARTY_KEY] ?? ""), `ConfigMap ${name}: `);
}

/** Why waiting is of no use. */
function obstacleOf(network: TimeCoinNetwork): string | undefined {
  const { name, generation, status } = network;
  if (!awaitsGenesis(network))
    return `network ${name} publishes an entry only while spec.chain.genesis has awaited, and no from`;
  const accepted = conditionIn(status, "Accepted");
  const isRefused = accepted?.status === "False" && accepted.observedGeneration === generation;
  return isRefused ? `network ${name} is not accepted: ${accepted.message}` : undefined;
}
