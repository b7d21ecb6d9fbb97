// The steps of a release, in their order. The files are made aside, and reach the output folder only after every step
// has succeeded. Other files in that folder are left alone.

import { hash } from "node:crypto";
import { cpSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { disposableFolder } from "../cluster/cache.ts";
import { ensureImageBuilder } from "../cluster/cluster.ts";
import { fromRoot, nodeImage, operatorImage } from "../network/product-images.ts";
import type { Progress } from "../programs/progress.ts";
import { run } from "../programs/run-command.ts";
import { type ChartFolders, releaseChart, writeInstallFiles } from "./charts.ts";
import { contentsOfArchive, contentsOfImage, writeContents } from "./contents.ts";
import { choosePlatforms, type Platform, releaseImage } from "./images.ts";
import type { ReleasePlan } from "./plan.ts";
import { type Pushed, referenceOf } from "./registry.ts";
import { CHECKSUMS_FILE, SIGNATURE_FILE, signChecksums, signPushed } from "./signatures.ts";

export interface Release {
  readonly platforms: readonly Platform[];
  readonly pushed: readonly Pushed[];
  /** Names in the output folder. */
  readonly files: readonly string[];
}

export async function release(progress: Progress, plan: ReleasePlan): Promise<Release> {
  await warnOfUncommittedChanges(progress);
  await ensureImageBuilder({ progress });
  const platforms = await choosePlatforms(progress, plan.platforms);
  using scratch = disposableFolder("release");
  const files = join(scratch.path, "files");
  mkdirSync(files);
  const pushed = await buildAndPush(
    progress,
    { ...plan, platforms },
    { scratch: scratch.path, files },
  );
  writeFileSync(
    join(files, "digests.txt"),
    pushed.map((each) => `${referenceOf(each)}\n`).join(""),
  );
  writeChecksums(files);
  const { key } = plan;
  if (key !== undefined) {
    await progress.step("release", "signing", async () => {
      await signPushed(key, pushed);
      await signChecksums(key, files);
    });
  }
  // The signature of an earlier release would not match.
  rmSync(join(plan.out, SIGNATURE_FILE), { force: true });
  cpSync(files, plan.out, { recursive: true });
  return { platforms, pushed, files: readdirSync(files).toSorted() };
}

async function buildAndPush(
  progress: Progress,
  plan: ReleasePlan & { readonly platforms: readonly Platform[] },
  folders: ChartFolders,
): Promise<Pushed[]> {
  const { version, baseUrl } = plan;
  const { scratch, files } = folders;
  // This chart needs no image. Pushing it first shows a missing login before the long work.
  const crds = await progress.step("charts", "pushing the CRDs", () =>
    releaseChart(plan, folders, "timecoin-crds"),
  );
  await progress.step("release", "packing the plugin and the npm packages", async () => {
    const plugin = baseUrl === undefined ? ["plugin"] : ["plugin", "--base-url", baseUrl];
    for (const args of [plugin, ["workspaces"], ["client"]]) {
      const command = [fromRoot("tools/packaging/pack.ts"), ...args, "--out", files];
      await run(process.execPath, command, { timeoutMs: 300_000 });
    }
  });
  const node = await releaseImage(progress, nodeImage(), plan);
  const operator = await releaseImage(progress, operatorImage(), plan);
  writeContents(files, version, [
    await contentsOfImage(node, "/app/dist", scratch),
    await contentsOfImage(operator, "/app", scratch),
    await contentsOfArchive(join(files, `kubectl-timecoin-${version}.tar.gz`), "."),
    await contentsOfArchive(join(files, `timecoin-node-${version}.tgz`), "package/lib"),
    await contentsOfArchive(join(files, `timecoin-operator-npm-${version}.tgz`), "package/lib"),
  ]);
  // A default in a field of its own would silently win over a tag that a user sets. So the operator's digest is part
  // of its tag, and the node has none: the operator pins the members to one digest by itself.
  const charts = await progress.step("charts", "pushing the operator and the network", async () => [
    await releaseChart(plan, folders, "timecoin-operator", {
      "image.repository": operator.repository,
      "image.tag": `${operator.tag}@${operator.digest}`,
    }),
    await releaseChart(plan, folders, "timecoin-network", {
      "spec.image.repository": node.repository,
      "spec.image.tag": node.tag,
    }),
  ]);
  await writeInstallFiles(plan, files);
  cpSync(fromRoot("integrations/argocd/argocd-cm.yaml"), join(files, "argocd-cm.yaml"));
  return [node, operator, crds, ...charts];
}

/** In the format of sha256sum. */
function writeChecksums(files: string): void {
  const lines = readdirSync(files)
    .toSorted()
    .map((name) => `${hash("sha256", readFileSync(join(files, name)))}  ${name}\n`);
  writeFileSync(join(files, CHECKSUMS_FILE), lines.join(""));
}

async function warnOfUncommittedChanges(progress: Progress): Promise<void> {
  const options = { cwd: fromRoot(), timeoutMs: 30_000, allowFailure: true };
  const { stdout } = await run("git", ["status", "--porcelain"], options);
  if (stdout !== "") progress.log("release", "WARNING: it includes changes that are not committed");
}
