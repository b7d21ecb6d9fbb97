// What a page of docs/operations tells a person to do, run as it stands there: the tests of the guides, and the
// benchmark that needs a way out of a drain.

import { chmodSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { run } from "../run-command.ts";
import type { KubeAccess } from "./kube-access.ts";
import { fromRoot } from "./product-images.ts";

/** The commands below a heading of the guide. */
function commandsOf(page: string, heading: string): string {
  const guide = readFileSync(fromRoot("docs", "operations", `${page}.md`), "utf8");
  const section = guide.split(/^## /m).find((text) => text.startsWith(`${heading}\n`));
  const commands = /^```sh\n(.*?)^```$/ms.exec(section ?? "")?.[1];
  if (commands === undefined) throw new Error(`no commands below ${heading}`);
  return commands;
}

export interface GuideRun {
  /** "recovery" if absent. */
  readonly page?: string;
  readonly member: string;
  readonly tag?: string;
  readonly timeoutMs: number;
}

/** Follows a section for a member of the network `demo`, with kubectl set to the cluster and its namespace. */
export async function followGuide(
  { cluster, namespace }: KubeAccess,
  heading: string,
  { page = "recovery", member, tag = "", timeoutMs }: GuideRun,
): Promise<string> {
  const folder = mkdtempSync(join(tmpdir(), "timecoin-guide-"));
  try {
    const { kubectlPath, kubeconfigPath, context } = cluster;
    const flags = `--kubeconfig '${kubeconfigPath}' --context '${context}' -n ${namespace}`;
    const script = join(folder, "kubectl");
    // The kubectl behind it may be found by PATH: not by the one that leads here.
    const lines = [
      "#!/bin/sh",
      `export PATH='${fromRoot("operator/bin")}:${process.env["PATH"]}' KUBECTL='${kubectlPath}'`,
      // kubectl takes no option before the name of a plugin.
      `[ "$1" = timecoin ] && exec "$KUBECTL" "$@" ${flags}`,
      `exec "$KUBECTL" ${flags} "$@"`,
    ];
    writeFileSync(script, `${lines.join("\n")}\n`);
    chmodSync(script, 0o755);
    const commands = `set -eu\nNETWORK=demo MEMBER=${member} TAG=${tag}\n${commandsOf(page, heading)}`;
    const env = { PATH: `${folder}:${process.env["PATH"]}` };
    return (await run("bash", ["-c", commands], { cwd: folder, env, timeoutMs })).stdout;
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}
