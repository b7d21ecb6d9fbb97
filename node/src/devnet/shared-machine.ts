// The settings of a network whose validators share one machine (docs/design/performance.md#shared-cores).

import { FAST_VALIDATORS } from "@timecoin/protocol/genesis";

/** The time of one core that each validator gets for a block. An empty block takes less than half of it. */
const CORE_MS_PER_VALIDATOR = 100;
/** Both intervals of a large set, unless its genesis has others. */
const DEFAULT_MS = 1_000;

/** The block interval that `cores` carry, in whole seconds: on two cores, 3 s for 50 validators and 5 s for 100. */
const sharedPaceMs = (validators: number, cores: number): number =>
  1_000 * Math.ceil((validators * CORE_MS_PER_VALIDATOR) / cores / 1_000);

interface Pace {
  readonly minBlockMs: number;
  readonly emptyBlockIntervalMs: number;
}

/** The parameters of a new devnet's genesis; undefined if the machine carries the defaults. */
export function slowerPaceOf(validators: number, cores: number): Pace | undefined {
  const paceMs = sharedPaceMs(validators, cores);
  if (validators <= FAST_VALIDATORS || paceMs <= DEFAULT_MS) return undefined;
  return { minBlockMs: paceMs, emptyBlockIntervalMs: paceMs };
}

/** A time limit for all nodes together: `limitMs` for each 25 of them. */
export const limitForAllMs = (limitMs: number, nodes: number): number =>
  limitMs * Math.ceil(nodes / 25);

/** The same for a start. Above 100 nodes, making the links takes most of the time, and their number grows faster. */
export const startLimitMs = (limitMs: number, nodes: number): number =>
  Math.round(limitForAllMs(limitMs, nodes) * Math.max(1, nodes / 100));

/** A large devnet lacks CPU time before it lacks memory. Most other flags would make V8 reject saved bytecode. */
export const sharedMachineFlags = (nodes: number): readonly string[] =>
  nodes <= FAST_VALIDATORS
    ? []
    : ["--min-semi-space-size=8", "--no-memory-reducer", "--single-threaded-gc"];
