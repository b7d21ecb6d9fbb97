// The settings of a bucket for workload identity, a proxy and encryption, in every pod that uses the bucket.

import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { BackupBench, BUCKET, HOURLY } from "../../../../test/backup-bench.ts";
import { BenchKubectl } from "../../../../test/bench-kubectl.ts";
import { healthyFacts } from "../../../../test/facts-fixture.ts";
import { argsOf } from "../../../../test/fake-bucket.ts";
import { GRANTED, NAMESPACE } from "../../../../test/kube-harness.ts";
import type { BucketSpec } from "../../../api/backup-spec.ts";
import type { TimeCoinTask } from "../../../api/task.ts";
import { bucketArgs, bucketPolicy, credentialsMount } from "../../../desired/backup/bucket.ts";
import { restoreCommandPod } from "../../../desired/backup/bucket-pods.ts";
import type { KubeObject } from "../../../kube/types.ts";
import { accessWith } from "../../../observe/backup/bucket-secret.ts";
import { bucketWorkerPod } from "../../task/restore/bucket-pod.ts";

const STS = "https://sts.example:8443/sts/tenant";
const PROXY = "http://proxy.example:3128";
const IDENTITY = { roleArn: "arn:aws:iam::1:role/a", stsEndpoint: STS, serviceAccountName: "s3" };
const KEYLESS = { endpoint: BUCKET.endpoint, name: BUCKET.name, webIdentity: IDENTITY };
const ALLOWS_STS = { "timecoin.dev/sts-endpoint": STS };
const TOKEN = {
  serviceAccountToken: {
    path: "web-identity-token",
    audience: "sts.amazonaws.com",
    expirationSeconds: 3_600,
  },
};

let world: BackupBench;

beforeEach(async () => {
  world = await BackupBench.start();
});
afterEach(() => world.close());

const account = (annotations: Record<string, string>): KubeObject => ({
  apiVersion: "v1",
  kind: "ServiceAccount",
  metadata: { name: "s3", namespace: NAMESPACE, labels: GRANTED, annotations },
});

function expectToken(pod: KubeObject | undefined): void {
  expect(pod?.spec).toMatchObject({
    serviceAccountName: "s3",
    automountServiceAccountToken: false,
    volumes: expect.arrayContaining([
      { name: "bucket", projected: { defaultMode: 0o440, sources: [TOKEN] } },
    ]),
  });
  expect(pod && argsOf(pod)).toContain(`--sts-endpoint=${STS}`);
}

function contextWith(bucket: BucketSpec) {
  const facts = healthyFacts({ spec: { backup: { bucket }, platform: { egress: "Always" } } });
  const operator = { namespace: undefined, clusterDomain: "cluster.local" };
  return { facts, context: { network: facts.network, operator } };
}

it("backs up and lists without a Secret, once the ServiceAccount agrees", async () => {
  const { bench, bucket } = world;
  const ended = vi.spyOn(bucket, "end");
  await bench.createForeign("ServiceAccount", account({}));
  bench.applyNetwork({ spec: { backup: { ...HOURLY, bucket: KEYLESS } } });
  await bench.converge();
  const advice = `annotate it with timecoin.dev/sts-endpoint=${STS}`;
  await world.until(() => world.state("Accepted").includes(advice));
  bench.applyNetwork();
  await bench.converge();
  bench.applyNetwork({ spec: { backup: { ...HOURLY, bucket: KEYLESS } } });
  await world.until(() => world.state().includes(advice));
  const kubectl = new BenchKubectl(world);
  expect(await kubectl.plugin("backups demo")).toContain(advice);
  expect([bucket.pods(), bucket.runs]).toEqual([[], []]);

  await bench.patchForeign("ServiceAccount", "s3", { metadata: { annotations: ALLOWS_STS } });
  await world.reach("Verified");
  expect(await kubectl.plugin("backups demo")).toMatch(/^0 /);
  expect(bucket.runs.map(([, command]) => command)).toEqual(["create", "list"]);
  for (const [pod] of ended.mock.calls) expectToken(pod);
});

it("gives the token to the pods of a restore", () => {
  const { facts, context } = contextWith(KEYLESS);
  const access = { bucket: KEYLESS, hasCa: false };
  expectToken(restoreCommandPod(context, access, { name: "a", command: "mark", flags: [] }));
  const task: TimeCoinTask = {
    name: "a",
    namespace: NAMESPACE,
    uid: "uid",
    generation: 1,
    createdAtMs: 0,
    spec: { networkRef: { name: "demo" }, action: "Restore", source: "Bucket" },
    status: {},
  };
  for (const [index, subject] of facts.members.entries()) {
    const job = { name: "a", subject, isCheck: index === 0 };
    expectToken(bucketWorkerPod({ ...context, task }, facts, job, access));
  }
});

it.each<[string, Partial<BucketSpec>, Record<string, string> | undefined, string]>([
  ["a missing account", {}, undefined, "ServiceAccount s3 for the bucket does not exist"],
  [
    "another receiver",
    { webIdentity: { ...IDENTITY, stsEndpoint: "https://other.example" } },
    ALLOWS_STS,
    "with timecoin.dev/sts-endpoint=https://other.example",
  ],
  [
    "another path at the same server",
    { webIdentity: { ...IDENTITY, stsEndpoint: `${STS}-b` } },
    ALLOWS_STS,
    `with timecoin.dev/sts-endpoint=${STS}-b`,
  ],
  [
    "a path that the account does not name",
    {},
    { "timecoin.dev/sts-endpoint": "https://sts.example:8443" },
    `with timecoin.dev/sts-endpoint=${STS}`,
  ],
  [
    "another audience",
    { webIdentity: { ...IDENTITY, audience: "vault" } },
    ALLOWS_STS,
    "with timecoin.dev/sts-audience=vault",
  ],
  ["a proxy", { proxy: PROXY }, ALLOWS_STS, `with timecoin.dev/sts-proxy=${PROXY}`],
  ["a missing Secret", { secretRef: { name: "ca" } }, ALLOWS_STS, "or remove secretRef"],
])("refuses a web identity with %s", async (_what, fields, annotations, fault) => {
  const find = async (kind: string) =>
    kind === "Secret" ? undefined : annotations && account(annotations);
  expect(await accessWith(find, NAMESPACE, { ...KEYLESS, ...fields })).toEqual({
    fault: expect.stringContaining(fault),
  });
});

it("takes only the authority and the proxy's login from the Secret of a web identity", async () => {
  const webIdentity = { ...IDENTITY, audience: "store" };
  const bucket = { ...BUCKET, webIdentity, proxy: PROXY };
  const agreed = account({
    "timecoin.dev/sts-endpoint": `${STS}/`,
    "timecoin.dev/sts-audience": "store",
    "timecoin.dev/sts-proxy": PROXY,
  });
  const find = async (kind: string) =>
    kind === "Secret" ? { ...agreed, data: { "ca.crt": btoa("pem") } } : agreed;
  expect(await accessWith(find, NAMESPACE, bucket)).toEqual({ bucket, hasCa: true });
  const items = ["ca.crt", "PROXY_USERNAME", "PROXY_PASSWORD"].map((key) => ({ key }));
  expect(credentialsMount(bucket).source).toMatchObject({
    projected: { sources: [{ serviceAccountToken: { audience: "store" } }, { secret: { items } }] },
  });
});

it("passes optional flags only if their fields are set", () => {
  const flagsOf = (bucket: BucketSpec) => bucketArgs("list", { bucket, hasCa: false }, "ab");
  const plain = flagsOf(BUCKET);
  expect(plain.map((flag) => flag.split("=")[0]).join(" ")).toBe(
    "backup list --bucket --endpoint --credentials-dir --genesis-hash --report-file",
  );
  const serverSideEncryption = { algorithm: "aws:kms", kmsKeyId: "alias/a" } as const;
  const all = flagsOf({ ...BUCKET, proxy: PROXY, serverSideEncryption });
  expect(all.filter((flag) => !plain.includes(flag))).toEqual([
    `--proxy=${PROXY}`,
    "--sse=aws:kms",
    "--sse-kms-key-id=alias/a",
  ]);
});

it.each([
  [BUCKET, [443]],
  [KEYLESS, [443, 8443]],
  [{ ...KEYLESS, proxy: PROXY }, [3128]],
])("lets the pods of %j connect to the ports %j", (bucket, ports) => {
  const egress = bucketPolicy(contextWith(bucket).context)?.spec?.["egress"];
  expect(Array.isArray(egress) && egress.slice(3)).toEqual(
    ports.map((port) => ({ ports: [{ protocol: "TCP", port }] })),
  );
});
