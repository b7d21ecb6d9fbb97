// Native addons cannot be bundled: they find their binaries beside their own files. A build copies them with their
// dependencies, and with the binaries of one platform only.

import { cpSync, readdirSync, readFileSync } from "node:fs";
import { findPackageJSON } from "node:module";
import { basename, dirname, join } from "node:path";

export const ADDONS = ["classic-level", "sodium-native"];

/** As `process` names it. */
export interface Platform {
  readonly platform: string;
  readonly arch: string;
}

/** A folder below prebuilds is named PLATFORM-ARCH, or PLATFORM-ARCH+ARCH for a universal binary. */
function isPrebuildFor(folder: string, { platform, arch }: Platform): boolean {
  const [os, architectures = "", ...variant] = folder.split("-");
  return os === platform && architectures.split("+").includes(arch) && variant.length === 0;
}

/** Copies the addons into a node_modules folder. Returns the folders of all packages that it copied. */
export function copyAddons(nodeModules: string, platform: Platform, addons = ADDONS): string[] {
  const copied: string[] = [];
  const copy = (name: string, neededBy: string): void => {
    const manifest = findPackageJSON(name, neededBy);
    if (manifest === undefined)
      throw new Error(`${neededBy} needs ${name}, which is not installed`);
    const target = join(nodeModules, name);
    if (copied.includes(target)) return;
    copied.push(target);
    const prebuilds = join(dirname(manifest), "prebuilds");
    const fits = (folder: string): boolean => isPrebuildFor(folder, platform);
    if (ADDONS.includes(name) && !readdirSync(prebuilds).some(fits)) {
      throw new Error(`${name} has no binary for ${platform.platform}-${platform.arch}`);
    }
    const filter = (path: string): boolean => dirname(path) !== prebuilds || fits(basename(path));
    cpSync(dirname(manifest), target, { recursive: true, filter });
    const { dependencies = {} } = JSON.parse(readFileSync(manifest, "utf8")) as {
      readonly dependencies?: Readonly<Record<string, string>>;
    };
    for (const needed of Object.keys(dependencies)) copy(needed, manifest);
  };
  for (const addon of addons) copy(addon, import.meta.filename);
  return copied;
}
