// The kernel drops signals to a container's PID 1 unless it has a handler. A SIGTERM that arrives
// while the program is still loading would be lost, and Kubernetes would wait out the whole grace
// period. So each program installs this handler first.

/** The exit code that a shell reports after SIGTERM. */
const ENDED_BY_SIGTERM = 143;

/**
 * Makes SIGTERM end PID 1 like any other process, unless the program has its own handler by then.
 */
export function obeySigtermAsFirstProcess(): void {
  if (process.pid !== 1) return;
  process.on("SIGTERM", () => {
    if (process.listenerCount("SIGTERM") === 1) process.exit(ENDED_BY_SIGTERM);
  });
}
