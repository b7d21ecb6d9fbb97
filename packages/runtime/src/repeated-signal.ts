// One Ctrl-C can arrive as two signals: the terminal sends it to both npm and the program, and npm
// forwards it. So a signal right after the first is the same request, and only a later one means
// "exit now".

const SAME_REQUEST_MS = 500;

/** Call the returned function on each signal: true if it is a second request. */
export function repeatedSignal(monotonicMs: () => number): () => boolean {
  let firstAtMs: number | undefined;
  return () => {
    const nowMs = monotonicMs();
    firstAtMs ??= nowMs;
    return nowMs - firstAtMs > SAME_REQUEST_MS;
  };
}
