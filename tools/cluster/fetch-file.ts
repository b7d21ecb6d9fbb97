// Downloads one URL into a file: `node fetch-file.ts ADDRESS FILE`. This is a separate program because
// Node reads proxy settings and certificate authorities only at start-up.
import { writeFileSync } from "node:fs";

const [address = "", path = ""] = process.argv.slice(2);

/** What went wrong, with the cause that fetch hides behind "fetch failed". */
function messageOf(error: unknown): string {
  if (!(error instanceof Error)) return String(error);
  return error.cause instanceof Error
    ? `${error.message}: ${messageOf(error.cause)}`
    : error.message;
}

try {
  const response = await fetch(address);
  if (!response.ok) {
    throw new Error(`the server returned ${response.status} ${response.statusText}`);
  }
  // Not streamed: Node's fetch crashes if the server closes the connection while the disk applies backpressure.
  writeFileSync(path, await response.bytes());
} catch (error) {
  console.error(messageOf(error));
  process.exitCode = 1;
}
