// A bucket in memory with two full backups of a stored chain, and the blocks that were shipped after them.

import { createBackup } from "../src/backup/create.ts";
import { Repository } from "../src/backup/repository.ts";
import { Shipper } from "../src/backup/shipped/shipper.ts";
import { memoryBucket } from "./memory-bucket.ts";
import { serveChain, serveGrowing } from "./served-chain.ts";

/** The series `first` has backups at the heights 2 and 6, and shipped blocks up to 9. `second` has a backup at 15. */
export async function backedUpChain() {
  await using whole = await serveChain("fixtures/rules-2-backup.tar.gz");
  await using node = await serveGrowing(whole);
  const objects = new Map<string, Buffer>();
  const repository = new Repository(memoryBucket(objects), "", whole.genesisHash);
  const common = { signal: new AbortController().signal, series: "first" };
  const quiet = { note: () => undefined, log: () => undefined };
  const shipper = new Shipper({ ...common, ...quiet, repository, sources: [node], intervalMs: 0 });
  const ids: string[] = [];
  for (const height of [2, 4, 6, 9]) {
    await node.growTo(height);
    if ([2, 6].includes(height))
      ids.push((await createBackup(repository, { ...node, ...common })).backup.id);
    await shipper.step();
  }
  const first = new Map(objects);
  await node.growTo(15);
  await createBackup(repository, { ...node, ...common, series: "second" });
  const blocks = Array.from({ length: 10 }, (_, height) => ({
    height,
    blockTime: new Date(whole.store.block(height)?.block.header.timestampMs ?? 0).toISOString(),
  }));
  return { genesisHash: whole.genesisHash, ids, blocks, objects: { first, both: objects } };
}
