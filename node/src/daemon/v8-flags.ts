// V8's settings for a running node (docs/design/performance.md#garbage-collection).

import { setFlagsFromString } from "node:v8";

/**
 * Once most objects from one line of code have survived, V8 allocates all its later objects in the old generation. The
 * same lines make a block's outputs and short-lived ones, which then keep their neighbours alive too. That costs 9 % of
 * a payment.
 */
const PRETENURING = "allocation-site-pretenuring";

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
export function applyV8Flags(validators: number, sharesProcess = false): void {
  setFlagsFromString(`--no-${PRETENURING}`);
  // The launcher saves its bytecode at the exit, if the flags are those of the start. That needs a small set.
  if (process.listenerCount("exit", resetPretenuring) === 0)
    process.prependOnceListener("exit", resetPretenuring);
  if (validators < MIN_VALIDATORS) return;
  // Code that is optimized once serves all nodes of a process.
  setFlagsFromString(sharesProcess ? HEAP_GROWTH : `${LATE_OPTIMIZATION} ${HEAP_GROWTH}`);
}

const resetPretenuring = (): void => setFlagsFromString(`--${PRETENURING}`);
