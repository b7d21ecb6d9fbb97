// Which third-party packages a build contains, as a file of notices and as a CycloneDX SBOM. The list comes from the
// bundler's own record: a scanner cannot see into a bundle, and the lock file lists much that no bundle has.

import { globSync, readFileSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import type { Metafile } from "esbuild";

export const NOTICES_FILE = "THIRD-PARTY-NOTICES.txt";
export const SBOM_FILE = "sbom.cdx.json";
/** esbuild writes paths relative to this folder into a bundle, so they must not depend on the working directory. */
export const CHECKOUT = resolve(import.meta.dirname, "../..");

export interface Component {
  readonly type: "application" | "container" | "library";
  readonly "bom-ref": string;
  readonly name: string;
  readonly version?: string;
  readonly purl?: string;
  readonly licenses?: readonly { readonly expression: string }[];
  readonly components?: readonly Component[];
}

/** The part of CycloneDX 1.6 that is used here. */
export interface Sbom {
  readonly bomFormat: "CycloneDX";
  readonly specVersion: "1.6";
  readonly version: 1;
  readonly metadata: { readonly component: Component };
  readonly components: readonly Component[];
  readonly dependencies: readonly { readonly ref: string; readonly dependsOn: readonly string[] }[];
}

/** The licences of the libraries that are compiled into an addon. No manifest lists them. */
const COMPILED_IN: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  "classic-level": { leveldb: "BSD-3-Clause", snappy: "BSD-3-Clause" },
  "sodium-native": { libsodium: "ISC" },
};

/** The folders of the packages that have code in the output of a build in CHECKOUT. */
export function bundledFolders({ outputs }: Metafile): string[] {
  const folders = Object.values(outputs)
    .flatMap(({ inputs }) => Object.entries(inputs))
    .filter(([, { bytesInOutput }]) => bytesInOutput > 0)
    .flatMap(([path]) => /^(?:.*\/)?node_modules\/(?:@[^/]+\/)?[^/]+/.exec(path) ?? []);
  return [...new Set(folders)].map((folder) => resolve(CHECKOUT, folder));
}

/** Writes the notices and the SBOM of `product` into `outdir`. The same packages give the same bytes. */
export function writeBundledPackages(
  outdir: string,
  product: { readonly name: string; readonly version: string },
  folders: readonly string[],
): void {
  const found = folders.map((folder) => ({ folder, component: componentOf(folder) }));
  const byRef = new Map(found.map((entry) => [entry.component["bom-ref"], entry]));
  const packages = [...byRef].toSorted(([a], [b]) => (a < b ? -1 : 1)).map(([, entry]) => entry);
  const components = packages.map(({ component }) => component);
  const sbom: Sbom = {
    bomFormat: "CycloneDX",
    specVersion: "1.6",
    version: 1,
    metadata: { component: { type: "application", "bom-ref": product.name, ...product } },
    components,
    dependencies: [{ ref: product.name, dependsOn: components.map((each) => each["bom-ref"]) }],
  };
  writeFileSync(join(outdir, SBOM_FILE), `${JSON.stringify(sbom, null, 2)}\n`);
  const title = `${product.name} ${product.version} contains the following third-party software.\n`;
  const notices = packages.map(({ folder, component }) => noticeOf(folder, component));
  writeFileSync(join(outdir, NOTICES_FILE), [title, ...notices].join(`\n${"-".repeat(78)}\n`));
}

function componentOf(folder: string): Component {
  const manifest = readFileSync(join(folder, "package.json"), "utf8");
  const { name, version, license } = JSON.parse(manifest) as {
    readonly name: string;
    readonly version: string;
    readonly license?: unknown;
  };
  const purl = `pkg:npm/${name.replace("@", "%40")}@${version}`;
  const components = Object.entries(COMPILED_IN[name] ?? {}).map(
    ([library, expression]): Component => ({
      type: "library",
      "bom-ref": `${purl}#${library}`,
      name: library,
      licenses: [{ expression }],
    }),
  );
  return {
    type: "library",
    "bom-ref": purl,
    name,
    version,
    purl,
    ...(typeof license === "string" ? { licenses: [{ expression: license }] } : {}),
    ...(components.length > 0 ? { components } : {}),
  };
}

function noticeOf(folder: string, component: Component): string {
  const licenceOf = ({ licenses }: Component): string =>
    licenses?.[0]?.expression ?? "no licence declared";
  const heading = [
    `${component.name} ${component.version} (${licenceOf(component)})`,
    ...(component.components ?? []).map((part) => `Compiled in: ${part.name} (${licenceOf(part)})`),
  ];
  const texts = globSync(["*", "deps/**"], { cwd: folder })
    .filter((path) => /(^|\/)((un)?licen[cs]e|copying|notice)[^/]*(?<!\.[cm]?js)$/i.test(path))
    .toSorted()
    .map((path) => `${path}:\n${readFileSync(join(folder, path), "utf8").trim()}`);
  const body = texts.length > 0 ? texts : ["The package has no licence file."];
  return `${[heading.join("\n"), ...body].join("\n\n")}\n`;
}
