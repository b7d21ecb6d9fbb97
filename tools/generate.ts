// Writes every generated file of the repository, or with --check lists the stale ones. Each page is
// generated from the code that owns its list, and is never edited by hand.

import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";
import { RECORD_PAGES, readRecord } from "../e2e/bench/record/record.ts";
import { operatorFiles } from "../operator/gen/generate.ts";
import { BROWSER_ACTIONS_PATH, browserActions } from "./generators/browser-actions.ts";
import { cliReference, pluginReference } from "./generators/cli-reference.ts";
import { conditionsReference } from "./generators/conditions-reference.ts";
import { configReference } from "./generators/config-reference.ts";
import { crdReference } from "./generators/crd-reference.ts";
import { errorsReference } from "./generators/errors-reference.ts";
import { openRpcReference } from "./generators/openrpc-reference.ts";
import { metricsReference, statusReference } from "./generators/ops-reference.ts";
import { rpcReference } from "./generators/rpc-reference.ts";
import { SDK_METHODS_PATH, sdkMethods } from "./generators/sdk-methods.ts";
import { testVectors } from "./generators/test-vectors.ts";

export interface GeneratedFile {
  /** From the repository's root. */
  readonly path: string;
  readonly render: () => string | Promise<string>;
}

/** A new generated file is one row here. */
export const GENERATED_FILES: readonly GeneratedFile[] = [
  ...Object.entries(RECORD_PAGES).map(([path, render]) => ({
    path,
    render: () => render(readRecord()),
  })),
  { path: "docs/reference/cli.md", render: cliReference },
  { path: "docs/reference/conditions.md", render: conditionsReference },
  { path: "docs/reference/config.md", render: configReference },
  { path: "docs/reference/crd.md", render: crdReference },
  { path: "docs/reference/errors.md", render: errorsReference },
  { path: "docs/reference/kubectl-timecoin.md", render: pluginReference },
  { path: "docs/reference/metrics.md", render: metricsReference },
  { path: "docs/reference/openrpc.json", render: openRpcReference },
  { path: "docs/reference/rpc.md", render: rpcReference },
  { path: "docs/reference/status.md", render: statusReference },
  { path: "docs/reference/test-vectors.json", render: testVectors },
  { path: BROWSER_ACTIONS_PATH, render: browserActions },
  { path: SDK_METHODS_PATH, render: sdkMethods },
  ...operatorFiles().map(({ path, text }) => ({
    path,
    render: () => text,
  })),
];

const ROOT = dirname(dirname(fileURLToPath(import.meta.url)));

function current(path: string): string | undefined {
  try {
    return readFileSync(path, "utf8");
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "ENOENT") return undefined;
    throw error;
  }
}

/** The files whose contents differ from what their owner renders, with that text. */
export async function staleFiles(
  files: readonly GeneratedFile[],
  root: string = ROOT,
): Promise<ReadonlyMap<string, string>> {
  const stale = new Map<string, string>();
  for (const { path, render } of files) {
    const text = await render();
    if (current(join(root, path)) !== text) stale.set(path, text);
  }
  return stale;
}

async function main(isCheck: boolean): Promise<number> {
  const stale = await staleFiles(GENERATED_FILES);
  for (const [path, text] of stale) {
    console.log(`${isCheck ? "stale" : "wrote"} ${path}`);
    if (isCheck) continue;
    mkdirSync(dirname(join(ROOT, path)), { recursive: true });
    writeFileSync(join(ROOT, path), text);
  }
  if (stale.size === 0) console.log(`all ${GENERATED_FILES.length} generated files are fresh`);
  else if (isCheck) console.log("next: npm run gen, and commit the result");
  return isCheck && stale.size > 0 ? 1 : 0;
}

if (import.meta.main) process.exitCode = await main(process.argv.includes("--check"));
