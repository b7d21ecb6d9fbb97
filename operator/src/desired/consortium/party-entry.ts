/** The ConfigMap in which a party publishes its entry (docs/design/parties.md#founding). */

import { formatPartyEntry, type PartyEntry } from "@timecoin/protocol/consortium/party-entry";
import type { Manifest } from "../../api/manifest.ts";
import type { TimeCoinNetwork } from "../../api/network.ts";
import { type BuildContext, ownedUnless } from "../context.ts";
import { withIntentHash } from "../intent-hash.ts";
import { ENTRY_OF_ANNOTATION, networkLabels } from "../labels.ts";
import { partyEntryName } from "../names.ts";

export const PARTY_KEY = "party.json";
/** Beside the genesis in the ConfigMap of `from`: the entries of all founders. */
export const PARTIES_KEY = "parties.json";

export const specVersionOf = ({
  uid,
  generation,
}: Pick<TimeCoinNetwork, "uid" | "generation">): string => `${uid}/${generation}`;

export function partyEntryConfigMap(
  context: BuildContext,
  entry: PartyEntry,
  specVersion: string,
): Manifest {
  const { network } = context;
  return withIntentHash({
    apiVersion: "v1",
    kind: "ConfigMap",
    metadata: {
      name: partyEntryName(network.name),
      namespace: network.namespace,
      labels: networkLabels(network.name),
      annotations: { [ENTRY_OF_ANNOTATION]: specVersion },
      ...ownedUnless(false, context),
    },
    data: { [PARTY_KEY]: formatPartyEntry(entry) },
  });
}
