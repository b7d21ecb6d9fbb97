/** The entry point of `kubectl timecoin`, started by operator/bin/kubectl-timecoin. */
import { kubectlOf } from "./kubectl.ts";
import { runPlugin } from "./program.ts";

// A reader such as `head` may exit first. That must not change the exit code of a verdict.
process.stdout.on("error", ({ code }: NodeJS.ErrnoException) =>
  process.exit(code === "EPIPE" ? process.exitCode : 1),
);
process.stderr.on("error", () => undefined);
process.exitCode = await runPlugin(
  {
    connect: kubectlOf,
    out: (text) => process.stdout.write(text),
    err: (text) => process.stderr.write(text),
  },
  process.argv.slice(2),
);
