// Chooses the newest rules that all builds of a run support. A build supports the rules of a genesis that it reads.

import { execFile } from "node:child_process";
import { randomBytes } from "node:crypto";
import { mkdtempDisposableSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { CodedError } from "@timecoin/protocol/types/errors";
import { NEWEST_RULES } from "@timecoin/protocol/types/rules";
import { writeDevnet } from "../devnet-files.ts";
import { devnetPaths, planNodes } from "../devnet-plan.ts";
import type { NetworkOptions } from "../network-options.ts";
import { allParametersOf, checkNewGenesis } from "../network-setup.ts";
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

/** @param entries the programs other than this one. */
export async function findNewestRules(
  entries: readonly (string | undefined)[],
  env: StarterOptions["env"],
): Promise<number> {
  let version = NEWEST_RULES;
  for (const timedEntry of new Set(entries.filter((entry) => entry !== undefined)))
    while (version > OLDEST_RULES && (await refusesRules({ timedEntry, env }, version))) version--;
  return version;
}

/**
 * The rules that the user has named, or that a copy inherits, stay.
 * @param newest what the builds that run this network support.
 * @param wanted lower than that, if another build is compared with them.
 * @throws CodedError CLI_USAGE if the rules that stay are newer; and as checkNewGenesis.
 */
export function withSupportedRules<Network extends NetworkOptions>(
  network: Network,
  newest: number,
  wanted = newest,
): { readonly network: Network; readonly note?: string } {
  if (network.state !== undefined || network.parameters?.["rulesVersion"] !== undefined) {
    const { rulesVersion = 0 } = allParametersOf(network.validators, checkNewGenesis(network));
    if (rulesVersion <= newest) return { network };
    throw new CodedError("CLI_USAGE", `a build does not support rules version ${rulesVersion}`, {
      action: "Name a newer build, or leave out --state and the parameter rulesVersion.",
    });
  }
  if (wanted === NEWEST_RULES) return { network };
  return {
    network: { ...network, parameters: { ...network.parameters, rulesVersion: `${wanted}` } },
    note: `rules version ${wanted} is tested, because a build does not support version ${wanted + 1}`,
  };
}
