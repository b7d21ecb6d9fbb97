// Detects unwritable standard output. A closed pipe (`… | head`) is not a failure. Anything else,
// such as a full disk, is: the requested output was lost.

/** Calls `lost` with the reason at the first write that fails. */
export function onOutputLost(lost: (reason: string) => void): void {
  let isLost = false;
  process.stdout.on("error", (error: NodeJS.ErrnoException) => {
    if (isLost || error.code === "EPIPE") return;
    isLost = true;
    lost(`standard output: ${error.message}`);
  });
}
