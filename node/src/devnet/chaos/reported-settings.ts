// The options of a devnet as a report shows them. Reports are published, so free text, which may be an address, is
// left out.

import type { Settings } from "@timecoin/chaos/plan/tested";
import { toHex } from "@timecoin/protocol/codec/hex";
import type { Genesis } from "@timecoin/protocol/genesis";
import { valueAt } from "@timecoin/runtime/daemon/config-layer";
import { leafAt } from "@timecoin/runtime/daemon/config-leaves";
import type { NetworkOptions } from "../network-options.ts";
import { checkSettings } from "../network-setup.ts";

export function reportedSettingsOf(
  network: NetworkOptions & { readonly sharesProcesses?: boolean | undefined },
  { state }: Genesis,
): Settings {
  const { settings = {}, logLevel = "info", sharesProcesses = false } = network;
  const { config } = checkSettings(network);
  const shown = (key: string): Settings[string] => {
    const value = valueAt(config, key.split("."));
    if (typeof value === "number" || typeof value === "boolean") return value;
    return leafAt(key)?.choices.find((choice) => choice === value) ?? "set";
  };
  return {
    logLevel,
    ...(sharesProcesses && { sharesProcesses }),
    ...Object.fromEntries(Object.keys(settings).map((key) => [`node.${key}`, shown(key)])),
    ...(state && { copyOf: `block ${state.height} of ${toHex(state.genesisHash)}` }),
  };
}
