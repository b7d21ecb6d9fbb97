// The scripts that npm runs when it packs a workspace (prepack, postpack) or installs the repository (prepare).
// Plain JavaScript without dependencies: on a fresh clone it runs on the machine's Node, before anything is installed.
import { spawnSync } from "node:child_process";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";

const here = dirname(fileURLToPath(import.meta.url));
const event = process.env.npm_lifecycle_event;

// `npm ci` in a checkout runs prepare too. Only a package that npm is about to pack or link has this variable.
if (event === "prepare" && process.env.npm_package_resolved === undefined) process.exit(0);

// The flags of the user's command, such as --dry-run and --global, must not apply to the `npm ci` of the setup.
const INHERITED = /^npm_(package_resolved|config_(dry_run|global|json|location|omit|prefix))$/;
const env = Object.fromEntries(
  Object.entries(process.env).filter(([name]) => !INHERITED.test(name)),
);

const steps = [["../setup.mjs"], ["build-in-place.ts", event]];
for (const [script, ...args] of event === "postpack" ? steps.slice(1) : steps) {
  // Standard output belongs to npm: scripts read the name of the tarball from it.
  const { status } = spawnSync("node", [join(here, script), ...args], { env, stdio: [0, 2, 2] });
  if (status !== 0) process.exit(status ?? 1);
}
