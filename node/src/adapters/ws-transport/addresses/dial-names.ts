// Chooses the resolver and DNS timeout of each dial. Configured peers get nameTimeoutMs. So do
// validators, but only in half of the dial slots, because anyone can advertise a name for a
// validator that never resolves. Every other name gets the handshake timeout.

import type { LookupFunction } from "node:net";
import type { PeerLimits } from "../limits.ts";
import { peerLookups } from "./host-lookup.ts";

type NameLimits = Pick<PeerLimits, "nameTimeoutMs" | "maxDialing">;

interface DialName {
  readonly options: { readonly lookup: LookupFunction; readonly nameTimeoutMs?: number };
  /** Call when the dial ends. */
  end(): void;
}

export class DialNames {
  readonly #limits: NameLimits;
  readonly #lookups: ReturnType<typeof peerLookups>;
  /** Dials in progress to learned addresses that have the long timeout. */
  #longDials = 0;

  constructor(limits: NameLimits, resolve?: LookupFunction) {
    this.#limits = limits;
    this.#lookups = peerLookups(resolve);
  }

  begin(isConfigured: boolean, isProtected: boolean): DialName {
    const { nameTimeoutMs, maxDialing } = this.#limits;
    const isLong = !isConfigured && isProtected && this.#longDials < maxDialing / 2;
    let isOver = false;
    if (isLong) this.#longDials++;
    const lookup = this.#lookups(isConfigured, () => isOver);
    return {
      options: isConfigured || isLong ? { lookup, nameTimeoutMs } : { lookup },
      end: () => {
        isOver = true;
        if (isLong) this.#longDials--;
      },
    };
  }
}
