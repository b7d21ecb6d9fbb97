// Writes env.sh beside a kind cluster's kubeconfig. A shell that reads it uses that cluster, and the programs, charts and
// images of this checkout.

import { mkdirSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { dirname, isAbsolute, join } from "node:path";
import type { Cluster } from "../cluster/cluster.ts";
import { installPrograms } from "./guides.ts";
import { fromRoot, nodeImage, operatorImage } from "./product-images.ts";

/** One word of a shell, whatever the text holds. */
export const quoted = (text: string): string => `'${text.replaceAll("'", "'\\''")}'`;

/** Returns the file's path. */
export function writeShellSetup({ kubeconfigPath, kubectlPath, helmPath }: Cluster): string {
  const folder = dirname(kubeconfigPath);
  const programs = join(folder, "bin");
  rmSync(programs, { recursive: true, force: true });
  mkdirSync(programs);
  installPrograms(programs);
  for (const [name, path] of Object.entries({ kubectl: kubectlPath, helm: helmPath })) {
    // A bare name is on PATH already.
    if (isAbsolute(path)) symlinkSync(path, join(programs, name));
  }
  const lines = [
    `export KUBECONFIG=${quoted(kubeconfigPath)}`,
    `export PATH=${quoted(`${programs}:${fromRoot("operator/bin")}`)}:"$PATH"`,
    `CHARTS=${quoted(fromRoot("charts"))}`,
    `OPERATOR_TAG=${operatorImage().tag}`,
    `NODE_TAG=${nodeImage().tag}`,
  ];
  const path = join(folder, "env.sh");
  writeFileSync(path, `${lines.join("\n")}\n`);
  return path;
}
