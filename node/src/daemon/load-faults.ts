// Faults for experiments (docs/adr/0039): only where the genesis allows them, and where there is an admin API that
// could ask for any. Otherwise their code is not even loaded. Called by daemon.ts.

import { readSeedFile } from "../adapters/signer/seed-file.ts";
import { systemClock } from "../adapters/system-clock.ts";
import type { NodeConfig } from "../config.ts";
import { openSigningKey } from "../crypto/keys.ts";
import type { Faults } from "../faults/open-faults.ts";
import type { Log, Metrics } from "../ports.ts";
import type { OpenChain } from "./open-chain.ts";

export interface LoadFaultsOptions {
  readonly config: Pick<NodeConfig, "admin" | "keys">;
  readonly log: Log;
  readonly metrics: Metrics;
}

export async function loadFaults(
  { config, log, metrics }: LoadFaultsOptions,
  { genesis, genesisHash }: Pick<OpenChain, "genesis" | "genesisHash">,
): Promise<Faults | undefined> {
  if (!genesis.parameters.faultInjection || config.admin.tokenFile === undefined) return undefined;
  const { Faults: Loaded } = await import("../faults/open-faults.ts");
  const keyFile = config.keys.validatorKeyFile;
  const key = keyFile === undefined ? undefined : openSigningKey(readSeedFile(keyFile).seed);
  return new Loaded({ clock: systemClock, log, metrics, genesisHash, key });
}
