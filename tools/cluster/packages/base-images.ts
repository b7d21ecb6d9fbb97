// Builds the base images if no registry is reachable. `debian:trixie-slim` comes from debootstrap and the
// machine's Debian mirror. `node:26-trixie-slim` adds npm and the Node binary from the npm
// registry. They have the official names, so the same Dockerfiles work with and without a registry.
// An image whose content-key label matches is kept.
import { chmodSync, cpSync, mkdirSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Progress } from "../../programs/progress.ts";
import { run } from "../../programs/run-command.ts";
import { cachedFolder, disposableFolder, logPath } from "../cache.ts";
import { contentKey } from "../content-key.ts";
import { docker, dockerBuild, imageKey, keyLabel } from "../docker.ts";
import {
  hostExtraCertificates,
  hostMirrors,
  hostNpmRegistry,
  type Mirrors,
} from "../images/host-settings.ts";
import { baseImageNames, versions } from "../versions.ts";
import { ensurePackages } from "./apt-packages.ts";

const bundlePath = "/etc/ssl/certs/ca-certificates.crt";
/** Node.js is linked against libatomic. */
const included = "ca-certificates,libatomic1";
/** What `slim` leaves out, and what belongs to the building machine. */
const removed = [
  "usr/share/doc",
  "usr/share/man",
  "usr/share/info",
  "usr/share/locale",
  "var/cache/apt",
  "var/lib/apt/lists",
  "var/log/bootstrap.log",
  "etc/resolv.conf",
  "etc/hostname",
];

/** Builds both base images if they are missing or out of date. */
export async function ensureBaseImages(progress: Progress, yes: boolean): Promise<void> {
  const debianKey = await ensureDebianImage(progress, yes);
  await ensureNodeImage(progress, debianKey);
}

/** apt sources of the base image. */
export function aptSources(suite: string, mirrors: Mirrors): string {
  return [
    `deb ${mirrors.debian} ${suite} main`,
    `deb ${mirrors.debian} ${suite}-updates main`,
    `deb ${mirrors.security} ${suite}-security main`,
    "",
  ].join("\n");
}

async function ensureDebianImage(progress: Progress, yes: boolean): Promise<string> {
  const mirrors = hostMirrors();
  const certificates = hostExtraCertificates();
  const key = contentKey({
    recipe: "1",
    suite: versions.debianSuite,
    included,
    mirrors: [mirrors.debian, mirrors.security],
    certificates,
    removed,
  });
  if ((await imageKey(baseImageNames.debian)) === key) return key;
  await ensurePackages(progress, {
    purpose: "for the base image",
    packages: ["debootstrap", "debian-archive-keyring"],
    yes,
  });
  const what =
    certificates.length === 0
      ? `building ${baseImageNames.debian} with debootstrap`
      : `building ${baseImageNames.debian} with debootstrap and ${certificates.length} certificate authorities of this machine`;
  await progress.step("images", what, async () => {
    using scratch = disposableFolder("debian");
    await makeDebianImage(scratch.path, key, { mirrors, certificates });
  });
  return key;
}

interface HostOptions {
  readonly mirrors: Mirrors;
  readonly certificates: readonly string[];
}

async function makeDebianImage(scratch: string, key: string, host: HostOptions): Promise<void> {
  const root = join(scratch, "rootfs");
  const tar = join(scratch, "rootfs.tar");
  const options = {
    timeoutMs: 300_000,
    logFile: logPath("base-image"),
    failure: {
      code: "CLUSTER_BASE_IMAGE" as const,
      action: `Check the Debian mirror ${host.mirrors.debian} (log: ${logPath("base-image")}), then run the same command again.`,
    },
  };
  const suite = versions.debianSuite;
  const flags = ["--variant=minbase", `--include=${included}`];
  // In a private mount namespace, debootstrap's mounts disappear with it, even if it is interrupted.
  const bootstrap = ["--mount", "debootstrap", ...flags, suite, root, host.mirrors.debian];
  await run("unshare", bootstrap, options);
  for (const [index, pem] of host.certificates.entries()) {
    const folder = join(root, "usr/local/share/ca-certificates");
    mkdirSync(folder, { recursive: true });
    writeFileSync(join(folder, `machine-${index}.crt`), pem);
  }
  if (host.certificates.length > 0) await run("chroot", [root, "update-ca-certificates"], options);
  for (const path of removed) rmSync(join(root, path), { recursive: true, force: true });
  for (const path of ["var/cache/apt/archives/partial", "var/lib/apt/lists/partial"]) {
    mkdirSync(join(root, path), { recursive: true });
  }
  writeFileSync(join(root, "etc/apt/sources.list"), aptSources(suite, host.mirrors));
  await run("tar", ["-C", root, "--numeric-owner", "-cf", tar, "."], options);
  const changes = ['CMD ["bash"]', `LABEL ${keyLabel}=${key}`];
  if (host.certificates.length > 0) changes.push(`ENV NODE_EXTRA_CA_CERTS=${bundlePath}`);
  const changeFlags = changes.flatMap((change) => ["--change", change]);
  await docker(["import", ...changeFlags, tar, baseImageNames.debian], options);
}

/** The folder of an unpacked npm package. */
async function unpacked(name: string, version: string): Promise<string> {
  const { path } = await cachedFolder("npm", `${name}-${version}`, async (directory) => {
    const options = {
      cwd: directory,
      timeoutMs: 300_000,
      logFile: logPath("base-image"),
      failure: { code: "CLUSTER_NPM_PACKAGE" as const },
    };
    await run("npm", ["pack", "--silent", `${name}@${version}`], options);
    const archive = `${name}-${version}.tgz`;
    await run("tar", ["-xzf", archive, "--strip-components=1"], options);
    rmSync(join(directory, archive));
  });
  return path;
}

/** The Dockerfile of the Node base image. */
export function nodeDockerfile(npmRegistry: string | undefined): string {
  const registry = npmRegistry === undefined ? [] : [`ENV NPM_CONFIG_REGISTRY=${npmRegistry}`];
  return [
    `FROM ${baseImageNames.debian}`,
    "COPY node /usr/local/bin/node",
    "COPY npm /usr/local/lib/node_modules/npm",
    "RUN ln -s ../lib/node_modules/npm/bin/npm-cli.js /usr/local/bin/npm \\",
    " && ln -s ../lib/node_modules/npm/bin/npx-cli.js /usr/local/bin/npx \\",
    " && ln -s node /usr/local/bin/nodejs \\",
    " && groupadd --gid 1000 node \\",
    " && useradd --uid 1000 --gid node --shell /bin/bash --create-home node \\",
    " && node --version && npm --version",
    ...registry,
    'CMD ["node"]',
    "",
  ].join("\n");
}

async function ensureNodeImage(progress: Progress, debianKey: string): Promise<void> {
  const dockerfile = nodeDockerfile(await hostNpmRegistry());
  const key = contentKey({ debianKey, node: versions.node, npm: versions.npm, dockerfile });
  if ((await imageKey(baseImageNames.node)) === key) return;
  await progress.step("images", `building ${baseImageNames.node}`, async () => {
    const [node, npm] = await Promise.all([
      unpacked(`node-linux-${process.arch}`, versions.node),
      unpacked("npm", versions.npm),
    ]);
    using scratch = disposableFolder("node-base");
    cpSync(join(node, "bin/node"), join(scratch.path, "node"));
    chmodSync(join(scratch.path, "node"), 0o755);
    cpSync(npm, join(scratch.path, "npm"), { recursive: true });
    writeFileSync(join(scratch.path, "Dockerfile"), dockerfile);
    await dockerBuild(["--label", `${keyLabel}=${key}`, "-t", baseImageNames.node, scratch.path], {
      timeoutMs: 300_000,
      logFile: logPath("base-image"),
    });
  });
}
