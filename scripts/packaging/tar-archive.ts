// A .tar.gz that depends only on the names, contents and executable bits of its files. GNU tar and the tar of macOS
// share no options for that.

import { readdirSync, readFileSync, statSync } from "node:fs";
import { join } from "node:path";
import { gzipSync } from "node:zlib";

const BLOCK_BYTES = 512;
const MAX_NAME_BYTES = 100;
/** 2000-01-01. GNU tar warns about a time of zero. */
const MODIFIED_SECONDS = 946_684_800;
const GZIP_OS_OFFSET = 9;
const GZIP_OS_UNIX = 3;

/** The files of a folder that has no subfolders, in the ustar format of POSIX. */
export function tarArchive(folder: string): Buffer {
  const entries = readdirSync(folder)
    .toSorted()
    .flatMap((name) => {
      const path = join(folder, name);
      const content = readFileSync(path);
      const mode = (statSync(path).mode & 0o100) === 0 ? 0o644 : 0o755;
      const padding = Buffer.alloc((BLOCK_BYTES - (content.length % BLOCK_BYTES)) % BLOCK_BYTES);
      return [header(name, mode, content.length), content, padding];
    });
  const archive = gzipSync(Buffer.concat([...entries, Buffer.alloc(2 * BLOCK_BYTES)]));
  archive[GZIP_OS_OFFSET] = GZIP_OS_UNIX;
  return archive;
}

function header(name: string, mode: number, sizeBytes: number): Buffer {
  if (Buffer.byteLength(name) > MAX_NAME_BYTES) throw new Error(`${name} is too long for ustar`);
  const octal = (value: number, digits: number): string =>
    `${value.toString(8).padStart(digits, "0")}\0`;
  const block = Buffer.alloc(BLOCK_BYTES);
  block.write(name, 0);
  const owner = octal(0, 7) + octal(0, 7);
  block.write(octal(mode, 7) + owner + octal(sizeBytes, 11) + octal(MODIFIED_SECONDS, 11), 100);
  // The checksum counts its own field as spaces. The type "0" is a regular file.
  block.write(`${" ".repeat(8)}0`, 148);
  block.write("ustar\u000000", 257);
  const checksum = block.reduce((sum, byte) => sum + byte, 0);
  block.write(octal(checksum, 6), 148);
  return block;
}
