// The topic `rounds`. The driver knows nothing of subscribers: its state is sampled while someone listens. A subscriber
// gets the latest sample, so short steps are skipped.

import { toHex } from "@timecoin/protocol/codec/hex";
import type { EventOf } from "@timecoin/sdk/node/subscription-schema";
import type { NodeApi } from "../node-api.ts";
import type { Feed } from "./feed.ts";

const SAMPLE_MS = 20;

export class RoundSampler {
  readonly #api: Pick<NodeApi, "consensus">;
  readonly #onChange: () => void;
  #feeds = 0;
  #timer: NodeJS.Timeout | undefined;
  #data = "";

  constructor(api: Pick<NodeApi, "consensus">, onChange: () => void) {
    this.#api = api;
    this.#onChange = onChange;
  }

  /** Its first event is the current step. */
  open(): Feed {
    if (this.#feeds++ === 0) this.#timer = setInterval(() => this.#sample(), SAMPLE_MS);
    this.#sample();
    let sent = "";
    return {
      topic: "rounds",
      pull: () => {
        if (sent === this.#data) return "wait";
        sent = this.#data;
        return { data: sent };
      },
      close: () => {
        if (--this.#feeds === 0) clearInterval(this.#timer);
      },
    };
  }

  #sample(): void {
    const { height, round, step, validators, leader } = this.#api.consensus();
    const key = validators[leader]?.publicKey;
    if (key === undefined) return;
    const event: EventOf<"rounds"> = { height, round, step, leader: toHex(key) };
    const data = JSON.stringify(event);
    if (data === this.#data) return;
    this.#data = data;
    this.#onChange();
  }
}
