/**
 * `consortium accept`: checks a founding file against this party's entry, and gives it to the network, or writes the
 * manifests that do. The operator makes the same checks again before it starts a member.
 */
import { admissionKeyOf, lateStartersOf } from "@timecoin/protocol/consortium/acceptance";
import { type Founding, formatParties } from "@timecoin/protocol/consortium/founding";
import { BY_VOTE, nodesOf, type PartyEntry, VOTE } from "@timecoin/protocol/consortium/party-entry";
import { formatGenesis, stateHashOf } from "@timecoin/protocol/genesis";
import { CodedError, firstFaults } from "@timecoin/protocol/types/errors";
import { ADMISSION_BY_VOTE } from "@timecoin/protocol/types/member-votes";
import { checkFounding, readFounding, readPartyEntry } from "@timecoin/runtime/founding-commands";
import { openState } from "@timecoin/runtime/state-summary";
import type { TimeCoinNetwork } from "../../api/network.ts";
import { PARTIES_KEY } from "../../desired/consortium/party-entry.ts";
import { GENESIS_KEY } from "../../desired/keys/genesis-config-map.ts";
import { sha256Of } from "../../observe/keys/genesis-reader.ts";
import { HOW_TO_SEND } from "../../plan/keys/founding.ts";
import { PluginError } from "../errors.ts";
import type { Kubectl } from "../kubectl.ts";
import type { Output } from "../output.ts";
import { NETWORKS, networkBy } from "../view.ts";
import { publishedEntry } from "./published-entry.ts";
import { applyChange, howToBeginAgain, writeManifests } from "./spec-change.ts";

export interface AcceptOptions {
  readonly admittedBy?: string;
  /** The directory of the state that this party accepts. */
  readonly state?: string;
  /** A file with this party's entry, in place of the published one. */
  readonly entry?: string;
  /** A directory. */
  readonly manifests?: string;
  readonly dryRun?: true;
  /** The chain runs, so validators on other claims than the founding names can sign later. */
  readonly restored?: true;
  readonly timeoutMs: number;
}

export async function accept(
  kubectl: Kubectl,
  { name, file }: { readonly name: string; readonly file: string },
  options: AcceptOptions,
): Promise<Output> {
  const founding = readFounding(file);
  const { network, entry } = await ownSide(kubectl, name, options);
  const { admissionKey, stateHash: inSpec } = network?.spec.chain.genesis.awaited ?? {};
  const stateHash =
    options.state === undefined ? inSpec : stateHashOf(openState(options.state).state);
  // The spec never names a party, not even one with the name "vote".
  const admittedBy = options.admittedBy ?? (admissionKey === VOTE ? BY_VOTE : admissionKey);
  if (admittedBy === undefined)
    throw new PluginError(
      "PLUGIN_USAGE",
      "say with --admitted-by who may admit later validators: vote, the name of a party, a public key, or anyone",
    );
  const { value, lines } = checkFounding(founding, { entry, admittedBy, stateHash }, Date.now());
  const running = network?.status.chain?.genesisHash;
  if (running !== undefined && running !== value.genesisHash)
    throw new PluginError(
      "PLUGIN_USAGE",
      `network ${name} already has another genesis. ${howToBeginAgain(name)}`,
    );
  if (running === undefined && !options.restored) refuseOtherClaims(founding, entry);
  if (options.dryRun) return { value, lines };
  const change = changeOf(name, founding, entry);
  if (options.manifests !== undefined) {
    const files = writeManifests(options.manifests, name, change);
    const done = `wrote ${files.join(" and ")}; nothing is changed in the cluster`;
    return { value: { ...value, files }, lines: [...lines, done] };
  }
  if (running === value.genesisHash)
    return { value, lines: [...lines, `${name} has this genesis already; nothing is changed`] };
  await applyChange(kubectl, name, change);
  const next = stateHash === undefined ? [] : [`They need the inherited state: ${HOW_TO_SEND}`];
  return { value, lines: [...lines, `${name}: the members start with this genesis`, ...next] };
}

/** Such validators wait for blocks, which a new chain may never decide without them. */
function refuseOtherClaims(founding: Founding, entry: PartyEntry): void {
  const late = lateStartersOf(founding, entry);
  if (late.length === 0) return;
  throw new CodedError(
    "FOUNDING_REFUSED",
    `the founding names other claims for ${firstFaults(late).join(", ")}, so they would sign only after the others have decided ten blocks. If the chain has not started, have it assembled again from the current entry. If it runs, add --restored`,
  );
}

/** The network is not read if the entry is a file, and nothing is to change. */
async function ownSide(
  kubectl: Kubectl,
  name: string,
  options: AcceptOptions,
): Promise<{ readonly network?: TimeCoinNetwork; readonly entry: PartyEntry }> {
  if (options.entry === undefined) return await publishedEntry(kubectl, name, options.timeoutMs);
  const entry = readPartyEntry(options.entry);
  if (options.manifests !== undefined || options.dryRun) return { entry };
  const network = await networkBy(kubectl, ["get", NETWORKS, name]);
  const { chain, consortium } = network.spec;
  if (chain.genesis.awaited !== undefined && consortium?.party === entry.party)
    return { network, entry };
  const message = `network ${name} does not await a genesis as party ${entry.party}`;
  throw new PluginError("PLUGIN_USAGE", message);
}

/** The ConfigMap, and the merge patch of the spec. All parties get the same bytes of the genesis. */
function changeOf(network: string, founding: Founding, own: PartyEntry) {
  const name = `${network}-founding`;
  const text = formatGenesis(founding.genesis);
  const data = { [GENESIS_KEY]: text, [PARTIES_KEY]: `${formatParties(founding.parties)}\n` };
  const key = admissionKeyOf(founding);
  const { state } = founding.genesis;
  const genesis = {
    from: { configMapRef: { name, key: GENESIS_KEY }, sha256: sha256Of(text) },
    awaited: {
      admissionKey: key === ADMISSION_BY_VOTE ? VOTE : key,
      ...(state && { stateHash: stateHashOf(state) }),
    },
  };
  const partners = founding.parties
    .filter(({ party }) => party !== own.party)
    .map((entry) => ({ name: entry.party, nodes: nodesOf(entry) }));
  return {
    configMap: { apiVersion: "v1", kind: "ConfigMap", metadata: { name }, data },
    spec: { chain: { genesis }, consortium: { partners } },
  };
}
