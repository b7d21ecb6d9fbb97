/** Reads Kubernetes objects from a user's file. The file may hold keys, so no error quotes its text. */
import { plainJson } from "@timecoin/protocol/types/pasted-spaces";
import { readText } from "@timecoin/runtime/local-files";
import { plainYaml } from "@timecoin/runtime/pure/plain-yaml";
import { aliasFault } from "@timecoin/runtime/pure/user-yaml";
import { parseJson } from "@timecoin/sdk/client/http";
import { parseAllDocuments } from "yaml";
import { z } from "zod";
import { NETWORK_KIND, parseNetwork, type TimeCoinNetwork } from "../api/network.ts";
import type { KubeObject } from "../kube/types.ts";
import { PluginError } from "./errors.ts";
import type { Kubectl, Target } from "./kubectl.ts";
import { findBy, NETWORKS } from "./view.ts";

const ListSchema = z.object({ items: z.array(z.unknown()) });
const ObjectsSchema = z.array(
  z.looseObject({
    apiVersion: z.string(),
    kind: z.string(),
    metadata: z.looseObject({ name: z.string() }),
  }),
);

function documentsIn(file: string, text: string): readonly unknown[] {
  const json = parseJson(plainJson(text));
  if (json !== undefined) return [json];
  // kubectl prints several JSON objects without a separator.
  const separated = plainYaml(text.replaceAll(/^\}\s*^\uFEFF?\{/gm, "}\n--- {"));
  const fault = aliasFault(separated);
  if (fault !== undefined) throw new PluginError("PLUGIN_INPUT", `${file}: ${fault}`);
  return parseAllDocuments(separated, { merge: true, logLevel: "silent" }).map((document) => {
    const line = document.errors[0]?.linePos?.[0].line;
    const place = line === undefined ? "" : ` at line ${line}`;
    const damaged = new PluginError("PLUGIN_INPUT", `${file} is not valid JSON or YAML${place}`);
    if (document.errors.length > 0) throw damaged;
    try {
      return document.toJS() as unknown;
    } catch {
      throw damaged;
    }
  });
}

/** Accepts JSON or YAML, with several documents and with lists. */
export function objectsIn(file: string, text = readText(file)): readonly KubeObject[] {
  const items = documentsIn(file, text).flatMap(
    (document) => ListSchema.safeParse(document).data?.items ?? document ?? [],
  );
  const { data } = ObjectsSchema.safeParse(items);
  if (data !== undefined) return data;
  throw new PluginError("PLUGIN_INPUT", `${file} is not a file of Kubernetes objects`);
}

function networkIn(file: string, name: string): KubeObject {
  const found = objectsIn(file).find(
    ({ kind, metadata }) => kind === NETWORK_KIND && metadata.name === name,
  );
  if (found === undefined)
    throw new PluginError("PLUGIN_INPUT", `${file} has no ${NETWORK_KIND} named ${name}`);
  return asManifest(found);
}

/** An export from a cluster also has a status, and metadata that the API server has set. */
export function asManifest(found: KubeObject): KubeObject {
  const { name = "", namespace, labels, annotations } = found.metadata;
  const metadata = {
    name,
    ...(namespace && { namespace }),
    ...(labels && { labels }),
    ...(annotations && { annotations }),
  };
  return { apiVersion: found.apiVersion, kind: found.kind, metadata, spec: found.spec ?? {} };
}

export interface NetworkSource {
  readonly kubectl: Kubectl;
  readonly network: TimeCoinNetwork;
  /** Set if the cluster does not have the network, which is then read from this manifest. */
  readonly unapplied: KubeObject | undefined;
}

const NOT_STORED = { namespace: "", uid: "", resourceVersion: "", creationTimestamp: "" };

/** What the cluster and the file of --manifest have of a network. */
export interface FoundNetwork {
  readonly kubectl: Kubectl;
  readonly stored: KubeObject | undefined;
  readonly manifest: KubeObject | undefined;
}

type Connect = (target: Target) => Kubectl;
type Given = Target & { readonly manifest?: string };

export async function lookUpNetwork(
  connect: Connect,
  name: string,
  given: Given,
): Promise<FoundNetwork> {
  const manifest = given.manifest === undefined ? undefined : networkIn(given.manifest, name);
  const namespace = manifest?.metadata.namespace ?? given.namespace;
  if (given.namespace !== undefined && namespace !== given.namespace)
    throw new PluginError(
      "PLUGIN_INPUT",
      `${given.manifest} is for namespace ${namespace}, and -n names ${given.namespace}`,
    );
  const kubectl = connect({ ...given, ...(namespace && { namespace }) });
  return { kubectl, stored: await findBy(kubectl, NETWORKS, name), manifest };
}

/** For an object of the cluster, or a manifest. */
export function networkFrom(object: KubeObject): TimeCoinNetwork {
  const metadata = { ...NOT_STORED, generation: 0, ...object.metadata };
  const parsed = parseNetwork({ ...object, metadata });
  if (parsed.ok) return parsed.network;
  throw new PluginError("PLUGIN_UNREADABLE", `network ${metadata.name}: ${parsed.reason}`);
}

/** The network in the cluster, or else the one in the file of --manifest. */
export async function networkOrManifest(
  connect: Connect,
  name: string,
  given: Given,
): Promise<NetworkSource> {
  const { kubectl, stored, manifest } = await lookUpNetwork(connect, name, given);
  const object = stored ?? manifest;
  if (object === undefined)
    throw new PluginError(
      "PLUGIN_USAGE",
      `the namespace has no network ${name}. If the network is lost, pass its manifest with --manifest`,
    );
  return { kubectl, network: networkFrom(object), unapplied: stored ? undefined : manifest };
}
