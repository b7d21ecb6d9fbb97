// A spec obtains no object that was not granted to its network.

import { formatSeed } from "@timecoin/protocol/crypto/key-file";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import {
  BackupBench,
  BUCKET,
  CREDENTIALS,
  HOURLY,
  type Spec,
} from "../../../../test/backup-bench.ts";
import { VAULT } from "../../../../test/fake-signers.ts";
import { GRANTED, NAMESPACE } from "../../../../test/kube-harness.ts";
import type { OperatorBench } from "../../../../test/operator-bench.ts";
import type { Additions } from "../../../api/additions-spec.ts";
import { STATEMENT } from "../../../api/backup-spec.ts";
import { rfc3339 } from "../../../api/rfc3339.ts";
import { grantLabel } from "../../../desired/labels.ts";
import { KINDS } from "../../../kube/kinds.ts";
import type { SpecReference } from "../../../plan/validation/grants.ts";

type Kind = SpecReference["kind"];

let world: BackupBench;
let bench: OperatorBench;

beforeEach(async () => {
  world = await BackupBench.start();
  bench = world.bench;
});
afterEach(() => world.close());

const name = "billing";
const FILES = { ...CREDENTIALS, token: "t", "ca.crt": "c" };

function create(kind: Kind, labels: object = {}, files: object = FILES): Promise<void> {
  const data = Object.fromEntries(Object.entries(files).map(([key, text]) => [key, btoa(text)]));
  const metadata = { name, namespace: NAMESPACE, labels: { ...labels } };
  return bench.createForeign(kind, { apiVersion: "v1", kind, metadata, data });
}

async function apply(spec: Spec): Promise<void> {
  bench.applyNetwork({ spec });
  await bench.converge();
}

const setLabel = (kind: Kind, value: string | null): Promise<void> =>
  bench.patchForeign(kind, name, { metadata: { labels: { [grantLabel("demo")]: value } } });

const command = (...kinds: readonly Kind[]): string =>
  `kubectl label --overwrite -n chain ${kinds.map((kind) => `${kind.toLowerCase()}/${name}`).join(" ")} grant.timecoin.dev/demo=true`;

/** Whether a pod, a workload or an Ingress names the object. */
const isUsed = (): boolean =>
  (["Pod", "StatefulSet", "Deployment", "Ingress"] as const).some((kind) =>
    bench.fake.table.all(KINDS[kind]).some(({ spec }) => JSON.stringify(spec).includes(name)),
  );

const part = (template: Additions): Spec => ({ template });
const volume = (source: object): Spec => part({ volumes: [{ name: "added", ...source }] });
const container = { name: "agent", image: "agent:1" };
const SIDECAR = { sidecars: [{ ...container, envFrom: [{ secretRef: { name } }] }] };
const inVault = (fields: object): Spec => ({
  validators: { replicas: 4, signer: { vault: { ...VAULT, ...fields } } },
});
const ingress = (tlsSecretName: string): Spec => ({
  expose: { rpc: { ingress: { host: "rpc.example.org", tlsSecretName } } },
});
const variable = (valueFrom: object) => ({ env: [{ name: "A", valueFrom }] });

it.each<[string, Kind, Spec]>([
  ["serviceAccountName", "ServiceAccount", part({ serviceAccountName: name })],
  ["env[0]", "Secret", part(variable({ secretKeyRef: { name, key: "token" } }))],
  ["envFrom[0]", "ConfigMap", part({ envFrom: [{ prefix: "APP_", configMapRef: { name } }] })],
  ["sidecars[0].envFrom[0]", "Secret", part(SIDECAR)],
  [
    "initContainers[0].env[0]",
    "ConfigMap",
    part({
      initContainers: [{ ...container, ...variable({ configMapKeyRef: { name, key: "token" } }) }],
    }),
  ],
  ["volumes[0]", "Secret", volume({ secret: { secretName: name } })],
  ["volumes[0]", "Secret", volume({ projected: { sources: [{ secret: { name } }] } })],
  ["volumes[0]", "Secret", volume({ csi: { driver: "a", nodePublishSecretRef: { name } } })],
  ["volumes[0]", "PersistentVolumeClaim", volume({ persistentVolumeClaim: { claimName: name } })],
  [
    "fullNodes[0].template.sidecars[0].envFrom[0]",
    "Secret",
    { fullNodes: [{ name: "rpc", replicas: 1, template: SIDECAR }] },
  ],
  [
    "pullSecrets[0]",
    "Secret",
    { image: { repository: "registry.example/timed", tag: "1.4.0", pullSecrets: [{ name }] } },
  ],
  ["tokenSecretRef", "Secret", inVault({ role: undefined, tokenSecretRef: { name } })],
  ["caConfigMapRef", "ConfigMap", inVault({ caConfigMapRef: { name } })],
  ["tlsSecretName", "Secret", ingress(name)],
])("%s gets a %s only with the label that the status names", async (field, kind, spec) => {
  await create(kind, { [grantLabel("other")]: "true" });
  await apply(spec);
  expect(bench.condition("Accepted").message).toContain(`${field}: ${kind} ${name} is not granted`);
  expect(bench.condition("Accepted").message).toContain(command(kind));
  expect([isUsed(), bench.names("StatefulSet")]).toEqual([false, []]);
  await setLabel(kind, "true");
  await world.until(isUsed);
});

it("names one command for all objects, and none for a name that a shell would run", async () => {
  await create("Secret");
  await apply({ template: { ...SIDECAR, serviceAccountName: name } });
  expect(bench.condition("Accepted").message).toContain(
    `create what is missing, and run: ${command("ServiceAccount", "Secret")}`,
  );
  await apply(part({ serviceAccountName: "a; reboot" }));
  expect(bench.condition("Accepted").message).toBe(
    "spec.template.serviceAccountName: is not a valid name of a ServiceAccount",
  );
});

it("refuses an optional object until it exists, because anybody may create it later", async () => {
  await apply(volume({ secret: { secretName: name, optional: true } }));
  expect(bench.condition("Accepted").message).toContain(`Secret ${name} does not exist`);
  expect(isUsed()).toBe(false);
});

it("refuses the operator's ServiceAccount, whatever its labels", async () => {
  await create("ServiceAccount", { ...GRANTED, "app.kubernetes.io/name": "timecoin-operator" });
  await apply(part({ serviceAccountName: name }));
  expect(bench.condition("Accepted").message).toContain("belongs to the operator");
  expect(isUsed()).toBe(false);
});

it("gives all rehearsals one label", () => {
  expect(grantLabel("rehearsal-0123abcd")).toBe("grant.timecoin.dev/rehearsals");
});

describe("a running network", () => {
  beforeEach(() => apply({}));

  it("gets no refused object through a suspension, which writes its workloads", async () => {
    await create("Secret");
    await apply({ ...part(SIDECAR), suspend: true });
    expect([bench.names("Pod"), isUsed()]).toEqual([[], false]);
  });

  it("accepts no further change once a label is removed", async () => {
    await create("Secret", GRANTED);
    await apply(part(SIDECAR));
    const evicted = [...bench.cluster.evicted];
    await setLabel("Secret", null);
    await apply(part({ ...SIDECAR, env: [{ name: "TZ", value: "UTC" }] }));
    expect(bench.condition("Accepted").message).toContain(command("Secret"));
    expect(bench.cluster.evicted).toEqual(evicted);
  });

  it("keeps a certificate that was issued for its Ingress, also if another is refused", async () => {
    await apply(ingress("issued"));
    const metadata = { name: "issued", namespace: NAMESPACE };
    await bench.createForeign("Secret", { apiVersion: "v1", kind: "Secret", metadata });
    await bench.converge();
    expect(bench.condition("Accepted").status).toBe("True");
    await create("Secret");
    await apply(ingress(name));
    expect(bench.condition("Accepted").status).toBe("False");
    expect(bench.object("Ingress", "demo-rpc")?.spec).toMatchObject({
      tls: [{ secretName: "issued" }],
    });
  });

  it("takes no backup with credentials that are not granted, and stays Ready", async () => {
    await create("Secret");
    await apply({ backup: { schedule: "0 * * * *", bucket: { ...BUCKET, secretRef: { name } } } });
    await world.until(() => world.state().includes(command("Secret")));
    expect([isUsed(), bench.condition("Ready").status]).toEqual([false, "True"]);
    await setLabel("Secret", "true");
    world.skip(3_600_000);
    await world.reach("Verified");
  });

  it("neither spends nor changes a treasury that is not granted", async () => {
    await create("Secret", {}, { "treasury.json": formatSeed(new Uint8Array(32).fill(7)) });
    const before = bench.object("Secret", name);
    bench.restart();
    await apply({ validators: { replicas: 5, membership: { treasurySecretRef: { name } } } });
    expect(bench.condition("Accepted").message).toContain(command("Secret"));
    expect([bench.names("StatefulSet").length, bench.object("Secret", name)]).toEqual([4, before]);
  });

  it("keeps what it named under an earlier operator, until its spec drops it", async () => {
    await create("Secret", GRANTED);
    await apply(part(SIDECAR));
    const evicted = [...bench.cluster.evicted];
    await setLabel("Secret", null);
    bench.change("TimeCoinNetwork", "demo", ({ status, ...network }) => {
      const { exemptReferences: _, ...older } = status ?? {};
      return { ...network, status: older };
    });
    bench.restart();
    await bench.converge();
    expect(world.status().exemptReferences).toEqual([`secret/${name}`]);
    expect([bench.condition("Ready").status, bench.cluster.evicted]).toEqual(["True", evicted]);
    await apply({});
    await apply(part(SIDECAR));
    expect(bench.condition("Accepted").message).toContain(command("Secret"));
  });
});

describe("a network that loses the grant of its pull Secret", () => {
  const image = { repository: "timed", tag: "1", pullSecrets: [{ name }] };
  const spec = { image, backup: { ...HOURLY, continuous: {} }, faucet: {} };

  beforeEach(async () => {
    await create("Secret", GRANTED);
    await world.createSecret();
    await apply(spec);
    await world.reach("Verified");
    await world.turns(3);
    await setLabel("Secret", null);
  });

  it("keeps the pods that ship its blocks and run its faucet", async () => {
    const deployments = () => bench.fake.table.all(KINDS.Deployment).map((each) => each.spec);
    const before = deployments();
    world.skip(60_000);
    await world.turns(3);
    expect(world.nextActions()).toEqual(["GrantObjects"]);
    expect([before.length, deployments()]).toEqual([2, before]);
  });

  it("names the label in a repair, although Accepted names the lost claim", async () => {
    const { tasks } = world;
    bench.remove("PersistentVolumeClaim", "demo-val-2-data");
    const state = { waiting: { reason: "ContainerCreating" } };
    const status = { containerStatuses: [{ name: "timed", state }] };
    bench.change("Pod", "demo-val-2-0", (pod) => ({ ...pod, status }));
    tasks.apply({ action: "Restore", member: "val-2", source: "Peers" });
    await tasks.reach("AwaitingApproval");
    tasks.approve();
    await tasks.turns(5);
    expect(world.state("Accepted")).toMatch(/^StateLost/);
    expect(tasks.state()).toContain(command("Secret"));
    await setLabel("Secret", "true");
    await tasks.finish();
  });

  it("names the label in a restore, and starts no pod that cannot pull its image", async () => {
    const expectedGenesisHash = world.status().chain?.genesisHash;
    const restore = { requestedAt: rfc3339(Date.now()), statement: STATEMENT } as const;
    await world.applyInNewCluster(world.savedKeys(), { ...spec, expectedGenesisHash, restore });
    await world.turns(5);
    expect(world.state("Stalled")).toContain(command("Secret"));
    expect([world.nextActions(), bench.names("Pod")]).toEqual([["GrantObjects"], []]);
    await setLabel("Secret", "true");
    await world.until(() => world.status().restore?.state === "Restored");
  });
});
