// CometBFT's program, built from its Go module once and kept in the cache by version.

import { join } from "node:path";
import { cachedFolder } from "../../tools/cluster/cache.ts";
import { runGo } from "../../tools/cluster/packages/go-toolchain.ts";
import type { Progress } from "../../tools/progress.ts";

export const COMETBFT_VERSION = "0.38.26";
const PACKAGE = "github.com/cometbft/cometbft/cmd/cometbft";
const BUILD_MS = 1_800_000;

/** Its path; minutes the first time. Errors: CLUSTER_GO_MISSING, CLUSTER_GO_BUILD. */
export async function cometbftProgram(progress: Progress): Promise<string> {
  const build = async (directory: string): Promise<void> => {
    await progress.step("cometbft", `building version ${COMETBFT_VERSION}`, async () => {
      const args = ["install", `${PACKAGE}@v${COMETBFT_VERSION}`];
      const env = { GOBIN: directory };
      await runGo({ args, cwd: directory, timeoutMs: BUILD_MS, log: "cometbft", env });
    });
  };
  const { path } = await cachedFolder("cometbft", COMETBFT_VERSION, build);
  return join(path, "cometbft");
}
