/**
 * A change of spec.votes. An approval may be the last one that is missing, and a change of the validators cannot be
 * taken back. So a vote with a risk is cast only after the user has read the risk and agreed.
 */
import type { Dialog } from "../dialog.ts";
import { PluginError } from "../errors.ts";
import { type Voters, votersIn } from "../shares.ts";
import { type View, warningsOf } from "../view.ts";
import { carryOut } from "./spec-change.ts";

export interface VoteOptions {
  readonly dialog: Dialog;
  /** A directory. */
  readonly manifests?: string;
  readonly dryRun?: true;
  readonly yes?: true;
}

export interface VoteChange {
  /** A merge patch. */
  readonly spec: object;
  readonly report: readonly string[];
  readonly risks: readonly string[];
  /** What is true once the change is made. */
  readonly done: string;
}

/** @throws PluginError PLUGIN_USAGE if the status does not name the validators. */
export function votersOf({ network: { name, status } }: View): Voters {
  const voters = votersIn(status);
  if (voters.size > 0) return voters;
  throw new PluginError(
    "PLUGIN_USAGE",
    `network ${name} has not reported the chain's validators. A member must be running, and the operator must be as new as this plugin`,
  );
}

/** Returns the lines that the user has not seen yet. @throws PluginError PLUGIN_NOT_CONFIRMED. */
export async function cast(
  { kubectl, network }: View,
  { spec, report, risks, done }: VoteChange,
  { dialog, manifests, dryRun, yes }: VoteOptions,
): Promise<readonly string[]> {
  const lines = [...warningsOf(network), ...report, ...risks.map((risk) => `warning: ${risk}`)];
  if (dryRun) return [...lines, "nothing is changed"];
  const asks = risks.length > 0 && yes === undefined && manifests === undefined;
  if (asks) {
    dialog.show(lines);
    if (!(await dialog.confirm("Approve despite the warning?")))
      throw new PluginError("PLUGIN_NOT_CONFIRMED", "this party has approved nothing new");
  }
  const result = await carryOut({ kubectl, name: network.name, manifests }, { spec }, done);
  return [...(asks ? [] : lines), result];
}
