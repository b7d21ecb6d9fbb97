// Makes the missing one of fixtures/bucket-backup-1.tar.gz and fixtures/bucket-backup-2.tar.gz: the objects of a backup
// in a bucket, of a stored chain whose rules give that format.

import { existsSync } from "node:fs";
import { openRepository } from "@timecoin/node/internal/backup/bucket-options";
import { createBackup } from "@timecoin/node/internal/backup/create";
import { serveChain } from "@timecoin/node/test/served-chain";
import { fromRoot } from "../tools/network/product-images.ts";
import { ensureSeaweed, Seaweed } from "../tools/processes/seaweed.ts";
import { Progress } from "../tools/progress.ts";
import { packBucket } from "./bucket-archive.ts";

const BUCKET = "backups";
const missing = [
  { archive: fromRoot("fixtures/bucket-backup-1.tar.gz"), of: "fixtures/rules-2-backup.tar.gz" },
  { archive: fromRoot("fixtures/bucket-backup-2.tar.gz"), of: "fixtures/rules-3-backup.tar.gz" },
].find(({ archive }) => !existsSync(archive));
if (missing === undefined) throw new Error("both archives exist, and a fixture is never replaced");

await using store = await Seaweed.start({ weed: await ensureSeaweed(new Progress()) });
await using chain = await serveChain(missing.of);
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
await packBucket(store, BUCKET, missing.archive);
