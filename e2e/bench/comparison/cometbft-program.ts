// CometBFT's programs, built from Go modules once and kept in the cache: its own, which has the kvstore, and the one
// with our ledger application.

import { cpSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { cachedFolder, scratchFolder } from "../../../tools/cluster/cache.ts";
import { contentKey, keyOfFiles } from "../../../tools/cluster/content-key.ts";
import { runGo } from "../../../tools/cluster/packages/go-toolchain.ts";
import type { Progress } from "../../../tools/programs/progress.ts";
import type { Application } from "./chain.ts";
import { ledgerVectors } from "./ledger-vectors.ts";

/** ledger-app/go.mod names the same. */
export const COMETBFT_VERSION = "0.38.26";
const PACKAGE = "github.com/cometbft/cometbft/cmd/cometbft";
const LEDGER_SOURCE = join(import.meta.dirname, "ledger-app");
const BUILD_MS = 1_800_000;

/** Its path; minutes the first time. Errors: CLUSTER_GO_MISSING, CLUSTER_GO_BUILD. */
async function kvstoreProgram(progress: Progress): Promise<string> {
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

/**
 * The path of CometBFT with the ledger application. It is built only if its tests pass, and again whenever its source
 * or the vectors from our TypeScript change. Errors: CLUSTER_GO_MISSING, CLUSTER_GO_BUILD.
 */
async function ledgerProgram(progress: Progress): Promise<string> {
  const vectors = ledgerVectors();
  const files = readdirSync(LEDGER_SOURCE).map((name) => [name, join(LEDGER_SOURCE, name)]);
  const key = contentKey({ vectors, source: keyOfFiles(Object.fromEntries(files)) });
  const { path } = await cachedFolder("cometbft", `ledger-${key}`, async (directory) => {
    const cwd = scratchFolder("ledger-app");
    try {
      cpSync(LEDGER_SOURCE, cwd, { recursive: true });
      writeFileSync(join(cwd, "vectors.json"), vectors);
      await progress.step("cometbft", "testing and building the ledger application", async () => {
        const common = { cwd, timeoutMs: BUILD_MS, log: "ledger-app" };
        await runGo({ ...common, args: ["test", "-vet=off", "."] });
        await runGo({ ...common, args: ["build", "-o", join(directory, "cometbft")] });
      });
    } finally {
      rmSync(cwd, { recursive: true, force: true });
    }
  });
  return join(path, "cometbft");
}

export const programOf = (application: Application, progress: Progress): Promise<string> =>
  application === "ledger" ? ledgerProgram(progress) : kvstoreProgram(progress);
