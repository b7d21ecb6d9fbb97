// Checks the options of a devnet before any file or process exists, and converts them for the nodes and the genesis.

import { checkGenesisPlan, type GenesisFile, parametersFor } from "@timecoin/protocol/genesis";
import { inheritedParametersOf } from "@timecoin/protocol/genesis/inherited-state";
import { CodedError } from "@timecoin/protocol/types/errors";
import { closest } from "@timecoin/protocol/types/errors/closest";
import type { NodeConfig } from "@timecoin/runtime/daemon/config";
import { CONFIG_LEAVES, type ConfigLeaf, leafAt } from "@timecoin/runtime/daemon/config-leaves";
import { settingInMs } from "@timecoin/runtime/pure/duration";
import type { StateDirectory } from "@timecoin/runtime/state-summary";
import { loadConfig } from "../config/load.ts";
import { openWholeState } from "../daemon/state/state-directory.ts";
import type { Assignments, NetworkOptions } from "./network-options.ts";

export type GenesisParameters = NonNullable<GenesisFile["parameters"]>;

/** These differ between the nodes, or the devnet needs its own value to reach them. */
const OF_THE_DEVNET =
  /^(profile|genesisHash|rpc\.enabled|log\.format|p2p\.(advertise|peers)|\w+\.(host|port))$/;

const wrongSetting = (reason: string): CodedError =>
  new CodedError("CLI_USAGE", reason, {
    action: "Choose a key and a value from docs/reference/config.md.",
  });

function leafOf(key: string): ConfigLeaf {
  const leaf = leafAt(key);
  if (leaf === undefined) {
    const paths = CONFIG_LEAVES.map(({ path }) => path);
    const meant = closest(key, paths);
    const hint = meant === undefined ? "" : `; did you mean ${meant}?`;
    throw wrongSetting(`a node has no setting ${key}${hint}`);
  }
  if (leaf.isPath || OF_THE_DEVNET.test(key))
    throw new CodedError("CLI_USAGE", `the devnet sets ${key} itself`, {
      action: "For addresses and ports, use --host and --base-port.",
    });
  return leaf;
}

/** What a configuration cannot omit. The files are not read. */
const REQUIRED = {
  TIMECOIN_PROFILE: "Devnet",
  TIMECOIN_DATA_DIR: "data",
  TIMECOIN_GENESIS_FILE: "genesis.json",
  TIMECOIN_KEYS_VALIDATOR_KEY_FILE: "validator-key.json",
  TIMECOIN_KEYS_NODE_KEY_FILE: "node-key.json",
};

export interface RunSettings {
  /** For the environment of each node. They outrank its configuration file. */
  readonly variables: Assignments;
  /** A node's configuration with these settings, apart from its files and addresses. */
  readonly config: NodeConfig;
}

/** @throws CodedError CLI_USAGE. */
export function checkSettings({ settings = {}, host }: NetworkOptions): RunSettings {
  const flags = new Map(Object.entries(settings).map(([key, text]) => [leafOf(key), text]));
  const loaded = loadConfig({ env: REQUIRED, flags, directory: "." });
  // The user has typed no flag of `timed run`.
  if (!loaded.ok) throw wrongSetting(loaded.reason.replaceAll(/ \(flag \S+\)/g, ""));
  const variables = {
    ...Object.fromEntries([...flags].map(([{ variable }, text]) => [variable, text])),
    ...(host !== undefined && { TIMECOIN_RPC_HOST: host, TIMECOIN_OPS_HOST: host }),
  };
  return { variables, config: loaded.value.config };
}

/** A larger amount stays text, which the genesis accepts. */
function valueOf(name: string, text: string): unknown {
  if (/^\d{1,15}$/.test(text)) return Number(text);
  return /^(true|false)$/i.test(text) ? text.toLowerCase() === "true" : settingInMs(name, text);
}

export interface NewGenesis {
  /** They replace the inherited ones. */
  readonly parameters: GenesisParameters;
  readonly state?: StateDirectory | undefined;
}

export const allParametersOf = (validators: number, { parameters, state }: NewGenesis) => ({
  ...parametersFor(validators),
  ...(state && inheritedParametersOf(state.summary)),
  ...parameters,
});

/**
 * @param defaults parameters that the user's replace.
 * @throws CodedError CLI_USAGE, and as openWholeState.
 */
export function checkNewGenesis(
  network: NetworkOptions,
  defaults: GenesisParameters = {},
): NewGenesis {
  const { validators } = network;
  const typed = Object.entries(network.parameters ?? {});
  const given = Object.fromEntries(typed.map(([name, text]) => [name, valueOf(name, text)]));
  const state = network.state === undefined ? undefined : openWholeState(network.state);
  const genesis = { parameters: { ...defaults, ...given }, state };
  const plan = {
    chainId: "devnet",
    profile: "Devnet" as const,
    nonce: "00".repeat(32),
    timeMs: 1,
    parameters: allParametersOf(validators, genesis),
    state: state?.summary.state,
    allocations: [],
  };
  const checked = checkGenesisPlan(plan, validators);
  if (checked.ok) return genesis;
  throw new CodedError("CLI_USAGE", checked.reason, {
    action: "Choose a parameter and a value from docs/reference/protocol.md#genesis.",
  });
}
