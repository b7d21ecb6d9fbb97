/**
 * Builds what is used outside a checkout: the npm packages of the client and of the node's programs, and the plugin's
 * archive with its krew manifest.
 */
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
import { join, resolve } from "node:path";
import { Command, InvalidArgumentError } from "commander";
import { build } from "esbuild";
import { stringify } from "yaml";
import nodeManifest from "../../node/package.json" with { type: "json" };
import { ADDONS } from "./addons.ts";
import { bundlePrograms } from "./bundle-programs.ts";
import { bundledFolders, CHECKOUT, writeBundledPackages } from "./bundled-packages.ts";
import { tarArchive } from "./tar-archive.ts";

const here = (path: string): string => join(CHECKOUT, "operator", path);
const { version } = JSON.parse(readFileSync(here("package.json"), "utf8")) as { version: string };
const BUNDLE = {
  absWorkingDir: CHECKOUT,
  bundle: true,
  platform: "node",
  format: "esm",
  legalComments: "inline",
} as const;

/** Node strips no types below node_modules, so the package has JavaScript and declarations. */
async function packClient(stage: string, out: string): Promise<string[]> {
  const source = here("src/client/client.ts");
  await build({ ...BUNDLE, target: "node20", entryPoints: [source], outdir: stage });
  writeDeclarations(source, stage, ["--noResolve"]);
  const manifest = {
    name: "@timecoin/client",
    version,
    description: "Tells whether a TimeCoin network is serving, caught up and ready",
    type: "module",
    exports: "./client.js",
    types: "./client.d.ts",
  };
  npmPack(manifest, stage, out);
  return [`timecoin-client-${version}.tgz`];
}

/** timed, time-cli and the builder of experiments. npm installs the addons, so one package fits every platform. */
async function packNode(stage: string, out: string): Promise<string[]> {
  const builder = "chaos/src/plan/builder";
  const sources = join(CHECKOUT, "packages");
  const bundled = await bundlePrograms(join(stage, "dist"), [join(sources, `${builder}.ts`)]);
  const flags = ["--module", "nodenext", "--target", "es2024", "--rootDir", sources];
  writeDeclarations(join(sources, `${builder}.ts`), join(stage, "types"), flags);
  const { name, type, engines, bin, dependencies } = nodeManifest;
  writeBundledPackages(stage, { name, version }, bundled);
  // The declarations refer to zod's.
  const needed = new Set([...ADDONS, "zod"]);
  const manifest = {
    name,
    version,
    description: "The TimeCoin node timed, and its wallet and query tool time-cli",
    type,
    engines,
    bin,
    exports: {
      "./chaos-builder": { types: `./types/${builder}.d.ts`, default: "./dist/builder.js" },
    },
    dependencies: Object.fromEntries(
      Object.entries(dependencies).filter(([each]) => needed.has(each)),
    ),
  };
  npmPack(manifest, stage, out);
  return [`timecoin-node-${version}.tgz`];
}

function writeDeclarations(source: string, outDir: string, flags: readonly string[]): void {
  const always = ["--ignoreConfig", "--declaration", "--emitDeclarationOnly", "--noCheck"];
  const args = [...always, ...flags, "--outDir", outDir, source];
  execFileSync(here("../node_modules/.bin/tsc"), args, { stdio: "inherit" });
}

function npmPack(manifest: object, stage: string, out: string): void {
  writeFileSync(join(stage, "package.json"), JSON.stringify(manifest, null, 2));
  execFileSync("npm", ["pack", "--loglevel=error", "--pack-destination", out], { cwd: stage });
}

/** Without `baseUrl` the manifest names only the file, and krew needs `--archive`. */
async function packPlugin(stage: string, out: string, baseUrl?: string): Promise<string[]> {
  const bin = "kubectl-timecoin";
  const { metafile } = await build({
    ...BUNDLE,
    metafile: true,
    target: "node24",
    entryPoints: [here("src/plugin/main.ts")],
    outfile: join(stage, bin),
    // CommonJS parts of the bundle ask for `require`, which ES modules lack.
    banner: {
      js: '#!/usr/bin/env node\nconst require = process.getBuiltinModule("module").createRequire(import.meta.url);',
    },
  });
  chmodSync(join(stage, bin), 0o755);
  writeFileSync(join(stage, "package.json"), JSON.stringify({ type: "module", version }));
  cpSync(here("bin/kubectl_complete-timecoin"), join(stage, "kubectl_complete-timecoin"));
  const archive = `${bin}-${version}.tar.gz`;
  writeBundledPackages(stage, { name: bin, version }, bundledFolders(metafile));
  writeFileSync(join(out, archive), tarArchive(stage));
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
      shortDescription: "Look at, change and test TimeCoin networks",
      caveats: "Needs Node.js 24 or newer on PATH.",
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
  .action(() => staged(packNode));
program
  .command("plugin")
  .description("the archive of kubectl timecoin, and its krew manifest")
  .option("--base-url <url>", "the folder that you will serve the archive from", folderUrl)
  .action(({ baseUrl }: { baseUrl?: string }) =>
    staged((stage, out) => packPlugin(stage, out, baseUrl)),
  );
await program.parseAsync();
