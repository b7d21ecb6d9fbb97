// Records a network with signers, retention and backups, and saves the backup that its operator writes to a real
// SeaweedFS. The second validator joins after the genesis, so only the backup's note tells a restore about it.

import { writeFileSync } from "node:fs";
import { bridgeAddress } from "../../tools/cluster/kind/bridge-address.ts";
import { Faucet } from "../../tools/network/faucet.ts";
import { NetworkHandle } from "../../tools/network/network-handle.ts";
import { Progress } from "../../tools/programs/progress.ts";
import { waitFor } from "../../tools/programs/wait-for.ts";
import { SMALL_TEMPLATE, smallNetwork } from "../harness/network/small-network.ts";
import { ensureSeaweed, Seaweed } from "../harness/processes/seaweed.ts";
import { packBucket } from "./bucket-archive.ts";
import { type BucketFacts, fixturePaths } from "./fixtures.ts";
import {
  deleteNamespace,
  emptyNamespace,
  type InstalledRelease,
  untilAtRest,
  WAIT_MS,
  writeRecording,
} from "./recording.ts";

const NAME = "demo";
const BUCKET = { name: "backups", prefix: "timecoin", secretRef: { name: "demo-bucket" } };

const specOf = (allocations: readonly object[]): object => ({
  chain: { id: "demo-1", profile: "Testnet", genesis: { create: { allocations } } },
  validators: { replicas: 1, allowNoFaultTolerance: true, signer: {}, startFrom: "Genesis" },
  fullNodes: [{ name: "archive", replicas: 1, archive: true }],
  template: {
    ...SMALL_TEMPLATE,
    storage: { size: "1Gi", retainBlocks: 100_000, grow: { max: "2Gi" } },
  },
});

export async function makeSigners({ release, cluster, image }: InstalledRelease): Promise<void> {
  const paths = fixturePaths(release);
  const weed = await ensureSeaweed(new Progress());
  await using store = await Seaweed.start({ weed, host: await bridgeAddress(cluster.name) });
  await store.createBucket(BUCKET.name);
  const kube = await emptyNamespace(cluster, "fixture-signers");
  const secret = {
    metadata: { ...BUCKET.secretRef, labels: { "grant.timecoin.dev/demo": "true" } },
    stringData: store.credentials,
  };
  await kube.apply({ apiVersion: "v1", kind: "Secret", ...secret });
  const [network, faucet] = [new NetworkHandle(kube, NAME), await Faucet.ensure(kube, NAME)];
  await kube.apply(smallNetwork(NAME, image, specOf(faucet.allocations("1000"))));
  await untilAtRest(network);
  const facts: BucketFacts = { receiver: Faucet.newAddress(), amount: "12.5" };
  await faucet.send(network, facts.receiver, facts.amount);
  await network.patch({ validators: { replicas: 2 } });
  await untilAtRest(network);

  // The first backup of a schedule is taken at once.
  const bucket = { ...BUCKET, endpoint: store.url };
  await network.patch({ backup: { schedule: "30 2 1 * *", keep: 2, bucket } });
  await waitFor(
    "the backup is verified",
    WAIT_MS,
    async () => {
      const condition = await network.condition("BackedUp");
      return condition?.reason === "Verified"
        ? { done: undefined }
        : { waiting: `${condition?.message}` };
    },
    2_000,
  );
  await untilAtRest(network);
  await packBucket(store, BUCKET.name, paths.bucket);
  writeFileSync(paths.bucketFacts, `${JSON.stringify(facts, null, 2)}\n`);
  await writeRecording(kube, paths.signers);
  await deleteNamespace(kube);
}
