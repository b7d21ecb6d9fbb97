// The checks' own derivation of each height's validators and keys from the decided blocks. A change in block h takes
// effect at h + 2. Shares no rule with the product.

import { wishIn } from "@timecoin/protocol/test/naive/naive-wishes";
import type { Block, Height, ValidatorSet } from "@timecoin/protocol/types/chain";
import { type Chain, indexOfKey } from "../world/chain.ts";

/** The heights from which a validator votes, signs with its spare key, and no longer votes. */
type Times = Record<"ready" | "rotate" | "exit", Height>;

interface Voters {
  /** Sorted by key. */
  readonly validators: ValidatorSet;
  /** The same validators, as indices into `chain.set`. */
  readonly indices: readonly number[];
}

export class Sets {
  readonly #chain: Chain;
  /** By index. */
  readonly #times: readonly Times[];
  /** Cached since the last change, by height. */
  readonly #known = new Map<Height, Voters>();

  constructor(chain: Chain) {
    this.#chain = chain;
    this.#times = chain.set.map((_, index) => ({
      ready: index < chain.founders ? 0 : Infinity,
      rotate: Infinity,
      exit: Infinity,
    }));
  }

  at(height: Height): Voters {
    const voters = this.#known.get(height) ?? this.#read(height);
    this.#known.set(height, voters);
    return voters;
  }

  /** A block is decided. `removed`: the keys that it removes against their will, which seats.ts has judged. */
  move({ header, evidence, transactions }: Block, removed: readonly Uint8Array[]): void {
    const change = (key: Uint8Array, what: keyof Times): void => {
      const times = this.#times[indexOfKey(this.#chain, key)];
      if (times !== undefined) times[what] = Math.min(times[what], header.height + 2);
      this.#known.clear();
    };
    for (const { kind, key } of transactions.flatMap(({ body }) => wishIn(body.payload) ?? []))
      if (kind === "ready" || kind === "rotate" || kind === "exit" || kind === "report")
        change(Buffer.from(key, "hex"), kind === "report" ? "exit" : kind);
    for (const key of [...evidence.map(({ publicKey }) => publicKey), ...removed])
      change(key, "exit");
  }

  #read(height: Height): Voters {
    const { set, spareKeys } = this.#chain;
    const voters = set
      .flatMap((first, index) => {
        const times = this.#times[index];
        if (times === undefined || height < times.ready || height >= times.exit) return [];
        const spare = height < times.rotate ? undefined : spareKeys[index];
        return [{ index, validator: { ...first, publicKey: (spare ?? first).publicKey } }];
      })
      .sort((a, b) => Buffer.compare(a.validator.publicKey, b.validator.publicKey));
    return {
      validators: voters.map(({ validator }) => validator),
      indices: voters.map(({ index }) => index),
    };
  }
}
