// The faucet of a devnet, in the devnet's own process. It has the default limits.

import { existsSync } from "node:fs";
import { reasonOf } from "@timecoin/protocol/types/errors";
import { readKeyFile } from "@timecoin/runtime/local-files";
import type { RunningFaucet } from "../faucet/start-faucet.ts";
import {
  type DevnetPlan,
  devnetPaths,
  faucetHostOf,
  faucetPortOf,
  rpcUrlOf,
} from "./devnet-plan.ts";

export interface DevnetFaucetOptions {
  readonly corsOrigins: readonly string[];
  readonly firstBlockTimeoutMs: number;
  readonly out: (text: string) => void;
  readonly stop: AbortSignal;
}

/** The genesis of an older devnet has no coins for one. */
export const hasFaucet = (directory: string): boolean =>
  existsSync(devnetPaths(directory).faucetKey);

/** Undefined if the devnet has no faucet, or is stopped first. */
export async function startDevnetFaucet(
  directory: string,
  { nodes }: DevnetPlan,
  { corsOrigins, firstBlockTimeoutMs, out, stop }: DevnetFaucetOptions,
): Promise<RunningFaucet | undefined> {
  if (!hasFaucet(directory)) return undefined;
  // Loaded only here, so that it does not delay the first block.
  const { startFaucet } = await import("../faucet/start-faucet.ts");
  return await startFaucet({
    key: readKeyFile(devnetPaths(directory).faucetKey),
    rpcUrls: nodes.map(rpcUrlOf),
    connectTimeoutMs: firstBlockTimeoutMs,
    host: faucetHostOf(nodes),
    port: faucetPortOf(nodes),
    corsOrigins,
    limits: {},
    log: {
      info: () => undefined,
      warn: ({ cause }: { cause?: unknown }) => out(`==> faucet: ${reasonOf(cause)}\n`),
    },
    stop,
  });
}
