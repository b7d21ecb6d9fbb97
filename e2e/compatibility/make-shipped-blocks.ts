// Makes fixtures/shipped-blocks-1.tar.gz: the chain in rules-2-backup.tar.gz as a backup of its first blocks, and two
// objects of shipped blocks.

import { existsSync } from "node:fs";
import { openRepository } from "@timecoin/node/internal/backup/bucket-options";
import { Shipper } from "@timecoin/node/internal/backup/shipped/shipper";
import { serveChain, serveGrowing } from "@timecoin/node/test/served-chain";
import { fromRoot } from "../tools/network/product-images.ts";
import { ensureSeaweed, Seaweed } from "../tools/processes/seaweed.ts";
import { Progress } from "../tools/progress.ts";
import { packBucket } from "./bucket-archive.ts";

const BUCKET = "backups";
const archive = fromRoot("fixtures", "shipped-blocks-1.tar.gz");
if (existsSync(archive)) throw new Error(`${archive} exists, and a fixture is never replaced`);

await using store = await Seaweed.start({ weed: await ensureSeaweed(new Progress()) });
await using whole = await serveChain("fixtures/rules-2-backup.tar.gz");
await using node = await serveGrowing(whole);
await store.createBucket(BUCKET);
const { signal } = new AbortController();
const flags = { bucket: `s3://${BUCKET}`, endpoint: store.url, genesisHash: node.genesisHash };
const shipper = new Shipper({
  repository: openRepository(flags, signal, store.credentials),
  signal,
  sources: [node],
  series: "stored",
  intervalMs: 0,
  note: () => "a note\n",
  log: console.log,
});
for (const height of [2, 5, whole.store.head()?.height ?? 0]) {
  await node.growTo(height);
  await shipper.step();
  await shipper.fullBackupEnded();
}
await packBucket(store, BUCKET, archive);
