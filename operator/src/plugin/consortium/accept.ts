/**
 * `consortium accept`: checks a founding file against this party's entry, and gives it to the network, or writes the
 * manifests that do. The operator makes the same checks again before it starts a member.
 */
import { existsSync, mkdirSync } from "node:fs";
import { join } from "node:path";
import { admissionKeyOf } from "@timecoin/protocol/consortium/acceptance";
import { type Founding, formatParties } from "@timecoin/protocol/consortium/founding";
import { nodesOf, type PartyEntry } from "@timecoin/protocol/consortium/party-entry";
import { formatGenesis } from "@timecoin/protocol/genesis";
import { reasonOf } from "@timecoin/protocol/types/errors";
import {
  checkFounding,
  PUBLIC_FILE_MODE,
  readFounding,
  readPartyEntry,
} from "@timecoin/runtime/founding-commands";
import { writeNewFile } from "@timecoin/runtime/local-files";
import { stringify } from "yaml";
import { API_VERSION, NETWORK_KIND, type TimeCoinNetwork } from "../../api/network.ts";
import { GENESIS_KEY } from "../../desired/genesis-config-map.ts";
import { PARTIES_KEY } from "../../desired/party-entry.ts";
import { sha256Of } from "../../observe/genesis-reader.ts";
import { patchArgs } from "../changes.ts";
import { PluginError } from "../errors.ts";
import type { Kubectl } from "../kubectl.ts";
import type { Output } from "../output.ts";
import { NETWORKS, networkBy } from "../view.ts";
import { publishedEntry } from "./published-entry.ts";

export interface AcceptOptions {
  readonly admittedBy?: string;
  /** A file with this party's entry, in place of the published one. */
  readonly entry?: string;
  /** A directory. */
  readonly manifests?: string;
  readonly dryRun?: true;
  readonly timeoutMs: number;
}

export async function accept(
  kubectl: Kubectl,
  { name, file }: { readonly name: string; readonly file: string },
  options: AcceptOptions,
): Promise<Output> {
  const founding = readFounding(file);
  const { network, entry } = await ownSide(kubectl, name, options);
  const admittedBy = options.admittedBy ?? network?.spec.chain.genesis.awaited?.admissionKey;
  if (admittedBy === undefined)
    throw new PluginError(
      "PLUGIN_USAGE",
      "say with --admitted-by who may admit later validators: the name of a party, a public key, or anyone",
    );
  const { value, lines } = checkFounding(founding, { entry, admittedBy }, Date.now());
  if (options.dryRun) return { value, lines };
  const change = changeOf(name, founding, entry);
  if (options.manifests !== undefined) {
    const files = writeManifests(options.manifests, name, change);
    const done = `wrote ${files.join(" and ")}; nothing is changed in the cluster`;
    return { value: { ...value, files }, lines: [...lines, done] };
  }
  const running = network?.status.chain?.genesisHash;
  if (running === value.genesisHash)
    return { value, lines: [...lines, `${name} has this genesis already; nothing is changed`] };
  if (network?.status.chain !== undefined)
    throw new PluginError("PLUGIN_USAGE", `network ${name} already has a genesis`);
  const input = JSON.stringify(change.configMap);
  // A client-side apply keeps a copy in an annotation, which a large genesis does not fit.
  await kubectl.run(["apply", "--server-side", "--force-conflicts", "--filename=-"], { input });
  await kubectl.run(patchArgs(name, JSON.stringify({ spec: change.spec })));
  return { value, lines: [...lines, `${name}: the members start with this genesis`] };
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
  const genesis = {
    from: { configMapRef: { name, key: GENESIS_KEY }, sha256: sha256Of(text) },
    awaited: { admissionKey: admissionKeyOf(founding) },
  };
  const partners = founding.parties
    .filter(({ party }) => party !== own.party)
    .map((entry) => ({ name: entry.party, nodes: nodesOf(entry) }));
  return {
    configMap: { apiVersion: "v1", kind: "ConfigMap", metadata: { name }, data },
    spec: { chain: { genesis }, consortium: { partners } },
  };
}

function writeManifests(
  directory: string,
  name: string,
  { configMap, spec }: ReturnType<typeof changeOf>,
): readonly string[] {
  const patch = { apiVersion: API_VERSION, kind: NETWORK_KIND, metadata: { name }, spec };
  const manifests = new Map<string, object>([
    [join(directory, `${name}-founding.yaml`), configMap],
    [join(directory, `${name}-patch.yaml`), patch],
  ]);
  const taken = [...manifests.keys()].find((path) => existsSync(path));
  if (taken !== undefined) throw new PluginError("PLUGIN_FILE", `${taken} exists`);
  try {
    mkdirSync(directory, { recursive: true });
  } catch (error) {
    throw new PluginError("PLUGIN_FILE", reasonOf(error));
  }
  // Kubernetes reads YAML 1.1, in which a party named "no" would be a boolean.
  for (const [path, manifest] of manifests)
    writeNewFile(path, stringify(manifest, { version: "1.1", lineWidth: 0 }), PUBLIC_FILE_MODE);
  return [...manifests.keys()];
}
