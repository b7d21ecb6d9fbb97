// The example's bucket, on a SeaweedFS in its own namespace. It outlives the network's namespace and an interrupted run.

import { randomBytes } from "node:crypto";
import type { Cluster } from "../../../tools/cluster/cluster.ts";
import { versions } from "../../../tools/cluster/versions.ts";
import { KubeAccess } from "../../../tools/network/kube-access.ts";
import { Progress } from "../../../tools/programs/progress.ts";
import { until } from "../../bench/chaos/networks.ts";
import { loadProgramImage, programPod, programService } from "../../bench/clusters/program-pod.ts";
import { WAIT_MS } from "../../bench/clusters/steps.ts";
import { ensureSeaweed, seaweedArgs } from "../../harness/processes/seaweed.ts";

const NAME = "bucket";
const PORT = 8333;
const BUCKET = "timecoin-backups";
export const BUCKET_ENDPOINT = `http://${NAME}.${NAME}.svc:${PORT}`;

export interface BucketSecret {
  readonly stringData: Readonly<Record<string, string>>;
  readonly [field: string]: unknown;
}

async function administer(kube: KubeAccess, command: string): Promise<void> {
  const shell = ["exec", "-i", NAME, "--", "/weed", "shell", "-master=127.0.0.1:9333"];
  await kube.run(shell, { input: `${command}\n` });
}

/** Deletes all stored keys of a chain, as an expiry rule would. */
export const deleteStoredKeys = (cluster: Cluster, genesisHash: string): Promise<void> =>
  administer(new KubeAccess(cluster, NAME), `fs.rm -r /buckets/${BUCKET}/${genesisHash}/keys`);

/** Returns the Secret that the example names for the bucket. */
export async function startBucket(cluster: Cluster): Promise<BucketSecret> {
  const kube = new KubeAccess(cluster, NAME);
  const image = await loadProgramImage(
    cluster,
    await ensureSeaweed(new Progress()),
    versions.condaSeaweed,
  );
  const env = {
    AWS_ACCESS_KEY_ID: "timecoin-test",
    AWS_SECRET_ACCESS_KEY: randomBytes(16).toString("hex"),
  };
  const command = ["/weed", ...seaweedArgs("/data", "$(POD_IP)")];
  const items = [
    { apiVersion: "v1", kind: "ServiceAccount", metadata: { name: NAME } },
    programPod({ ...image, app: NAME, name: NAME, command, port: PORT, env }),
    programService(NAME, PORT, { app: NAME }),
  ];
  await kube.ensureNamespace();
  await kube.run(["delete", "pods", "--all"]);
  await kube.apply({ apiVersion: "v1", kind: "List", items });
  await until(kube, `pod/${NAME}`, "Ready", WAIT_MS);
  await administer(kube, `s3.bucket.create -name ${BUCKET}`);
  return {
    apiVersion: "v1",
    kind: "Secret",
    metadata: { name: "production-bucket", labels: { "grant.timecoin.dev/demo": "true" } },
    stringData: env,
  };
}
