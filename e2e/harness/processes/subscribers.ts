// Background subscribers of a local node. Two stay, for its blocks and for the payments of an address, and one keeps
// connecting and leaving.

import { rpcUrlOf } from "@timecoin/node/devnet/devnet-plan";
import { connect, type Network } from "@timecoin/sdk";
import type { LocalNode } from "./local-network.ts";

/** The one that leaves does so after this many blocks. */
const VISIT_BLOCKS = 200;

/** Subscribes when it is constructed. */
export class Subscribers {
  blocks = 0;
  payments = 0;
  readonly #stop = new AbortController();
  readonly #following: Promise<unknown>;

  constructor({ plan }: LocalNode, address: string) {
    const { signal } = this.#stop;
    const follow = async (client: Network): Promise<void> => {
      await Promise.all([
        this.#count("blocks", client.blocks({ signal })),
        this.#count("payments", client.payments(address, { signal })),
        (async () => {
          while (!signal.aborted)
            await this.#count("blocks", client.blocks({ signal }), VISIT_BLOCKS);
        })(),
      ]);
    };
    // stop() reports the first failure.
    this.#following = connect(rpcUrlOf(plan))
      .then(follow)
      .then(
        () => undefined,
        (error: unknown) => (signal.aborted ? undefined : error),
      );
  }

  /** @throws the error that ended a subscription. */
  async stop(): Promise<void> {
    this.#stop.abort();
    const error = await this.#following;
    if (error !== undefined) throw error;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#stop.abort();
    await this.#following;
  }

  async #count(
    kind: "blocks" | "payments",
    events: AsyncIterable<unknown>,
    most = Infinity,
  ): Promise<void> {
    let count = 0;
    for await (const _ of events) {
      this[kind]++;
      if (++count >= most) return;
    }
  }
}
