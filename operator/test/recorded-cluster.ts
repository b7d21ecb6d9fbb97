/**
 * Replays a recording of a cluster (fixtures/README.md): the objects with their field ownership, members that
 * serve their recorded responses over HTTP, and a clock set to the time of the recording.
 */
import { once } from "node:events";
import { readdirSync, readFileSync } from "node:fs";
import { createServer, type Server } from "node:http";
import type { AddressInfo } from "node:net";
import { json } from "node:stream/consumers";
import { gunzipSync } from "node:zlib";
import type { ShippingStatus } from "@timecoin/sdk/node/backup";
import { isJsonObject } from "../src/kube/errors.ts";
import { KINDS } from "../src/kube/kinds.ts";
import type { JsonObject, KubeObject } from "../src/kube/types.ts";
import { httpProbe, type NodeProbe } from "../src/observe/health/collector.ts";
import type { ProbeTarget } from "../src/observe/health/node-probe.ts";
import { objectIn, textIn } from "../src/observe/object-facts.ts";
import { type Ownership, SEPARATOR } from "./fake-apiserver/managed-fields.ts";
import type { Row } from "./fake-apiserver/object-table.ts";
import { OperatorBench } from "./operator-bench.ts";

const FIXTURES = new URL("../../fixtures/", import.meta.url);
const EXTENSION = ".json.gz";
const TIMEOUT_MS = 60_000;

interface MemberResponses {
  readonly status: { readonly version: string; readonly lastCommitAtMs: number };
  /** Results by method. */
  readonly rpc: JsonObject;
}

export interface Recording {
  readonly objects: readonly KubeObject[];
  /** By the name of the pod. */
  readonly members: Readonly<Record<string, MemberResponses>>;
  /** The response of the shipping pod. */
  readonly shipper?: ShippingStatus | undefined;
}

/** Each is named by its release and its file, such as `RELEASE/signers`. */
export const RECORDINGS: readonly string[] = readdirSync(FIXTURES, {
  recursive: true,
  encoding: "utf8",
})
  .filter((path) => path.endsWith(EXTENSION))
  .map((path) => path.slice(0, -EXTENSION.length))
  .toSorted();

export function recordingOf(name: string): Recording {
  const packed = readFileSync(new URL(name + EXTENSION, FIXTURES));
  return JSON.parse(gunzipSync(packed).toString("utf8")) as Recording;
}

export interface RecordedCluster {
  readonly bench: OperatorBench;
  close(): Promise<void>;
}

export async function replay({ objects, members, shipper }: Recording): Promise<RecordedCluster> {
  const pods = objects.filter(
    ({ kind, metadata }) => kind === "Pod" && `${metadata.name}` in members,
  );
  const servers = new Map<string, Server>();
  for (const { metadata, status } of pods)
    servers.set(textIn(status, "podIP"), await serve(members[metadata.name ?? ""]));
  // The members were read one after another. By a later clock, the first one's chain would seem to have stopped.
  const recordedAtMs = Math.min(
    ...Object.values(members).map(({ status }) => status.lastCommitAtMs),
  );
  const network = objects.find(({ kind }) => kind === "TimeCoinNetwork");
  const namespace = network?.metadata.namespace ?? "";
  const operatorClass = textIn(network?.spec, "operatorClass");
  const bench = await OperatorBench.start({
    namespace,
    // A party of the consortium has its own operator, in the namespace of its network.
    ...(network?.spec?.["consortium"] !== undefined && {
      operatorClass,
      operatorNamespace: namespace,
    }),
    probe: probeOf(servers),
    epochMs: () => recordedAtMs,
  });
  bench.askShipper = async () => shipper;
  for (const object of objects) {
    const kind = KINDS[object.kind as keyof typeof KINDS];
    bench.fake.table.put({ kind, object, ownership: ownershipOf(object) });
  }
  const close = async (): Promise<void> => {
    for (const server of servers.values()) server.close().closeAllConnections();
    await bench.close();
  };
  return { bench, close };
}

async function serve(responses: MemberResponses | undefined): Promise<Server> {
  const server = createServer((request, response) => {
    if (request.method === "GET") {
      response.end(request.url === "/status" ? JSON.stringify(responses?.status) : "");
      return;
    }
    void json(request).then((call) => {
      const { id, method } = call as { readonly id: unknown; readonly method: string };
      const result = responses?.rpc[method];
      const error = { code: -32601, message: `${method} was not recorded` };
      const outcome = result === undefined ? { error } : { result };
      return response.end(JSON.stringify({ jsonrpc: "2.0", id, ...outcome }));
    });
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  return server;
}

/** The operator's own probe, with each pod's address replaced by that of its server. */
function probeOf(servers: ReadonlyMap<string, Server>): NodeProbe {
  const probe = httpProbe();
  const local = ({ address }: ProbeTarget): ProbeTarget => {
    const server = servers.get(address);
    if (server === undefined) throw new Error(`no pod was recorded at ${address}`);
    return { address: "127.0.0.1", port: (server.address() as AddressInfo).port };
  };
  return {
    status: (target) => probe.status(local(target), TIMEOUT_MS),
    safety: (target) => probe.safety(local(target), TIMEOUT_MS),
    finality: (target) => probe.finality(local(target), TIMEOUT_MS),
    firstStart: (target, token) => probe.firstStart(local(target), token, TIMEOUT_MS),
    rpc: (target) => probe.rpc({ ...target, ...local(target), rpcPort: local(target).port }),
  };
}

/** metadata.managedFields in the fake API server's form, in which a list or a selector is one field. */
function ownershipOf(object: KubeObject): Ownership {
  const entries = (object.metadata.managedFields ?? []).filter(isJsonObject).map((entry) => {
    const name = ["manager", "operation", "subresource"].map((field) => textIn(entry, field));
    const paths = pathsIn(objectIn(entry, "fieldsV1"), object, []);
    return [name.join(" ").trim(), new Set(paths)] as const;
  });
  return new Map(entries);
}

type Fields = { [field: string]: Fields };

/** The reverse of `ownershipOf`, for a recording of the fake API server. */
export function withManagedFields({ object, ownership }: Row): KubeObject {
  const managedFields = [...ownership].map(([owner, paths]) => {
    const [manager, operation, subresource] = owner.split(" ");
    const fieldsV1: Fields = {};
    for (const path of paths)
      path.split(SEPARATOR).reduce((fields, name) => (fields[`f:${name}`] ??= {}), fieldsV1);
    return { manager, operation, subresource, fieldsV1 };
  });
  return { ...object, metadata: { ...object.metadata, managedFields } };
}

function pathsIn(owned: JsonObject, value: unknown, path: readonly string[]): readonly string[] {
  const fields = Object.keys(owned).filter((key) => key.startsWith("f:"));
  if (!isJsonObject(value) || fields.length === 0 || path.at(-1) === "selector")
    return [path.join(SEPARATOR)];
  return fields.flatMap((key) =>
    pathsIn(objectIn(owned, key), value[key.slice(2)], [...path, key.slice(2)]),
  );
}
