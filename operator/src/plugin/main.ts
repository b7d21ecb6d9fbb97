/** The entry of `kubectl timecoin`; operator/bin/kubectl-timecoin starts it. */
import { kubectlOf } from "./kubectl.ts";
import { runPlugin } from "./program.ts";

// A reader such as `head` may end first. That must not change the exit code of a verdict.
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
