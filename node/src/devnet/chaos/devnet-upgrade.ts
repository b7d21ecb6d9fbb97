// The program to which a devnet's members are upgraded. Only the command line names it, because an experiment's file
// may come from anyone.

import type { ExperimentSpec } from "@timecoin/chaos/plan/experiment";
import { hasUpgrade } from "@timecoin/chaos/plan/upgrade";
import { CodedError } from "@timecoin/protocol/types/errors";
import type { DevnetPlan } from "../devnet-plan.ts";
import type { NodeProcess } from "../node-process.ts";
import { nodeStarter, type StarterOptions } from "../node-starter.ts";
import { sharedMachineFlags } from "../shared-machine.ts";
import type { TimedProgram } from "../timed-program.ts";

export interface UpgradeOptions extends StarterOptions {
  /** The build of an Upgrade step. */
  readonly upgradeTo?: TimedProgram | undefined;
}

export interface NewBuild extends TimedProgram {
  /** The members begin with this program too. */
  readonly isSame: boolean;
  readonly start: (name: string) => NodeProcess;
}

/** @throws CodedError CHAOS_EXPERIMENT unless there is both a step and a program, or neither. */
export function requireUpgradeFits(spec: ExperimentSpec, { upgradeTo }: UpgradeOptions): void {
  if (hasUpgrade(spec) === (upgradeTo !== undefined)) return;
  const reason =
    upgradeTo === undefined
      ? "an Upgrade on a devnet needs the new build. Name its timed with time-cli chaos run --upgrade-to"
      : "--upgrade-to needs a step with change: Upgrade";
  throw new CodedError("CHAOS_EXPERIMENT", reason);
}

export function newBuildOf(
  directory: string,
  { nodes }: DevnetPlan,
  options: UpgradeOptions,
): NewBuild | undefined {
  const { upgradeTo, timedEntry } = options;
  if (upgradeTo === undefined) return undefined;
  const starter = { ...options, timedEntry: upgradeTo.entry };
  const start = nodeStarter(directory, starter, sharedMachineFlags(nodes.length));
  return { ...upgradeTo, isSame: upgradeTo.entry === timedEntry, start };
}
