// Fetches one address into a file: `node fetch-file.ts ADDRESS FILE`. It is a program of its own because
// Node reads proxies and certificate authorities at its start only. Started by download.ts.
import { writeFileSync } from "node:fs";

const [address = "", path = ""] = process.argv.slice(2);

/** What went wrong, with the cause that fetch hides behind "fetch failed". */
function wordsOf(error: unknown): string {
  if (!(error instanceof Error)) return String(error);
  return error.cause instanceof Error ? `${error.message}: ${wordsOf(error.cause)}` : error.message;
}

try {
  const response = await fetch(address);
  if (!response.ok) {
    throw new Error(`the server answers ${response.status} ${response.statusText}`);
  }
  // Not as a stream: Node's fetch crashes if the server closes the connection while the disk holds the stream back.
  writeFileSync(path, await response.bytes());
} catch (error) {
  console.error(wordsOf(error));
  process.exitCode = 1;
}
