// Opens the operator's fake cluster to other processes, on loopback. A POST asks a fake member. For kubectl, a GET lists
// the kinds of the operator's API, or goes on to the fake API server.

import { once } from "node:events";
import { createServer, type IncomingMessage } from "node:http";
import type { AddressInfo } from "node:net";
import { json } from "node:stream/consumers";
import { KINDS } from "@timecoin/operator/kube/kinds";
import type { FakeCluster } from "@timecoin/operator/test/fake-cluster";
import type { Params } from "@timecoin/sdk/client/rpc-client";

export type ProbeRequest = { readonly address: string } & (
  | { readonly kind: "status" | "safety" | "finality" }
  | { readonly kind: "firstStart"; readonly token: string }
  | { readonly kind: "rpc"; readonly method: string; readonly params: Params }
);

const { group, version } = KINDS.TimeCoinNetwork;
const groupVersion = `${group}/${version}`;
const resources = Object.values(KINDS)
  .filter((one) => one.group === group)
  .map(({ kind, plural }) => ({ kind, name: plural, namespaced: true, verbs: ["get", "list"] }));
const DISCOVERY: Readonly<Record<string, object>> = {
  "/api": { versions: [] },
  "/apis": { groups: [{ name: group, versions: [{ groupVersion, version }] }] },
  [`/apis/${groupVersion}`]: { groupVersion, resources },
};

function probe(cluster: FakeCluster, request: ProbeRequest): Promise<unknown> {
  if (request.kind === "rpc") return cluster.rpc(request).call(request.method, request.params);
  if (request.kind === "firstStart") return cluster.firstStart(request, request.token);
  return cluster[request.kind](request);
}

export interface ClusterFront extends Disposable {
  readonly url: string;
}

export async function openClusterFront(
  cluster: FakeCluster,
  apiServer: URL,
): Promise<ClusterFront> {
  const respond = async (request: IncomingMessage): Promise<Response> => {
    if (request.method === "POST")
      return Response.json({ result: await probe(cluster, (await json(request)) as ProbeRequest) });
    const { pathname, search } = new URL(request.url ?? "", apiServer);
    const listed = DISCOVERY[pathname];
    return listed ? Response.json(listed) : await fetch(`${apiServer.origin}${pathname}${search}`);
  };
  const server = createServer((request, response) => {
    respond(request)
      .then(async (reply) => {
        const text = await reply.text();
        response.writeHead(reply.status, { "content-type": "application/json" }).end(text);
      })
      .catch((error: unknown) => response.writeHead(500).end(String(error)));
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  return {
    url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    [Symbol.dispose]: () => server.close().closeAllConnections(),
  };
}
