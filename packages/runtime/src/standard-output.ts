// Detects unwritable standard output. A closed pipe (`… | head`) is not a failure. Anything else,
// such as a full disk, is: the requested output was lost.

import { fstatSync, writeFileSync } from "node:fs";

/** Node.js writes each chunk to a file once, and ignores a short write. A nearly full disk would cut the output silently. */
function writeWholeChunks(): void {
  const { stdout } = process;
  if (!fstatSync(stdout.fd).isFile()) return;
  stdout._write = (chunk: Uint8Array, _encoding, done): void => {
    try {
      writeFileSync(stdout.fd, chunk);
    } catch (error) {
      return done(error as Error);
    }
    done();
  };
}

/** Calls `lost` with the reason at the first write that fails. */
export function onOutputLost(lost: (reason: string) => void): void {
  writeWholeChunks();
  let isLost = false;
  process.stdout.on("error", (error: NodeJS.ErrnoException) => {
    if (isLost || error.code === "EPIPE") return;
    isLost = true;
    lost(`standard output: ${error.message}`);
  });
}
