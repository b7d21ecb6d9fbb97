// How the name of one dial is resolved, and how long that may take. Configured peers get nameTimeoutMs. So do
// validators, but only in half of the places for dials: anybody can tell a name for a validator, also one that is
// never resolved. Every other name gets the time of a handshake. Used by the transport for each dial.

import type { LookupFunction } from "node:net";
import type { PeerLimits } from "../limits.ts";
import { peerLookups } from "./host-lookup.ts";

type NameLimits = Pick<PeerLimits, "nameTimeoutMs" | "maxDialing">;

interface DialName {
  readonly options: { readonly lookup: LookupFunction; readonly nameTimeoutMs?: number };
  /** The dial is over. */
  end(): void;
}

export class DialNames {
  readonly #limits: NameLimits;
  readonly #lookups: ReturnType<typeof peerLookups>;
  /** Dials in progress to told addresses that have the long time. */
  #patient = 0;

  constructor(limits: NameLimits, resolve?: LookupFunction) {
    this.#limits = limits;
    this.#lookups = peerLookups(resolve);
  }

  begin(isConfigured: boolean, isProtected: boolean): DialName {
    const { nameTimeoutMs, maxDialing } = this.#limits;
    const isPatient = !isConfigured && isProtected && this.#patient < maxDialing / 2;
    let isOver = false;
    if (isPatient) this.#patient++;
    const lookup = this.#lookups(isConfigured, () => isOver);
    return {
      options: isConfigured || isPatient ? { lookup, nameTimeoutMs } : { lookup },
      end: () => {
        isOver = true;
        if (isPatient) this.#patient--;
      },
    };
  }
}
