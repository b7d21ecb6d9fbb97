/** What `kubectl timecoin` fails with; docs/reference/errors.md is generated from it. */
import { entry } from "@timecoin/protocol/types/errors/error-entry";

export const PLUGIN_ERRORS = {
  PLUGIN_KUBECTL: entry(
    "kubectl did not start, or failed. The message has its words.",
    "Check the name, --namespace, --context and your rights. KUBECTL names a kubectl that is not on PATH.",
  ),
  PLUGIN_UNREADABLE: entry(
    "The object is no TimeCoinNetwork that this plugin can read.",
    "Name one network, and use the plugin of the operator's version.",
  ),
  PLUGIN_USAGE: entry(
    "The command does not fit this network.",
    "`kubectl timecoin status NETWORK` shows its members and what it does; --help shows the options.",
  ),
  PLUGIN_FILE: entry(
    "The output file cannot be made. An existing one is never overwritten.",
    "Name a new file in a directory that you may write to.",
  ),
  PLUGIN_KEY_FILE: entry(
    "A key file cannot be read, or is not the key that is needed. Nothing was made.",
    "Name the files that the node's configuration has as validatorKeyFile and nodeKeyFile. `time-cli keys inspect FILE` checks one.",
  ),
  PLUGIN_EXISTS: entry(
    "An experiment of this name is there already. Nothing was started.",
    "If it is over, --replace deletes it with its report. Otherwise wait for it, abort it, or take another name.",
  ),
  PLUGIN_NO_VERDICT: entry(
    "The experiment was created, and the plugin could not follow it to its end. It may still run.",
    "`kubectl get tcx` shows whether it is still there. Deleting it ends it. Check that the operator runs.",
  ),
} as const;

/** How kubectl tells that a rule of a CRD or an admission policy has refused a change. */
const BY_RULE = /" is invalid:|denied request/;

export class PluginError extends Error {
  override readonly name = "PluginError";
  readonly code: keyof typeof PLUGIN_ERRORS;

  constructor(code: keyof typeof PLUGIN_ERRORS, message: string) {
    super(message);
    this.code = code;
  }

  get action(): string {
    return this.code === "PLUGIN_KUBECTL" && BY_RULE.test(this.message)
      ? "A rule of the API server refuses this change. The message names the rule."
      : PLUGIN_ERRORS[this.code].action;
  }
}
