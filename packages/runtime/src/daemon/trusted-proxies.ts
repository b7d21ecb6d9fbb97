// How a trusted proxy is named, in a node's configuration, for a faucet and in a network's spec.

import { parseIpRange } from "@timecoin/protocol/types/ip-range";

export const MAX_PROXIES = 64;

export const PROXY_HINT =
  "expected an IP address or a range such as 10.0.0.0/8. A range of all addresses would let every client choose its own";

/** The canonical text of an address or a range. Undefined if it is neither, or holds all addresses. */
export function proxyRangeOf(text: string): string | undefined {
  const range = parseIpRange(text.trim());
  return range?.prefixBits === 0 ? undefined : range?.text;
}
