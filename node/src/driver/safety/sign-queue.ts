// Queues the core's signing requests in order until SignHold allows them. They are delayed, not dropped: to others a
// late signature looks like a slow network, and the core asks only once, so a quorum that was held briefly could
// otherwise never continue. Cleared at each height. Bound: MAX_WAITING; the oldest, of rounds long past, are dropped.
//
// With a signer none is dropped, because after a restart the signer may hold any of them (remote-signing.ts). The size
// limit of the log bounds them then.

import type { Log } from "../../ports.ts";
import type { SignProposal, SignVote } from "../core/sign-position.ts";
import type { LockGuard } from "./lock-guard.ts";
import type { RemoteSigning } from "./remote-signing.ts";
import type { SignHold } from "./sign-hold.ts";

const MAX_WAITING = 64;

export interface SignQueueOptions {
  readonly hold: Pick<SignHold, "refusal">;
  readonly locks: Pick<LockGuard, "permitted">;
  readonly remote?: Pick<RemoteSigning, "fetch"> | undefined;
  readonly log: Log;
}

export class SignQueue {
  readonly #hold: Pick<SignHold, "refusal">;
  readonly #locks: SignQueueOptions["locks"];
  readonly #remote: SignQueueOptions["remote"];
  readonly #log: Log;
  readonly #sign: (effect: SignVote | SignProposal) => void;
  readonly #waiting: (SignVote | SignProposal)[] = [];
  #logged: string | undefined;

  constructor(options: SignQueueOptions, sign: (effect: SignVote | SignProposal) => void) {
    this.#hold = options.hold;
    this.#locks = options.locks;
    this.#remote = options.remote;
    this.#log = options.log;
    this.#sign = sign;
  }

  add(effect: SignVote | SignProposal): void {
    this.#waiting.push(effect);
    if (this.#waiting.length > MAX_WAITING && this.#remote === undefined) this.#waiting.shift();
    this.release();
  }

  /** Signs what may be signed now. Requests that arise meanwhile join the end of the queue. */
  release(): void {
    for (let first = this.#waiting[0]; first !== undefined; first = this.#waiting[0]) {
      const refusal = this.#hold.refusal(first.height);
      this.#logChange(refusal, first.height);
      if (refusal !== undefined) return;
      const effect = this.#locks.permitted(first);
      if (effect === undefined) return;
      const fetched = this.#remote?.fetch(effect) ?? "ready";
      if (fetched === "waiting") return;
      this.#waiting.shift();
      if (fetched === "ready") this.#sign(effect);
    }
  }

  /** The height is over. */
  clear(): void {
    this.#waiting.length = 0;
  }

  /** Logs only changes, because a hold lasts many heights. */
  #logChange(refusal: string | undefined, height: number): void {
    if (refusal === this.#logged) return;
    this.#logged = refusal;
    if (refusal === undefined) this.#log.info({ height }, "signing");
    else this.#log.warn({ height, reason: refusal }, "not signing");
  }
}
