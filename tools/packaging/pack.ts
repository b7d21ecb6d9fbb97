// `npm run package`: builds the npm packages, and the plugin's archive with its krew manifest.

import { execFileSync } from "node:child_process";
import { hash } from "node:crypto";
import {
  chmodSync,
  cpSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join, resolve } from "node:path";
import { Command, InvalidArgumentError } from "commander";
import { build } from "esbuild";
import { stringify } from "yaml";
import { bundlePlugin } from "./bundle-programs.ts";
import { CHECKOUT, writeBundledPackages } from "./bundled-packages.ts";
import { emitDeclarations } from "./declarations.ts";
import { copyManual } from "./manual.ts";
import { buildWorkspacePackage, PUBLISHED_WORKSPACES } from "./npm-packages.ts";
import { tarArchive } from "./tar-archive.ts";

const here = (path: string): string => join(CHECKOUT, "operator", path);
const { version } = JSON.parse(readFileSync(here("package.json"), "utf8")) as { version: string };

/** Node strips no types below node_modules, so the package has JavaScript and declarations. */
async function packClient(stage: string, out: string): Promise<string[]> {
  const source = here("src/client/client.ts");
  await build({
    absWorkingDir: CHECKOUT,
    entryPoints: [source],
    outdir: stage,
    bundle: true,
    platform: "node",
    target: "node26",
    format: "esm",
    legalComments: "inline",
  });
  emitDeclarations([source], {
    noResolve: true,
    rootDir: dirname(source),
    outDir: stage,
  });
  const manifest = {
    name: "@timecoin/client",
    version,
    description: "Reports whether a TimeCoin network is serving, caught up and ready",
    type: "module",
    exports: "./client.js",
    types: "./client.d.ts",
  };
  const tarball = npmPack(manifest, stage);
  cpSync(join(stage, tarball), join(out, tarball));
  return [tarball];
}

/** The same package as `npm pack` makes of the workspace, built outside the checkout. */
async function packWorkspace(workspace: string): Promise<void> {
  await staged(async (stage, out) => {
    const tarball = npmPack(await buildWorkspacePackage(workspace, stage), stage);
    // In a release, the operator's chart has the name that npm chooses.
    const name = tarball.replace("timecoin-operator-", "timecoin-operator-npm-");
    cpSync(join(stage, tarball), join(out, name));
    return [name];
  });
}

/** Returns the name of the tarball in `stage`. */
function npmPack(manifest: object, stage: string): string {
  writeFileSync(join(stage, "package.json"), JSON.stringify(manifest, null, 2));
  return execFileSync("npm", ["pack", "--loglevel=error"], { cwd: stage, encoding: "utf8" }).trim();
}

/** Without `baseUrl` the manifest names only the file, and krew needs `--archive`. */
async function packPlugin(stage: string, out: string, baseUrl?: string): Promise<string[]> {
  const bin = "kubectl-timecoin";
  const bundled = await bundlePlugin(join(stage, bin));
  chmodSync(join(stage, bin), 0o755);
  writeFileSync(join(stage, "package.json"), JSON.stringify({ type: "module", version }));
  cpSync(here("bin/kubectl_complete-timecoin"), join(stage, "kubectl_complete-timecoin"));
  copyManual(stage);
  const archive = `${bin}-${version}.tar.gz`;
  writeBundledPackages(stage, { name: bin, version }, bundled);
  writeFileSync(join(out, archive), await tarArchive(stage));
  const platform = {
    selector: { matchExpressions: [{ key: "os", operator: "In", values: ["linux", "darwin"] }] },
    uri: baseUrl === undefined ? archive : `${baseUrl}/${archive}`,
    sha256: hash("sha256", readFileSync(join(out, archive))),
    bin,
  };
  const manifest = {
    apiVersion: "krew.googlecontainertools.github.com/v1alpha2",
    kind: "Plugin",
    metadata: { name: "timecoin" },
    spec: {
      version: `v${version}`,
      shortDescription: "Inspect, change and test TimeCoin networks",
      caveats: "Needs Node.js 26 or newer on PATH.",
      platforms: [platform],
    },
  };
  writeFileSync(join(out, "timecoin.yaml"), stringify(manifest));
  return [archive, "timecoin.yaml"];
}

function folderUrl(text: string): string {
  if (/^https?:\/\/[^\s?#]+$/.test(text)) return text.replace(/\/$/, "");
  throw new InvalidArgumentError("expected the http or https address of a folder.");
}

async function staged(pack: (stage: string, out: string) => Promise<string[]>): Promise<void> {
  const out = resolve(program.opts<{ out: string }>().out);
  mkdirSync(out, { recursive: true });
  const stage = mkdtempSync(join(tmpdir(), "timecoin-pack-"));
  const files = await pack(stage, out).finally(() => rmSync(stage, { recursive: true }));
  for (const file of files) process.stdout.write(`${join(out, file)}\n`);
}

const program = new Command("npm run package --").option(
  "--out <directory>",
  "for the files",
  here("dist"),
);
program
  .command("client")
  .description("the npm package @timecoin/client")
  .action(() => staged(packClient));
program
  .command("node")
  .description("the npm package @timecoin/node, with timed and time-cli")
  .action(() => packWorkspace("node"));
program
  .command("sdk")
  .description("the npm package @timecoin/sdk")
  .action(() => packWorkspace("packages/sdk"));
program
  .command("workspaces")
  .description("the npm packages of the SDK, the experiment builder, the node and the operator")
  .action(async () => {
    for (const workspace of PUBLISHED_WORKSPACES) await packWorkspace(workspace);
  });
program
  .command("plugin")
  .description("the archive of kubectl timecoin, and its krew manifest")
  .option("--base-url <url>", "the folder that you will serve the archive from", folderUrl)
  .action(({ baseUrl }: { baseUrl?: string }) =>
    staged((stage, out) => packPlugin(stage, out, baseUrl)),
  );
await program.parseAsync();
