// V8's settings for a node of a large validator set (docs/design/performance.md#shared-cores).

import { setFlagsFromString } from "node:v8";

/** A smaller set carries more payments, which repay early optimization and already fill the heap. */
const MIN_VALIDATORS = 10;

/**
 * Loops over the set make much code look hot, although it runs once in a block, and optimizing it costs more than it
 * saves. These are thresholds that V8 reads whenever it needs them, so they can change while it runs.
 */
const LATE_OPTIMIZATION =
  "--invocation-count-for-maglev=1500 --invocation-count-for-turbofan=60000";
const HEAP_GROWTH = "--heap-growing-percent=100";

/** Call it once the code is loaded: with these flags V8 rejects all saved bytecode, even that of Node's own modules. */
export function applyLargeSetFlags(validators: number, sharesProcess = false): void {
  if (validators < MIN_VALIDATORS) return;
  // Code that is optimized once serves all nodes of a process.
  setFlagsFromString(sharesProcess ? HEAP_GROWTH : `${LATE_OPTIMIZATION} ${HEAP_GROWTH}`);
}
