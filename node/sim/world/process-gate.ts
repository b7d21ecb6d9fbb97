// The points at which a process can crash: before each disk change, before each frame, and around each block write.
// They are counted, so that a run can be repeated with a crash at each. A crashed process passes no further point, so
// its unwinding stack has no more effects.

/** Thrown at the point where the process dies. */
export class ProcessDeath extends Error {
  constructor() {
    super("the simulated process dies here");
    this.name = "ProcessDeath";
  }
}

/** "disk" is any change of the disk. "sync" is the kind of change before which written data is not yet durable. */
export type PointKind = "disk" | "sync" | "send" | "store";

export class ProcessGate {
  #passed = 0;
  #dieAt = Infinity;
  #kind: PointKind | undefined;
  #died = false;
  /** The points passed so far, in order, if they are recorded. */
  readonly trace: PointKind[] | undefined;

  constructor(trace?: PointKind[]) {
    this.trace = trace;
  }

  get died(): boolean {
    return this.#died;
  }

  /** Points passed so far. */
  get passed(): number {
    return this.#passed;
  }

  /** Dies at the point with this number, counted from the start of the process, or at the next one of a kind. */
  dieAt(point: number, kind?: PointKind): void {
    this.#dieAt = point;
    this.#kind = kind;
  }

  /** @throws ProcessDeath if the process dies at this point, or has died. */
  pass(kind: PointKind): void {
    const isOfKind = (this.#kind ?? kind) === kind || (this.#kind === "disk" && kind === "sync");
    const isDue = this.#passed >= this.#dieAt && isOfKind;
    if (this.#died || isDue) {
      this.#died = true;
      throw new ProcessDeath();
    }
    this.#passed++;
    this.trace?.push(kind);
  }
}
