// Records three networks with custom resources of every kind: among them a vote, an experiment and tasks.

import { Faucet } from "../../tools/network/faucet.ts";
import type { KubeAccess } from "../../tools/network/kube-access.ts";
import { NetworkHandle } from "../../tools/network/network-handle.ts";
import type { InstalledProduct } from "../../tools/network/operator-release.ts";
import { fixturePaths } from "./fixtures.ts";
import {
  API_VERSION,
  deleteNamespace,
  emptyNamespace,
  type InstalledRelease,
  untilAtRest,
  WAIT_MS,
  writeRecording,
} from "./recording.ts";

/** Together they have members of every role, a faucet, and the ports of both kinds of profile. */
function networkSpecs(faucet: Faucet): Readonly<Record<string, object>> {
  // A vote takes effect after a number of blocks, so they come faster than by default.
  const pace = { blockInterval: "500ms", emptyBlockInterval: "500ms" };
  const create = { ...pace, faultInjection: true, allocations: faucet.allocations("1000") };
  return {
    busy: {
      chain: { id: "busy-1", profile: "Devnet", genesis: { create } },
      validators: { replicas: 4 },
      faucet: {},
      template: { resources: { requests: { cpu: "20m", memory: "96Mi" } } },
    },
    plain: {
      chain: { id: "plain-1", profile: "Mainnet" },
      validators: { replicas: 1, allowNoFaultTolerance: true },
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

export async function makeResources({ release, cluster, image }: InstalledRelease): Promise<void> {
  const kube = await emptyNamespace(cluster, "fixture");
  await run(kube, image);
  await writeRecording(kube, fixturePaths(release).resources);
  await deleteNamespace(kube);
}

async function run(kube: KubeAccess, image: InstalledProduct): Promise<void> {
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
  const rules = { version: 3, parameters: { maxSilentBlocks: 100_000 } };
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
  for (const [name] of specs) await untilAtRest(new NetworkHandle(kube, name));
  // Left unapproved: a plan must outlive the operator that made it.
  const restore = { action: "Restore", member: "val-2", source: "Backup", backup };
  await create("TimeCoinTask", "restore", { networkRef, ...restore });
  await wait("tct/restore", "jsonpath={.status.plan}");
}
