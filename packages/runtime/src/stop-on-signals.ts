// SIGINT, SIGTERM and SIGHUP as two abort signals: the first requests a graceful stop, and a second an immediate one. A
// closed standard output (`| head`, a closed terminal) counts as a first signal.

import { repeatedSignal } from "./repeated-signal.ts";

export interface StopSignals {
  readonly stop: AbortSignal;
  readonly now: AbortSignal;
  /** Removes the handlers. */
  release(): void;
}

const SIGNALS: readonly NodeJS.Signals[] = ["SIGINT", "SIGTERM", "SIGHUP"];

export function stopOnSignals(): StopSignals {
  const [stop, now] = [new AbortController(), new AbortController()];
  const isAgain = repeatedSignal(() => performance.now());
  const onSignal = (): void => (isAgain() ? now : stop).abort();
  const onOutputGone = (): void => stop.abort();
  for (const signal of SIGNALS) process.on(signal, onSignal);
  process.stdout.on("error", onOutputGone);
  return {
    stop: stop.signal,
    now: now.signal,
    release: () => {
      for (const signal of SIGNALS) process.off(signal, onSignal);
      process.stdout.off("error", onOutputGone);
    },
  };
}
