/** The entry point of `kubectl timecoin`, started by operator/bin/kubectl-timecoin. */
import { createInterface } from "node:readline";
import { onOutputLost } from "@timecoin/runtime/standard-output";
import { createClusterAccess } from "./kubectl.ts";
import { runPlugin } from "./program.ts";

async function readLine(): Promise<string> {
  if (process.stdin.readableEnded) return "";
  const lines = createInterface({ input: process.stdin });
  const line = await new Promise<string>((resolve) => {
    lines.once("line", resolve).once("close", () => resolve(""));
  });
  lines.close();
  // A terminal has echoed the end of the line.
  if (!process.stdin.isTTY) process.stderr.write("\n");
  return line;
}

onOutputLost((reason) => {
  process.stderr.write(`error PLUGIN_FILE: ${reason}\n`);
  process.exit(1);
});
// A reader such as `head` may exit first. That must not change the exit code of a verdict.
process.stdout.on("error", () => process.exit(process.exitCode));
process.stderr.on("error", () => undefined);
const err = (text: string): void => void process.stderr.write(text);
process.exitCode = await runPlugin(
  { ...createClusterAccess(err), readLine, out: (text) => process.stdout.write(text), err },
  process.argv.slice(2),
);
