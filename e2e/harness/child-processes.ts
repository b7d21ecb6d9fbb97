// Ends child processes when SIGTERM, SIGINT or SIGHUP ends this process. The signal listeners exist only
// while there are children. run-command.ts gets the same behaviour from execa.
import type { ChildProcess } from "node:child_process";

const running = new Map<ChildProcess, NodeJS.Signals>();
const signals = ["SIGINT", "SIGTERM", "SIGHUP"] as const;

function forwardSignal(signal: NodeJS.Signals): void {
  for (const [child, last] of running) child.kill(last);
  stopListening();
  // Without our listener the signal does what it always does: it ends this process.
  process.kill(process.pid, signal);
}

function stopListening(): void {
  for (const signal of signals) process.off(signal, forwardSignal);
}

/** Sends `last` to `child` if a signal ends this process first. */
export function endWithThisProcess(child: ChildProcess, last: NodeJS.Signals = "SIGTERM"): void {
  if (running.size === 0) for (const signal of signals) process.on(signal, forwardSignal);
  running.set(child, last);
  const forget = (): void => {
    running.delete(child);
    if (running.size === 0) stopListening();
  };
  child.once("close", forget);
  child.once("error", forget);
}
