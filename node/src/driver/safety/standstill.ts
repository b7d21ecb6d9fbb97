// Detects that the chain is halted while this validator may not sign because its sign state was lost
// (docs/design/signing.md#lost-state). Such a validator waits for blocks. If more than f validators wait like that, no
// block can come, and no node can resolve that by itself. This module reports the problem and its remedy in the status,
// and once per height in the log.

import type { Height } from "@timecoin/protocol/types/chain";
import type { Clock, Log } from "../../ports.ts";
import type { ChainState } from "../chain/chain-state.ts";
import type { SignHold } from "./sign-hold.ts";

const LEAST_MS = 30_000;

export interface StandstillOptions {
  readonly clock: Clock;
  readonly log: Log;
  readonly chain: Pick<ChainState, "head">;
  readonly hold: Pick<SignHold, "waitsForPast" | "signsFrom">;
  readonly emptyBlockIntervalMs: number;
}

export class Standstill {
  readonly #options: StandstillOptions;
  #height: Height = -1;
  #sinceMs = 0;
  #logged = false;

  constructor(options: StandstillOptions) {
    this.#options = options;
  }

  /** Advice for the status of a node that may not sign. Undefined while the chain advances or the node may sign. */
  get advice(): string | undefined {
    return this.#logged
      ? "the chain is halted: it cannot continue while more than f validators wait like this. Restore the lost sign states. Or stop each validator whose key has certainly signed nothing above a height H (0 if it has never signed), run `timed init --signed-up-to H` and start it"
      : undefined;
  }

  check(): void {
    const { clock, log, chain, hold, emptyBlockIntervalMs } = this.#options;
    const { height } = chain.head;
    if (height !== this.#height || !hold.waitsForPast(height + 1)) {
      this.#height = height;
      this.#sinceMs = clock.monotonicMs();
      this.#logged = false;
    }
    const stoodMs = clock.monotonicMs() - this.#sinceMs;
    if (this.#logged || stoodMs < LEAST_MS + 2 * emptyBlockIntervalMs) return;
    this.#logged = true;
    log.error({ height, signsFrom: hold.signsFrom, stoodMs }, `not signing, and ${this.advice}`);
  }
}
