// action-browser.ts: the next steps of the error codes that occur in the console's page and in the published modules.

import { execFileSync } from "node:child_process";
import { join } from "node:path";
import { ERRORS } from "@timecoin/protocol/types/errors";
import { build } from "esbuild";
import { BROWSER_BUILD } from "../../packages/console/browser-build.ts";
import { buildPage } from "../../packages/console/build-page.ts";
import { CHECKOUT } from "../packaging/bundled-packages.ts";
import { CHAOS_MODULES, NODE_MODULES, SDK_MODULES } from "../packaging/published-modules.ts";

export const BROWSER_ACTIONS_PATH = "packages/protocol/src/types/errors/action-browser.ts";

/** Minified, so that a comment names no code. */
async function bundleAll(): Promise<string> {
  const { outputFiles } = await build({
    ...BROWSER_BUILD,
    entryPoints: [SDK_MODULES, CHAOS_MODULES, NODE_MODULES].flatMap(Object.values),
    external: ["node:*", "zod"],
    outdir: "unwritten",
    minify: true,
    write: false,
  });
  const { files } = await buildPage();
  return [...outputFiles.map(({ text }) => text), ...Object.values(files)].join("");
}

export async function browserActions(): Promise<string> {
  const bundled = await bundleAll();
  const actions = Object.entries(ERRORS)
    .filter(([code]) => bundled.includes(`"${code}"`))
    .map(([code, { action }]) => `${code}: ${JSON.stringify(action)},`);
  const input = `// action.ts for a browser, with only the codes that its programs use. Generated from catalogue.ts by \`npm run gen\`.
// Do not edit.

import type { ErrorCode } from "./catalogue.ts";

const ACTIONS: Partial<Record<ErrorCode, string>> = {
${actions.join("\n")}
};

export const findAction = (code: ErrorCode): string => ACTIONS[code] ?? \`See \${code} in docs/reference/errors.md.\`;
`;
  const biome = join(CHECKOUT, "node_modules/.bin/biome");
  return execFileSync(biome, ["format", `--stdin-file-path=${BROWSER_ACTIONS_PATH}`], {
    input,
    encoding: "utf8",
  });
}
