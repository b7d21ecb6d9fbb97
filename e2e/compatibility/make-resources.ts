// Records what the operator of a checkout leaves in a real cluster: custom resources of every kind with their status,
// the objects made for them, and the members' responses. All keys in the result are throwaway keys.

import { ensureCluster } from "../tools/cluster/cluster.ts";
import { Faucet } from "../tools/network/faucet.ts";
import { KubeAccess, type KubeJson } from "../tools/network/kube-access.ts";
import { NetworkHandle } from "../tools/network/network-handle.ts";
import type { InstalledProduct } from "../tools/network/operator-release.ts";
import { Progress } from "../tools/progress.ts";
import { installOperatorOf } from "./other-checkout.ts";

const NAMESPACE = "fixture";
const WAIT_MS = 480_000;
const API_VERSION = "timecoin.dev/v1alpha1";
const KINDS = [
  "timecoinnetworks,timecoinnodes,timecoingroups,timecointasks,timecoinchaos,timecoinkeyreservations",
  "statefulsets,deployments,pods,persistentvolumeclaims,secrets,configmaps,services,serviceaccounts",
  "poddisruptionbudgets,networkpolicies,ingresses",
].join(",");

/** Together they use every builder of pods, and the ports of both kinds of profile. */
function networkSpecs(faucet: Faucet): Readonly<Record<string, object>> {
  const create = { faultInjection: true, allocations: faucet.allocations("1000") };
  return {
    busy: {
      chain: { id: "busy-1", profile: "Devnet", genesis: { create } },
      validators: { replicas: 4 },
      faucet: {},
      template: { resources: { requests: { cpu: "20m", memory: "96Mi" } } },
    },
    plain: {
      chain: { id: "plain-1", profile: "Mainnet" },
      validators: { replicas: 4 },
    },
    shaped: {
      chain: { id: "shaped-1", profile: "Testnet" },
      validators: {
        replicas: 1,
        allowNoFaultTolerance: true,
        groups: [{ name: "eu", region: "eu-1", tier: "Silver" }],
      },
      fullNodes: [
        { name: "rpc", replicas: 1, template: { metadata: { labels: { team: "data" } } } },
        { name: "spare" },
      ],
      expose: {
        rpc: { type: "NodePort", servedBy: "FullNodes", ingress: { host: "rpc.example.org" } },
        p2p: { from: [{ ipBlock: { cidr: "192.0.2.0/24" } }] },
      },
      logLevel: "warn",
      template: {
        metadata: { labels: { team: "chain" }, annotations: { "example.com/owner": "platform" } },
        scheduling: { tolerations: [{ key: "chain", operator: "Exists" }] },
        resources: { requests: { cpu: "20m" }, limits: { cpu: 2, memory: "0.5Gi" } },
        storage: { size: "1Gi" },
      },
    },
  };
}

export async function makeResources(checkout: string): Promise<object> {
  const progress = new Progress();
  const cluster = await ensureCluster({ yes: true, progress });
  const product = await installOperatorOf(checkout, cluster, progress);
  const kube = new KubeAccess(cluster, NAMESPACE);
  await kube.ensureNamespace();
  const networks = await progress.step("fixture", "running networks", () => run(kube, product));
  const recording = { objects: await objectsIn(kube), members: await responsesOf(networks) };
  await kube.run(["delete", "namespace", NAMESPACE], { timeoutMs: WAIT_MS });
  return recording;
}

async function run(kube: KubeAccess, image: InstalledProduct): Promise<readonly NetworkHandle[]> {
  const create = (kind: string, name: string, spec: object) =>
    kube.apply({ apiVersion: API_VERSION, kind, metadata: { name }, spec });
  const wait = (object: string, condition: string) =>
    kube.run(["wait", object, `--for=${condition}`, `--timeout=${WAIT_MS}ms`], {
      timeoutMs: 2 * WAIT_MS,
    });
  const faucet = await Faucet.ensure(kube, "busy");
  const specs = Object.entries(networkSpecs(faucet));
  for (const [name, spec] of specs) await create("TimeCoinNetwork", name, { image, ...spec });
  const busy = new NetworkHandle(kube, "busy");
  await busy.waitForCondition("Ready", "True", WAIT_MS);
  await faucet.send(busy, Faucet.newAddress(), "1");

  await wait("tcn/busy", "jsonpath={.status.faucet.reason}=Ready");
  const rules = { version: 2, parameters: { maxSilentBlocks: 100_000 } };
  await kube.run(["patch", "tcn/busy", "--type=merge", "-p", JSON.stringify({ spec: { rules } })]);
  await busy.waitForRest(WAIT_MS);

  const networkRef = { name: "busy" };
  const faults = [{ target: { all: true }, network: { delay: "20ms" } }];
  await create("TimeCoinChaos", "slow-links", {
    networkRef,
    baseline: "5s",
    load: { ratePerSecond: 2 },
    steps: [{ name: "slow", for: "5s", faults }],
  });
  await wait("tcx/slow-links", "jsonpath={.status.verdict}");
  const backup = { claimName: "busy-backup" };
  const tasks = {
    rotate: { action: "RotateKey", member: "val-1" },
    backup: { action: "Snapshot", member: "val-0", backup },
  };
  for (const [name, spec] of Object.entries(tasks)) {
    await create("TimeCoinTask", name, { networkRef, ...spec });
    await wait(`tct/${name}`, "condition=Succeeded");
  }
  const networks = specs.map(([name]) => new NetworkHandle(kube, name));
  for (const network of networks) {
    await network.waitForCondition("Ready", "True", WAIT_MS);
    await network.waitForRest(WAIT_MS);
  }
  // Left unapproved: a plan must outlive the operator that made it.
  const restore = { action: "Restore", member: "val-2", source: "Backup", backup };
  await create("TimeCoinTask", "restore", { networkRef, ...restore });
  await wait("tct/restore", "jsonpath={.status.plan}");
  return networks;
}

async function objectsIn(kube: KubeAccess): Promise<readonly KubeJson[]> {
  const { stdout } = await kube.run(["get", KINDS, "--show-managed-fields", "-o", "json"]);
  const isOurs = (object: KubeJson): boolean =>
    object["kind"] === "TimeCoinKeyReservation"
      ? JSON.stringify(object.spec).includes(`"${NAMESPACE}"`)
      : object["apiVersion"] === API_VERSION ||
        Object.keys(object.metadata.labels ?? {}).some((name) => name.startsWith("timecoin.dev/"));
  return (JSON.parse(stdout) as { items: readonly KubeJson[] }).items.filter(isOurs);
}

/** By pod: the body of /status, and the responses to the RPC requests that a reconcile makes. */
async function responsesOf(networks: readonly NetworkHandle[]): Promise<object> {
  const responses: Record<string, object> = {};
  for (const network of networks) {
    const port = network.name === "plain" ? 24000 : 24100;
    const call = (method: string, ...params: readonly unknown[]) =>
      network.kube.rpc(network.name, port + 1, method, params);
    const path = "jsonpath={.status.faucet.address}";
    const { stdout: faucet } = await network.kube.run(["get", `tcn/${network.name}`, "-o", path]);
    const rpc = {
      ...(faucet === "" ? {} : { getbalance: await call("getbalance", faucet) }),
      getrules: await call("getrules"),
      getvalidators: await call("getvalidators"),
      getblockhash: await call("getblockhash", 1),
    };
    for (const { metadata } of await network.pods()) {
      const body = await network.kube.proxyGet(`pods/${metadata.name}:${port + 3}`, "/status");
      responses[metadata.name] = { status: JSON.parse(body) as unknown, rpc };
    }
  }
  return responses;
}
