// In each iteration of the event loop, Node reads every connection that has data, but accepts only one new connection.
// So a client that keeps hundreds of connections busy would delay consensus, and leave a few accepts a second to all
// others. An iteration therefore reads only a few chunks. The other connections wait, in order.

export const READS_PER_ITERATION = 8;

export class ReadPace {
  readonly #waiting = new Set<() => void>();
  /** In this iteration. */
  #reads = 0;

  /** Whether a chunk may be read now. If not, `resume` is called once it may, and it need not ask again. */
  mayRead(resume: () => void): boolean {
    if (this.#reads < READS_PER_ITERATION) {
      this.#countRead();
      return true;
    }
    this.#waiting.add(resume);
    return false;
  }

  #countRead(): void {
    if (this.#reads++ === 0) setImmediate(() => this.#beginIteration());
  }

  #beginIteration(): void {
    this.#reads = 0;
    for (const resume of this.#waiting) {
      if (this.#reads >= READS_PER_ITERATION) return;
      this.#countRead();
      this.#waiting.delete(resume);
      resume();
    }
  }
}
