// Name resolution for dials: one name at a time of configured peers, and one of all others. getaddrinfo blocks a thread
// of the pool that LevelDB and the file system use as well (four by default): dozens of names on a slow DNS would
// hold up the commit of a block. Strangers can tell names whose DNS never answers, so those have a queue of their own:
// else a node that was restarted would wait for its own peers. Bounded queues: what does not fit fails like a name
// server that says "try again", and the dialler does. The result is never kept: a pod's address changes when it
// restarts.

import { lookup } from "node:dns";
import type { LookupFunction } from "node:net";

const MAX_WAITING = 64;

/** The lookup of one dial. A dial that `isOver` before its turn is not answered, so nobody waits for its name. */
type LookupOfDial = (isConfigured: boolean, isOver?: () => boolean) => LookupFunction;

/** The system's lookup by default; a test gives its own. */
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
