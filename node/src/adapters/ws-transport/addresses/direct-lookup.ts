// Asks the name servers directly when the system's resolver is late. Such a query takes no thread,
// so it waits behind no other name. It ignores /etc/hosts and search domains, which is why the
// system's resolver is asked first.

import { type LookupAddress, Resolver } from "node:dns";
import type { LookupFunction } from "node:net";
import type { Clock } from "../../../ports.ts";

const DIRECT_AFTER_MS = 1_000;

type Query = (name: string, reply: (error: Error | null, addresses: string[]) => void) => void;

export interface NameServers {
  readonly resolve4: Query;
  readonly resolve6: Query;
  cancel(): void;
}

export const systemNameServers = (): NameServers => new Resolver();

/** The IPv4 addresses or, without any, the IPv6 addresses. Empty if there are none. */
function ask(servers: NameServers, name: string, done: (found: LookupAddress[]) => void): void {
  servers.resolve4(name, (error, v4) => {
    if (error === null && v4.length > 0) done(v4.map((address) => ({ address, family: 4 })));
    else if (error !== null && "code" in error && error.code === "ECANCELLED") done([]);
    else
      servers.resolve6(name, (failure, v6) =>
        done(failure === null ? v6.map((address) => ({ address, family: 6 })) : []),
      );
  });
}

/** The lookup of one dial. The first addresses count. Call `cancel` when the dial ends. */
export function withDirectLookup(
  system: LookupFunction,
  clock: Clock,
  openServers: () => NameServers,
): { readonly lookup: LookupFunction; cancel(): void } {
  let cancel = (): void => {};
  const lookup: LookupFunction = (name, options, callback) => {
    let isOver = false;
    let servers: NameServers | undefined;
    /** The first of the two to fail leaves the answer to the other. */
    let isOneLeft = false;
    let systemError: Error | null = null;
    const answer: typeof callback = (...result) => {
      if (isOver) return;
      cancel();
      callback(...result);
    };
    const failed = (): void => {
      if (isOneLeft) answer(systemError, "");
      isOneLeft = true;
    };
    const timer = clock.startTimer(DIRECT_AFTER_MS, () => {
      servers = openServers();
      ask(servers, name, (found) => {
        const [first] = found;
        if (first === undefined) failed();
        else if (options.all === true) answer(null, found);
        else answer(null, first.address, first.family);
      });
    });
    cancel = () => {
      if (isOver) return;
      isOver = true;
      timer.cancel();
      // Not from within a callback of the same resolver.
      queueMicrotask(() => servers?.cancel());
    };
    system(name, options, (error, ...found) => {
      systemError = error;
      if (error?.code === "EAI_AGAIN") failed();
      else answer(error, ...found);
    });
  };
  return { lookup, cancel: () => cancel() };
}
