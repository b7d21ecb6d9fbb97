// Makes the fixtures of a release with the programs of its checkout: fixtures/README.md.

import { existsSync, mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { ensureCluster } from "../tools/cluster/cluster.ts";
import { formatFailure } from "../tools/coded-error.ts";
import { parseOptions, usageFailure } from "../tools/command-line.ts";
import { Progress } from "../tools/progress.ts";
import { run } from "../tools/run-command.ts";
import { FIRST_RELEASE, fixturePaths } from "./fixtures.ts";
import { makeConsortium } from "./make-consortium.ts";
import { makeDevnet } from "./make-devnet.ts";
import { makeFirstDevnet } from "./make-first-devnet.ts";
import { makeResources } from "./make-resources.ts";
import { makeShipping } from "./make-shipping.ts";
import { makeSigners } from "./make-signers.ts";
import { installOperatorOf } from "./other-checkout.ts";

const USAGE = "node e2e/compatibility/make-fixtures.ts RELEASE CHECKOUT [PART…]";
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
  const make = release === FIRST_RELEASE ? makeFirstDevnet : makeDevnet;
  const facts = await make(checkout, directory);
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

try {
  const { positionals } = parseOptions({ allowPositionals: true }, USAGE);
  const [release, given, ...named] = positionals;
  if (release === undefined || given === undefined)
    throw usageFailure("it takes the name of a release and its checkout", USAGE);
  if (!named.every((part) => PARTS.includes(part)))
    throw usageFailure(`a part is one of ${PARTS.join(", ")}`, USAGE);
  const parts = named.length > 0 ? named : PARTS;
  const [checkout, paths] = [resolve(given), fixturePaths(release)];
  if (!existsSync(join(checkout, "node_modules")))
    throw usageFailure(`${checkout} is no checkout in which \`npm run setup\` has run`, USAGE);
  mkdirSync(paths.folder, { recursive: true });
  // A fixture is never replaced, because it represents the data that users have.
  if (parts.includes("devnet") && !existsSync(paths.facts)) await writeDevnet(release, checkout);
  if (parts.includes("shipping") && !existsSync(paths.shipping))
    await makeShipping(release, checkout);
  if (release !== FIRST_RELEASE) await writeRecordings(release, checkout, parts);
} catch (error) {
  reportFailure(error);
}
