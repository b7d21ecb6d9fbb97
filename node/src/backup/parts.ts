// The bytes of a chain as numbered objects, each a gzip file of a bounded size. One part is in memory
// at a time, in buffers that are used again.

import { createHash } from "node:crypto";
import type { Transform } from "node:stream";
import { createGunzip, createGzip } from "node:zlib";
import { reasonOf } from "@timecoin/protocol/types/errors";
import { freeDeadBuffers } from "./dead-buffers.ts";
import { MAX_PART_BYTES, type Manifest, PART_BYTES, partName } from "./layout.ts";
import type { Repository } from "./repository.ts";

/** Hashes and signatures do not shrink. The fastest level finds what repeats between blocks. */
const LEVEL = 1;
const CHUNK = { chunkSize: 64 * 1024 };

/** The part of `target` that the output fills. @throws Error of zlib, or if the output is larger. */
async function transformInto(target: Buffer, zlib: Transform, input: Buffer): Promise<Buffer> {
  let filled = 0;
  for await (const chunk of zlib.end(input) as AsyncIterable<Buffer>) {
    if (filled + chunk.length > target.length)
      throw new Error(`it has more than ${target.length} bytes`);
    filled += chunk.copy(target, filled);
    freeDeadBuffers(chunk.length);
  }
  return target.subarray(0, filled);
}

export async function writeParts(
  repository: Repository,
  id: string,
  chunks: AsyncIterable<Uint8Array>,
  partBytes = PART_BYTES,
): Promise<Manifest["parts"]> {
  const [part, packed] = [Buffer.alloc(partBytes), Buffer.alloc(MAX_PART_BYTES)];
  const hash = createHash("sha256");
  let [filled, count, sizeBytes] = [0, 0, 0];
  const upload = async (): Promise<void> => {
    const gzip = createGzip({ ...CHUNK, level: LEVEL });
    const object = await transformInto(packed, gzip, part.subarray(0, filled));
    await repository.write(id, partName(count), object);
    hash.update(object);
    [filled, count, sizeBytes] = [0, count + 1, sizeBytes + object.length];
  };
  for await (const chunk of chunks) {
    freeDeadBuffers(chunk.length);
    for (let at = 0; at < chunk.length;) {
      const piece = chunk.subarray(at, at + partBytes - filled);
      part.set(piece, filled);
      at += piece.length;
      filled += piece.length;
      if (filled === partBytes) await upload();
    }
  }
  if (filled > 0) await upload();
  return { count, sizeBytes, sha256: hash.digest("hex") };
}

/**
 * A chunk is valid until the next is requested. `onPart` gets the name of each part before its bytes are used.
 * @throws CodedError BACKUP_INCOMPLETE, BACKUP_DAMAGED.
 */
export async function* readParts(
  repository: Repository,
  { id, parts }: Manifest,
  onPart: (name: string) => void,
): AsyncGenerator<Uint8Array> {
  const part = Buffer.alloc(PART_BYTES);
  const hash = createHash("sha256");
  for (let index = 0; index < parts.count; index++) {
    const name = partName(index);
    const object = await repository.read(id, name, MAX_PART_BYTES);
    hash.update(object);
    onPart(name);
    yield await transformInto(part, createGunzip(CHUNK), object).catch((error: unknown) => {
      throw repository.damaged(id, name, `it cannot be unpacked: ${reasonOf(error)}`);
    });
  }
  if (hash.digest("hex") !== parts.sha256)
    throw repository.damaged(id, "", "its parts do not have the hash in its manifest");
}
