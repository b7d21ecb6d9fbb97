// A network's HTTPRoute: the operator with the rights of its chart, the Gateway API's CRDs and Traefik's Gateway
// provider, on a real API server. No pod runs there, so an EndpointSlice leads the network's Service to a local daemon.

import { readFileSync, writeFileSync } from "node:fs";
import { expect, it, onTestFinished } from "vitest";
import { kubectl } from "../../tools/cluster/kubectl.ts";
import { gatewayCrds } from "../../tools/cluster/packages/gateway-crds.ts";
import { versions } from "../../tools/cluster/versions.ts";
import { fromRoot } from "../../tools/network/product-images.ts";
import { Progress } from "../../tools/programs/progress.ts";
import { run } from "../../tools/programs/run-command.ts";
import { smallNetwork } from "../harness/network/small-network.ts";
import { type ApiServer, startApiServer } from "../harness/processes/api-server.ts";
import { freePort } from "../harness/processes/free-port.ts";
import { LocalNetwork } from "../harness/processes/local-network.ts";
import { LoopbackClient, outcomeOf } from "../harness/processes/loopback-client.ts";
import { startGatewayController } from "../harness/processes/traefik.ts";

const WAIT_MS = 180_000;
const PATIENT = { timeout: WAIT_MS, interval: 1_000 };
const ROUTE_HOST = "rpc.example.org";
const GATEWAY_API = "gateway.networking.k8s.io/v1";
const ROUTE = {
  host: ROUTE_HOST,
  parentRefs: [{ name: "public", namespace: "edge" }],
  timeout: "5m10s",
};

class Stage {
  readonly #server: ApiServer;

  constructor(server: ApiServer) {
    this.#server = server;
  }

  async run(args: readonly string[], object?: object): Promise<string> {
    const input = object === undefined ? {} : { input: JSON.stringify(object) };
    return (await kubectl(this.#server, args, { timeoutMs: WAIT_MS, ...input })).stdout;
  }

  async apply(object: object): Promise<void> {
    await this.run(["apply", "--server-side", "-f", "-"], object);
  }

  expose(rpc: object): Promise<void> {
    const image = { repository: "timecoin/timed", tag: "1" };
    return this.apply(smallNetwork("demo", image, { expose: { rpc } }));
  }

  /** Waits until the field has this value. An object that is missing has the value "". */
  async expectField(object: string, path: string, wanted: string): Promise<void> {
    const args = ["get", object, "--ignore-not-found", "-o", `jsonpath=${path}`];
    await expect.poll(() => this.run(args), PATIENT).toBe(wanted);
  }

  expectReason(reason: string): Promise<void> {
    return this.expectField("tcn/demo", "{.status.httpRoute.reason}", reason);
  }

  async installCrds(install: () => Promise<unknown>): Promise<void> {
    await install();
    await this.run(["wait", "crd", "--all", "--for=condition=Established", "--timeout=120s"]);
  }

  /** As a process, with the token of the chart's ServiceAccount. */
  async startOperator(): Promise<void> {
    const { helmPath, kubeconfigPath } = this.#server;
    const install = (chart: string) =>
      run(helmPath, ["install", chart, fromRoot("charts", chart), "--kubeconfig", kubeconfigPath], {
        timeoutMs: WAIT_MS,
      });
    await this.installCrds(() => install("timecoin-crds"));
    await install("timecoin-operator");
    const token = (await this.run(["create", "token", "timecoin-operator"])).trim();
    const config = JSON.parse(readFileSync(kubeconfigPath, "utf8")) as {
      users: { user: object }[];
    };
    const users = config.users.map((each) => ({ ...each, user: { token } }));
    const path = `${kubeconfigPath}-operator`;
    writeFileSync(path, JSON.stringify({ ...config, users }), { mode: 0o600 });
    this.#server.runBeside("operator", process.execPath, [
      fromRoot("operator/src/main.ts"),
      `--kubeconfig=${path}`,
      `--http-port=${await freePort()}`,
      "--watch-namespace=default",
      "--leader-elect=off",
    ]);
  }

  async applyGateway(port: number, from: "Same" | "All"): Promise<void> {
    await this.apply({
      apiVersion: GATEWAY_API,
      kind: "GatewayClass",
      metadata: { name: "traefik" },
      spec: { controllerName: "traefik.io/gateway-controller" },
    });
    const listener = {
      name: "web",
      protocol: "HTTP",
      port,
      allowedRoutes: { namespaces: { from } },
    };
    await this.apply({
      apiVersion: GATEWAY_API,
      kind: "Gateway",
      metadata: { name: "public", namespace: "edge" },
      spec: { gatewayClassName: "traefik", listeners: [listener] },
    });
  }

  /** An EndpointSlice of the type IPv4 cannot hold a loopback address. */
  leadServiceTo(rpcUrl: string): Promise<void> {
    const { hostname, port } = new URL(rpcUrl);
    return this.apply({
      apiVersion: "discovery.k8s.io/v1",
      kind: "EndpointSlice",
      metadata: { name: "demo-rpc", labels: { "kubernetes.io/service-name": "demo-rpc" } },
      addressType: "FQDN",
      endpoints: [{ addresses: [hostname], conditions: { ready: true } }],
      ports: [{ name: "rpc", port: Number(port), protocol: "TCP" }],
    });
  }
}

/** Returns the RPC address of a validator that accepts the route's host name. */
async function startNode(): Promise<string> {
  const network = await LocalNetwork.create(1);
  onTestFinished(() => network.remove());
  network.node(0).editConfig("rpc", (own) => ({ ...own, hostNames: [ROUTE_HOST] }));
  await network.startAndReach(1, WAIT_MS);
  return network.rpcUrls[0] ?? "";
}

async function expectCallsAndSubscriptions(url: string): Promise<void> {
  using client = new LoopbackClient(url, 0);
  client.headers = { host: ROUTE_HOST };
  await expect.poll(async () => outcomeOf(await client.call("uptime")), PATIENT).toBe("served");
  const { heights } = await client.subscribe(1);
  await expect.poll(() => heights[0], PATIENT).toBe(1);
}

/** The API server adds fields to such a Service, and must drop them again. */
async function addAndRemoveClientFilter(stage: Stage): Promise<void> {
  const path = "{.spec.externalTrafficPolicy}{.spec.loadBalancerSourceRanges[*]} {.spec.type}";
  await stage.expose({ type: "LoadBalancer", from: [{ ipBlock: { cidr: "192.0.2.0/24" } }] });
  await stage.expectField("service/demo-rpc", path, "Local192.0.2.0/24 LoadBalancer");
  await stage.expose({ type: "LoadBalancer" });
  await stage.expectField("service/demo-rpc", path, "Cluster LoadBalancer");
  await stage.expose({ type: "NodePort", from: [] });
  await stage.expectField("service/demo-rpc", path, "Local NodePort");
  await stage.expose({});
  await stage.expectField("service/demo-rpc", path, " ClusterIP");
}

it("reports missing CRDs and a refusal, serves clients, and removes the route with its field", async () => {
  const progress = new Progress();
  const [rpcUrl, crds] = [await startNode(), await gatewayCrds()];
  const server = await startApiServer(progress, versions.conda.kubernetes);
  onTestFinished(() => server.stop());
  const stage = new Stage(server);
  await stage.startOperator();
  await stage.expose({ httpRoute: ROUTE });
  await stage.expectReason("NoGatewayAPI");

  await stage.installCrds(() => stage.run(["apply", "--server-side", "-f", crds]));
  await using traefik = await startGatewayController(progress, server.kubeconfigPath);
  await stage.run(["create", "namespace", "edge"]);
  await stage.leadServiceTo(rpcUrl);
  await stage.applyGateway(traefik.port, "Same");
  await stage.expectReason("NotAccepted");

  await stage.applyGateway(traefik.port, "All");
  await stage.expectReason("Accepted");
  await expectCallsAndSubscriptions(traefik.url);
  // The operator has written the route only once.
  await stage.expectField("httproute/demo-rpc", "{.metadata.generation}", "1");

  await addAndRemoveClientFilter(stage);
  await stage.expectField("httproute/demo-rpc", "{.metadata.name}", "");
}, 900_000);
