// Chooses the newest rules that all builds of a run support. A build supports the rules of a genesis that it reads.

import { execFile } from "node:child_process";
import { randomBytes } from "node:crypto";
import { mkdtempDisposableSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { NEWEST_RULES } from "@timecoin/protocol/types/rules";
import { writeDevnet } from "../devnet-files.ts";
import { devnetPaths, planNodes } from "../devnet-plan.ts";
import type { NetworkOptions } from "../network-options.ts";
import { nodeCommand, type StarterOptions } from "../node-starter.ts";

/** Those of release 0.3.0, the oldest that works beside this one. */
const OLDEST_RULES = 3;
const TIMEOUT_MS = 60_000;

/** Any other failure is a defect of the build, which its run will show. */
async function refusesRules(build: StarterOptions, rulesVersion: number): Promise<boolean> {
  using folder = mkdtempDisposableSync(join(tmpdir(), "timecoin-rules-"));
  const directory = folder.path;
  const nodes = planNodes(1, 1_024, "shared");
  const spec = { directory, nodes, accounts: 1, amount: "1", randomBytes, nowMs: Date.now() };
  writeDevnet({ ...spec, parameters: { rulesVersion } });
  const args = [build.timedEntry, "init", "--config", devnetPaths(directory).config("node-1")];
  const options = { env: nodeCommand(directory, "node-1", build).env, timeout: TIMEOUT_MS };
  const log = await new Promise<string>((resolve) => {
    execFile(process.execPath, args, options, (_error, _output, text) => resolve(text));
  });
  return /GENESIS_INVALID.*rulesVersion/.test(log);
}

/**
 * The rules that the user has named, or that a copy inherits, stay.
 * @param entries the programs other than this one.
 */
export async function withSupportedRules<Network extends NetworkOptions>(
  network: Network,
  entries: readonly (string | undefined)[],
  env: StarterOptions["env"],
): Promise<{ readonly network: Network; readonly note?: string }> {
  if (network.state !== undefined || network.parameters?.["rulesVersion"] !== undefined)
    return { network };
  let version = NEWEST_RULES;
  for (const timedEntry of new Set(entries.filter((entry) => entry !== undefined)))
    while (version > OLDEST_RULES && (await refusesRules({ timedEntry, env }, version))) version--;
  if (version === NEWEST_RULES) return { network };
  return {
    network: { ...network, parameters: { ...network.parameters, rulesVersion: `${version}` } },
    note: `rules version ${version} is tested, because a build does not support version ${version + 1}`,
  };
}
