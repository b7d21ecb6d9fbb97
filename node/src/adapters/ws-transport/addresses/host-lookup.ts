// Name resolution for dials, limited to one lookup at a time for configured peers and one for all
// others. getaddrinfo blocks a thread of the pool (four by default) that LevelDB and the file
// system also use, so dozens of slow lookups would delay block commits. Untrusted peers can
// advertise names that never resolve, hence the separate queues. So can a partner in the peers
// file: its nodes wait with the others unless they are validators, and see direct-lookup.ts.
//
// The queues are bounded: an overflow fails with EAI_AGAIN, and the dialler retries. Results are
// never cached, because a pod's address changes when it restarts.

import { lookup } from "node:dns";
import type { LookupFunction } from "node:net";
import type { Clock } from "../../../ports.ts";
import type { PeerLimits } from "../limits.ts";
import { type NameServers, withDirectLookup } from "./direct-lookup.ts";

const MAX_WAITING = 64;

/** The lookup for one dial. It is skipped if the dial `isOver` before its turn. */
type LookupOfDial = (isConfigured: boolean, isOver?: () => boolean) => LookupFunction;

/** Uses the system's resolver by default. */
export function peerLookups(resolve: LookupFunction = lookup): LookupOfDial {
  const [ofConfigured, ofOthers] = [oneAtATime(resolve), oneAtATime(resolve)];
  return (isConfigured, isOver = () => false) => (isConfigured ? ofConfigured : ofOthers)(isOver);
}

function oneAtATime(resolve: LookupFunction): (isOver: () => boolean) => LookupFunction {
  const waiting: (() => void)[] = [];
  let isBusy = false;
  const next = (): void => {
    if (!isBusy) waiting.shift()?.();
  };
  return (isOver) => (hostname, options, callback) => {
    if (waiting.length >= MAX_WAITING) {
      const error = Object.assign(new Error(`too many lookups wait before ${hostname}`), {
        code: "EAI_AGAIN",
      });
      process.nextTick(() => callback(error, ""));
      return;
    }
    waiting.push(() => {
      if (isOver()) return next();
      isBusy = true;
      return resolve(hostname, options, (...result) => {
        isBusy = false;
        callback(...result);
        next();
      });
    });
    next();
  };
}

type NameLimits = Pick<PeerLimits, "nameTimeoutMs" | "maxDialing">;

/** For a dial of a node that has a peers file. */
interface WithPeersFile {
  /** The peer is in that file, and is not known to be a validator. */
  readonly isOnlyListed: boolean;
  readonly clock: Clock;
  readonly nameServers: () => NameServers;
}

interface DialName {
  readonly options: { readonly lookup: LookupFunction; readonly nameTimeoutMs?: number };
  /** Call when the dial ends. */
  end(): void;
}

/**
 * Chooses the resolver and DNS timeout of each dial. Configured peers get nameTimeoutMs. So do
 * validators, but only in half of the dial slots, because anyone can advertise a name for a
 * validator that never resolves. Every other name gets the handshake timeout.
 */
export class DialNames {
  readonly #limits: NameLimits;
  readonly #lookups: ReturnType<typeof peerLookups>;
  /** Dials in progress to learned addresses that have the long timeout. */
  #longDials = 0;

  constructor(limits: NameLimits, resolve?: LookupFunction) {
    this.#limits = limits;
    this.#lookups = peerLookups(resolve);
  }

  begin(isConfigured: boolean, isProtected: boolean, file?: WithPeersFile): DialName {
    const { nameTimeoutMs, maxDialing } = this.#limits;
    const isLong = !isConfigured && isProtected && this.#longDials < maxDialing / 2;
    let isOver = false;
    if (isLong) this.#longDials++;
    const queued = this.#lookups(isConfigured && file?.isOnlyListed !== true, () => isOver);
    const direct =
      file !== undefined && isProtected
        ? withDirectLookup(queued, file.clock, file.nameServers)
        : undefined;
    const lookup = direct?.lookup ?? queued;
    return {
      options: isConfigured || isLong ? { lookup, nameTimeoutMs } : { lookup },
      end: () => {
        isOver = true;
        direct?.cancel();
        if (isLong) this.#longDials--;
      },
    };
  }
}
