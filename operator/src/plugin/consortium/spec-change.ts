/** A change of a network's spec: made in the cluster, or written as manifests for a repository. */
import { existsSync, mkdirSync } from "node:fs";
import { join } from "node:path";
import { reasonOf } from "@timecoin/protocol/types/errors";
import { PUBLIC_FILE_MODE } from "@timecoin/runtime/founding-commands";
import { writeNewFile } from "@timecoin/runtime/local-files";
import { genesisName } from "../../desired/names.ts";
import { patchArgs } from "../changes.ts";
import { PluginError } from "../errors.ts";
import type { Kubectl } from "../kubectl.ts";
import { networkPatch, yamlOf } from "../output.ts";

/** The genesis of a network cannot change, and neither can the blocks on its claims. */
export const howToBeginAgain = (name: string): string =>
  `To begin again, delete the network, its claims and ConfigMap ${genesisName(name)}, apply the spec that awaits a genesis, and follow its status (docs/guides/consortium/consortium-founding.md#begin-again)`;

export interface SpecChange {
  /** The ConfigMap that the patched spec names. */
  readonly configMap?: { readonly metadata: { readonly name: string } } | undefined;
  /** A merge patch. */
  readonly spec: object;
}

export async function applyChange(
  kubectl: Kubectl,
  name: string,
  { configMap, spec }: SpecChange,
): Promise<void> {
  if (configMap !== undefined) {
    const input = JSON.stringify(configMap);
    // A client-side apply keeps a copy in an annotation, which a large genesis does not fit.
    await kubectl.run(["apply", "--server-side", "--force-conflicts", "--filename=-"], { input });
  }
  await kubectl.run(patchArgs(name, JSON.stringify({ spec })));
}

/** Returns the paths of the new files. */
export function writeManifests(
  directory: string,
  name: string,
  { configMap, spec }: SpecChange,
): readonly string[] {
  const patch = networkPatch(name, spec);
  const manifests = new Map<string, object>();
  if (configMap) manifests.set(join(directory, `${configMap.metadata.name}.yaml`), configMap);
  manifests.set(join(directory, `${name}-patch.yaml`), patch);
  const taken = [...manifests.keys()].find((path) => existsSync(path));
  if (taken !== undefined) throw new PluginError("PLUGIN_FILE", `${taken} exists`);
  try {
    mkdirSync(directory, { recursive: true });
  } catch (error) {
    throw new PluginError("PLUGIN_FILE", reasonOf(error));
  }
  for (const [path, manifest] of manifests) writeNewFile(path, yamlOf(manifest), PUBLIC_FILE_MODE);
  return [...manifests.keys()];
}

interface Destination {
  readonly kubectl: Kubectl;
  readonly name: string;
  /** A directory; if set, the cluster is not changed. */
  readonly manifests: string | undefined;
}

/** Makes or writes the change. Returns the line that reports it, which is `done` if it was made. */
export async function carryOut(
  { kubectl, name, manifests }: Destination,
  change: SpecChange,
  done: string,
): Promise<string> {
  if (manifests !== undefined)
    return `wrote ${writeManifests(manifests, name, change).join(" and ")}; nothing is changed in the cluster`;
  await applyChange(kubectl, name, change);
  return `${name}: ${done}`;
}
