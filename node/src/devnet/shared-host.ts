// `timed devnet-nodes DIRECTORY NAME...`, the hidden command of a process that several validators of a devnet share
// (docs/guides/testing/devnet.md#shared-processes). Each node reads its own configuration and writes its own log.

import { CodedError, ok, orThrow } from "@timecoin/protocol/types/errors";
import type { Command } from "commander";
import { createLog, logOutput } from "../adapters/log.ts";
import { loadConfig } from "../config/load.ts";
import { type NodeToRun, runNodes } from "../daemon/run-nodes.ts";
import { devnetPaths } from "./devnet-plan.ts";

const refusalText = (error: unknown): string =>
  error instanceof CodedError
    ? `error ${error.code}: ${error.message}\nnext: ${error.action}\n`
    : `error NODE_FATAL: ${error instanceof Error ? error.stack : String(error)}\n`;

function nodeOf(directory: string, name: string): NodeToRun {
  const paths = devnetPaths(directory);
  const stream = logOutput(paths.log(name));
  const onEnding = (refusal?: unknown): void => {
    if (refusal !== undefined) stream.write(refusalText(refusal));
    // A failure means that the devnet is gone, and nobody needs the name.
    process.send?.({ ending: name }, () => undefined);
  };
  const load = () => {
    const request = { file: paths.config(name), env: process.env, directory };
    const loaded = loadConfig(request);
    if (!loaded.ok) return loaded;
    const { config, warnings } = loaded.value;
    // Each node would count the same spare cores as its own.
    return ok({ config: { ...config, verifyThreads: config.verifyThreads ?? 0 }, warnings });
  };
  const readConfig = () => {
    const loaded = load();
    return loaded.ok ? ok(loaded.value.config) : loaded;
  };
  try {
    const { config, warnings } = orThrow(load());
    const log = createLog({ ...config.log, stream });
    for (const warning of warnings) log.warn({}, warning);
    return { config, log, isFirstStart: false, readConfig, onEnding };
  } catch (error) {
    onEnding(error);
    throw error;
  }
}

export function addSharedHostCommand(program: Command): void {
  program
    .command("devnet-nodes", { hidden: true })
    .argument("<directory>")
    .argument("<names...>")
    .action((directory: string, names: readonly string[]) =>
      runNodes(names.map((name) => nodeOf(directory, name))),
    );
}
