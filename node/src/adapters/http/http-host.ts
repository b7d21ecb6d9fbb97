// Validates the Host header against DNS rebinding: a web page can point its own name at this
// machine and reach a local-only listener, but that name then appears in the header. IP addresses
// and localhost are always allowed.

import { isIP } from "node:net";

const isLoopback = (host: string): boolean =>
  host === "localhost" || host === "::1" || host.startsWith("127.");

/** The name in a Host header, without port and brackets. */
function nameIn(header: string): string {
  const bracketed = /^\[([^\]]*)\](?::\d+)?$/.exec(header)?.[1];
  return (bracketed ?? header.replace(/:\d+$/, "")).toLowerCase().replace(/\.$/, "");
}

/**
 * The Host header check for a listener on `listenHost`. Without `names`, a loopback listener allows
 * no name, and any other allows all, since it cannot know the names that its clients use.
 */
export function hostRule(
  listenHost: string,
  names: readonly string[],
): (header: string | undefined) => boolean {
  const known = new Set(names.map((name) => name.toLowerCase()));
  const takesAny = known.size === 0 && !isLoopback(listenHost);
  return (header) => {
    if (header === undefined || takesAny) return true;
    const name = nameIn(header);
    return name === "localhost" || isIP(name) !== 0 || known.has(name);
  };
}
