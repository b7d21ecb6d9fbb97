// Makes the fixtures of a release with the programs of its checkout: fixtures/README.md.

import { existsSync, mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { ensureCluster } from "../../tools/cluster/cluster.ts";
import { formatFailure } from "../../tools/programs/coded-error.ts";
import { createCommand } from "../../tools/programs/command-line.ts";
import { Progress } from "../../tools/programs/progress.ts";
import { run } from "../../tools/programs/run-command.ts";
import { fixturePaths } from "./fixtures.ts";
import { makeConsortium } from "./make-consortium.ts";
import { makeDevnet } from "./make-devnet.ts";
import { makeResources } from "./make-resources.ts";
import { makeShipping } from "./make-shipping.ts";
import { makeSigners } from "./make-signers.ts";
import { installOperatorOf } from "./other-checkout.ts";

const RECORDINGS = [
  { part: "resources", make: makeResources },
  { part: "signers", make: makeSigners },
  { part: "consortium", make: makeConsortium },
] as const;
const PARTS: readonly string[] = ["devnet", "shipping", ...RECORDINGS.map(({ part }) => part)];

function reportFailure(error: unknown): void {
  console.error(formatFailure(error));
  process.exitCode = 1;
}

async function writeDevnet(release: string, checkout: string): Promise<void> {
  const paths = fixturePaths(release);
  const scratch = mkdtempSync(join(tmpdir(), "timecoin-fixture-"));
  const directory = join(scratch, "devnet");
  mkdirSync(directory);
  const facts = await makeDevnet(checkout, directory);
  // Logs name paths and processes of this machine, and `reserve` only holds disk space. LevelDB's NNN.log files are data.
  const omitted = ["node.log", "LOG", "LOG.old", "reserve"].map((name) => `--exclude=${name}`);
  const args = ["-czf", paths.devnet, ...omitted, "-C", directory, ...readdirSync(directory)];
  await run("tar", args, { timeoutMs: 60_000 });
  writeFileSync(paths.facts, `${JSON.stringify(facts, null, 2)}\n`);
  rmSync(scratch, { recursive: true });
}

/** The recordings are made at the same time. If one fails, the others are still written. */
async function writeRecordings(
  release: string,
  checkout: string,
  parts: readonly string[],
): Promise<void> {
  const paths = fixturePaths(release);
  const missing = RECORDINGS.filter(({ part }) => parts.includes(part) && !existsSync(paths[part]));
  if (missing.length === 0) return;
  const progress = new Progress();
  const cluster = await ensureCluster({ yes: true, progress });
  const image = await installOperatorOf(checkout, cluster, progress);
  const installed = { release, checkout, cluster, image };
  await Promise.all(
    missing.map(({ part, make }) =>
      progress.step("fixture", `recording ${part}`, () => make(installed)).catch(reportFailure),
    ),
  );
}

const command = createCommand("node e2e/compatibility/make-fixtures.ts")
  .argument("<release>", "the name of the release")
  .argument("<checkout>", "its checkout")
  .argument("[parts...]", `some of: ${PARTS.join(", ")}`);

try {
  const [release = "", given = "", ...named] = command.parse().args;
  if (!named.every((part) => PARTS.includes(part)))
    command.error(`a part is one of ${PARTS.join(", ")}`);
  const parts = named.length > 0 ? named : PARTS;
  const [checkout, paths] = [resolve(given), fixturePaths(release)];
  if (!existsSync(join(checkout, "node_modules")))
    command.error(`${checkout} is no checkout in which \`npm run setup\` has run`);
  mkdirSync(paths.folder, { recursive: true });
  // A fixture is never replaced, because it represents the data that users have.
  if (parts.includes("devnet") && !existsSync(paths.facts)) await writeDevnet(release, checkout);
  if (parts.includes("shipping") && !existsSync(paths.shipping))
    await makeShipping(release, checkout);
  await writeRecordings(release, checkout, parts);
} catch (error) {
  reportFailure(error);
}
