// The cores of one machine, which several nodes may share. A node has one thread and a queue of tasks. A task is one
// input of its driver: a frame, a timer or a finished write. Its code runs at once, in no virtual time, and reports
// its costs as it goes:
// - spend: time on the core, which nobody else can use meanwhile;
// - wait: time for a disk. The node is blocked, but the core is free.
// Output in the middle of a task leaves `aheadMs` after the task began. The next task starts only afterwards, so
// frames queue up at a busy node. Nodes that wait for a core take turns.

import type { VirtualClock } from "../../test/memory/virtual-clock.ts";

interface Task {
  readonly work: () => void;
  /** The task does not begin before this time. */
  readonly readyMs: number;
}

/** The categories of a node's CPU time. */
export const SPENT_ON = ["verify", "sign", "link", "handle", "disk"] as const;
export type SpentOn = (typeof SPENT_ON)[number];

export class Processor {
  readonly time: VirtualClock;
  #freeCores: number;
  readonly #waiting: Thread[] = [];

  /** @param cores Infinity: each thread has one of its own. */
  constructor(time: VirtualClock, cores: number) {
    this.time = time;
    this.#freeCores = cores;
  }

  /** A thread that has work asks for a core. */
  requestCore(thread: Thread): void {
    this.#waiting.push(thread);
    this.#serve();
  }

  #serve(): void {
    while (this.#freeCores > 0) {
      const thread = this.#waiting.shift();
      if (thread === undefined) return;
      this.#freeCores--;
      const spentMs = thread.run();
      if (spentMs === 0 || this.#freeCores === Infinity) this.#freeCores++;
      else this.time.startTimer(spentMs, () => this.#freed());
    }
  }

  #freed(): void {
    this.#freeCores++;
    this.#serve();
  }
}

export class Thread {
  readonly #processor: Processor;
  /** First in, first out; those before #next are done. */
  #tasks: Task[] = [];
  #next = 0;
  /** The thread neither runs a task nor waits for a core. */
  #isIdle = true;
  #isStopped = false;
  /** When the last task ends. */
  #freeAtMs = 0;
  #spentMs = 0;
  #waitedMs = 0;
  /** All time spent so far, by what it was spent on. */
  readonly totalMs: Record<SpentOn, number> = { verify: 0, sign: 0, link: 0, handle: 0, disk: 0 };

  constructor(processor: Processor) {
    this.#processor = processor;
  }

  /** The time that the running task has taken so far. Its current output happens this long after its start. */
  get aheadMs(): number {
    return this.#spentMs + this.#waitedMs;
  }

  spend(on: SpentOn, us: number): void {
    this.#spentMs += us / 1_000;
    this.totalMs[on] += us / 1_000;
  }

  wait(ms: number): void {
    this.#waitedMs += ms;
  }

  /** @param readyMs the earliest time at which the work may begin. */
  enqueue(work: () => void, readyMs = 0): void {
    if (this.#isStopped) return;
    this.#tasks.push({ work, readyMs });
    if (this.#isIdle) this.#scheduleNext();
  }

  /** Its process has ended: it begins no more tasks. */
  stop(): void {
    this.#isStopped = true;
    this.#tasks = [];
  }

  /** Runs the next task, and returns the time that it spent on its core. */
  run(): number {
    const task = this.#tasks[this.#next++];
    if (this.#next === this.#tasks.length) {
      this.#tasks = [];
      this.#next = 0;
    }
    task?.work();
    const spentMs = this.#spentMs;
    this.#freeAtMs = this.#processor.time.monotonicMs() + this.aheadMs;
    this.#spentMs = 0;
    this.#waitedMs = 0;
    this.#scheduleNext();
    return spentMs;
  }

  #scheduleNext(): void {
    const task = this.#tasks[this.#next];
    this.#isIdle = task === undefined;
    if (task === undefined) return;
    const { time } = this.#processor;
    const inMs = Math.max(task.readyMs, this.#freeAtMs) - time.monotonicMs();
    if (inMs > 0) time.startTimer(inMs, () => this.#processor.requestCore(this));
    else this.#processor.requestCore(this);
  }
}
