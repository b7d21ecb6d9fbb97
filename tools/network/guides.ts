// Runs the command blocks of a guide in docs exactly as they are printed.

import {
  cpSync,
  globSync,
  mkdirSync,
  mkdtempDisposableSync,
  readFileSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { clusterStages } from "../cluster/cluster-stages.ts";
import type { KubectlTarget } from "../cluster/kubectl.ts";
import { programPath } from "../programs/program-path.ts";
import { run } from "../programs/run-command.ts";
import { fromRoot } from "./product-images.ts";

/** `page` is a path below docs that ends in `.md`, or a name that only one guide has, such as "backup". */
function pathOf(page: string): string {
  if (page.endsWith(".md")) return fromRoot("docs", page);
  const paths = globSync(`{start,guides/*,incidents}/${page}.md`, { cwd: fromRoot("docs") });
  if (paths.length !== 1) throw new Error(`${paths.length} guides have the name ${page}`);
  return fromRoot("docs", ...paths);
}

/** The command blocks between a heading of any level and the next heading. */
function blocksBelow(page: string, heading: string, language = "sh"): readonly string[] {
  const guide = readFileSync(pathOf(page), "utf8");
  const sections = guide.replace(/^# /, "").split(/^##+ /m);
  const section = sections.find((text) => text.startsWith(`${heading}\n`)) ?? "";
  const found = [...section.matchAll(new RegExp(`^\`{3}${language}\n(.*?)^\`{3}$`, "gms"))];
  if (found.length === 0) throw new Error(`no commands below ${heading}`);
  return found.map(([, commands = ""]) => commands);
}

/** For a test that runs the blocks one by one. Throws unless the section has exactly `count` blocks. */
export function blocksOf(page: string, heading: string, count = 1): readonly string[] {
  const blocks = blocksBelow(page, heading);
  if (blocks.length !== count) throw new Error(`${blocks.length} blocks are below ${heading}`);
  return blocks;
}

/** The first file that a section prints in this language. */
export const listingOf = (page: string, heading: string, language = "js"): string =>
  blocksBelow(page, heading, language)[0] ?? "";

/** Puts `timed`, `time-cli` and the kubectl plugin of this checkout into a folder. */
export function installPrograms(folder: string): void {
  for (const name of ["timed", "time-cli", "kubectl-timecoin"] as const) {
    const program = `'${process.execPath}' '${programPath(name)}'`;
    writeFileSync(join(folder, name), `#!/bin/sh\nexec ${program} "$@"\n`, { mode: 0o755 });
  }
}

export interface GuideRun {
  readonly member: string;
  readonly tag?: string;
  /** The name of a TimeCoinTask. */
  readonly task?: string;
  readonly height?: number;
  /** A folder with the files that the reader has at hand. */
  readonly atHand?: string;
  /** Shell variables that the page asks the reader to set. */
  readonly variables?: Readonly<Record<string, string>>;
  readonly timeoutMs: number;
}

interface GuideTarget {
  readonly cluster: KubectlTarget;
  readonly namespace: string;
}

/** Runs all commands of a section for a member of the network `demo`, with kubectl set to the cluster and its namespace. */
export async function followGuide(
  kube: GuideTarget,
  heading: string,
  options: GuideRun & { readonly page: string },
): Promise<string> {
  return await runCommands(kube, blocksBelow(options.page, heading).join(""), options);
}

/** Runs commands as `followGuide` does, and returns their output. */
export async function runCommands(
  { cluster, namespace }: GuideTarget,
  block: string,
  { member, tag = "", task = "", height = 0, atHand, variables, timeoutMs }: GuideRun,
): Promise<string> {
  using temporary = mkdtempDisposableSync(join(tmpdir(), "timecoin-guide-"));
  const folder = temporary.path;
  if (atHand !== undefined) cpSync(atHand, folder, { recursive: true });
  const programs = join(folder, ".programs");
  mkdirSync(programs);
  installPrograms(programs);
  const path = `${programs}:${process.env["PATH"]}`;
  const { kubectlPath, kubeconfigPath, context } = cluster;
  const flags = `--kubeconfig '${kubeconfigPath}' --context '${context}' -n ${namespace}`;
  const script = join(folder, "kubectl");
  // The real kubectl may be looked up in PATH, so PATH must not include this wrapper's folder.
  const lines = [
    "#!/bin/sh",
    `export PATH='${path}' KUBECTL='${kubectlPath}'`,
    // The reader agrees to each plan and statement.
    'case "$1 $2" in "timecoin approve" | "timecoin restore" | "timecoin recover-quorum" | "timecoin declare-lost")',
    `  yes yes 2> /dev/null | "$KUBECTL" "$@" ${flags}; exit ;;`,
    "esac",
    // kubectl takes no option before the name of a plugin.
    `[ "$1" = timecoin ] && exec "$KUBECTL" "$@" ${flags}`,
    `exec "$KUBECTL" ${flags} "$@"`,
  ];
  writeFileSync(script, `${lines.join("\n")}\n`, { mode: 0o755 });
  const commands = `set -eu\nNETWORK=demo MEMBER=${member} TAG=${tag} TASK=${task} HEIGHT=${height}\n${block}`;
  const env = {
    BACKUP: "demo-backup-1",
    KEYS: "demo-keys.json",
    ...variables,
    PATH: `${folder}:${path}`,
  };
  const stages = clusterStages(cluster, namespace);
  const options = { cwd: folder, env, timeoutMs, stages, killDescendants: true };
  return (await run("bash", ["-c", commands], options)).stdout;
}
