// Reads a whole file up to a size limit, for paths that a user supplies: a device or pipe can be
// endless, whatever size it reports.

import { closeSync, constants, fstatSync, openSync, readSync } from "node:fs";

const CHUNK_BYTES = 64 * 1024;

/** @throws Error from the system, or if the file holds more than `maxBytes`. */
export function readUpTo(path: string, maxBytes: number): Buffer {
  return readAll(openSync(path, "r"), maxBytes);
}

/**
 * Like readUpTo(), for regular files only: a pipe without a writer would block a running node.
 * @throws as readUpTo(), and Error for any other kind of file.
 */
export function readPlainFile(path: string, maxBytes: number): Buffer {
  const file = openSync(path, constants.O_RDONLY | constants.O_NONBLOCK);
  if (fstatSync(file).isFile()) return readAll(file, maxBytes);
  closeSync(file);
  throw new Error("it is not a plain file");
}

function readAll(file: number, maxBytes: number): Buffer {
  try {
    const chunks: Buffer[] = [];
    let sizeBytes = 0;
    for (;;) {
      const chunk = Buffer.alloc(Math.min(CHUNK_BYTES, maxBytes + 1 - sizeBytes));
      const read = readSync(file, chunk);
      if (read === 0) return Buffer.concat(chunks);
      chunks.push(chunk.subarray(0, read));
      sizeBytes += read;
      if (sizeBytes > maxBytes) throw new Error(`holds more than ${maxBytes} bytes`);
    }
  } finally {
    closeSync(file);
  }
}
