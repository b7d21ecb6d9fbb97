// The one input queue around the core. For each input it steps the core, logs the input and performs the effects, in
// that order. The log is synced before the first signature (persist, sign, send). Certificates and decided blocks
// prove themselves, so they do not wait for the log. There is no await, so inputs never interleave.
//
// Only inputs that changed the state are logged, so the log of a stalled height stays bounded (logged-inputs.ts). If
// it fills up anyway, nothing more is signed at that height (height-log.ts). Nothing is logged or signed below the
// height of a log that is ahead of the store (safety/own-signatures.ts).
//
// Bound: the queue holds this node's own messages, plus what arrives while a block is being written. Only messages of
// the current height are fed in, so reaching MAX_QUEUED is a broken invariant, not back-pressure.

import { invariant } from "@timecoin/protocol/types/errors";
import type { ConsensusParams, Effect, Input, TimedInput } from "../../consensus/api.ts";
import { CoreView } from "../../consensus/core-view.ts";
import { type ConsensusState, initialState } from "../../consensus/state.ts";
import { type StepResult, step } from "../../consensus/step.ts";
import type { Clock, Log, Metrics, Peer, Wal } from "../../ports.ts";
import { HeightLog } from "./height-log.ts";
import { signerOf, splitInput, VoteBudget } from "./logged-inputs.ts";

const MAX_QUEUED = 10_000;

/** Their input must be durable first, so that a restart finds every lock that a signature depends on. */
const SIGNS: ReadonlySet<Effect["type"]> = new Set(["signProposal", "signVote"]);

export interface CoreListener {
  perform(effect: Effect): void;
  /** An input changed the state, and its effects have been performed. */
  onNewInput(input: Input, sender: Peer | undefined): void;
  /** An input from the log changed the state. */
  onReplayed(input: Input): void;
}

interface QueuedInput extends TimedInput {
  readonly sender: Peer | undefined;
}

export class CoreLoop {
  /** Read-only access to the state, which no other module holds. */
  readonly view = new CoreView(() => this.#state);
  readonly #clock: Clock;
  readonly #wal: Wal;
  readonly #metrics: Metrics;
  readonly #listener: CoreListener;
  readonly #queue: QueuedInput[] = [];
  readonly #heightLog: HeightLog;
  readonly #voteBudget = new VoteBudget();
  #state: ConsensusState;
  #draining = false;
  #failed = false;

  constructor(
    ports: { clock: Clock; wal: Wal; metrics: Metrics; log: Log; maxLogBytes?: number },
    params: ConsensusParams,
    listener: CoreListener,
  ) {
    this.#clock = ports.clock;
    this.#wal = ports.wal;
    this.#metrics = ports.metrics;
    this.#heightLog = new HeightLog(ports);
    this.#listener = listener;
    this.#state = initialState(params);
  }

  /** Why nothing is signed at the current height; undefined if it may be. */
  get refusal(): string | undefined {
    return this.#heightLog.isFull
      ? "the write-ahead log of this height is full: it signs again from the next height on"
      : undefined;
  }

  /** Queues an input, and drains the queue unless that is already under way. `sender` is the peer that sent it. */
  feed(input: Input, sender?: Peer): void {
    invariant(this.#queue.length < MAX_QUEUED, `more than ${MAX_QUEUED} consensus inputs wait`);
    this.#queue.push({ nowMs: this.#clock.nowMs(), input, sender });
    if (!this.#draining) this.#drain();
  }

  /** Decodes the next record of this height's log. */
  read(record: Uint8Array): TimedInput {
    return this.#heightLog.read(record);
  }

  /** Steps through a logged input without logging it again. The caller decides which effects to perform. */
  replay(timed: TimedInput): readonly Effect[] {
    const { effects, changed } = this.#step(timed);
    if (changed) this.#listener.onReplayed(timed.input);
    return effects;
  }

  #drain(): void {
    this.#draining = true;
    try {
      for (let next = this.#queue.shift(); next !== undefined; next = this.#queue.shift()) {
        this.#handle(next);
      }
    } catch (error) {
      this.#failed = true;
      throw error;
    } finally {
      this.#draining = false;
    }
  }

  #handle({ nowMs, input, sender }: QueuedInput): void {
    for (const part of splitInput(this.view, input)) this.#take({ nowMs, input: part }, sender);
  }

  #take(timed: TimedInput, sender: Peer | undefined): void {
    invariant(!this.#failed, "an input arrived after the core had failed");
    const { input } = timed;
    if (!this.#mayLog(input)) return;
    const { effects, changed } = this.#step(timed);
    if (changed) this.#log(timed);
    if (effects.some((effect) => SIGNS.has(effect.type))) this.#sync();
    // No sign state records an own message that a peer has returned, so only the log prevents a contradiction.
    if (changed && sender !== undefined && this.#isOwn(input)) this.#sync();
    for (const effect of effects) {
      if (!this.#heightLog.isFull || !SIGNS.has(effect.type)) this.#listener.perform(effect);
    }
    if (changed) this.#listener.onNewInput(input, sender);
  }

  #isOwn(input: Input): boolean {
    const { self } = this.#state.context;
    return self !== undefined && signerOf(input) === self;
  }

  #mayLog(input: Input): boolean {
    if (input.type !== "vote") return true;
    return this.#voteBudget.allows(input.vote.validatorIndex, this.#state.round);
  }

  /** Before any effect of the input is performed. */
  #log(timed: TimedInput): void {
    const { input } = timed;
    if (input.type === "vote") this.#voteBudget.logged(input.vote.validatorIndex);
    if (this.#wal.height <= this.#state.context.height) this.#heightLog.append(timed);
  }

  #sync(): void {
    const startedAtMs = this.#clock.monotonicMs();
    this.#wal.sync();
    this.#metrics.observe("wal_fsync_seconds", (this.#clock.monotonicMs() - startedAtMs) / 1_000);
  }

  #step(timed: TimedInput): StepResult {
    if (timed.input.type === "enterHeight") {
      this.#voteBudget.reset();
      this.#heightLog.begin();
    }
    const result = step(this.#state, timed);
    this.#state = result.state;
    return result;
  }
}
