// The SBOM and the notices of a release. Each build writes its own; they are read back from the finished images and
// archives, so that they describe what is shipped.

import { mkdtempSync, readFileSync, writeFileSync } from "node:fs";
import { basename, join, posix } from "node:path";
import {
  type Component,
  NOTICES_FILE,
  SBOM_FILE,
  type Sbom,
} from "../packaging/bundled-packages.ts";
import { run } from "../programs/run-command.ts";
import { copyFromImage, type PushedImage } from "./images.ts";

export interface Contents {
  /** Its subject is the image or archive. */
  readonly sbom: Sbom;
  readonly notices: string;
}

/** `folder` is where the image has both files. */
export async function contentsOfImage(
  image: PushedImage,
  folder: string,
  scratch: string,
): Promise<Contents> {
  const copy = mkdtempSync(join(scratch, "image-"));
  await copyFromImage(image.local, [`${folder}/${SBOM_FILE}`, `${folder}/${NOTICES_FILE}`], copy);
  const { repository, tag, digest } = image;
  const qualifiers = `repository_url=${encodeURIComponent(repository)}&tag=${tag}`;
  const purl = `pkg:oci/${basename(repository)}@${encodeURIComponent(digest)}?${qualifiers}`;
  const sbom = JSON.parse(readFileSync(join(copy, SBOM_FILE), "utf8")) as Sbom;
  const component: Component = { ...sbom.metadata.component, type: "container", purl };
  return {
    sbom: { ...sbom, metadata: { component } },
    notices: readFileSync(join(copy, NOTICES_FILE), "utf8"),
  };
}

/** `folder` is where the archive has both files. */
export async function contentsOfArchive(archive: string, folder: string): Promise<Contents> {
  const read = async (name: string): Promise<string> =>
    (await run("tar", ["-xzOf", archive, posix.join(folder, name)], { timeoutMs: 60_000 })).stdout;
  return { sbom: JSON.parse(await read(SBOM_FILE)) as Sbom, notices: await read(NOTICES_FILE) };
}

/** One SBOM in which the release depends on its parts, and each part on its packages. */
export function mergeSboms(version: string, parts: readonly Sbom[]): Sbom {
  const subjects = parts.map(({ metadata }) => metadata.component);
  const all = [...subjects, ...parts.flatMap(({ components }) => components)];
  const name = "timecoin";
  return {
    bomFormat: "CycloneDX",
    specVersion: "1.6",
    version: 1,
    metadata: { component: { type: "application", "bom-ref": name, name, version } },
    components: [...new Map(all.map((component) => [component["bom-ref"], component])).values()],
    dependencies: [
      { ref: name, dependsOn: subjects.map((subject) => subject["bom-ref"]) },
      ...parts.flatMap(({ dependencies }) => dependencies),
    ],
  };
}

export function writeContents(files: string, version: string, parts: readonly Contents[]): void {
  const sbom = mergeSboms(
    version,
    parts.map((part) => part.sbom),
  );
  writeFileSync(join(files, SBOM_FILE), `${JSON.stringify(sbom, null, 2)}\n`);
  const notices = parts.map((part) => part.notices).join(`\n${"=".repeat(78)}\n`);
  writeFileSync(join(files, NOTICES_FILE), notices);
}
