// Name resolution for dials, limited to one lookup at a time for configured peers and one for all
// others. getaddrinfo blocks a thread of the pool (four by default) that LevelDB and the file
// system also use, so dozens of slow lookups would delay block commits. Untrusted peers can
// advertise names that never resolve, hence the separate queues.
//
// The queues are bounded: an overflow fails with EAI_AGAIN, and the dialler retries. Results are
// never cached, because a pod's address changes when it restarts.

import { lookup } from "node:dns";
import type { LookupFunction } from "node:net";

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
