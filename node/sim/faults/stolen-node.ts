// A thief in a node, who uses its connection to the signer. It requests another block for positions that are signed
// already, and claims any history. It requests no new position, so a correct guard leaves the validator honest.

import type { RemoteRequest } from "../../src/ports.ts";
import type { Rng } from "../world/rng.ts";

export class StolenNode {
  readonly #rng: Rng;
  readonly #signed: RemoteRequest[] = [];

  constructor(rng: Rng) {
    this.#rng = rng;
  }

  /** The signer has signed this. */
  saw(request: RemoteRequest): void {
    this.#signed.push(request);
  }

  /** Undefined before the first signature. */
  forge(): RemoteRequest | undefined {
    const rng = this.#rng;
    const last = this.#signed.at(-1);
    if (last === undefined) return undefined;
    const target = rng.pick(this.#signed.slice(-rng.pick([1, 3, Infinity])));
    // The bytes end with the block hash.
    const signBytes = target.signBytes.map((byte, at, { length }) =>
      at === length - 1 ? byte ^ 1 : byte,
    );
    const { height, round, step } = last;
    const claims = [target.after, { height, round, step }, { height: height + 1, round, step }];
    return { ...target, signBytes, after: claims[rng.int(claims.length + 1)] };
  }
}
