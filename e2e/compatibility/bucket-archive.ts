// The objects of a bucket as a tar archive, with one file for each object.

import { mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join, relative } from "node:path";
import { disposableFolder } from "../../tools/cluster/cache.ts";
import { run } from "../../tools/programs/run-command.ts";
import type { Seaweed } from "../harness/processes/seaweed.ts";

const LIMIT = { timeoutMs: 60_000 };

export async function packBucket(store: Seaweed, bucket: string, archive: string): Promise<void> {
  using folder = disposableFolder("bucket");
  for (const key of await store.keys(bucket)) {
    mkdirSync(dirname(join(folder.path, key)), { recursive: true });
    writeFileSync(join(folder.path, key), await store.read(bucket, key));
  }
  await run("tar", ["-czf", archive, "-C", folder.path, ...readdirSync(folder.path)], LIMIT);
}

export async function unpackBucket(store: Seaweed, bucket: string, archive: string): Promise<void> {
  using folder = disposableFolder("bucket");
  await run("tar", ["-xzf", archive, "-C", folder.path], LIMIT);
  for (const file of readdirSync(folder.path, { recursive: true, withFileTypes: true })) {
    const path = join(file.parentPath, file.name);
    if (file.isFile()) await store.write(bucket, relative(folder.path, path), readFileSync(path));
  }
}
