// `npm run release`: the command line. Progress goes to standard error, and what was released to standard output.

import { join } from "node:path";
import { formatFailure, ToolingError } from "../programs/coded-error.ts";
import { createCommand } from "../programs/command-line.ts";
import { Progress } from "../programs/progress.ts";
import { planRelease, type ReleaseOptions } from "./plan.ts";
import { referenceOf } from "./registry.ts";
import { release } from "./release.ts";

const command = createCommand("npm run release --")
  .description(
    "Builds and pushes both images and the charts, and writes the files of a release (docs/development/releasing.md).",
  )
  .requiredOption(
    "--registry <host/path>",
    "where images and charts go. Log in with `docker login` first",
  )
  .option(
    "--flat",
    "put the charts beside the images, not below PATH/charts; always so on Docker Hub",
    false,
  )
  .option("--out <folder>", "where the files go; default dist/release")
  .option(
    "--key <key>",
    "sign with this cosign key: a file, env://NAME or a KMS URI. Its passphrase is read from COSIGN_PASSWORD",
  )
  .option(
    "--platforms <list>",
    "require these, such as linux/amd64,linux/arm64; default: those that the builder can build",
  )
  .option(
    "--base-url <url>",
    "the folder that you will serve the files from, for the krew manifest",
  )
  .option("--overwrite", "replace this version if the registry has it", false)
  .addHelpText(
    "after",
    "\nExit code 0 on success, 2 for a wrong command line, 1 for any other failure.",
  );

async function main(progress: Progress): Promise<void> {
  const options = command.parse().opts<Omit<ReleaseOptions, "cwd">>();
  // npm runs a script in the root of the checkout.
  const cwd = process.env["INIT_CWD"] ?? process.cwd();
  const plan = await planRelease(progress, { ...options, cwd });
  const { platforms, pushed, files } = await release(progress, plan);
  const signed = plan.key === undefined ? "not signed" : "signed";
  console.log(`TimeCoin ${plan.version} for ${platforms.join(" and ")}, ${signed}`);
  for (const each of pushed) console.log(referenceOf(each));
  for (const name of files) console.log(join(plan.out, name));
}

const progress = new Progress();
try {
  await main(progress);
} catch (error) {
  progress.fail(formatFailure(error));
  const code = error instanceof ToolingError ? error.code : undefined;
  process.exitCode = code === "CLUSTER_USAGE" || code === "RELEASE_INPUT" ? 2 : 1;
}
