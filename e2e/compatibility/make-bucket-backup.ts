// Makes fixtures/bucket-backup-1.tar.gz: the objects of a backup in a bucket, of the chain in rules-2-backup.tar.gz.

import { existsSync } from "node:fs";
import { openRepository } from "@timecoin/node/internal/backup/bucket-options";
import { createBackup } from "@timecoin/node/internal/backup/create";
import { fromRoot } from "../tools/network/product-images.ts";
import { ensureSeaweed, Seaweed } from "../tools/processes/seaweed.ts";
import { serveChain } from "../tools/processes/served-chain.ts";
import { Progress } from "../tools/progress.ts";
import { packBucket } from "./bucket-archive.ts";

const BUCKET = "backups";
const archive = fromRoot("fixtures", "bucket-backup-1.tar.gz");
if (existsSync(archive)) throw new Error(`${archive} exists, and a fixture is never replaced`);

await using store = await Seaweed.start({ weed: await ensureSeaweed(new Progress()) });
await using chain = await serveChain("fixtures/rules-2-backup.tar.gz");
await store.createBucket(BUCKET);
const { signal } = new AbortController();
const flags = { bucket: `s3://${BUCKET}`, endpoint: store.url, genesisHash: chain.genesisHash };
const repository = openRepository(flags, signal, store.credentials);
await createBackup(repository, {
  ...chain,
  signal,
  series: "stored",
  note: "a note\n",
  partBytes: 20_000,
});
await packBucket(store, BUCKET, archive);
