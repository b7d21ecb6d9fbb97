// A run as plain data, for the command line, the workers and the replay command.

import { NO_COUNTS } from "../checks/coverage.ts";
import type { FaultName, PlanChange } from "../faults/plan.ts";
import { simulateFair } from "../modes/fair.ts";
import { simulateMembers } from "../modes/members.ts";
import { simulatePauses } from "../modes/pauses.ts";
import { simulateRules } from "../modes/rules.ts";
import { simulate } from "../modes/simulation.ts";
import { simulateStorage } from "../modes/storage.ts";
import { simulateTwins } from "../modes/twins.ts";
import { plantedName } from "../planted/plant.ts";
import { simulateTakeover } from "../takeover/takeover.ts";
import type { RunReport } from "./run-report.ts";

/** fast: disks without file formats. whole: with them. timed: as fast, and work takes time. */
export const MODES = ["fast", "whole", "timed"] as const;
export type Mode = (typeof MODES)[number];
export const DEFAULT_MODE: Mode = "fast";

/** Lets the seed choose the size. Small sizes are more frequent, as the cost of a run is quadratic. */
export const MIXED_SIZES = 0;
const SIZES = [4, 4, 4, 4, 4, 7, 5, 4, 4, 6, 4, 3, 4, 8, 4, 7, 4, 10, 4, 5, 4, 13] as const;

export interface RunRequest {
  readonly seed: number;
  readonly nodes: number;
  readonly heights: number;
  readonly mode: Mode;
  /** Runs the seed's twins scenario (modes/twins.ts), and ignores the other fields. */
  readonly twins: boolean;
  /** Lets validators join and leave (modes/members.ts), and ignores the other fields. */
  readonly members: boolean;
  /** The validators change the rules (modes/rules.ts). */
  readonly rules?: boolean | undefined;
  /** Checks pay, membership and pace (modes/fair.ts). Of the other fields, it uses only `nodes` and `heights`. */
  readonly fair?: boolean | undefined;
  /** Measures pauses (modes/pauses.ts). Of the other fields, it uses only `nodes` and `heights`. */
  readonly pauses?: boolean | undefined;
  /** Nodes prune, beside an archive (modes/storage.ts). Of the other fields, it uses only `nodes`. */
  readonly storage?: boolean | undefined;
  /** A minority attacks the votes on members (takeover/takeover.ts). Of the other fields, it uses only `nodes`. */
  readonly takeover?: boolean | undefined;
  /** Adds faulty signers, also to runs with `members`, `rules`, `fair` or `storage`. */
  readonly signers?: boolean | undefined;
  readonly faulty: "f" | "f+1";
  /** These faults in every run, and no other. */
  readonly only: readonly FaultName[] | undefined;
  readonly without: readonly FaultName[];
  /** Parts of the fault plan that replace the drawn ones. */
  readonly change: PlanChange;
}

/** The same request with another seed. */
export function withSeed(request: RunRequest, seed: number, mixed: boolean): RunRequest {
  return { ...request, seed, nodes: mixed ? (SIZES[seed % SIZES.length] ?? 4) : request.nodes };
}

/** A thrown error is reported as a failure, with its seed. */
export function runRequest(request: RunRequest, trace?: (line: string) => void): RunReport {
  const { seed, twins, members, signers } = request;
  try {
    if (twins) return simulateTwins({ seed, trace });
    if (members) return simulateMembers({ seed, signers, trace });
    if (request.takeover === true) return simulateTakeover({ ...request, trace });
    if (request.storage === true) return simulateStorage({ ...request, trace });
    if (request.fair === true) return simulateFair({ ...request, trace });
    if (request.pauses === true) return simulatePauses({ ...request, trace });
    return (request.rules === true ? simulateRules : simulate)({ ...request, trace });
  } catch (cause) {
    const reason = cause instanceof Error ? (cause.stack ?? cause.message) : String(cause);
    const nothing = { events: 0, virtualMs: 0, heights: 0, byzantine: "unknown", maxRound: 0 };
    const none = { transactions: 0, convicted: 0, deaths: 0, coverage: NO_COUNTS };
    return { seed, outcome: "unsafe", reason, heightTimes: [], ...nothing, ...none };
  }
}

/** The command that repeats the run. */
export function replayLine({ seed, nodes, heights, ...rest }: RunRequest): string {
  const { mode, twins, members, faulty, only, without, change } = rest;
  const scene = twins ? "--twins" : "--members";
  const ownLength = (["storage", "takeover"] as const).find((kind) => rest[kind] === true);
  const extent = ownLength === undefined ? `--heights ${heights}` : `--${ownLength}`;
  const size = twins || members ? scene : `--nodes ${nodes} ${extent}`;
  const parts = [`npm run sim -- --seed ${seed} ${size}`];
  if (rest.rules === true) parts.push("--rules");
  if (rest.fair === true) parts.push("--fair");
  if (rest.pauses === true) parts.push("--pauses");
  if (rest.signers === true) parts.push("--signers");
  if (mode !== DEFAULT_MODE) parts.push(`--mode ${mode}`);
  if (faulty !== "f") parts.push(`--faulty ${faulty}`);
  const plant = plantedName();
  if (plant !== undefined) parts.push(`--plant "${plant}"`);
  if (only !== undefined) parts.push(`--only-faults ${only.join(",") || "none"}`);
  if (without.length > 0) parts.push(`--without ${without.join(",")}`);
  if (Object.keys(change).length > 0) parts.push(`--plan '${JSON.stringify(change)}'`);
  return parts.join(" ");
}
