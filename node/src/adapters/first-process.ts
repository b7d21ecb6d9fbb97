// The first process of a container is special: the kernel drops a signal for which it has no handler. A SIGTERM that
// came while the program was still loading would be lost, and Kubernetes would wait its whole grace period. Called
// first by timed.ts, time-cli.ts and the operator's main.ts.

/** What a shell reports of a process that SIGTERM has ended. */
const ENDED_BY_SIGTERM = 143;

/** Makes SIGTERM end process 1, as it ends any other process, unless the program has a handler of its own by then. */
export function obeySigtermAsFirstProcess(): void {
  if (process.pid !== 1) return;
  process.on("SIGTERM", () => {
    if (process.listenerCount("SIGTERM") === 1) process.exit(ENDED_BY_SIGTERM);
  });
}
